package io.distributedlock.jpa.shop;

import static io.distributedlock.jpa.shop.Shop.SALE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.distributedlock.jpa.second.Entry;
import io.distributedlock.jpa.shop.Model.Cart;
import io.distributedlock.jpa.shop.Model.Coupon;
import io.distributedlock.jpa.shop.Model.Guest;
import io.distributedlock.jpa.shop.Model.Item;
import io.distributedlock.jpa.shop.Model.Money;
import io.distributedlock.jpa.shop.Model.Page;
import io.distributedlock.jpa.shop.Model.Payment;
import io.distributedlock.jpa.shop.Model.Place;
import io.distributedlock.jpa.shop.Model.Review;
import java.time.LocalDateTime;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.data.domain.Sort;

/** Where entities cannot be read again, an update that would overwrite the previous holder's is refused. */
abstract class StaleWriteCases extends ShopFixture {

    StaleWriteCases(Shop shop) {
        super(shop);
    }

    /** The second sale is stored, unless the transaction reads a snapshot. */
    private void sellsOrIsRefused(Runnable transaction) {
        if (shop.readsSnapshots()) {
            isRefused("item:1", () -> stock.inTransaction(transaction));
        } else {
            stock.inTransaction(transaction);
        }
        assertThat(storedStock()).isEqualTo(shop.readsSnapshots() ? 999 : 998);
    }

    private static void isRefused(String lock, ThrowingCallable call) {
        assertThatExceptionOfType(OptimisticLockingFailureException.class)
                .isThrownBy(call)
                .withMessageContainingAll("under lock '" + lock + "'", "Acquire the lock outside the transaction");
    }

    @Test
    void facadeLoadsTheItemAndCallsALockedMethod() {
        sellsOrIsRefused(() -> {
            item();
            other(SALE);
            stock.sell(1);
        });
    }

    @Test
    void facadeOnlyChecksThatTheItemExists() {
        sellsOrIsRefused(() -> {
            assertThat(items.existsById(1L)).isTrue();
            other(SALE);
            inCode("item:1", () -> item().sell());
        });
    }

    @Test
    void controllerLoadsTheItemAndTheTransactionLocks() {
        item();
        other(SALE);
        sellsOrIsRefused(() -> inCode("item:1", () -> item().sell()));
    }

    @Test
    void secondPersistenceUnit() {
        ThrowingCallable call = () -> inTransactionOf("second", () -> {
            Entry entry = entitiesOf("second").find(Entry.class, 1L);
            other("update entry set total = 1");
            inCode("entry", () -> entry.total++);
        });
        incrementsOrIsRefused("entry", "total", call);
    }

    @Test
    void entityHasTheInverseSideOfAOneToOne() {
        other("insert into receipt (id, payment_id) values (1, 1)");
        incrementsOrIsRefused(
                "payment",
                "total",
                () -> stock.inTransaction(() -> {
                    Payment payment = entities.find(Payment.class, 1L);
                    other("update payment set total = 1");
                    inCode("payment", () -> payment.total++);
                }));
    }

    @Test
    void entitySharesItsIdWithAOneToOne() {
        other("insert into guest (id, visits) values (1, 0)", "insert into wallet (guest_id, balance) values (1, 0)");
        ThrowingCallable call = () -> stock.inTransaction(() -> {
            Guest guest = entities.find(Guest.class, 1L);
            other("update guest set visits = 1");
            inCode("guest", () -> guest.visits++);
        });
        incrementsOrIsRefused("guest", "visits", call);
    }

    private void incrementsOrIsRefused(String table, String column, ThrowingCallable call) {
        if (shop.readsSnapshots()) {
            isRefused(table, call);
        } else {
            assertThatNoException().isThrownBy(call);
        }
        assertThat(number("select %s from %s".formatted(column, table))).isEqualTo(shop.readsSnapshots() ? 1 : 2);
    }

    @Test
    void emptyAssociationHasGotANewRow() {
        Cart cart = entities.find(Cart.class, 1L);
        loadMany();
        isRefused(
                "cart",
                () -> stock.locked("cart", () -> {
                    jdbc.queryForList("select id from coupon"); // fixes the snapshot
                    other(
                            "insert into coupon (id, total, deleted) values (3, 0, false)",
                            "update cart set coupon_id = 3");
                    cart.money = new Money(1, "EUR");
                }));
    }

    @Test
    void largeSessionWithALockThatNamesNoId() {
        loadMany();
        other(SALE);
        isRefused("warehouse", () -> stock.locked("warehouse", () -> item().sell()));
        assertThat(storedStock()).isEqualTo(999);
    }

    @Test
    void onlyATimeHasChanged() throws Exception {
        Page page = page();
        stock.inTransaction(() -> page.touched = LocalDateTime.parse("2020-01-01T00:00"));
        loadMany();
        other("update page set touched = '2020-02-01 00:00:00'");
        isRefused("page", () -> stock.locked("page", () -> page.touched = page.touched.plusDays(7)));
    }

    @Test
    void softDeletedRowIsNotRestored() {
        Coupon coupon = entities.find(Coupon.class, 1L);
        loadMany();
        isRefused(
                "coupon",
                () -> stock.locked("coupon", () -> {
                    jdbc.queryForList("select id from coupon"); // fixes the snapshot
                    other("update coupon set deleted = true");
                    coupon.total++;
                }));
    }

    @Test
    void modifiedCollectionFromBeforeTheLock() {
        Item item = item();
        List<Review> early = item.reviews;
        assertThat(early).hasSize(2);
        other("delete from review where id = -1");
        isOutdated("Item.reviews", () -> early.add(Review.of(item, "r3")));
    }

    @Test
    void modifiedEmbeddedValueFromBeforeTheLock() {
        Place early = item().place;
        other("update item set shelf = 2");
        isOutdated("Item.place", () -> early.shelf++);
    }

    @Test
    void modifiedElementFromBeforeTheLock() {
        Place early = entities.find(Cart.class, 1L).stops.get(0);
        other("insert into stop (cart_id, aisle, shelf) values (1, 'B', 1)");
        isOutdated("Cart.stops", () -> early.shelf++);
    }

    private void isOutdated(String attribute, Runnable change) {
        assertThatExceptionOfType(OptimisticLockingFailureException.class)
                .isThrownBy(() -> stock.locked("item:1", change))
                .withMessageContainingAll(attribute, "Get it from the entity under the lock");
    }

    private void loadMany() {
        for (int id = 4; id <= 110; id++) {
            other("insert into item (id, stock) values (%s, 0)".formatted(id));
        }
        items.findAll(Sort.by("id"));
    }
}
