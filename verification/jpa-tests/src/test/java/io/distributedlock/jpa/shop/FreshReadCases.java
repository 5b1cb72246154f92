package io.distributedlock.jpa.shop;

import static io.distributedlock.jpa.shop.Shop.SALE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;

import io.distributedlock.LockRequest;
import io.distributedlock.jpa.shop.Model.Bin;
import io.distributedlock.jpa.shop.Model.BinId;
import io.distributedlock.jpa.shop.Model.Card;
import io.distributedlock.jpa.shop.Model.Cart;
import io.distributedlock.jpa.shop.Model.Contract;
import io.distributedlock.jpa.shop.Model.Coupon;
import io.distributedlock.jpa.shop.Model.Doc;
import io.distributedlock.jpa.shop.Model.Item;
import io.distributedlock.jpa.shop.Model.Money;
import io.distributedlock.jpa.shop.Model.Offer;
import io.distributedlock.jpa.shop.Model.OfferId;
import io.distributedlock.jpa.shop.Model.Page;
import io.distributedlock.jpa.shop.Model.Payment;
import io.distributedlock.jpa.shop.Model.Profile;
import io.distributedlock.jpa.shop.Model.Review;
import io.distributedlock.jpa.shop.Model.Settings;
import io.distributedlock.jpa.shop.Model.Voucher;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.junit.jupiter.api.Test;
import org.springframework.dao.DataRetrievalFailureException;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.data.domain.Sort;

/** A request loads an entity, the previous holder changes it, and the request then gets the lock. */
abstract class FreshReadCases extends ShopFixture {

    FreshReadCases(Shop shop) {
        super(shop);
    }

    @Test
    void concurrentRequestsLoseNoSale() {
        CyclicBarrier allHaveLoaded = new CyclicBarrier(8);
        Stream.generate(() -> elsewhere(() -> assertThatNoException()
                        .isThrownBy(() -> shop.request(() -> {
                            item();
                            allHaveLoaded.await(60, TimeUnit.SECONDS);
                            stock.sell(1);
                            return "";
                        }))))
                .limit(8)
                .toList()
                .forEach(CompletableFuture::join);
        assertThat(storedStock()).isEqualTo(992);
    }

    @Test
    void eachWayToLockSeesThePreviousSale() {
        Item item = item();
        Runnable sale = () -> stock.inTransaction(item::sell);
        List<Runnable> ways = List.of(
                () -> stock.sell(1),
                () -> stock.sell(item),
                () -> stock.locked("sku:s1", () -> items.findBySku("s1").sell()),
                () -> stock.fenced(item::sell),
                () -> stock.lockedTwice(sale),
                () -> inCode("item:1", sale),
                () -> holding(locks.tryAcquire(LockRequest.of("item:1")).orElseThrow()::close, sale),
                () -> holding(locks.acquireAll(List.of(LockRequest.of("a"), LockRequest.of("b")))::close, sale),
                () -> {
                    Lock lock = locks.asLock("item:1");
                    lock.lock();
                    try {
                        sale.run();
                    } finally {
                        lock.unlock();
                    }
                });
        for (int i = 0; i < ways.size(); i++) {
            other(SALE);
            ways.get(i).run();
            assertThat(storedStock()).as("way %s", i).isEqualTo(998 - 2 * i);
        }
    }

    private static void holding(Runnable release, Runnable work) {
        try {
            work.run();
        } finally {
            release.run();
        }
    }

    @Test
    void predecessorCommitsWhileItsSuccessorWaitsAtTheFence() {
        Item item = item();
        stock.fenced(() -> {}); // creates the fence's row
        Thread successor = Thread.currentThread();
        CompletableFuture<Void> isAtTheCommit = new CompletableFuture<>();
        // A holder that was paused in its commit, past all checks, until its lease has expired.
        CompletableFuture<Void> predecessor = elsewhere(() -> stock.inTransaction(() -> {
            jdbc.update("update lock_fence set token = token where resource = 'shop:item:1'");
            jdbc.update(SALE);
            isAtTheCommit.complete(null);
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> Stream.of(successor.getStackTrace())
                            .anyMatch(frame -> frame.getClassName().endsWith(".JdbcFence")));
        }));
        CompletableFuture.anyOf(isAtTheCommit, predecessor).join();
        stock.fenced(item::sell);
        predecessor.join();
        assertThat(storedStock()).isEqualTo(998);
    }

    @Test
    void costIsOneSelectForEachCallAndNoneForAReentry() {
        items.findAll();
        assertThat(statementsOf(() -> stock.sell(1))).hasSize(2); // and the UPDATE
        assertThat(statementsOf(() -> stock.lockedTwice(() -> {}))).hasSize(1);
        assertThat(statementsOf(() -> stock.fenced(() -> stock.fenced(() -> {}))))
                .hasSize(1);
        List<LockRequest> both = List.of(LockRequest.of("item:1"), LockRequest.of("item:2"));
        assertThat(statementsOf(() -> holding(locks.acquireAll(both)::close, () -> {
                    stock.lockedTwice(() -> inCode("item:1", () -> {}));
                    locks.acquireAll(both).close();
                })))
                .hasSize(1);
    }

    @Test
    void collectionsOfOneAttributeCostOneSelect() {
        items.findAll().forEach(item -> Hibernate.initialize(item.tags));
        assertThat(statementsOf(() -> inCode("item:1", () -> {}))).hasSize(2);
    }

    @Test
    void failedReadFailsTheCallAndReleasesTheLock() {
        entities.find(Bin.class, new BinId(1L, 2L));
        inCode("first", () -> {});
        other("alter table bin rename to gone");
        try {
            Runnable work = () -> fail("must not run");
            for (ThrowingCallable call : List.<ThrowingCallable>of(
                    () -> stock.locked("item:1", work),
                    () -> inCode("item:1", work),
                    () -> locks.acquireAll(List.of(LockRequest.of("item:1"), LockRequest.of("item:2"))),
                    () -> locks.asLock("item:1").lock(),
                    () -> stock.fenced(work))) {
                assertThatExceptionOfType(DataRetrievalFailureException.class)
                        .isThrownBy(call)
                        .withMessageContainingAll("lock 'item:1' was not run", "lock.fresh-reads=false");
                assertThat(locks.held()).isEmpty();
            }
        } finally {
            other("alter table gone rename to bin");
        }
    }

    @Test
    void pendingChangesOfOtherAttributesStay() {
        Item item = item();
        item.label = "new";
        item.place.aisle = "B";
        other(SALE, "update item set shelf = 7 where id = 1");
        stock.sell(1);
        assertThat(texts("select label from item where stock = 998 and aisle = 'B' and shelf = 7"))
                .containsExactly("new");
    }

    @Test
    void loadedCollectionGetsNewElements() {
        Item item = item();
        assertThat(item.reviews).hasSize(2);
        other("insert into review (id, body, item_id) values (-3, 'r3', 1)");
        stock.locked("item:1", () -> {
            assertThat(item.reviews).hasSize(3);
            item.reviews.removeIf(review -> review.body.equals("r1"));
        });
        assertThat(texts("select body from review")).containsExactlyInAnyOrder("r2", "r3");
    }

    @Test
    void listGetsItsOrderAndMapItsValues() {
        Cart cart = entities.find(Cart.class, 1L);
        assertThat(cart.steps).containsExactly("pay", "ship");
        assertThat(cart.amounts).containsEntry("a", 1);
        other(
                "update step set step = case place when 0 then 'ship' else 'pay' end",
                "update amount set amount = 3 - amount");
        inCode("cart", () -> {
            assertThat(cart.steps).containsExactly("ship", "pay");
            assertThat(cart.amounts).containsEntry("a", 2);
        });
    }

    @Test
    void setOfValuesWithoutEquals() {
        other("insert into spot (cart_id, aisle) values (1, 'A')");
        Cart cart = entities.find(Cart.class, 1L);
        assertThat(cart.spots).hasSize(1);
        other("insert into spot (cart_id, aisle) values (1, 'B')");
        inCode("cart", () -> assertThat(cart.spots).hasSize(2));
    }

    @Test
    void newTransactionInsideOneOfAnotherManager() {
        Item item = item();
        other(SALE);
        inTransactionOf("second", () -> stock.separately(item::sell));
        assertThat(storedStock()).isEqualTo(998);
    }

    @Test
    void filteredCollectionStaysFiltered() {
        entities.unwrap(Session.class).enableFilter("by_body").setParameterList("bodies", List.of("r2", "r3"));
        Item item = item();
        assertThat(item.reviews).hasSize(1);
        other("insert into review (id, body, item_id) values (-3, 'r3', 1)");
        inCode(
                "item:1",
                () -> assertThat(item.reviews).extracting(Review::getBody).containsExactlyInAnyOrder("r2", "r3"));
    }

    @Test
    void embeddedValuesAndAssociations() {
        Item item = item();
        Cart cart = entities.find(Cart.class, 1L);
        assertThat(item.category.getName()).isEqualTo("c1");
        other("update item set aisle = null, shelf = null, category_id = 2 where id = 1", "update cart set cents = 5");
        stock.sell(1);
        assertThat(item.place).isNull();
        other("update item set aisle = 'B' where id = 1");
        stock.sell(1);
        entities.clear();
        assertThat(item.place.aisle).isEqualTo("B");
        assertThat(item.category.getName()).isEqualTo("c2");
        assertThat(cart.money).isEqualTo(new Money(5, "EUR"));
        assertThat(number("select category_id from item where id = 1")).isEqualTo(2);
    }

    @Test
    void compositeIdsInheritanceAndProxies() {
        other("insert into offer (item_id, shop, total) values (2, 'a', 0), (2, 'b', 0)");
        Bin bin = entities.find(Bin.class, new BinId(1L, 2L));
        entities.find(Bin.class, new BinId(1L, 3L));
        Offer offer = entities.find(Offer.class, new OfferId(2L, "a"));
        entities.find(Offer.class, new OfferId(2L, "b"));
        Card card = (Card) entities.find(Payment.class, 1L);
        Item proxy = items.getReferenceById(1L);
        assertThat(proxy.getStock()).isEqualTo(1000);
        other(
                "update bin set total = 1",
                "update offer set total = 1",
                "update card set fee = 1",
                "update payment set total = 1",
                SALE);
        stock.locked("all", () -> {
            assertThat(List.of(bin.total++, offer.total++, card.fee++, card.total++))
                    .containsOnly(1);
            proxy.sell();
        });
        assertThat(texts("select max(total) from bin union all select max(total) from offer"
                        + " union all select fee from card union all select total from payment"))
                .containsExactly("2", "2", "2", "2");
        assertThat(storedStock()).isEqualTo(998);
    }

    @Test
    void inverseSidesOfOneToOnes() {
        Payment payment = entities.find(Payment.class, 1L);
        other("insert into receipt (id, payment_id) values (1, 1)", "insert into refund (payment_id) values (1)");
        stock.locked("payment", () -> {
            assertThat(payment.receipt).isNotNull();
            assertThat(payment.refund).isNotNull();
        });
    }

    @Test
    void valuesWithoutEquals() {
        Profile profile = entities.find(Profile.class, 1L);
        stock.inTransaction(() -> profile.json = Settings.of("a"));
        elsewhere(() -> stock.inTransaction(() -> {
                    Profile changed = entities.find(Profile.class, 1L);
                    changed.settings.text += "b";
                    changed.json.text += "b";
                }))
                .join();
        stock.locked("profile", () -> profile.settings.text += profile.json.text);
        assertThat(texts("select settings from profile")).containsExactly("abab");
    }

    @Test
    void largeObjectsAndACollectionInAnEmbeddedValue() throws Exception {
        Page page = page();
        assertThat(page.owner.phones).hasSize(1);
        other("update page set total = 1, owner = 'bob'", "insert into phone (page_id, phones) values (1, '2')");
        stock.locked("page", () -> page.total += page.owner.phones.size());
        assertThat(texts("select owner from page where total = 3")).containsExactly("bob");
        assertThat(number("select count(*) from phone")).isEqualTo(2);
    }

    @Test
    void wholeNumberIsNotTakenForARoundedOne() throws Exception {
        Page page = page();
        stock.inTransaction(() -> page.credit = new BigDecimal("0.40"));
        other("update page set credit = 0");
        // MySQL's numeric has no decimals, so it has stored 0 for the session's own write.
        inCode("page", () -> assertThat(page.credit).isEqualByComparingTo(shop.readsSnapshots() ? "0.40" : "0"));
    }

    @Test
    void versionedEntityIsFreshButItsWriteFails() {
        Doc doc = entities.find(Doc.class, 1L);
        other("update doc set total = 1, version = 1");
        stock.locked("doc", () -> assertThat(doc.total).isEqualTo(1));
        assertThatExceptionOfType(OptimisticLockingFailureException.class)
                .isThrownBy(() -> stock.locked("doc", () -> doc.total++));
    }

    @Test
    void deletedRowIsNotFoundAndItsWriteFails() {
        Item item = item(2);
        other("delete from item where id = 2");
        stock.locked("item:2", () -> assertThat(items.findById(2L)).isEmpty());
        assertThatExceptionOfType(OptimisticLockingFailureException.class).isThrownBy(() -> stock.sell(item));
    }

    @Test
    void softDeletedRowsAreNotFoundOrRestored() {
        Coupon coupon = entities.find(Coupon.class, 1L);
        entities.find(Voucher.class, 1L);
        other("update coupon set deleted = true", "update voucher set deleted = true");
        stock.locked("coupon", () -> {
            assertThat(entities.find(Coupon.class, 1L)).isNull();
            assertThat(entities.find(Voucher.class, 1L)).isNull();
            assertThat(coupon.deleted).isTrue();
            coupon.total++;
        });
        assertThat(number("select count(*) from coupon where deleted = false")).isZero();
    }

    @Test
    void enversRecordsOnlyTheOwnChange() {
        Contract contract = entities.find(Contract.class, 1L);
        other("update contract set label = 'signed'");
        stock.locked("contract", () -> {});
        stock.locked("contract", () -> contract.total++);
        assertThat(texts("select label from contract_aud where total_mod = true and label_mod = false"))
                .containsExactly("signed");
        assertThat(number("select count(*) from contract_aud")).isEqualTo(1);
    }

    @Test
    void largeSessionRefreshesTheEntityInTheLocksNameAndTheLatest() {
        shop.reset(200);
        items.findAll(Sort.by("id"));
        Doc latest = entities.find(Doc.class, 1L);
        other("update item set stock = 5", "update doc set total = 1");
        inCode("item:17", () -> {
            assertThat(item(17).stock).isEqualTo(5);
            assertThat(item(200).stock).isEqualTo(5);
            assertThat(latest.total).isEqualTo(1);
        });
    }

    @Test
    void myBatisReadsAgain() {
        stock.inTransaction(() -> {
            assertThat(mapper.stock()).isEqualTo(1000);
            jdbc.update(SALE); // in this transaction, so that a snapshot shows it too
            inCode("item:1", () -> mapper.set(mapper.stock() - 1));
        });
        assertThat(storedStock()).isEqualTo(998);
    }
}
