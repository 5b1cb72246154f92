package io.distributedlock.internal;

/** The claims with which the library tests a store. Their locks protect nothing. */
public final class Trials {

    /** The application in the holder info of a health check. */
    public static final String HEALTH_CHECK = "health check";

    /** The application in the holder info of an outage probe. */
    public static final String OUTAGE_PROBE = "outage probe";

    private Trials() {}

    /** Whether a claim with this holder info is a trial. */
    public static boolean isTrial(String application, String instance) {
        return instance.isEmpty() && (application.equals(HEALTH_CHECK) || application.equals(OUTAGE_PROBE));
    }
}
