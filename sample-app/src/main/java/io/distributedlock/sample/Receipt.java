package io.distributedlock.sample;

import java.math.BigDecimal;

/**
 * The result of a payment request.
 *
 * @param charged whether this call charged the customer; {@code false} if the order was already paid
 */
record Receipt(long order, BigDecimal total, boolean charged, String instance) {}
