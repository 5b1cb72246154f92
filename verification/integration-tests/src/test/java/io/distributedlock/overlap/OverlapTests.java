package io.distributedlock.overlap;

import org.junit.jupiter.api.Tag;

/** The table for all ways to run that Java has. */
@Tag("integrations")
class OverlapTests extends OverlapTable {}
