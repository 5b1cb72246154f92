package io.distributedlock.sample;

import java.math.BigDecimal;
import java.time.Instant;

/** A revenue report, and the instance that wrote it. */
record Report(long id, Instant writtenAt, String instance, int payments, BigDecimal revenue) {}
