package io.jangada.testkit.sim.node;

import io.jangada.api.RaftNode;
import io.jangada.api.ReadLevel;
import io.jangada.api.error.RaftException;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.check.Digest;
import io.jangada.testkit.history.HistoryRecorder;
import io.jangada.testkit.history.Operation;
import io.jangada.testkit.history.RegisterModel;
import io.jangada.testkit.history.RegisterModel.Get;
import io.jangada.testkit.history.RegisterModel.Op;
import io.jangada.testkit.history.RegisterModel.Put;
import io.jangada.testkit.sim.Activity;
import io.jangada.testkit.sim.Deed;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.sim.state.SimCommand;
import io.jangada.testkit.sim.state.SimStateMachine;
import io.jangada.testkit.sim.world.QuietPhases;
import io.jangada.testkit.sim.world.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * The clients of the simulated cluster. Each sends a write or a read to a node, waits for the result, pauses and
 * continues. All requests and results are recorded in a history.
 */
public final class SimClients {
    private static final int NOT_RECORDED = -1;

    private final SimWorld world;
    private final List<SimNode> nodes;
    private final SimRandom chance;
    private final SimApplication application;
    private final HistoryRecorder<Op, String> recorder;
    private final List<Request> open = new ArrayList<>();
    private final List<CompletableFuture<Boolean>> answers = new ArrayList<>();
    /** The probability that a client uses the same node again, even if it has left the membership. */
    private final double sameNodeProbability;

    private boolean stopped;
    private int nextClient = 1;
    private long nextSerial = 1;
    private long reads;

    public SimClients(SimWorld world, List<SimNode> nodes) {
        this.world = world;
        this.nodes = nodes;
        this.chance = world.chance().fork("clients");
        this.recorder = new HistoryRecorder<>(world.scheduler()::now);
        this.sameNodeProbability = chance.pick(List.of(0.0, 0.5, 0.9));
        this.application =
                new SimApplication(world, nodes, () -> nextSerial++, this::lost, new SimRestores(world, recorder));
    }

    public SimApplication application() {
        return application;
    }

    public void start() {
        application.start();
        for (int i = 0; i < world.plan().clients(); i++) {
            think(nextClient++, chance.pick(nodes));
        }
    }

    /** Ends the workload: no client starts another operation. */
    public void stop() {
        stopped = true;
        application.stop();
    }

    /** Ends the open requests to a stopped node with an unknown outcome. */
    public void lost(SimNode node) {
        for (Request request : List.copyOf(open)) {
            if (request.node == node) {
                request.timeOut();
            }
        }
    }

    public List<Operation<Op, String>> history() {
        return recorder.history();
    }

    public long reads() {
        return reads;
    }

    /** Throws an exception that a callback has thrown. This is a bug of the simulator. */
    public void rethrowErrors() {
        for (CompletableFuture<Boolean> answer : answers) {
            if (answer.isCompletedExceptionally()) {
                answer.join();
            }
        }
    }

    /** Proposes a command to this node, in addition to the workload. */
    public Request probe(SimNode node) {
        return begin(nextClient++, node, 0, true);
    }

    /** Reads the register of {@link #probe} by lease from this node, in addition to the workload. */
    public void readByLease(SimNode node) {
        RaftNode<Long> target = node.reachable();
        if (target != null) {
            linearizable(nextClient++, node, target, ReadLevel.LEASE, 0);
        }
    }

    private void think(int client, SimNode last) {
        long pauseNanos = QuietPhases.remainingNanos(world)
                + chance.exponential(world.plan().thinkNanos());
        world.scheduler().after(1 + pauseNanos, () -> act(client, last));
    }

    private void act(int client, SimNode last) {
        if (stopped) {
            return;
        }
        SimNode node = chance.chance(sameNodeProbability) ? last : anyNode();
        if (!node.isUp() || application.takeTurn(node)) {
            think(client, node);
            return;
        }
        Request request = begin(client, node, chance.below(world.plan().keys()), chance.chance(0.6));
        request.workload = true;
        if (request.done) {
            think(nextClient++, node);
            return;
        }
        // A client stops waiting after this time, even if the node never answers.
        world.scheduler().after(6 * world.plan().timing().electionTimeoutMaxNanos(), request::timeOut);
    }

    /**
     * Returns a random node: often one that considers itself the leader, otherwise a member, and rarely a node that is
     * not a member.
     */
    private SimNode anyNode() {
        List<SimNode> leaders = nodes.stream().filter(SimNode::leads).toList();
        if (!leaders.isEmpty() && chance.chance(0.3)) {
            return chance.pick(leaders);
        }
        List<NodeId> members = world.checks().currentMembership().members();
        List<SimNode> known =
                nodes.stream().filter(node -> members.contains(node.id())).toList();
        return known.isEmpty() || chance.chance(0.05) ? chance.pick(nodes) : chance.pick(known);
    }

    private Request begin(int client, SimNode node, int key, boolean write) {
        RaftNode<Long> target = node.reachable();
        if (target == null) {
            throw new IllegalStateException("node " + node.id() + " is stopped; use another one");
        }
        return write ? write(client, node, target, key) : read(client, node, target, key);
    }

    private Request read(int client, SimNode node, RaftNode<Long> target, int key) {
        List<ReadLevel> levels = new ArrayList<>(List.of(ReadLevel.LINEARIZABLE));
        if (world.plan().has(Activity.LEASE_READS)) {
            levels.addAll(List.of(ReadLevel.LEASE, ReadLevel.LEASE));
        }
        if (world.plan().has(Activity.BOUNDED_READS)) {
            levels.add(ReadLevel.boundedStale(Duration.ofNanos(
                    1 + chance.exponential(world.plan().timing().electionTimeoutMinNanos()))));
        }
        if (world.plan().has(Activity.LOCAL_READS)) {
            levels.add(ReadLevel.LOCAL);
        }
        ReadLevel level = levels.size() == 1 ? levels.get(0) : chance.pick(levels);
        return level == ReadLevel.LINEARIZABLE || level == ReadLevel.LEASE
                ? linearizable(client, node, target, level, key)
                : relaxed(client, node, target, level, key);
    }

    private Request write(int client, SimNode node, RaftNode<Long> target, int key) {
        long serial = nextSerial++;
        int ballast = chance.chance(0.8)
                ? chance.below(16)
                : chance.below(world.plan().maxPayloadBytes());
        SimCommand command = new SimCommand(key, serial, ballast);
        Put put = new Put(SimCommand.keyName(key), SimCommand.valueName(serial));
        Request request = new Request(client, node, recorder.invoke(client, put), serial);
        world.proposed(node.id(), serial);
        trace(node, serial, client, put, " ?");
        answers.add(target.propose(command.encode()).handle((index, failure) -> {
            if (failure == null) {
                world.acknowledged(serial, index);
                request.succeeded(RegisterModel.DONE);
            } else {
                boolean certain = hadNoEffect(failure);
                if (certain) {
                    world.checks().refused(serial);
                }
                request.failed(certain);
            }
            trace(node, serial, client, put, failure == null ? " ok at " + index : " " + nameOf(failure));
            return failure == null;
        }));
        return request;
    }

    private Request linearizable(int client, SimNode node, RaftNode<Long> target, ReadLevel level, int key) {
        Get get = new Get(SimCommand.keyName(key));
        Request request = new Request(client, node, recorder.invoke(client, get), 0);
        SimStateMachine stateMachine = node.stateMachine();
        long asked = world.scheduler().now();
        long ledTerm = node.ledTerm();
        long latestTerm = world.checks().latestLedTerm();
        CompletableFuture<SimStateMachine.View> answer = level == ReadLevel.LINEARIZABLE && chance.chance(0.2)
                ? target.read(() -> stateMachine.query(key))
                : target.read(level, () -> stateMachine.query(key));
        answers.add(answer.handle((view, failure) -> {
            if (failure == null) {
                count(level);
                if (ledTerm > 0 && node.ledTerm() == ledTerm) {
                    world.checks().answersRead(node.id(), ledTerm, latestTerm);
                    world.reads().confirmed(node.id(), ledTerm, asked, level == ReadLevel.LEASE);
                }
                world.checks().answered(node.id(), asked, view.lastCommand());
                world.checks().told(world.scheduler().now(), view.lastCommand());
                request.succeeded(view.value());
            } else {
                request.failed(true);
            }
            String end = failure == null ? " = " + view.value() : " " + nameOf(failure);
            trace(node, key, client, get, (level == ReadLevel.LEASE ? " by lease" : "") + end);
            return failure == null;
        }));
        return request;
    }

    private void count(ReadLevel level) {
        if (level == ReadLevel.LEASE) {
            world.stats().deed(Deed.LEASE_READ);
        } else {
            reads++;
        }
    }

    /**
     * Sends a read that may return an old state. It is not part of the history. Its result must be new enough and a
     * state that existed.
     */
    private Request relaxed(int client, SimNode node, RaftNode<Long> target, ReadLevel level, int key) {
        Get get = new Get(SimCommand.keyName(key));
        Request request = new Request(client, node, NOT_RECORDED, 0);
        SimStateMachine stateMachine = node.stateMachine();
        long asked = world.scheduler().now();
        answers.add(target.read(level, () -> stateMachine.query(key)).handle((view, failure) -> {
            if (failure == null) {
                if (level instanceof ReadLevel.BoundedStale bounded) {
                    world.stats().deed(Deed.BOUNDED_READ);
                    world.checks().answered(node.id(), asked - tolerated(bounded), view.lastCommand());
                } else {
                    world.stats().deed(Deed.LOCAL_READ);
                }
                request.succeeded(view.value());
            } else {
                request.failed(true);
            }
            trace(
                    node,
                    key,
                    client,
                    get,
                    " " + level + (failure == null ? " = " + view.value() : " " + nameOf(failure)));
            return failure == null;
        }));
        return request;
    }

    /** Returns the allowed age on the slowest clock. */
    private long tolerated(ReadLevel.BoundedStale bounded) {
        long lag = bounded.maxLag().toNanos();
        return lag + lag / 1_000_000 * 2 * world.plan().clockDriftPpm() + 1_000;
    }

    private void trace(SimNode node, long number, int client, Op op, String end) {
        world.trace().on(node.id(), Digest.mix(number, Digest.of(end)), () -> "client " + client + " " + op + end);
    }

    static String nameOf(Throwable failure) {
        return causeOf(failure).getClass().getSimpleName();
    }

    public static Throwable causeOf(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    private static boolean hadNoEffect(Throwable failure) {
        return causeOf(failure) instanceof RaftException raft && raft.hadNoEffect();
    }

    /** An open request. */
    public final class Request {
        private final int client;
        private final SimNode node;
        private final int operation;
        private final long serial;
        private boolean workload;
        private boolean done;
        private boolean ok;

        Request(int client, SimNode node, int operation, long serial) {
            this.client = client;
            this.node = node;
            this.operation = operation;
            this.serial = serial;
            open.add(this);
        }

        public boolean isDone() {
            return done;
        }

        public boolean isOk() {
            return ok;
        }

        private void succeeded(@Nullable String answer) {
            if (!done) {
                if (operation != NOT_RECORDED) {
                    recorder.ok(operation, answer == null ? "" : answer);
                }
                ok = true;
                end(client);
            }
        }

        private void failed(boolean certain) {
            if (!done) {
                if (operation != NOT_RECORDED && certain) {
                    recorder.fail(operation);
                } else if (operation != NOT_RECORDED) {
                    recorder.unknown(operation);
                }
                end(certain ? client : nextClient++);
            }
        }

        void timeOut() {
            if (!done) {
                if (operation != NOT_RECORDED) {
                    recorder.unknown(operation);
                }
                world.trace().on(node.id(), serial, () -> "client " + client + " times out");
                end(nextClient++);
            }
        }

        private void end(int next) {
            done = true;
            open.remove(this);
            if (workload) {
                think(next, node);
            }
        }
    }
}
