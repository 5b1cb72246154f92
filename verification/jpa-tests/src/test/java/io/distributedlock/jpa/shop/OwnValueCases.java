package io.distributedlock.jpa.shop;

import static io.distributedlock.jpa.shop.Shop.SALE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.distributedlock.jpa.shop.Model.Category;
import io.distributedlock.jpa.shop.Model.Item;
import io.distributedlock.jpa.shop.Model.Payment;
import io.distributedlock.jpa.shop.Model.Receipt;
import io.distributedlock.jpa.shop.Model.Review;
import io.distributedlock.jpa.shop.Records.Due;
import io.distributedlock.jpa.shop.Records.Queued;
import io.distributedlock.jpa.shop.Records.Room;
import io.distributedlock.jpa.shop.Records.Tally;
import io.distributedlock.jpa.shop.Records.Visit;
import java.math.BigDecimal;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.hibernate.Session;
import org.hibernate.envers.AuditReaderFactory;
import org.junit.jupiter.api.Test;
import org.springframework.dao.OptimisticLockingFailureException;

/** A session differs from its rows for other reasons than another holder's write. */
abstract class OwnValueCases extends ShopFixture {

    private static final String COMPUTED =
            "select id, sku, 'translated' as label, stock, aisle, shelf, seen, category_id from item where id = 1";

    OwnValueCases(Shop shop) {
        super(shop);
    }

    private Item natively(String query) {
        return (Item) entities.createNativeQuery(query, Item.class).getSingleResult();
    }

    @Test
    void savedElementIsListedUnderTheLock() {
        Item item = item();
        assertThat(item.reviews).hasSize(2);
        Review review = Review.of(item, "own");
        stock.inTransaction(() -> entities.persist(review));
        other("insert into review (id, body, item_id) values (-3, 'r3', 1)");
        stock.locked("item:1", () -> item.reviews.add(review));
        assertThat(item.reviews).extracting(Review::getBody).containsExactlyInAnyOrder("r1", "r2", "r3", "own");
        assertThat(number("select count(*) from review")).isEqualTo(4);
    }

    @Test
    void anotherHolderDeletesAnElementThatTheSessionHasAdded() {
        Item item = item();
        assertThat(item.reviews).hasSize(2);
        stock.locked("item:1", () -> item.reviews.add(Review.of(item, "own")));
        other("delete from review where body = 'own'");
        inCode("item:1", () -> assertThat(item.reviews).hasSize(2));
    }

    @Test
    void anotherHolderUnlinksARestrictedElementThatTheSessionHasUpdated() {
        other(
                "insert into booklet (id) values (1)",
                "insert into booklet_coupon (booklet_id, coupons_id) values (1, 1)");
        Records.Booklet booklet = entities.find(Records.Booklet.class, 1L);
        stock.inTransaction(() -> booklet.coupons.getFirst().total++);
        other("delete from booklet_coupon");
        inCode("booklet", () -> assertThat(booklet.coupons).isEmpty());
    }

    @Test
    void savedOneToOneIsNotSetOnItsOtherSide() {
        Payment payment = entities.find(Payment.class, 1L);
        Receipt receipt = new Receipt();
        receipt.id = 1L;
        receipt.payment = payment;
        stock.inTransaction(() -> entities.persist(receipt));
        inCode("payment", () -> assertThat(payment.receipt).isNull());
    }

    @Test
    void readOnlyEntityKeepsItsChangeAndGetsThatOfAnotherHolder() {
        elsewhere(() -> stock.readOnly(() -> {
                    Item item = item();
                    item.sku = "masked";
                    other(SALE);
                    inCode("item:1", () -> {});
                    assertThat(item.sku).isEqualTo("masked");
                    assertThat(item.stock).isEqualTo(shop.readsSnapshots() ? 1000 : 999);
                }))
                .join();
    }

    private static Visit visit() {
        Visit visit = new Visit();
        visit.id = 1L;
        visit.starts = OffsetDateTime.parse("2030-01-02T08:00+09:00");
        visit.code = "x";
        visit.plan = "{\"b\":1,\"a\":2}";
        visit.mail = "Ann@example.invalid";
        return visit;
    }

    @Test
    void savedValuesKeepTheirForm() {
        Visit visit = visit();
        stock.inTransaction(() -> entities.persist(visit));
        inCode(
                "visit",
                () -> assertThat(visit)
                        .usingRecursiveComparison()
                        .ignoringFields("grade")
                        .isEqualTo(visit()));
    }

    @Test
    void updateOfSavedValuesIsNotRefused() {
        Visit visit = visit();
        visit.won = new BigDecimal("1.5");
        stock.inTransaction(() -> entities.persist(visit));
        stock.inTransaction(() -> inCode("visit", () -> visit.total++));
        assertThat(number("select total from visit")).isEqualTo(1);
    }

    @Test
    void rowOfTheRunningTransactionIsNotCopied() {
        stock.inTransaction(() -> {
            Visit visit = visit();
            entities.persist(visit);
            entities.flush();
            inCode("visit", () -> assertThat(visit.grade).isNull());
        });
    }

    @Test
    void computedColumnStaysAndItsEntityIsNotUpdated() {
        Item item = natively(COMPUTED);
        stock.locked("item:2", () -> item(2).sell());
        assertThat(item.label).isEqualTo("translated");
        other(SALE);
        assertThatExceptionOfType(OptimisticLockingFailureException.class).isThrownBy(() -> stock.sell(item));
        assertThat(storedStock()).isEqualTo(999);
    }

    @Test
    void entityBesideOneInDoubtIsNotChecked() {
        natively(COMPUTED);
        Item second = item(2);
        stock.locked("item:2", () -> {
            jdbc.update("update item set stock = stock - 1 where id = 2");
            second.sell(); // repeats that in the entity
        });
        assertThat(number("select stock from item where id = 2")).isEqualTo(999);
    }

    @Test
    void nativeQueryOfAllColumnsIsFresh() {
        for (String query : List.of(
                "select * from item where id = 1",
                "/* all */ select * from {h-schema}item where id = 1",
                "select i.* from category c join item as i on i.category_id = c.id where i.id = 1")) {
            entities.clear();
            Item item = natively(query);
            other("update item set stock = 5");
            inCode("item:1", () -> assertThat(item.stock).as(query).isEqualTo(5));
            other("update item set stock = 6");
        }
    }

    @Test
    void subqueryComputesAColumn() {
        Item item = natively("select item.* from (%s) item".formatted(COMPUTED));
        inCode("item:1", () -> assertThat(item.label).isEqualTo("translated"));
    }

    @Test
    void readOnlyLoadCallsNoGetter() {
        other("insert into memo (id, body) values (1, 'a b')");
        elsewhere(() -> stock.readOnly(
                        () -> assertThat(entities.find(Records.Memo.class, 1L).getBody())
                                .isEqualTo("a b")))
                .join();
    }

    @Test
    void entityIsMadeReadOnlyAfterItsLoad() {
        Item item = item();
        entities.unwrap(Session.class).setReadOnly(item, true);
        other(SALE);
        inCode("item:1", () -> assertThat(item.stock).isEqualTo(999));
    }

    @Test
    void anotherHolderAppendsOnlyWhitespace() {
        Item item = item();
        other("update item set sku = 's1 ' where id = 1");
        inCode("item:1", () -> assertThat(item.sku).isEqualTo("s1 "));
    }

    @Test
    void largeSessionHasRevisionsOfEnvers() {
        shop.reset(200);
        Model.Contract contract = entities.find(Model.Contract.class, 1L);
        stock.inTransaction(() -> contract.total++);
        items.findAll();
        List<?> revisions = AuditReaderFactory.get(entities)
                .createQuery()
                .forRevisionsOfEntity(Model.Contract.class, true, true)
                .getResultList();
        assertThat(revisions).hasSize(1);
        stock.sell(1);
        assertThat(storedStock()).isEqualTo(999);
    }

    @Test
    void viewNumbersItsRows() {
        for (Due row : entities.createQuery("from Due order by id", Due.class).getResultList()) {
            stock.locked("restock", () -> item(row.item).sell());
        }
        assertThat(texts("select stock from item")).containsOnly("999");
    }

    @Test
    void subselectNumbersItsRows() {
        for (Queued row :
                entities.createQuery("from Queued order by id", Queued.class).getResultList()) {
            stock.locked("restock", () -> item(row.item).sell());
        }
        assertThat(texts("select stock from item")).containsOnly("999");
    }

    @Test
    void dynamicUpdateIsRefusedOnlyForItsOwnColumns() {
        shop.reset(200);
        other("insert into tally (id, points, visits) values (1, 0, 0)");
        Tally tally = entities.find(Tally.class, 1L);
        items.findAll();
        other("update tally set visits = 1");
        stock.locked("points", () -> tally.points++);
        assertThat(number("select points + visits from tally")).isEqualTo(2);
        assertThatExceptionOfType(OptimisticLockingFailureException.class)
                .isThrownBy(() -> stock.locked("visits", () -> tally.visits++));
    }

    @Test
    void parentOfATableForEachClassIsChecked() {
        shop.reset(200);
        other("insert into room (id, seats) values (1, 0)");
        Room room = entities.find(Room.class, 1L);
        items.findAll();
        stock.locked("room", () -> room.seats++);
        other("update room set seats = seats + 1");
        assertThatExceptionOfType(OptimisticLockingFailureException.class)
                .isThrownBy(() -> stock.locked("room", () -> room.seats++));
        assertThat(number("select seats from room")).isEqualTo(2);
    }

    @Test
    void eachRowOfAStreamedResultGetsALock() {
        int fetchSize = shop.url.startsWith("jdbc:mysql") ? Integer.MIN_VALUE : 1;
        List<Long> done = new ArrayList<>();
        stock.readOnly(() -> {
            try (Stream<Item> rows = entities.createQuery("from Item", Item.class)
                    .setHint("org.hibernate.fetchSize", fetchSize)
                    .getResultStream()) {
                rows.forEach(item -> stock.lockedOnly("mail", () -> done.add(item.id)));
            }
        });
        assertThat(done).hasSize(3);
    }

    /** A write of another instance does not reach this one's cache. */
    @Test
    void secondLevelCacheIsBypassedUnderALock() {
        List<Consumer<Runnable>> ways = List.of(
                work -> stock.locked("category", work),
                work -> stock.lockedOnly("category", () -> stock.readOnly(work)),
                work -> inCode("category", () -> stock.inTransaction(work)),
                work -> stock.inTransaction(() -> inCode("category", work)));
        for (Consumer<Runnable> way : ways) {
            Runnable read =
                    () -> assertThat(entities.find(Category.class, 1L).name).isEqualTo("new");
            other("update category set name = 'old'");
            entities.getEntityManagerFactory().getCache().evictAll();
            elsewhere(() -> entities.find(Category.class, 1L)).join();
            other("update category set name = 'new'");
            elsewhere(() -> {
                        assertThat(entities.find(Category.class, 1L).name).isEqualTo("old");
                        way.accept(read);
                    })
                    .join();
        }
        entities.getEntityManagerFactory().getCache().evictAll();
    }
}
