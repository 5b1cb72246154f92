package io.distributedlock.alone;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The table for the kinds of method that Java has. */
@Tag("integrations")
class AlwaysLockedTests extends AlwaysLockedTable {

    private static Map<Outer, Class<?>> beans;

    @BeforeAll
    static void compile(@TempDir Path classes) throws Exception {
        beans = Beans.withOuterAdvice(classes, List.of(Kind.BLOCKING, Kind.FUTURE, Kind.ASYNC, Kind.MONO, Kind.FLUX));
    }

    @Test
    void blockingMethodsAndFuturesRunOnlyUnderTheirLock() throws Exception {
        assertAlwaysLocked(beans, Kind.BLOCKING, Kind.FUTURE, Kind.ASYNC);
    }

    @Test
    void streamsRunOnlyUnderTheirLock() throws Exception {
        assertAlwaysLocked(beans, Kind.MONO, Kind.FLUX);
    }

    @Test
    void withTheAdviceInsideBlockingMethodsAndFuturesRunLockedOrWarn() throws Exception {
        assertLockedWithAdviceInside(beans, Kind.BLOCKING, Kind.FUTURE, Kind.ASYNC);
    }

    @Test
    void withTheAdviceInsideStreamsRunLockedOrWarn() throws Exception {
        assertLockedWithAdviceInside(beans, Kind.MONO, Kind.FLUX);
    }

    @Test
    void withTheAdviceInsideFencedMethodsRunFencedOrWarn(@TempDir Path classes) throws Exception {
        assertLockedWithAdviceInside(Beans.fenced(classes), Kind.BLOCKING);
    }
}
