package io.distributedlock.model;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One run of the model checker: a model, its constants, and the properties to verify.
 *
 * @param about a description of the check
 * @param specification the name of the specification in the model
 * @param directives the configuration lines for invariants, properties and symmetry
 * @param breaks the property that a broken variant must violate; {@code null} if all must hold
 */
record Check(
        String model,
        String about,
        String specification,
        Map<String, String> constants,
        List<String> directives,
        @Nullable String breaks) {

    static Check about(String model, String about) {
        return new Check(model, about, "Spec", Map.of(), List.of(), null);
    }

    Check specification(String name) {
        return new Check(model, about, name, constants, directives, breaks);
    }

    /** Sets a constant, in TLC's configuration syntax: strings in quotes, sets in braces. */
    Check where(String constant, Object value) {
        Map<String, String> more = new LinkedHashMap<>(constants);
        more.put(constant, String.valueOf(value));
        return new Check(model, about, specification, Collections.unmodifiableMap(more), directives, breaks);
    }

    Check variant(String constant, String value) {
        return where(constant, '"' + value + '"');
    }

    /** Merges states that differ only in the names of clients or nodes. Not valid for liveness properties. */
    Check symmetric() {
        return directive("SYMMETRY Symmetry");
    }

    Check invariants(String... names) {
        Check check = this;
        for (String name : names) {
            check = check.directive("INVARIANT " + name);
        }
        return check;
    }

    Check properties(String... names) {
        Check check = this;
        for (String name : names) {
            check = check.directive("PROPERTY " + name);
        }
        return check;
    }

    Check mustBreakInvariant(String name) {
        return invariants(name).mustBreak(name);
    }

    Check mustBreakProperty(String name) {
        return properties(name).mustBreak(name);
    }

    private Check mustBreak(String name) {
        return new Check(model, about, specification, constants, directives, name);
    }

    private Check directive(String line) {
        List<String> more = new ArrayList<>(directives);
        more.add(line);
        return new Check(model, about, specification, constants, List.copyOf(more), breaks);
    }

    /** Returns the contents of TLC's configuration file. */
    String configuration() {
        StringBuilder text = new StringBuilder("SPECIFICATION ").append(specification);
        constants.forEach((name, value) ->
                text.append("\nCONSTANT ").append(name).append(" = ").append(value));
        directives.forEach(directive -> text.append('\n').append(directive));
        return text.append('\n').toString();
    }

    String expected() {
        return breaks == null ? "holds" : "breaks " + breaks;
    }

    @Override
    public String toString() {
        return model + ", " + about + ": " + expected();
    }
}
