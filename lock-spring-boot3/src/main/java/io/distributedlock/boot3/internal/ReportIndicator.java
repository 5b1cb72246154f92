package io.distributedlock.boot3.internal;

import io.distributedlock.internal.health.HealthReport;
import io.distributedlock.internal.health.StoreHealth;
import java.util.function.Supplier;
import org.springframework.boot.actuate.health.AbstractHealthIndicator;
import org.springframework.boot.actuate.health.Health;

/** Shows a {@link HealthReport} as a health component of Spring Boot 3.5. */
final class ReportIndicator extends AbstractHealthIndicator {

    private final Supplier<HealthReport> check;

    ReportIndicator(Supplier<HealthReport> check) {
        super(StoreHealth.FAILED);
        this.check = check;
    }

    @Override
    protected void doHealthCheck(Health.Builder health) {
        HealthReport report = check.get();
        health.status(report.status()).withDetails(report.details());
    }
}
