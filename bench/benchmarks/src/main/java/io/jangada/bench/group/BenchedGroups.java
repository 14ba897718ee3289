package io.jangada.bench.group;

import io.jangada.bench.measure.BenchedNode;
import io.jangada.bench.measure.Load;
import io.jangada.cli.load.ClosedLoop;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * The nodes of many groups in one process, which is a host.
 *
 * <p>Its requests, in addition to those of {@code NodeProgram}:
 *
 * <ul>
 *   <li>{@code leaders}: the number of groups that this host leads
 *   <li>{@code spread} with a {@link Load}: executes a closed loop on these groups and returns the {@link Load.Result}
 *   <li>{@code retries}: the number of failed attempts since the start
 * </ul>
 */
public final class BenchedGroups implements BenchedNode {
    /** The system property with the number of groups. */
    static final String PROPERTY = "jangada.bench.groups";

    /** The answer to a load that has ended early, because this host has lost all its leaders. */
    static final String MOVED = "moved";

    private static final int STARTING_THREADS = 8;
    private static final Duration RETRY_LIMIT = Duration.ofSeconds(60);
    private static final Executor AFTER_A_PAUSE =
            CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS, Runnable::run);

    private final List<BenchedNode> nodes;
    private final Closeable shared;
    private final AtomicLong retries = new AtomicLong();

    /** Starts the node of one group. Must be thread-safe. */
    @FunctionalInterface
    public interface GroupStarter {
        /** Starts the node of the group with this number, from 1. */
        BenchedNode start(int group) throws IOException;
    }

    BenchedGroups(List<BenchedNode> nodes, Closeable shared) {
        this.nodes = nodes;
        this.shared = shared;
    }

    /** Returns the number of groups that this process must run. */
    public static int count() {
        return Integer.getInteger(PROPERTY, 1);
    }

    /**
     * Starts the nodes of all groups.
     *
     * @param shared the parts that the nodes share, which are closed after them
     */
    public static BenchedGroups start(GroupStarter starter, Closeable shared) throws IOException, InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(STARTING_THREADS);
        try {
            List<BenchedNode> nodes = new ArrayList<>();
            for (Future<BenchedNode> started : threads.invokeAll(IntStream.rangeClosed(1, count())
                    .<Callable<BenchedNode>>mapToObj(group -> () -> starter.start(group))
                    .toList())) {
                nodes.add(started.get());
            }
            return new BenchedGroups(nodes, shared);
        } catch (ExecutionException e) {
            throw new IOException("Cannot start a group: " + e.getCause(), e);
        } finally {
            threads.shutdown();
        }
    }

    @Override
    public boolean leads() {
        return nodes.stream().anyMatch(BenchedNode::leads);
    }

    @Override
    public CompletableFuture<?> propose(byte[] command) {
        return propose(nodes.get(0), command, System.nanoTime());
    }

    @Override
    public String state() {
        int digest = nodes.stream().map(BenchedNode::state).toList().hashCode();
        return nodes.size() + " groups with checksum " + Integer.toHexString(digest);
    }

    @Override
    public String control(String request, String argument) throws InterruptedException {
        return switch (request) {
            case "leaders" -> Integer.toString(leaders().size());
            case "spread" -> spread(Load.of(argument));
            case "retries" -> retries.toString();
            default -> BenchedNode.super.control(request, argument);
        };
    }

    private List<BenchedNode> leaders() {
        return nodes.stream().filter(BenchedNode::leads).toList();
    }

    /** Spreads the clients evenly over the leaders. A load of 0 seconds sends one command to each leader. */
    private String spread(Load load) throws InterruptedException {
        List<BenchedNode> leaders = leaders();
        List<BenchedNode> targets = leaders.isEmpty() ? nodes : leaders;
        int clients = load.clients();
        // If there are fewer clients than groups, the clients visit all groups in turn.
        long stride = clients < targets.size() ? clients : 0;
        byte[] command = Load.randomBytes(load.bytes());
        ClosedLoop.Target target = (client, number) ->
                propose(targets.get((int) ((client + number * stride) % targets.size())), command, System.nanoTime());
        ClosedLoop loop = load.seconds() == 0
                ? ClosedLoop.counted(target, clients, leaders.size())
                : ClosedLoop.timed(target, clients, Duration.ofSeconds(load.seconds()));
        try {
            return Load.Result.of(loop.await(RETRY_LIMIT.multipliedBy(2).plusSeconds(load.seconds())))
                    .toString();
        } catch (IllegalStateException e) {
            if (e.getCause() instanceof HostCluster.LeadersMovedException) {
                return MOVED;
            }
            throw e;
        }
    }

    /** Repeats a failed command, because leaders change under load and some libraries do not forward commands. */
    private CompletableFuture<?> propose(BenchedNode node, byte[] command, long beginNanos) {
        return node.propose(command).exceptionallyCompose(problem -> {
            retries.incrementAndGet();
            if (!leads()) {
                return CompletableFuture.failedFuture(new HostCluster.LeadersMovedException());
            }
            if (System.nanoTime() - beginNanos > RETRY_LIMIT.toNanos()) {
                return CompletableFuture.failedFuture(problem);
            }
            return CompletableFuture.completedFuture(node)
                    .thenComposeAsync(failed -> propose(leaderAfter(failed), command, beginNanos), AFTER_A_PAUSE)
                    .thenApply(result -> null);
        });
    }

    /** Returns the first leader from this node on, or the node itself if this host leads no group. */
    private BenchedNode leaderAfter(BenchedNode failed) {
        int first = nodes.indexOf(failed);
        return IntStream.range(0, nodes.size())
                .mapToObj(offset -> nodes.get((first + offset) % nodes.size()))
                .filter(BenchedNode::leads)
                .findFirst()
                .orElse(failed);
    }

    @Override
    public void close() throws IOException {
        try (shared) {
            for (BenchedNode node : nodes) {
                node.close();
            }
        }
    }
}
