package io.distributedlock.overlap;

/** The table for all ways to run that Java has. */
class OverlapTests extends OverlapTable {}
