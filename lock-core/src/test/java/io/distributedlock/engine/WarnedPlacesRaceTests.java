package io.distributedlock.engine;

import static io.distributedlock.engine.Interleavings.atOnce;
import static io.distributedlock.engine.Interleavings.require;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two threads reach the same code of the application concurrently. */
@Tag("interleavings")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class WarnedPlacesRaceTests {

    private static final int INVOCATIONS = Integer.getInteger("lincheck.invocations", 120);
    private static final String CALLER = "Imports.java:20";
    private static final String ACQUIRED_AT = "Imports.java:10";
    private static final String NOT_RECORDED = "";

    @ParameterizedTest
    @ValueSource(strings = {ACQUIRED_AT, NOT_RECORDED})
    void onlyOneOfThemWarns(String otherAcquiredAt) {
        Interleavings.explore(INVOCATIONS, () -> {
            WarnedPlaces places = new WarnedPlaces();
            AtomicInteger warnings = new AtomicInteger();

            atOnce(
                    () -> warnings.addAndGet(places.add(CALLER, ACQUIRED_AT) ? 1 : 0),
                    () -> warnings.addAndGet(places.add(CALLER, otherAcquiredAt) ? 1 : 0));

            require(warnings.get() == 1, warnings + " warnings");
        });
    }
}
