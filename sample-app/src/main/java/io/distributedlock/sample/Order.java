package io.distributedlock.sample;

import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/**
 * An order.
 *
 * @param paid makes payment idempotent: the lock serializes two calls, but only this flag tells the second one that
 *     there is nothing to do
 * @param payments how often the customer was charged; must never exceed 1
 * @param remindedBy the instance that sent the last reminder; {@code null} if there was none
 */
record Order(
        long id,
        String customer,
        BigDecimal total,
        boolean paid,
        int payments,
        @Nullable String remindedBy) {}
