package io.distributedlock.sample;

/** The event for the shop's button "Start over", which also resets the laboratory. */
public record StartedOver() {}
