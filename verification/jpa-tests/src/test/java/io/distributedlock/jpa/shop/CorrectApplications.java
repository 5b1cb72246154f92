package io.distributedlock.jpa.shop;

import static io.distributedlock.jpa.shop.Shop.SALE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.distributedlock.jpa.second.Entry;
import io.distributedlock.jpa.shop.Model.Cart;
import io.distributedlock.jpa.shop.Model.Category;
import io.distributedlock.jpa.shop.Model.Coupon;
import io.distributedlock.jpa.shop.Model.Customer;
import io.distributedlock.jpa.shop.Model.Doc;
import io.distributedlock.jpa.shop.Model.Guest;
import io.distributedlock.jpa.shop.Model.Item;
import io.distributedlock.jpa.shop.Model.ItemView;
import io.distributedlock.jpa.shop.Model.Meter;
import io.distributedlock.jpa.shop.Model.Money;
import io.distributedlock.jpa.shop.Model.Page;
import io.distributedlock.jpa.shop.Model.Place;
import io.distributedlock.jpa.shop.Model.Profile;
import io.distributedlock.jpa.shop.Model.Review;
import io.distributedlock.jpa.shop.Model.Settings;
import io.distributedlock.jpa.shop.Model.Total;
import io.distributedlock.jpa.shop.Model.Wallet;
import io.distributedlock.jpa.shop.Model.Wish;
import io.distributedlock.jpa.shop.ShopApplication.BeforeCommit;
import jakarta.persistence.EntityManager;
import jakarta.persistence.LockModeType;
import java.math.BigDecimal;
import java.sql.Connection;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.hibernate.FlushMode;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.junit.jupiter.api.Test;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.UnexpectedRollbackException;

/** Applications that are right without fresh reads, and must stay so. Most of them break a simpler design. */
abstract class CorrectApplications extends ShopFixture {

    CorrectApplications(Shop shop) {
        super(shop);
    }

    @Test
    void nothingIsLoadedBeforeTheLock() {
        assertThat(statementsOf(() -> stock.sell(1))).hasSize(2);
        assertThat(storedStock()).isEqualTo(999);
    }

    @Test
    void entityIsAnArgumentAndIsNotSaved() {
        Item item = item();
        stock.sell(item);
        assertThat(storedStock()).isEqualTo(item.stock).isEqualTo(999);
        assertThat(item()).isSameAs(item);
    }

    @Test
    void entityIsChangedAgainAfterTheCall() {
        Item item = item();
        stock.locked("item:1", item::sell);
        stock.inTransaction(item::sell);
        assertThat(storedStock()).isEqualTo(998);
    }

    @Test
    void jacksonReadsLazyCollectionsAfterTheCall() {
        elsewhere(() -> assertThatNoException().isThrownBy(() -> {
                    String body = shop.request(() -> {
                        Item item = item();
                        List<Review> early = item.reviews;
                        stock.sell(1);
                        assertThat(Hibernate.isInitialized(early)).isFalse();
                        return List.of(item, early);
                    });
                    assertThat(body).contains("999").containsSubsequence("r2", "r2");
                }))
                .join();
    }

    @Test
    void loadedCollectionIsKeptInAVariable() {
        Item item = item();
        List<Review> reviews = item.reviews;
        assertThat(reviews).hasSize(2);
        stock.locked("item:1", () -> reviews.add(Review.of(item, "r3")));
        assertThat(number("select count(*) from review")).isEqualTo(3);
    }

    @Test
    void loopDeletesEachElementUnderALock() {
        for (Review review : item().reviews) {
            stock.locked("review", () -> jdbc.update("delete from review where body = ?", review.body));
        }
        assertThat(number("select count(*) from review")).isZero();
    }

    @Test
    void changeIsPending() {
        item().label = "new";
        stock.sell(1);
        assertThat(texts("select label from item where stock = 999")).containsExactly("new");
    }

    @Test
    void changeIsPendingInATransaction() {
        stock.inTransaction(() -> {
            item().sell();
            stock.sell(item());
        });
        assertThat(storedStock()).isEqualTo(998);
    }

    @Test
    void changesOfChildrenArePending() {
        Item item = item();
        item.reviews.get(0).body = "edited";
        item.reviews.remove(1);
        item.reviews.add(Review.of(item, "r3"));
        item.tags.add("x");
        stock.sell(1);
        assertThat(texts("select body from review")).containsExactlyInAnyOrder("edited", "r3");
        assertThat(texts("select tag from tag")).containsExactlyInAnyOrder("new", "x");
    }

    @Test
    void changeInsideAnElementIsPending() {
        entities.find(Cart.class, 1L).stops.get(0).shelf = 5;
        stock.sell(1);
        assertThat(number("select shelf from stop")).isEqualTo(5);
    }

    @Test
    void newEntityIsCompletedUnderTheLock() {
        stock.inTransaction(() -> {
            Review review = Review.of(item(), "draft");
            entities.persist(review);
            inCode("number", () -> review.body = "no. 7");
        });
        assertThat(texts("select body from review")).contains("no. 7");
    }

    @Test
    void deleteIsPendingAndAnotherRowWasDeleted() {
        item(3);
        other("delete from item where id = 3");
        stock.inTransaction(() -> {
            items.deleteById(2L);
            inCode("other", () -> jdbc.update(SALE));
        });
        assertThat(texts("select stock from item")).containsExactly("999");
    }

    @Test
    void childWasDeleted() {
        Item item = item();
        assertThat(item.reviews).hasSize(2);
        other("delete from review where id = -1");
        stock.sell(item);
        assertThat(texts("select body from review")).containsExactly("r2");
        assertThat(storedStock()).isEqualTo(999);
    }

    @Test
    void childWasDeletedAndANewOneIsPending() {
        Item item = item();
        assertThat(item.reviews).hasSize(2);
        item.reviews.add(Review.of(item, "r3"));
        other("delete from review where id = -1");
        stock.sell(item);
        assertThat(texts("select body from review")).containsExactlyInAnyOrder("r2", "r3");
        assertThat(storedStock()).isEqualTo(999);
    }

    @Test
    void unrelatedEntityThatHasChangedIsNotWritten() {
        item(2);
        other("update item set stock = 5 where id = 2");
        stock.locked("item:1", () -> {
            item().sell();
            other("update item set stock = 4 where id = 2");
        });
        assertThat(number("select stock from item where id = 2")).isEqualTo(4);
    }

    @Test
    void readOnlyTransactionsWriteNothing() {
        Item item = item();
        stock.lockedReadOnly(item::sell);
        stock.readOnly(() -> inCode("item:1", item::sell));
        assertThat(storedStock()).isEqualTo(1000);
    }

    @Test
    void entitiesAreReadOnly() {
        elsewhere(() -> stock.readOnly(() -> {
                    Item item = item();
                    assertThat(item.tags).hasSize(1);
                    other(SALE);
                    inCode("item:1", () -> assertThat(item.tags).containsExactly("new"));
                }))
                .join();
        assertThat(storedStock()).isEqualTo(999);
    }

    @Test
    void versionGuardsAValueFromBeforeTheLock() {
        Doc doc = entities.find(Doc.class, 1L);
        int next = doc.total + 100;
        other("update doc set total = 1, version = 1");
        assertThatExceptionOfType(OptimisticLockingFailureException.class)
                .isThrownBy(() -> stock.locked("doc", () -> doc.total = next));
    }

    @Test
    void oldValuesGuardAValueFromBeforeTheLock() {
        Meter meter = entities.find(Meter.class, 1L);
        int next = meter.total + 100;
        other("update meter set total = 1");
        assertThatExceptionOfType(OptimisticLockingFailureException.class)
                .isThrownBy(() -> stock.locked("meter", () -> meter.total = next));
    }

    @Test
    void versionRisesByOne() {
        Doc doc = entities.find(Doc.class, 1L);
        stock.locked("doc", () -> doc.total++);
        assertThat(number("select version from doc")).isEqualTo(1);
    }

    @Test
    void signedInUserIsDetachedAndLoadedAgain() {
        Customer principal = entities.find(Customer.class, 1L);
        entities.detach(principal);
        Customer me = entities.find(Customer.class, 1L);
        stock.locked("customer", () -> me.credit += me.roles.size() + principal.roles.size());
        assertThat(number("select credit from customer")).isEqualTo(4);
    }

    @Test
    void secondLevelCacheStaysFilled() {
        entities.find(Category.class, 1L);
        stock.sell(1);
        assertThat(entities.getEntityManagerFactory().getCache().contains(Category.class, 1L))
                .isTrue();
    }

    @Test
    void twoPersistenceUnitsHaveSessions() {
        Item item = item();
        inTransactionOf("second", () -> {
            Entry entry = entitiesOf("second").find(Entry.class, 1L);
            inCode("entry", () -> {
                entry.total++;
                stock.sell(item);
            });
        });
        assertThat(number("select total from entry")).isEqualTo(1);
        assertThat(storedStock()).isEqualTo(999);
    }

    @Test
    void valueWithoutEqualsIsChangedBeforeTheLock() {
        Profile profile = entities.find(Profile.class, 1L);
        profile.settings.text = "mine";
        stock.locked("profile", () -> profile.total++);
        assertThat(texts("select settings from profile where total = 1")).containsExactly("mine");
    }

    @Test
    void valueWithoutEqualsIsWrittenOnce() {
        entities.find(Profile.class, 1L);
        assertThat(statementsOf(() -> stock.locked("profile", () -> {})))
                .filteredOn(sql -> sql.startsWith("update"))
                .hasSize(1);
    }

    @Test
    void valuesWithoutEqualsAreUpdatedInsideATransaction() {
        stock.inTransaction(() -> entities.find(Profile.class, 1L).json = Settings.of("a"));
        stock.inTransaction(() -> inCode("profile", () -> entities.find(Profile.class, 1L).total++));
        assertThat(number("select total from profile")).isEqualTo(1);
    }

    @Test
    void collectionInAnEmbeddedValueSurvives() throws Exception {
        Page page = page();
        other("update page set owner = 'bob'");
        stock.locked("page", () -> page.total++);
        other("update page set owner = null");
        stock.locked("page", () -> page.total++);
        other("update page set owner = 'eve'");
        stock.locked("page", () -> page.total++);
        assertThat(texts("select phones from phone")).containsExactly("1");
        assertThat(page.owner.phones).containsExactly("1");
    }

    @Test
    void entitiesShareAnEmbeddedValue() {
        Item second = item(2);
        second.place = item().place;
        other("update item set shelf = 7 where id = 1");
        stock.sell(1);
        assertThat(number("select shelf from item where id = 2")).isEqualTo(1);
    }

    @Test
    void databaseHasRoundedValues() throws Exception {
        Page page = page();
        stock.inTransaction(() -> {
            page.ratio = 1f / 3;
            page.price = new BigDecimal("1.005");
            page.touched = LocalDateTime.parse("2020-01-01T00:00:00.123456789");
        });
        stock.inTransaction(() -> inCode("page", () -> page.total++));
        assertThat(number("select total from page")).isEqualTo(1);
    }

    @Test
    void ownWritesAreNotTakenForChanges() {
        Place place = item().place;
        Place stop = entities.find(Cart.class, 1L).stops.get(0);
        for (int i = 0; i < 3; i++) {
            stock.locked(
                    "step:" + i,
                    () -> List.of(place, stop).forEach(each -> {
                        each.shelf++;
                        each.seen = Instant.ofEpochSecond(each.shelf, 123_456_789);
                    }));
        }
        assertThat(texts("select shelf from item where id = 1 union all select shelf from stop"))
                .containsExactly("4", "4");
    }

    @Test
    void otherSideOfANewEntitysAssociationIsNotInsertedYet() {
        Guest guest = new Guest();
        guest.wallet = new Wallet();
        guest.wallet.guest = guest;
        stock.inTransaction(() -> {
            entities.persist(guest);
            inCode("bonus", () -> guest.wallet.balance += 10);
        });
        assertThat(number("select balance from wallet")).isEqualTo(10);
    }

    @Test
    void changedElementIsRemovedFromItsSet() {
        other("insert into guest (id) values (-1)", "insert into wish (id, guest_id, amount) values (1, -1, 1)");
        Guest guest = entities.find(Guest.class, -1L);
        assertThat(guest.wishes).hasSize(1);
        other("update wish set amount = 2");
        stock.locked("guest", () -> guest.wishes.remove(entities.find(Wish.class, 1L)));
        assertThat(number("select count(*) from wish")).isZero();
    }

    @Test
    void rowsOfAViewAreProcessedInALoop() {
        for (ItemView row : entities.createQuery("from ItemView order by id", ItemView.class)
                .getResultList()) {
            stock.locked("restock", () -> item(row.item).sell());
        }
        assertThat(texts("select stock from item")).containsOnly("999");
    }

    @Test
    void loopOverALargeCollectionDoesNotReadItForEachLock() {
        for (int i = 0; i < 120; i++) {
            other("insert into tag (item_id, tag) values (1, '%s')".formatted(i));
        }
        Set<String> tags = item().tags;
        assertThat(tags).hasSize(121);
        assertThat(statementsOf(() -> inCode("tag", () -> {}))).noneMatch(sql -> sql.contains("from tag"));
    }

    @Test
    void associatedRowIsBeingUpdated() {
        other("insert into guest (id, category_id) values (-1, 1)");
        shop.other.execute((Connection connection) -> {
            connection.setAutoCommit(false);
            try {
                other("update category set name = 'new'");
                assertThat(elsewhere(() -> stock.inTransaction(() ->
                                inCode("guest", () -> entities.find(Guest.class, -1L).category = null))))
                        .succeedsWithin(Duration.ofSeconds(30));
            } finally {
                connection.rollback();
                connection.setAutoCommit(true);
            }
            return null;
        });
        assertThat(number("select count(category_id) from guest")).isZero();
    }

    @Test
    void failedTransactionIsCompensatedInANewOne() {
        assertThatIllegalStateException()
                .isThrownBy(() -> stock.inTransaction(() -> {
                    item();
                    assertThatException().isThrownBy(() -> jdbc.update("insert into category (id) values (1)"));
                    stock.separately(() -> item().sell());
                    throw new IllegalStateException("duplicate");
                }));
        assertThat(storedStock()).isEqualTo(999);
    }

    @Test
    void childOfAVersionedParentWasDeleted() {
        Doc doc = entities.find(Doc.class, 1L);
        other("update review set doc_id = 1");
        assertThat(doc.reviews).hasSize(2);
        other("delete from review where id = -1");
        stock.locked("doc", () -> doc.total++);
        assertThat(number("select total from doc")).isEqualTo(1);
    }

    @Test
    void entityOfANativeQueryHasNoTable() {
        for (int i = 0; i < 2; i++) {
            stock.inTransaction(() -> {
                entities.createNativeQuery("select id, stock as total from item", Total.class)
                        .getResultList();
                item();
                stock.sell(1);
            });
        }
        assertThat(storedStock()).isEqualTo(998);
    }

    @Test
    void softDeletedRowIsRestored() {
        Supplier<Coupon> deleted =
                () -> (Coupon) entities.createNativeQuery("select * from coupon where id = 2", Coupon.class)
                        .getSingleResult();
        Coupon coupon = deleted.get();
        stock.locked("coupon:2", () -> {
            assertThat(deleted.get()).isSameAs(coupon);
            coupon.deleted = false;
        });
        assertThat(number("select count(*) from coupon where deleted = false")).isEqualTo(2);
    }

    @Test
    void restrictionHidesTheTargetOfAnAssociation() {
        other("update cart set coupon_id = 2");
        stock.inTransaction(() -> {
            Cart cart = entities.find(Cart.class, 1L);
            inCode("cart", () -> cart.money = new Money(1, "EUR"));
        });
        assertThat(number("select cents from cart")).isEqualTo(1);
    }

    @Test
    void keyOfAMapChangesItsHashCode() {
        other(
                "insert into wish (id, amount) values (1, 1)",
                "insert into wished (cart_id, wish_id, times) values (1, 1, 7)");
        Cart cart = entities.find(Cart.class, 1L);
        Wish wish = entities.find(Wish.class, 1L);
        assertThat(cart.wished.get(wish)).isEqualTo(7);
        other("update wish set amount = 2");
        stock.locked("cart", () -> cart.wished.merge(wish, 1, Integer::sum));
        assertThat(texts("select times from wished")).containsExactly("8");
    }

    @Test
    void elementOfALargeSetChangesItsHashCode() {
        other("insert into guest (id) values (1)");
        for (int id = 1; id <= 101; id++) {
            other("insert into wish (id, guest_id, amount) values (%s, 1, 1)".formatted(id));
        }
        Guest guest = entities.find(Guest.class, 1L);
        assertThat(guest.wishes).hasSize(101);
        Wish wish = entities.find(Wish.class, 50L);
        other("update wish set amount = 2 where id = 50");
        stock.locked("guest:1:wish:50", () -> guest.wishes.remove(wish));
        assertThat(number("select count(*) from wish")).isEqualTo(100);
    }

    @Test
    void filterHidesALoadedEntityAndElement() {
        Review hidden = entities.find(Review.class, -1L);
        entities.unwrap(Session.class).enableFilter("by_body").setParameterList("bodies", List.of("r2", "r3"));
        Item item = item();
        List<Review> reviews = item.getReviews();
        assertThat(reviews).hasSize(1);
        stock.locked("item:1", () -> {
            assertThat(entities.find(Review.class, -1L)).isSameAs(hidden);
            reviews.add(Review.of(item, "r3"));
        });
        assertThat(texts("select body from review")).containsExactlyInAnyOrder("r1", "r2", "r3");
    }

    @Test
    void locksAreNested() {
        stock.locked("outer", () -> {
            item().sell();
            stock.sell(1);
            inCode("third", item()::sell);
        });
        assertThat(storedStock()).isEqualTo(997);
    }

    @Test
    void twoLocksPrecedeTheFirstQueryOfATransaction() {
        entities.find(Customer.class, 1L);
        stock.inTransaction(() -> inCode("item:2", () -> {
            other(SALE);
            inCode("item:1", () -> item().sell());
        }));
        assertThat(storedStock()).isEqualTo(998);
    }

    @Test
    void updateUnderTheLockIsAtomic() {
        stock.inTransaction(() -> {
            item();
            other(SALE);
            inCode("item:1", () -> jdbc.update(SALE));
        });
        assertThat(storedStock()).isEqualTo(998);
    }

    @Test
    void lockDoesNotConcernTheDatabase() {
        stock.inTransaction(() -> {
            item().sell();
            inCode("token", () -> {});
        });
        assertThat(storedStock()).isEqualTo(999);
    }

    @Test
    void readUnderTheLockIsForUpdate() {
        stock.inTransaction(() -> {
            entities.find(Doc.class, 1L);
            other(SALE);
            inCode(
                    "item:1",
                    () -> entities.find(Item.class, 1L, LockModeType.PESSIMISTIC_WRITE)
                            .sell());
        });
        assertThat(storedStock()).isEqualTo(998);
    }

    @Test
    void writeAfterTheLockIsNotChecked() {
        shop.reset(200);
        items.findAll();
        stock.lockedOnly("token", () -> {});
        other(SALE);
        stock.inTransaction(() -> item().stock = 5);
        assertThat(storedStock()).isEqualTo(5);
    }

    @Test
    void listenerWritesBeforeTheCommit() {
        stock.locked("item:1", () -> shop.context.publishEvent(new BeforeCommit(() -> item().sell())));
        assertThat(storedStock()).isEqualTo(999);
    }

    @Test
    void violatedConstraintKeepsItsException() {
        assertThatExceptionOfType(DataIntegrityViolationException.class)
                .isThrownBy(() -> stock.locked("item:1", () -> item().reviews.get(0).body = null));
    }

    @Test
    void failedValidationKeepsItsException() {
        assertThatExceptionOfType(TransactionSystemException.class)
                .isThrownBy(() -> stock.locked("item:1", () -> item().label = "x".repeat(30)));
    }

    @Test
    void caughtFailureKeepsItsException() {
        assertThatExceptionOfType(UnexpectedRollbackException.class)
                .isThrownBy(() -> stock.locked("item:1", () -> {
                    item().sell();
                    assertThatException()
                            .isThrownBy(() -> stock.inTransaction(() -> jdbc.update("update nowhere set x = 1")));
                }));
    }

    @Test
    void eachRowOfAStreamGetsALock() {
        stock.inTransaction(() -> {
            try (Stream<Item> rows = items.streamByOrderById()) {
                rows.forEach(item -> stock.locked("item:" + item.id, item::sell));
            }
        });
        assertThat(number("select count(*) from item where stock = 999")).isEqualTo(3);
    }

    @Test
    void eachOfManyEntitiesGetsALock() {
        shop.reset(200);
        List<Item> all = items.findAll();
        assertThat(statementsOf(() -> all.forEach(item -> stock.sell(item.id)))).hasSizeLessThanOrEqualTo(3 * 200);
        assertThat(number("select count(*) from item where stock = 999")).isEqualTo(200);
    }

    @Test
    void entityListenerTakesALock() {
        Model.IN_FLUSH.set(() -> inCode("audit", () -> {}));
        stock.inTransaction(() -> items.findAll().forEach(Item::sell));
        assertThat(number("select count(*) from item where stock = 999")).isEqualTo(3);
    }

    @Test
    void lockedMethodRequiresANewTransaction() {
        Item item = item();
        stock.inTransaction(() -> {
            item.label = "new";
            stock.separately(() -> item(2).sell());
        });
        assertThat(number("select stock from item where id = 2")).isEqualTo(999);
        assertThat(texts("select label from item where id = 1")).containsExactly("new");
    }

    @Test
    void manualFlushModeWritesNothing() {
        stock.locked("item:1", () -> {
            entities.unwrap(Session.class).setHibernateFlushMode(FlushMode.MANUAL);
            item().sell();
        });
        assertThat(storedStock()).isEqualTo(1000);
    }

    @Test
    void eclipseLinkHasALockOutsideAndInsideItsTransaction() {
        EntityManager eclipseLink = entitiesOf("eclipseLink");
        inCode("entry", () -> inTransactionOf("eclipseLink", () -> eclipseLink.find(Entry.class, 1L).total++));
        inTransactionOf("eclipseLink", () -> {
            Entry entry = eclipseLink.find(Entry.class, 1L);
            inCode("entry", () -> entry.total++);
        });
        assertThat(number("select total from entry")).isEqualTo(2);
    }
}
