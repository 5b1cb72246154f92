package io.distributedlock.redis.internal.connection;

import io.distributedlock.internal.store.Causes;
import io.lettuce.core.api.async.RedisAsyncCommands;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.protocol.CommandArgs;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Several acquires and releases sent as one command. Batching adds no delay: the command goes to the client
 * immediately, and accepts more requests until the client encodes it. A batch therefore has one request on an idle
 * connection, and many on a busy one.
 *
 * <p>Releases run first: an acquire that follows the release of its lock finds it free. The release of an acquire that
 * has no reply yet leaves a tombstone, and such a release is never part of a batch.
 */
final class ScriptBatch extends CommandArgs<String, String> implements EvalCommand<List<Object>> {

    /** A full batch blocks the server for well under a millisecond, or for two if all locks are contended. */
    static final int LIMIT = 64;

    private final Consumer<Throwable> failed;

    // guarded by this
    private final List<ScriptRequest<?>> releases = new ArrayList<>();
    private final List<ScriptRequest<?>> acquires = new ArrayList<>();

    private @Nullable CommandArgs<String, String> encoded;
    private boolean full;

    /** @param failed called first if a command with several requests fails as a whole */
    ScriptBatch(Consumer<Throwable> failed) {
        super(StringCodec.UTF8);
        this.failed = failed;
    }

    static boolean accepts(ScriptRequest<?> request) {
        return request.isAcquire() || request.isPlainRelease();
    }

    /** Returns whether the request is part of this batch now. */
    synchronized boolean add(ScriptRequest<?> request) {
        if (full || !fits(request)) {
            return false;
        }
        (request.isAcquire() ? acquires : releases).add(request);
        full = releases.size() + acquires.size() == LIMIT;
        return true;
    }

    private boolean fits(ScriptRequest<?> request) {
        return !request.isAcquire()
                || acquires.isEmpty()
                || request.acquireArguments()
                        .canShareBatchWith(acquires.getFirst().acquireArguments());
    }

    void sendOn(RedisAsyncCommands<String, String> redis) {
        sendOn(redis, (replies, failure) -> {
            try {
                replied(redis, replies, failure);
            } catch (Throwable unexpected) {
                complete(null, unexpected); // has no effect on the requests that have their result
            }
        });
    }

    private void replied(
            RedisAsyncCommands<String, String> redis, @Nullable List<Object> replies, @Nullable Throwable failure) {
        if (failure != null && all().size() > 1) {
            failed.accept(failure);
        }
        if (failure != null && ErrorReply.of(Causes.unwrap(failure)) == ErrorReply.CROSS_SLOT) {
            all().forEach(request -> request.sendOn(redis)); // none of them was run
        } else {
            complete(replies, failure);
        }
    }

    @Override
    public CommandArgs<String, String> encoded(boolean withText) {
        return withText ? assembled(true) : this;
    }

    @Override
    public BatchOutput newOutput() {
        return new BatchOutput();
    }

    private void complete(@Nullable List<Object> replies, @Nullable Throwable failure) {
        List<ScriptRequest<?>> all = all();
        if (replies != null && replies.size() != all.size()) {
            complete(
                    null,
                    new IllegalStateException(
                            "Redis returned %s results for %s requests".formatted(replies.size(), all.size())));
            return;
        }
        for (int i = 0; i < all.size(); i++) {
            if (replies != null) {
                all.get(i).complete(replies.get(i));
            } else if (failure != null) {
                all.get(i).fail(failure);
            }
        }
    }

    /** Seals the batch, even if it failed before it was encoded, and returns its requests. */
    private synchronized List<ScriptRequest<?>> all() {
        full = true;
        List<ScriptRequest<?>> all = new ArrayList<>(releases);
        all.addAll(acquires);
        return all;
    }

    @Override
    public int count() {
        return encodedOnce().count();
    }

    @Override
    public void encode(ByteBuf command) {
        encodedOnce().encode(command);
    }

    private synchronized CommandArgs<String, String> encodedOnce() {
        CommandArgs<String, String> known = encoded;
        if (known == null) {
            known = assembled(false);
            encoded = known;
            full = true;
        }
        return known;
    }

    private CommandArgs<String, String> assembled(boolean withText) {
        if (releases.size() + acquires.size() == 1) {
            return (acquires.isEmpty() ? releases : acquires).getFirst().encoded(withText);
        }
        return Script.BATCH.encoded(withText, keys(), arguments());
    }

    /** Returns the keys, grouped in the sections that {@code batch.lua} names. */
    private String[] keys() {
        List<ScriptKeys> ofAll = all().stream().map(ScriptRequest::keys).toList();
        List<ScriptKeys> ofReleases = ofAll.subList(0, releases.size());
        List<ScriptKeys> ofAcquires = ofAll.subList(releases.size(), ofAll.size());
        List<String> keys = new ArrayList<>();
        ofAll.forEach(request -> keys.add(request.lock()));
        ofAcquires.forEach(acquire -> keys.add(acquire.slotToken()));
        ofAcquires.forEach(acquire -> keys.add(acquire.nameToken()));
        acquires.forEach(acquire -> keys.add(acquire.tombstone()));
        ofAll.forEach(request -> keys.add(request.queue()));
        ofAll.forEach(request -> keys.add(request.holders()));
        ofAll.forEach(request -> keys.add(request.leases()));
        ofReleases.forEach(release -> keys.add(release.slotToken()));
        ofReleases.forEach(release -> keys.add(release.nameToken()));
        return keys.toArray(String[]::new);
    }

    /** Returns the arguments in the order in which {@code batch.lua} reads them. */
    private String[] arguments() {
        List<String> all = new ArrayList<>();
        String releaseCount = Integer.toString(releases.size());
        if (acquires.isEmpty()) {
            Collections.addAll(all, releases.getFirst().releaseArguments().tokenRetention(), releaseCount, "", "", "");
        } else {
            AcquireArguments shared = acquires.getFirst().acquireArguments();
            Collections.addAll(
                    all, shared.tokenRetention(), releaseCount, shared.lease(), shared.tokens(), shared.terms());
        }
        releases.forEach(release -> all.add(release.releaseArguments().holder()));
        for (ScriptRequest<?> acquire : acquires) {
            AcquireArguments own = acquire.acquireArguments();
            Collections.addAll(all, own.holder(), own.waitTime(), own.info());
        }
        return all.toArray(String[]::new);
    }
}
