package io.jangada.api;

import io.jangada.core.model.LogPosition;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerProgress;
import io.jangada.core.model.SnapshotMeta;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A node that forwards all calls to another node. Extend it to change some of the methods.
 *
 * <p><b>Low-level API.</b> Most programs do not need this type.
 *
 * @param <R> the result of a command
 */
public abstract class ForwardingNode<R extends @Nullable Object> implements RaftNode<R>, Protection.Source {
    private final RaftNode<R> node;

    protected ForwardingNode(RaftNode<R> node) {
        this.node = Objects.requireNonNull(node, "node");
    }

    /** Returns the node that receives the calls. */
    protected final RaftNode<R> node() {
        return node;
    }

    @Override
    public Protection protection() {
        return Protection.of(node);
    }

    @Override
    public CompletableFuture<R> propose(byte[] command) {
        return node.propose(command);
    }

    @Override
    public CompletableFuture<R> propose(byte[] command, Duration timeout) {
        return node.propose(command, timeout);
    }

    @Override
    public CompletableFuture<R> propose(byte[] command, Consumer<? super LogPosition> appended) {
        return node.propose(command, appended);
    }

    @Override
    public CompletableFuture<ResultAt<R>> proposeForPosition(byte[] command) {
        return node.proposeForPosition(command);
    }

    @Override
    public List<CompletableFuture<R>> proposeAll(List<byte[]> commands) {
        return node.proposeAll(commands);
    }

    @Override
    public CompletableFuture<Long> barrier(Duration timeout) {
        return node.barrier(timeout);
    }

    @Override
    public CompletableFuture<Long> readBarrier() {
        return node.readBarrier();
    }

    @Override
    public <Q extends @Nullable Object> CompletableFuture<Q> read(Supplier<? extends Q> query) {
        return node.read(query);
    }

    @Override
    public <Q extends @Nullable Object> CompletableFuture<Q> read(ReadLevel level, Supplier<? extends Q> query) {
        return node.read(level, query);
    }

    @Override
    public CompletableFuture<MembershipAt> changeMembership(MembershipChange change, Duration timeout) {
        return node.changeMembership(change, timeout);
    }

    @Override
    public CompletableFuture<NodeId> transferLeadership(NodeId target, Duration timeout) {
        return node.transferLeadership(target, timeout);
    }

    @Override
    public CompletableFuture<NodeId> requestTransfer(NodeId target, Duration timeout) {
        return node.requestTransfer(target, timeout);
    }

    @Override
    public Observation whileLeading(Consumer<? super Leadership<R>> job) {
        return node.whileLeading(job);
    }

    @Override
    public void abortTransfer() {
        node.abortTransfer();
    }

    @Override
    public CompletableFuture<Void> stepDown() {
        return node.stepDown();
    }

    @Override
    public CompletableFuture<SnapshotMeta> takeSnapshot() {
        return node.takeSnapshot();
    }

    @Override
    public Optional<SnapshotMeta> newestSnapshot() {
        return node.newestSnapshot();
    }

    @Override
    public SnapshotMeta backup(Path file) throws IOException {
        return node.backup(file);
    }

    @Override
    public CompletableFuture<InputStream> openBackup() {
        return node.openBackup();
    }

    @Override
    public SnapshotMeta rescueState(Path file) throws IOException {
        return node.rescueState(file);
    }

    @Override
    public Path rollBack(InputStream backup, Duration timeout) throws IOException {
        return node.rollBack(backup, timeout);
    }

    @Override
    public CompletableFuture<StateComparison> compareStates(Duration timeout) {
        return node.compareStates(timeout);
    }

    @Override
    public CompletableFuture<Integer> lowestStateMachineVersion() {
        return node.lowestStateMachineVersion();
    }

    @Override
    public CompletableFuture<Map<NodeId, Integer>> stateMachineVersions() {
        return node.stateMachineVersions();
    }

    @Override
    public List<PeerProgress> progress() {
        return node.progress();
    }

    @Override
    public RuntimeSettings settings() {
        return node.settings();
    }

    @Override
    public void reconfigure(UnaryOperator<RuntimeSettings> change) {
        node.reconfigure(change);
    }

    @Override
    public NodeStatus status() {
        return node.status();
    }

    @Override
    public void onStatusChange(Consumer<NodeStatus> listener) {
        node.onStatusChange(listener);
    }

    @Override
    public void removeStatusListener(Consumer<NodeStatus> listener) {
        node.removeStatusListener(listener);
    }

    @Override
    public <E extends NodeEvent> Observation observe(Class<E> type, Consumer<? super E> observer) {
        return node.observe(type, observer);
    }

    @Override
    public void addMetricsListener(MetricsListener listener) {
        node.addMetricsListener(listener);
    }

    @Override
    public void removeMetricsListener(MetricsListener listener) {
        node.removeMetricsListener(listener);
    }

    @Override
    public CompletableFuture<Instant> groupTime() {
        return node.groupTime();
    }

    @Override
    public Optional<Duration> sinceLeaderContact() {
        return node.sinceLeaderContact();
    }

    @Override
    public void close() {
        node.close();
    }
}
