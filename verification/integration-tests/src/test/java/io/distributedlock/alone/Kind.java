package io.distributedlock.alone;

import java.util.Locale;

/** What kind of method is locked. */
public enum Kind {
    BLOCKING("String", "blocking"),
    OPTIONAL("Optional<String>", "optional"),
    /** Returns a future that is already complete. */
    DONE_FUTURE("CompletableFuture<Object>", "future"),
    FUTURE("CompletableFuture<Object>", "future"),
    ASYNC("CompletableFuture<Object>", "async"),
    MONO("Mono<Object>", "mono"),
    FLUX("Flux<Object>", "flux"),
    COROUTINE("", "mono"),
    FLOW("", "flux"),
    LISTENER("void", "blocking"),
    TRANSACTION_LISTENER("void", "blocking");

    final String returnType;

    /** The method of {@link Work} that is its body. */
    final String body;

    Kind(String returnType, String body) {
        this.returnType = returnType;
        this.body = body;
    }

    String methodName() {
        return name().toLowerCase(Locale.ROOT);
    }

    boolean isKotlin() {
        return this == COROUTINE || this == FLOW;
    }

    boolean isStream() {
        return this == MONO || this == FLUX || isKotlin();
    }

    boolean isFuture() {
        return this == DONE_FUTURE || this == FUTURE;
    }

    boolean isListener() {
        return this == LISTENER || this == TRANSACTION_LISTENER;
    }
}
