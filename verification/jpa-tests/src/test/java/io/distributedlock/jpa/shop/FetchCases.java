package io.distributedlock.jpa.shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.jpa.shop.Model.Item;
import io.distributedlock.jpa.shop.Model.Review;
import io.distributedlock.jpa.shop.Records.Route;
import jakarta.persistence.criteria.Join;
import jakarta.persistence.criteria.Root;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.junit.jupiter.api.Test;

/** A collection that a query has filtered keeps its elements. One that is whole gets those of the previous holder. */
abstract class FetchCases extends ShopFixture {

    private static final String FILTERED = "from Item i join fetch i.reviews r where r.body = 'r2'";

    FetchCases(Shop shop) {
        super(shop);
    }

    private Item query(String query) {
        return entities.createQuery(query, Item.class).getSingleResult();
    }

    private void keepsOnlyTheSecondReview(Supplier<Item> query) {
        entities.clear();
        Item item = query.get();
        assertThat(item.reviews).hasSize(1);
        stock.locked(
                "item:1",
                () -> assertThat(item.reviews).extracting(Review::getBody).containsExactly("r2"));
    }

    private void getsTheNewReview(Supplier<Item> query) {
        other("delete from review where id = -3");
        entities.clear();
        Item item = query.get();
        assertThat(item.reviews).hasSize(2);
        other("insert into review (id, body, item_id) values (-3, 'r3', 1)");
        stock.locked("item:1", () -> assertThat(item.reviews).hasSize(3));
    }

    @Test
    void hiddenRowsAreNotDeleted() {
        Item item = query(FILTERED);
        stock.locked("item:1", () -> item.reviews.clear());
        assertThat(texts("select body from review")).containsExactly("r1");
    }

    @Test
    void conditionsOnTheElements() {
        other("update category set name = 'r2' where id = 2");
        Stream.of(
                        "select i from Item i join fetch i.reviews where body = 'r2'",
                        "from Item i join fetch i.reviews r where exists (from Category c where c.name = r.body)",
                        "select i from Item i join fetch i.reviews r join Category c on c.name = r.body",
                        "select i from Item i join fetch i.reviews r left join Category c on c.name = r.body"
                                + " where c.id = 2")
                .forEach(query -> keepsOnlyTheSecondReview(() -> query(query)));
    }

    @Test
    void indirectConditionsOnTheElements() {
        other("insert into item (id, stock) values (9, 0)");
        other(
                "insert into route (id) values (1)",
                "insert into trip (id, route_id, item_id) values (1, 1, 9), (2, 1, null), (3, 1, 1)");
        Stream.of(
                        "where fk(t.item) > 0",
                        "order by t.item.stock",
                        "right join t.item where r.id = 1",
                        "left join t.item i where not exists (select 1 from i.tags)")
                .forEach(condition -> {
                    entities.clear();
                    Route route = entities.createQuery(
                                    "select r from Route r join fetch r.trips t " + condition, Route.class)
                            .getSingleResult();
                    assertThat(route.trips).as(condition).hasSize(2);
                    inCode("route", () -> assertThat(route.trips).as(condition).hasSize(2));
                });
    }

    @Test
    void criteriaQuery() {
        keepsOnlyTheSecondReview(() -> {
            var is = entities.getCriteriaBuilder();
            var query = is.createQuery(Item.class);
            Root<Item> item = query.from(Item.class);
            query.where(is.equal(((Join<?, ?>) item.fetch("reviews")).get("body"), "r2"));
            return entities.createQuery(query).getSingleResult();
        });
    }

    @Test
    void implicitJoinSharesThatOfTheFetchOrGraph() {
        for (boolean hasGraph : List.of(false, true)) {
            keepsOnlyTheSecondReview(() -> {
                var is = entities.getCriteriaBuilder();
                var query = is.createQuery(Item.class);
                Root<Item> item = query.from(Item.class);
                var graph = entities.createEntityGraph(Item.class);
                if (hasGraph) {
                    graph.addAttributeNodes("reviews");
                } else {
                    item.fetch("reviews");
                }
                query.where(is.equal(item.get("reviews").get("body"), "r2"));
                return entities.createQuery(query)
                        .setHint("jakarta.persistence.loadgraph", graph)
                        .getSingleResult();
            });
        }
    }

    @Test
    void selectedReferenceOfTheElements() {
        other(
                "insert into route (id) values (1)",
                "insert into trip (id, route_id, item_id) values (1, 1, 1), (2, 1, null)");
        Route route = (Route) entities.createQuery("select r, t.item from Route r join fetch r.trips t", Object[].class)
                .getSingleResult()[0];
        assertThat(route.trips).hasSize(1);
        inCode("route", () -> assertThat(route.trips).hasSize(1));
    }

    @Test
    void firstCollectionIsInALateRow() {
        for (int before = 1; before <= 5; before++) {
            other("insert into review (id, body) values (%s, 'loose')".formatted(-10 - before));
            getsTheNewReview(() -> entities.createQuery(
                            "from Review r left join fetch r.item i left join fetch i.reviews"
                                    + " where r.id <> -1 order by r.id",
                            Review.class)
                    .getResultList()
                    .getLast()
                    .item);
        }
    }

    @Test
    void partialFetchLoadsNoNewEntity() {
        keepsOnlyTheSecondReview(() -> {
            item();
            entities.find(Review.class, -2L);
            return query(FILTERED);
        });
    }

    @Test
    void filterIsOffAgainAtTheLock() {
        keepsOnlyTheSecondReview(() -> {
            Session session = entities.unwrap(Session.class);
            session.enableFilter("by_body").setParameterList("bodies", List.of("r2"));
            Hibernate.initialize(item().reviews);
            session.disableFilter("by_body");
            return item();
        });
    }

    @Test
    void streams() {
        keepsOnlyTheSecondReview(() -> streamed(FILTERED));
        getsTheNewReview(() -> streamed("from Item i join fetch i.reviews"));
    }

    private Item streamed(String query) {
        List<Item> found = new ArrayList<>();
        stock.inTransaction(() -> {
            try (Stream<Item> rows = entities.createQuery(query, Item.class).getResultStream()) {
                rows.forEach(found::add);
            }
        });
        return found.getFirst();
    }

    @Test
    void elementsOfAPartialFetchAreFresh() {
        Item item = query(FILTERED);
        other("update review set body = 'edited'");
        inCode(
                "item:1",
                () -> assertThat(item.reviews).extracting(Review::getBody).containsExactly("edited"));
    }

    /** Fails if Hibernate lacks the private fields that show the running query. */
    @Test
    void wholeFetches() {
        Stream.of(
                        "from Item i join fetch i.reviews where i.id = 1",
                        "from Item i left join fetch i.reviews r join fetch i.category where i.id = 1 order by r.body",
                        "from Item i join fetch i.reviews where i.reviews is not empty",
                        "select i from Item i join fetch i.reviews join i.reviews r where r.body = 'r2'")
                .forEach(query -> getsTheNewReview(() -> query(query)));
        getsTheNewReview(() -> {
            item();
            return query("from Item i join fetch i.reviews");
        });
        getsTheNewReview(() -> entities.createQuery("from Item i join fetch i.reviews", Item.class)
                .setMaxResults(1)
                .getResultList()
                .getFirst());
        getsTheNewReview(() -> {
            var graph = entities.createEntityGraph(Item.class);
            graph.addAttributeNodes("reviews");
            return entities.find(Item.class, 1L, Map.of("jakarta.persistence.fetchgraph", graph));
        });
    }

    @Test
    void collectionsOfABatchOrSubselectAndEagerOnes() {
        other("insert into route (id) values (1), (2)");
        List<Route> routes =
                entities.createQuery("from Route order by id", Route.class).getResultList();
        assertThat(routes.getFirst().towns).isEmpty();
        assertThat(routes.getFirst().fares).isEmpty();
        Route second = routes.getLast();
        assertThat(List.of(second.towns, second.fares, second.trips)).allMatch(Hibernate::isInitialized);
        other(
                "insert into route_town (route_id, towns) values (2, 'Ulm')",
                "insert into route_fare (route_id, fares) values (2, 'day')",
                "insert into trip (id, route_id) values (1, 2)");
        inCode(
                "route",
                () -> assertThat(List.of(second.towns, second.fares, second.trips))
                        .allMatch(collection -> collection.size() == 1));
    }

    @Test
    void collectionsOfANewEntity() {
        Item item = new Item();
        item.id = 9L;
        stock.inTransaction(() -> entities.persist(item));
        other(
                "insert into review (id, body, item_id) values (-3, 'r3', 9)",
                "insert into tag (item_id, tag) values (9, 'a')");
        inCode("item:9", () -> {
            assertThat(item.reviews).hasSize(1);
            assertThat(item.tags).hasSize(1);
        });
    }

    @Test
    void collectionIsAssignedAfterItsOwnerWasInserted() {
        Route route = new Route();
        route.id = 1L;
        stock.inTransaction(() -> {
            entities.persist(route);
            entities.flush();
            route.trips = new ArrayList<>();
        });
        other("insert into trip (id, route_id) values (1, 1)");
        inCode("route", () -> assertThat(route.trips).hasSize(1));
    }

    @Test
    void anotherHolderInsertsADeletedElementAgain() {
        Item item = item();
        stock.locked("item:1", () -> item.reviews.removeIf(review -> review.id == -1));
        other("insert into review (id, body, item_id) values (-1, 'again', 1)");
        inCode("item:1", () -> assertThat(item.reviews).hasSize(2));
    }

    @Test
    void loopOverALargeEagerCollectionDoesNotReadItForEachLock() {
        other("insert into route (id) values (1)");
        for (int id = 1; id <= 120; id++) {
            other("insert into trip (id, route_id) values (%s, 1)".formatted(id));
        }
        assertThat(entities.find(Route.class, 1L).trips).hasSize(120);
        assertThat(statementsOf(() -> inCode("trip:1", () -> {})))
                .noneMatch(sql -> sql.contains("join trip") || sql.matches(".* where \\w+\\.route_id.*"));
    }
}
