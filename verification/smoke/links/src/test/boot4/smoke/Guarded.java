package smoke;

import java.util.Set;

/** Classes that do not link against Spring Boot 4. A condition prevents their use on that version. */
final class Guarded {

    static final Set<String> CLASSES = Set.of(
            "io.distributedlock.boot3.internal.Boot3Connections",
            "io.distributedlock.boot3.internal.Boot3HealthAutoConfiguration",
            "io.distributedlock.boot3.internal.Boot3HealthAutoConfiguration$SwitchedOff",
            "io.distributedlock.boot3.internal.Boot3HealthAutoConfiguration$SwitchedOn",
            "io.distributedlock.boot3.internal.ReportIndicator");

    private Guarded() {}
}
