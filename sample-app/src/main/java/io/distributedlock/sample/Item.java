package io.distributedlock.sample;

/**
 * An item for sale.
 *
 * @param quantity the number left in stock
 * @param reservations the number reserved; added to the quantity, it always equals the initial stock
 */
record Item(String sku, int quantity, int reservations) {}
