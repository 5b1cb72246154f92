package io.distributedlock.redis.internal.connection;

/** Gives the simulation the text of a script. */
public final class ScriptSource {

    private ScriptSource() {}

    public static String of(Script script) {
        return script.text();
    }
}
