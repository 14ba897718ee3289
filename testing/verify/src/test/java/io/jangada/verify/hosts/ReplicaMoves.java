package io.jangada.verify.hosts;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Places each group on three of the four hosts, and then moves replicas continuously. Thread-safe. */
final class ReplicaMoves {
    private static final int MOVERS = 2;

    private final HostProcesses hosts;
    private final int groups;

    /** For each group, the host that has no replica. */
    private final AtomicIntegerArray spareHosts;

    private final AtomicInteger moves = new AtomicInteger();
    private final List<CompletableFuture<Void>> movers = new ArrayList<>();
    private volatile boolean stopping;

    /** Creates the groups from 1 to this number. */
    ReplicaMoves(HostProcesses hosts, int groups) {
        this.hosts = hosts;
        this.groups = groups;
        this.spareHosts = new AtomicIntegerArray(
                IntStream.rangeClosed(0, groups).map(group -> 1 + group / 2 % 4).toArray());
        HostProcesses.IDS.stream()
                .map(host -> inThread(() -> groupsOf(host).forEach(group -> create(host, group))))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private void create(int host, int group) {
        String members = hostsOf(group).stream().map(String::valueOf).collect(Collectors.joining(" "));
        hosts.order(host, "create " + group + " " + members);
    }

    private static CompletableFuture<Void> inThread(Runnable task) {
        return CompletableFuture.runAsync(task, work -> new Thread(work, "replica-moves").start());
    }

    void start(long seed) {
        for (int i = 0; i < MOVERS; i++) {
            int firstGroup = 1 + i * groups / MOVERS;
            Random random = new Random(seed + i);
            movers.add(inThread(() -> {
                while (!stopping) {
                    int group = firstGroup + random.nextInt(groups / MOVERS);
                    move(group, random);
                    // The second move returns the group to the host that has just removed it.
                    move(group, random);
                }
            }));
        }
    }

    private void move(int group, Random random) {
        List<Integer> members = new ArrayList<>(hostsOf(group));
        int from = members.remove(/* index */ random.nextInt(members.size()));
        int to = spareHosts.get(group);
        hosts.order(to, "join " + group);
        hosts.order(members.get(random.nextInt(members.size())), "replace " + group + " " + from + " " + to);
        hosts.order(from, "remove " + group);
        spareHosts.set(group, from);
        moves.incrementAndGet();
    }

    List<Integer> hostsOf(int group) {
        return HostProcesses.IDS.stream()
                .filter(host -> host != spareHosts.get(group))
                .toList();
    }

    List<Integer> groupsOf(int host) {
        return IntStream.rangeClosed(1, groups)
                .filter(group -> spareHosts.get(group) != host)
                .boxed()
                .toList();
    }

    /** Returns the number of finished moves. Throws if a move has failed. */
    int count() {
        movers.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
        return moves.get();
    }

    /** Waits for the moves in progress. */
    void stop() {
        stopping = true;
        movers.forEach(CompletableFuture::join);
    }
}
