package io.distributedlock.testserver;

import io.distributedlock.HolderInfo;
import io.distributedlock.LockMode;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.LockClaim;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * The commands of a {@link MixedVersionTests} process: {@code hold} holds a lock of each kind until the test writes
 * another line; {@code notes} reads and writes notes. Uses only API that the released version has.
 */
@SuppressWarnings("SystemOut") // the test reads the output
public final class SharingProcess {

    private static final Duration LONG = Duration.ofMinutes(1);
    private static final int CONNECTION_ATTEMPTS = 5;

    private enum Kind {
        EXCLUSIVE(LockMode.EXCLUSIVE, 0),
        SHARED(LockMode.SHARED, 0),
        SINGLE_PERMIT(LockMode.SHARED, 1);

        private final LockMode mode;
        private final int permits;

        Kind(LockMode mode, int permits) {
            this.mode = mode;
            this.permits = permits;
        }

        /** Each kind of holder uses a separate lock. */
        LockClaim claim(Kind holder, Duration waitTime) {
            return claim("held-" + holder, waitTime);
        }

        LockClaim claim(String lock, Duration waitTime) {
            return new LockClaim(
                    lock,
                    UUID.randomUUID().toString(),
                    mode,
                    permits,
                    LONG,
                    Duration.ZERO,
                    Duration.ZERO,
                    waitTime,
                    1,
                    new HolderInfo("s3", "", "main"));
        }
    }

    private final LockBackend backend;

    private SharingProcess(LockBackend backend) {
        this.backend = backend;
    }

    /**
     * The {@code main} method of the process.
     *
     * @param backend the backend, which is closed afterwards
     * @throws Exception if the process fails; the test fails when it reads the printed exception
     */
    public static void run(LockBackend backend) throws Exception {
        BufferedReader test = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        String task = test.readLine();
        try (backend) {
            connect(backend);
            if ("notes".equals(task)) {
                new SharingProcess(backend).exchangeNotes(test);
            } else {
                new SharingProcess(backend).hold(test);
            }
        }
    }

    /** On a busy machine, a new JVM can spend the whole connection timeout on loading the client's classes. */
    private static void connect(LockBackend backend) throws Exception {
        for (int attempt = 1; ; attempt++) {
            try {
                backend.inspect("connect").get(LONG.toSeconds(), TimeUnit.SECONDS);
                return;
            } catch (ExecutionException e) {
                if (attempt == CONNECTION_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    /** For each line with a token and a text: reads the note with that token, and tries to replace it. */
    private void exchangeNotes(BufferedReader test) throws Exception {
        String lock = test.readLine();
        for (String line = test.readLine(); line != null; line = test.readLine()) {
            String[] request = line.split(" ", 2);
            long token = Long.parseLong(request[0]);
            String read = backend.note(lock, token)
                    .get(LONG.toSeconds(), TimeUnit.SECONDS)
                    .map(note -> note.fencingToken() + " " + note.text())
                    .orElse("nothing");
            boolean accepted = backend.leaveNote(lock, token, request[1]).get(LONG.toSeconds(), TimeUnit.SECONDS);
            System.out.println("NOTE " + (accepted ? "replaced " : "kept ") + read);
        }
    }

    private void hold(BufferedReader test) throws Exception {
        System.out.println("JOINED " + join());
        List<LockClaim> held = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            LockClaim claim = kind.claim(kind, LONG);
            if (!isGranted(claim)) {
                throw new IOException("Not granted within " + LONG + ": " + claim);
            }
            held.add(claim);
        }
        System.out.println("HOLDS");
        test.readLine();
        for (LockClaim claim : held) {
            release(claim);
        }
        System.out.println("RELEASED");
    }

    /** Returns the claims that were granted although another holder should have excluded them. */
    private List<String> join() throws Exception {
        List<String> joined = new ArrayList<>();
        for (Kind holder : Kind.values()) {
            for (Kind kind : Kind.values()) {
                boolean mayJoin = kind == Kind.SHARED && holder != Kind.EXCLUSIVE;
                LockClaim claim = kind.claim(holder, Duration.ZERO);
                if (!mayJoin && isGranted(claim)) {
                    joined.add(kind + " concurrently with " + holder);
                    release(claim);
                }
            }
        }
        return joined;
    }

    private boolean isGranted(LockClaim claim) throws Exception {
        return backend.acquire(claim)
                .get(2 * LONG.toSeconds(), TimeUnit.SECONDS)
                .isPresent();
    }

    private void release(LockClaim claim) throws Exception {
        backend.release(claim, Duration.ZERO).get(LONG.toSeconds(), TimeUnit.SECONDS);
    }
}
