package io.distributedlock.alone;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** One facet in which the application with the library differs from the one without it. */
record Difference(Scenario scenario, String facet, String without, String with) {

    static final String NONE = "-";

    static Stream<Difference> between(Scenario scenario, Map<String, String> without, Map<String, String> with) {
        return Stream.concat(without.keySet().stream(), with.keySet().stream())
                .distinct()
                // What a thread sees is compared only if that code ran in both. Other facets show if it did not.
                .filter(facet -> !facet.contains(".") || (without.containsKey(facet) && with.containsKey(facet)))
                .map(facet -> new Difference(
                        scenario, facet, without.getOrDefault(facet, NONE), with.getOrDefault(facet, NONE)))
                .filter(difference -> !difference.without.equals(difference.with));
    }

    boolean isIn(String... facets) {
        return List.of(facets).contains(facet);
    }

    /** Whether the facet only shows that the work was done less often, but at least once. */
    boolean isFewerRuns() {
        return isIn("calls", "runs", "rows")
                ? Integer.parseInt(with) > 0 && Integer.parseInt(with) < Integer.parseInt(without)
                : isIn("callbacks", "demand", "signals", "failures", "innerAspectCaught", "outerAspectCaught")
                        && without.startsWith(with + ",");
    }

    Kind kind() {
        return scenario.kind();
    }

    boolean isCalledBy(Scenario.Caller... callers) {
        return List.of(callers).contains(scenario.caller());
    }

    boolean endsWith(Ending... endings) {
        return List.of(endings).contains(scenario.ending());
    }

    boolean is(String facet, String without, String with) {
        return equals(new Difference(scenario, facet, without, with));
    }

    @Override
    public String toString() {
        return "%s | %s | %s -> %s".formatted(scenario, facet, without, with);
    }
}
