package smoke;

import java.util.Set;

/** Classes that do not link against Spring Boot 3. A condition prevents their use on that version. */
final class Guarded {

    static final Set<String> CLASSES = Set.of(
            "io.distributedlock.actuate.LockHealthIndicator",
            "io.distributedlock.autoconfigure.LeaderElectionAutoConfiguration$HealthConfiguration",
            "io.distributedlock.autoconfigure.LockHealthContributorAutoConfiguration",
            "io.distributedlock.autoconfigure.LockHealthContributorAutoConfiguration$SwitchedOff",
            "io.distributedlock.autoconfigure.LockHealthContributorAutoConfiguration$SwitchedOn",
            "io.distributedlock.internal.boot.Boot4Connections");

    private Guarded() {}
}
