package io.distributedlock.alone;

/** What else the locked method declares. {@code TM} stands for the transaction manager that suits its kind. */
public enum Declared {
    PLAIN("", ""),
    TX("", "@Transactional(TM)"),
    TX_READ_ONLY("", "@Transactional(value = TM, readOnly = true)"),
    ASPECTS("", "@Aspects.Tenant"),
    TX_ASPECTS("", "@Transactional(TM) @Aspects.Tenant"),
    REPEAT_OUTSIDE("", "@Aspects.RepeatOutside"),
    REPEAT_INSIDE("", "@Aspects.RepeatInside"),
    CACHE("", "@Cacheable(cacheNames = \"results\", key = \"#work.lock()\")"),
    RETRY("", "@RETRYABLE"),
    TX_RETRY("", "@Transactional(TM) @RETRYABLE"),
    VALID("", ""),
    SECURED("", "@PreAuthorize(\"hasRole('USER')\")"),
    OUTAGE_RUN(", onOutage = OnOutage.RUN", "@Aspects.Tenant"),
    TX_INTERRUPT(", onLoss = OnLoss.INTERRUPT", "@Transactional(TM)"),
    TX_SHARED(", mode = LockMode.SHARED", "@Transactional(TM)");

    /** Further attributes of the lock. */
    final String attributes;

    final String annotations;

    Declared(String attributes, String annotations) {
        this.attributes = attributes;
        this.annotations = annotations;
    }

    boolean isTransactional() {
        return annotations.contains("@Transactional");
    }

    boolean retries() {
        return this == RETRY || this == TX_RETRY;
    }

    boolean repeats() {
        return this == REPEAT_OUTSIDE || this == REPEAT_INSIDE;
    }
}
