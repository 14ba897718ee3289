package io.jangada.bench.failover;

import io.jangada.bench.measure.Members;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** An event at the leader. A member that has stuttered takes no leadership for a minute. */
enum Incident {
    CALM,
    SLOW_SYNC,
    FREEZE,
    STUTTER,
    KILL,
    STOP,
    FAR_READ;

    /** Returns whether this is a lasting condition, which has a latency, and not an interruption. */
    boolean lasts() {
        return this != FREEZE && this != KILL && this != STOP;
    }

    /**
     * Causes this event once, and restores the cluster.
     *
     * @param warmUpRequests the requests of each client before the event
     * @param seconds the time for which the latency is measured
     */
    Impact measure(Members members, int warmUpRequests, int seconds) throws IOException, InterruptedException {
        int leader = settledLeader(members);
        FollowerClients clients =
                new FollowerClients(members, leader, this == FAR_READ ? Members.Request.READ : Members.Request.WRITE);
        long startNanos;
        long endNanos;
        try {
            clients.awaitSuccesses(warmUpRequests);
            if (members.leader() != leader) {
                System.err.println("The leader has changed before the event, so this repetition starts again.");
                clients.stop();
                return measure(members, warmUpRequests, seconds);
            }
            startNanos = System.nanoTime();
            cause(members, leader, seconds);
            endNanos = System.nanoTime();
            clients.awaitSuccesses(lasts() ? 1 : 5);
        } finally {
            clients.stop();
        }
        if (this == KILL || this == STOP) {
            members.restart(leader);
        }
        return Impact.of(clients.calls(), startNanos, endNanos - TimeUnit.SECONDS.toNanos(seconds), endNanos);
    }

    /** Returns the leader when all members have caught up. */
    private static int settledLeader(Members members) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        while (!IntStream.range(0, Members.COUNT)
                .allMatch(member -> members.call(member, Members.Request.READ, Duration.ofSeconds(1)))) {
            if (System.nanoTime() - startNanos > TimeUnit.MINUTES.toNanos(1)) {
                throw new IOException("a member has answered no read for a minute");
            }
            Thread.sleep(20);
        }
        return members.leader();
    }

    private void cause(Members members, int leader, int seconds) throws IOException, InterruptedException {
        ProcessHandle process = members.process(leader);
        switch (this) {
            case CALM, FAR_READ -> TimeUnit.SECONDS.sleep(seconds);
            case SLOW_SYNC ->
                run(
                        "timeout " + (1 + seconds) + " strace -qq -f -o /dev/null -p $0 -e trace=fsync,fdatasync"
                                + " -e inject=fsync,fdatasync:delay_exit=200000; [ $? = 124 ]",
                        process);
            case FREEZE -> run("kill -STOP $0; sleep 4; kill -CONT $0", process);
            case STUTTER ->
                run(
                        "for i in $(seq " + 4 * (10 + seconds) + "); do"
                                + " kill -STOP $0; sleep 0.24; kill -CONT $0; sleep 0.01; done",
                        process);
            case KILL -> {
                process.destroyForcibly();
                process.onExit().join();
            }
            case STOP -> members.stop(leader);
        }
    }

    private static void run(String script, ProcessHandle target) throws IOException, InterruptedException {
        Process shell = new ProcessBuilder("sh", "-c", script, Long.toString(target.pid()))
                .redirectErrorStream(true)
                .start();
        String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (shell.waitFor() != 0) {
            throw new IOException("'" + script + "' has failed: " + output.strip());
        }
    }

    /** Returns the name in the report. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
