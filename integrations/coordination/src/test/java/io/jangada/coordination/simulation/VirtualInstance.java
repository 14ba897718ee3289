package io.jangada.coordination.simulation;

import static io.jangada.coordination.simulation.VirtualGroup.MILLI;

import io.jangada.api.Timers;
import io.jangada.api.error.RaftException;
import io.jangada.coordination.client.Claim;
import io.jangada.coordination.client.ClientTimes;
import io.jangada.coordination.client.GroupClient;
import io.jangada.coordination.client.GroupLink;
import io.jangada.coordination.client.MemberLink;
import io.jangada.coordination.state.GroupAnswer;
import io.jangada.coordination.state.GroupRequest;
import io.jangada.testkit.history.Operation;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.virtual.VirtualProcess;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One run of a program. Its threads take locks and permits, and use a counter and a map. */
final class VirtualInstance {
    final int number;
    final VirtualProcess process;
    final GroupClient client;

    /** The entries of the map, as its listener has seen them. */
    final Map<String, String> heard = new TreeMap<>();

    private final VirtualGroup group;
    private final SimRandom chance;
    private final HolderLedger ledger;
    private long lastCount;
    private @Nullable String lastValue;

    /** The claims that wait or hold. */
    int openClaims;

    boolean stopping;

    /** The keys of the entries that this instance has tried to put and then to remove, as ShedLock does. */
    final Set<String> runs = new HashSet<>();

    private boolean closing;

    VirtualInstance(VirtualGroup group, int number, VirtualProcess process, ClientTimes times, HolderLedger ledger) {
        this.group = group;
        this.chance = group.chance;
        this.number = number;
        this.process = process;
        this.ledger = ledger;
        GroupLink link = number <= VirtualGroup.SIZE
                ? new MemberLink(group.start(number, process).node, times, process)
                : new VirtualRemoteLink(group, number, process, times);
        this.client = new GroupClient("instance " + number, times, link, process, group::nextOwner, error -> {
            throw new AssertionError(error);
        });
    }

    void work(List<Operation<GroupRequest, GroupAnswer>> history) {
        for (int thread = 0; thread < 3; thread++) {
            later(300, this::acquire);
        }
        // One thread waits for a lock that changes its holder only after a fault, as an election does.
        lead();
        later(500, this::runJob);
        later(500, () -> operate(history));
        client.listen("map", (key, value) -> heard.compute(key, (same, old) -> value), task -> process.after(0, task));
    }

    /** Closes as a Coordination does. The leader of the election ignores it, so it outlasts the grace period. */
    void close(ClientTimes times, Runnable exit) {
        if (!closing) {
            closing = true;
            long graceEnd = process.nanoTime() + times.gracePeriod().toNanos();
            client.drain(times.gracePeriod().toNanos()).thenRun(() -> {
                ledger.closes(
                        process,
                        process.nanoTime() < graceEnd,
                        times.timeToLive().toNanos() / 20);
                client.leave();
                process.after(times.leaveTimeout().toNanos(), exit);
            });
        }
    }

    private void runJob() {
        String key = number + "/" + group.time.now();
        runs.add(key);
        GroupRequest.Put release = new GroupRequest.Put("runs", key, true, key, null, 0, Timers.NEVER);
        client.command(new GroupRequest.Put("runs", key, true, null, key, 0, Timers.NEVER))
                .thenCompose(locked -> client.command(release))
                .whenComplete((released, failure) -> {
                    if (failure != null && !closing) {
                        ledger.repeatedReleases++;
                        client.repeat(release);
                    }
                    later(500, this::runJob);
                });
    }

    private void later(long meanMillis, Runnable task) {
        process.after(1 + chance.exponential(meanMillis * MILLI), () -> {
            if (!stopping && !closing) {
                task.run();
            }
        });
    }

    /** Starts a claim, and passes it to the ledger when it is granted. */
    HolderLedger.Holder claim(String resource, int capacity, boolean waits) {
        int permits = 1 + chance.below(capacity);
        Claim claim = new Claim(resource, capacity, permits, waits, "thread");
        HolderLedger.Holder holder = new HolderLedger.Holder(number, process, resource, permits, claim);
        openClaims++;
        claim.token().thenAccept(token -> {
            if (token != 0) {
                ledger.granted(holder, capacity);
            }
        });
        client.acquire(claim);
        return holder;
    }

    private void release(HolderLedger.Holder holder, Runnable next) {
        ledger.released(holder);
        client.release(holder.claim()).thenRun(() -> {
            // A grant can come between the release and its task.
            ledger.released(holder);
            openClaims--;
            later(300, next);
        });
    }

    private void acquire() {
        int kind = chance.below(4);
        HolderLedger.Holder holder =
                claim(kind == 0 ? "semaphore" : "lock" + kind, kind == 0 ? 3 : 1, !chance.chance(0.15));
        CompletableFuture<Void> done = new CompletableFuture<>();
        done.thenRun(() -> release(holder, this::acquire));
        holder.claim()
                .token()
                .thenRun(() -> process.after(1 + chance.exponential(100 * MILLI), () -> done.complete(null)));
        if (chance.chance(0.4)) {
            // A timeout or an interrupt, often while the outcome of the acquisition is unknown.
            process.after(
                    1 + chance.exponential(chance.chance(0.5) ? 2 * MILLI : 500 * MILLI), () -> done.complete(null));
        }
    }

    private void lead() {
        HolderLedger.Holder holder = claim("election", 1, true);
        holder.claim().token().thenRun(() -> keepLeading(holder));
    }

    private void keepLeading(HolderLedger.Holder holder) {
        process.after(100 * MILLI, () -> {
            if (!closing && (stopping || holder.claim().lost().isDone())) {
                release(holder, this::lead);
            } else {
                keepLeading(holder);
            }
        });
    }

    private void operate(List<Operation<GroupRequest, GroupAnswer>> history) {
        String key = "key" + chance.below(2);
        String value = chance.chance(0.2) ? null : "value" + history.size();
        GroupRequest request = switch (chance.below(7)) {
            case 0, 1 -> new GroupRequest.Add("counter", 1 + chance.below(1_000));
            case 2 -> new GroupRequest.Swap("counter", lastCount, lastCount + 1_000_000);
            case 3 -> new GroupRequest.GetCount("counter");
            case 4 -> new GroupRequest.GetValue("map", key);
            default -> new GroupRequest.Put("map", key, chance.chance(0.5), lastValue, value, 0, Timers.NEVER);
        };
        boolean reads = request instanceof GroupRequest.GetCount || request instanceof GroupRequest.GetValue;
        int position = history.size();
        long invoked = group.time.now();
        history.add(new Operation<>(number, invoked, Operation.NEVER, request, null));
        (reads ? client.query(request) : client.command(request)).whenComplete((answer, failure) -> {
            if (failure == null) {
                history.set(position, new Operation<>(number, invoked, group.time.now(), request, answer));
                lastCount = answer.number() == 0 ? lastCount : answer.number();
                lastValue = answer.number() == 0 ? answer.text() : lastValue;
            } else if (failure.getCause() instanceof RaftException known && known.hadNoEffect()) {
                // A read without a result has no effect either, so the check fails if the operation had one.
                history.set(
                        position,
                        new Operation<>(number, invoked, Operation.NEVER, new GroupRequest.GetCount(""), null));
            }
            later(500, () -> operate(history));
        });
    }
}
