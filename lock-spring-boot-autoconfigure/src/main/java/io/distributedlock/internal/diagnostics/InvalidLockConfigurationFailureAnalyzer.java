package io.distributedlock.internal.diagnostics;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.annotation.Order;

/**
 * Prints the problem and its fix. Runs before Spring Boot's own analyzer, which reports only that properties could not
 * be bound.
 */
@Order(0)
public final class InvalidLockConfigurationFailureAnalyzer
        extends AbstractFailureAnalyzer<InvalidLockConfigurationException> {

    @Override
    protected FailureAnalysis analyze(Throwable rootFailure, InvalidLockConfigurationException cause) {
        return new FailureAnalysis(cause.problem() + ".", cause.fix() + ".", cause);
    }
}
