package smoke;

import java.util.Set;

/** Classes that do not link against Spring Boot 4, and that a condition keeps from being used there. */
final class Guarded {

    static final Set<String> CLASSES = Set.of(
            "io.distributedlock.boot3.internal.Boot3Connections",
            "io.distributedlock.boot3.internal.Boot3HealthAutoConfiguration",
            "io.distributedlock.boot3.internal.Boot3HealthAutoConfiguration$SwitchedOff",
            "io.distributedlock.boot3.internal.Boot3HealthAutoConfiguration$SwitchedOn",
            "io.distributedlock.boot3.internal.ReportIndicator");

    private Guarded() {}
}
