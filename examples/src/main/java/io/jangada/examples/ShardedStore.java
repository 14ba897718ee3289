package io.jangada.examples;

import io.jangada.api.GroupId;
import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.core.RaftStatus;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.remote.RemoteClient;
import io.jangada.remote.RemoteHosts;
import io.jangada.session.ResultCodec;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Counters in eight shards on four hosts. The program moves a replica of a shard to another host while clients count,
 * and shows that each command takes effect exactly once.
 *
 * <p>The hosts run in this process, so that one command starts them. In production, each {@link ShardHost} runs on its
 * own machine, and the three steps of {@link #move} are calls to these machines.
 */
public final class ShardedStore {
    private static final int HOSTS = 4;
    private static final int REPLICAS = 3;
    private static final int SHARDS = 8;
    private static final int COUNTERS = 32;
    private static final int COMMANDS_AROUND_MOVE = 1_000;
    private static final long MOVE_PAUSE_MILLIS = 200;
    private static final Duration MOVE_TIMEOUT = Duration.ofMinutes(1);

    private final List<ShardHost> hosts;
    private final RemoteHosts<String> clients;
    private final Semaphore completedCommands = new Semaphore(0);
    private volatile boolean counting = true;

    private ShardedStore(List<ShardHost> hosts, RemoteHosts<String> clients) {
        this.hosts = hosts;
        this.clients = clients;
    }

    /**
     * Runs the store once. Each further run continues with the data in the current folder, and moves the shard again.
     *
     * @param args the addresses of the four hosts
     */
    public static void main(String[] args) throws Exception {
        run(List.of(args), Path.of(""), System.out);
    }

    static void run(List<String> addresses, Path folder, PrintStream out) throws Exception {
        if (addresses.size() != HOSTS) {
            throw new IllegalArgumentException("Pass the addresses of " + HOSTS + " hosts, as in 127.0.0.1:7001");
        }
        List<ShardHost> hosts = new ArrayList<>();
        try {
            for (int id = 1; id <= HOSTS; id++) {
                hosts.add(new ShardHost(NodeId.of(id), addresses.get(id - 1), folder.resolve("shard-host-" + id)));
            }
            if (hosts.stream().allMatch(host -> host.shards().isEmpty())) {
                createShards(hosts);
            }
            List<String> servers = hosts.stream().map(ShardHost::clientAddress).toList();
            try (RemoteHosts<String> clients = RemoteClient.builder(servers, ResultCodec.TEXT)
                    .group(ShardHost.STORE)
                    .connectToHosts()) {
                new ShardedStore(hosts, clients).moveUnderLoad(new GroupId(1), out);
            }
        } finally {
            hosts.forEach(ShardHost::close);
        }
    }

    /** Starts each shard on three consecutive hosts. */
    private static void createShards(List<ShardHost> hosts) throws IOException {
        for (int shard = 1; shard <= SHARDS; shard++) {
            List<ShardHost> chosen = IntStream.range(shard - 1, shard - 1 + REPLICAS)
                    .mapToObj(position -> hosts.get(position % HOSTS))
                    .toList();
            Map<NodeId, String> members = new TreeMap<>();
            chosen.forEach(host -> members.put(host.id, host.address));
            for (ShardHost host : chosen) {
                host.create(new GroupId(shard), members);
            }
        }
    }

    /** Returns the client of the shard that has a counter. The shard stays the same when its replicas move. */
    private RemoteClient<String> shardOf(String counter) {
        return clients.group(new GroupId(1 + Math.floorMod(counter.hashCode(), SHARDS)));
    }

    private void moveUnderLoad(GroupId shard, PrintStream out) throws Exception {
        List<String> counters =
                IntStream.range(0, COUNTERS).mapToObj(i -> "counter-" + i).toList();
        long before = sumOf(counters);
        List<CompletableFuture<Long>> writers = new ArrayList<>();
        for (String counter : counters) {
            CompletableFuture<Long> acknowledged = new CompletableFuture<>();
            count(counter, 0, acknowledged);
            writers.add(acknowledged);
        }
        completedCommands.acquire(COMMANDS_AROUND_MOVE);
        out.println(moveLeader(shard));
        completedCommands.drainPermits();
        if (writers.stream().noneMatch(CompletableFuture::isDone)) {
            completedCommands.acquire(COMMANDS_AROUND_MOVE);
        }
        counting = false;
        long acknowledged = writers.stream().mapToLong(CompletableFuture::join).sum();
        out.println(
                "Clients sent " + acknowledged + " commands, and the counters grew by " + (sumOf(counters) - before));
    }

    /** Adds 1 to a counter repeatedly. The client finds the leader, and repeats a command without doubling it. */
    private void count(String counter, long done, CompletableFuture<Long> total) {
        shardOf(counter).propose(counter.getBytes(StandardCharsets.UTF_8)).whenComplete((value, failure) -> {
            if (failure != null) {
                total.completeExceptionally(failure);
                completedCommands.release(COMMANDS_AROUND_MOVE); // Ends the wait, so that the failure is reported.
            } else if (counting) {
                completedCommands.release();
                count(counter, done + 1, total);
            } else {
                total.complete(done + 1);
            }
        });
    }

    private long sumOf(List<String> counters) {
        long sum = 0;
        for (String counter : counters) {
            byte[] value = shardOf(counter)
                    .read(counter.getBytes(StandardCharsets.UTF_8))
                    .join();
            sum += Long.parseLong(new String(value, StandardCharsets.UTF_8));
        }
        return sum;
    }

    /** Moves the replica that leads a shard, which is the hardest case for clients, and describes the move. */
    private String moveLeader(GroupId shard) throws IOException, InterruptedException {
        NodeId leader = clients.group(shard).leader();
        // During an election, any voter will do.
        ShardHost from = hosts.stream()
                .filter(host -> leader.isNone() ? host.shards().contains(shard) : host.id.equals(leader))
                .findFirst()
                .orElseThrow();
        Membership members = from.node(shard).status().raft().currentMembership();
        ShardHost to = hosts.stream()
                .filter(host -> !members.isVoter(host.id))
                .findFirst()
                .orElseThrow();
        ShardHost staying = hosts.stream()
                .filter(host -> !host.id.equals(from.id) && members.isVoter(host.id))
                .findFirst()
                .orElseThrow();
        move(shard, from, to, staying.node(shard));
        return "Moved shard " + shard + " from host " + from.id + " to host " + to.id;
    }

    /** Moves one replica. The shard has three voters until the new replica has caught up. */
    static void move(GroupId shard, ShardHost from, ShardHost to, RaftNode<?> stayingMember)
            throws IOException, InterruptedException {
        to.join(shard);
        MembershipStep replace = new MembershipStep.Replace(to.id, MemberInfo.at(to.address), from.id);
        long deadline = System.nanoTime() + MOVE_TIMEOUT.toNanos();
        while (true) {
            try {
                // Otherwise a member that lags could show a membership from before the old replica was added.
                stayingMember.readBarrier().join();
                RaftStatus status = stayingMember.status().raft();
                if (!hasLeft(from.id, status)) {
                    // With the index, an attempt that arrives late cannot undo a later move.
                    MembershipChange change = MembershipChange.of(replace)
                            .ifAt(status.membership().index());
                    stayingMember.changeMembership(change, MOVE_TIMEOUT).join();
                }
                break;
            } catch (CompletionException e) {
                // After a change of the leader, only the membership shows whether the step has taken effect.
                // If it has, the leader rejects each repetition at once while the new replica catches up.
                if (System.nanoTime() - deadline >= 0) {
                    throw e;
                }
                awaitChange(stayingMember);
            }
        }
        from.remove(shard);
    }

    /** Waits until the status of the node changes. The wait is limited, because a rejection can end without that. */
    private static void awaitChange(RaftNode<?> node) throws InterruptedException {
        // The first call of the listener has the current status.
        CountDownLatch calls = new CountDownLatch(2);
        Consumer<NodeStatus> listener = status -> calls.countDown();
        node.onStatusChange(listener);
        try {
            calls.await(MOVE_PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        } finally {
            node.removeStatusListener(listener);
        }
    }

    /** Returns whether a committed membership lacks the member. Only then may its replica be deleted. */
    private static boolean hasLeft(NodeId member, RaftStatus status) {
        return status.membership().index() <= status.commitIndex()
                && !status.currentMembership().isMember(member);
    }
}
