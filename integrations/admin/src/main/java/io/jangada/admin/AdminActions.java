package io.jangada.admin;

import io.jangada.Jangada;
import io.jangada.RaftHost;
import io.jangada.admin.AdminWire.Action;
import io.jangada.admin.AdminWire.Reply;
import io.jangada.admin.AdminWire.Request;
import io.jangada.admin.AdminWire.Step;
import io.jangada.api.GroupId;
import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.StorageSpace;
import io.jangada.api.error.ChangeRefusedException;
import io.jangada.api.error.RaftException;
import io.jangada.api.error.SnapshotFailedException;
import io.jangada.api.error.TransferFailedException;
import io.jangada.api.internal.FileErrors;
import io.jangada.api.internal.ObjectCalls;
import io.jangada.api.internal.SafeText;
import io.jangada.core.RaftStatus;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes the calls at one host or one single node. Each but a restore can be repeated. */
record AdminActions(
        AdminEnvironment environment,
        @Nullable RaftHost host,
        @Nullable RaftNode<?> single) {
    /** The longest time of a call that writes a whole state. */
    static final Duration LONG_CALL = Duration.ofHours(1);

    private static final Logger LOG = LoggerFactory.getLogger(AdminServer.class);

    /** A change continues after this time, and the caller asks for the members. */
    private static final Duration STEP = Duration.ofSeconds(5);

    private static final Set<Action> ONLY_READS =
            Set.of(Action.STATUS, Action.MEMBERS, Action.CHECK_CREATE, Action.CHECK_ROLLBACK);
    private static final MembershipAt NO_MEMBERS = new MembershipAt(0, Membership.NONE);
    private static final String DONE = "done";

    void answer(Request request, String caller, AdminConnection connection) throws IOException {
        Object value;
        try {
            if (request.action() == null || request.group() == null) {
                throw new AdminException("This release does not know the call. Upgrade the server", false);
            }
            if (!ONLY_READS.contains(request.action())) {
                LOG.info("administration by {}: {}", SafeText.escape(caller), SafeText.escape(request.withData(null)));
            }
            connection.allow(LONG_CALL);
            value = host == null ? execute(request, connection) : executeGuarded(request, connection);
        } catch (Throwable e) {
            AdminWire.write(
                    connection.out(),
                    errorOf(e instanceof CompletionException && e.getCause() != null ? e.getCause() : e));
            return;
        }
        connection.allow(AdminWire.PATIENCE);
        if (value instanceof InputStream backup) {
            try (backup) {
                AdminWire.write(connection.out(), Reply.of(DONE));
                long _ = connection.copy(backup, connection.out(), Long.MAX_VALUE);
            } catch (IOException e) {
                LOG.warn("cannot send the backup of group {}: {}", request.group(), SafeText.escape(e));
            }
        } else {
            AdminWire.write(connection.out(), Reply.of(value));
        }
    }

    private static Reply errorOf(Throwable failure) {
        boolean passes = failure instanceof AdminException known && known.safeToRetry();
        if (failure instanceof ChangeRefusedException refused) {
            passes = switch (refused.reason()) {
                case CHANGE_OPEN,
                        NO_COMMIT_IN_TERM,
                        INDEX_MISMATCH,
                        LEARNER_BEHIND,
                        TRANSFER_OPEN,
                        CATCH_UP_FAILED,
                        NO_QUORUM,
                        WOULD_LOSE_QUORUM -> true;
                default -> false;
            };
        } else if (failure instanceof RaftException) {
            passes = !(failure instanceof SnapshotFailedException || failure instanceof TransferFailedException);
        }
        return new Reply(
                FileErrors.explained(Objects.requireNonNullElse(failure.getMessage(), failure.toString()), failure),
                passes,
                null);
    }

    private Object executeGuarded(Request request, AdminConnection connection) throws IOException {
        Reservations reservations = Reservations.of(ownHost());
        reservations.begin(request);
        try {
            return execute(request, connection);
        } finally {
            reservations.end(request);
        }
    }

    private Object execute(Request request, AdminConnection connection) throws IOException {
        GroupId group = request.group();
        return switch (request.action()) {
            case STATUS -> report(group);
            case MEMBERS -> members(node(group));
            case COMPARE -> environment.await(node(group).compareStates(LONG_CALL));
            case CHANGE ->
                environment.await(node(group)
                        .changeMembership(
                                new MembershipChange(
                                        request.steps().stream().map(Step::step).toList(),
                                        request.number(),
                                        request.force()),
                                STEP));
            case TRANSFER -> environment.await(node(group).transferLeadership(request.node(), STEP));
            case DRAIN -> drain();
            case RESUME -> resume();
            case SNAPSHOT -> snapshot(node(group));
            case CHECK_ROLLBACK -> checkRestore(node(group), 0);
            case RESTORE -> restore(request, connection);
            case DOWNLOAD -> environment.await(node(group).openBackup());
            case RESCUE -> rescue(node(group));
            case CHECK_CREATE -> checkCreate(group, request.number());
            case CREATE -> create(request, connection);
            case JOIN -> join(group);
            case DELETE -> delete(group, request.number(), request.guardOrNone().ifIdentity());
            case OBJECT -> callObject(node(group), Objects.requireNonNullElse(request.data(), ""));
        };
    }

    private String callObject(RaftNode<?> node, String request) {
        ObjectCalls object = ObjectCalls.of(node)
                .orElseThrow(() -> new AdminException(
                        "This node runs no replicated object. Pass Replicated.node() to AdminServer.forNode", false));
        return Base64.getEncoder()
                .encodeToString(
                        environment.await(object.answer(Base64.getDecoder().decode(request))));
    }

    private RaftHost ownHost() {
        if (host == null) {
            throw new AdminException(
                    "This is a single node. Only a RaftHost can create, move and delete replicas", false);
        }
        return host;
    }

    private RaftNode<?> node(GroupId group) {
        return find(group).orElseThrow(() -> new AdminException("Group " + group + " does not run here", true));
    }

    private Optional<RaftNode<?>> find(GroupId group) {
        return host != null
                ? host.node(group)
                : Optional.<RaftNode<?>>ofNullable(single).filter(only -> group.equals(GroupId.FIRST));
    }

    private HostReport report(GroupId wanted) throws IOException {
        List<HostReport.Replica> replicas = (host == null ? List.of(GroupId.FIRST) : host.groups())
                .stream()
                        .filter(group -> wanted.equals(Request.NO_GROUP) || group.equals(wanted))
                        .map(group -> find(group)
                                .map(node -> replica(group, node))
                                .orElse(new HostReport.Replica(
                                        group, "STOPPED", NodeId.NONE, 0, NO_MEMBERS, 0, 0, 0, 0)))
                        .toList();
        if (host != null) {
            return new HostReport(
                    "", host.id(), host.address(), host.cluster(), host.isDraining(), host.usableBytes(), replicas);
        }
        NodeStatus status = node(GroupId.FIRST).status();
        NodeId id = status.raft().self();
        StorageSpace space = status.disk().space();
        return new HostReport(
                "",
                id,
                status.raft().currentMembership().infoOf(id).address(),
                null,
                false,
                Math.max(0, space.usableBytes() - space.reserveBytes()),
                replicas);
    }

    private static HostReport.Replica replica(GroupId group, RaftNode<?> node) {
        NodeStatus status = node.status();
        RaftStatus raft = status.raft();
        return new HostReport.Replica(
                group,
                role(status),
                raft.leader(),
                raft.term(),
                raft.membership(),
                status.appliedIndex(),
                Math.max(0, raft.commitIndex() - status.appliedIndex()),
                node.newestSnapshot().map(SnapshotMeta::sizeBytes).orElse(0L),
                raft.lastIndex() + 1 - raft.firstIndex(),
                status.isSuspect(raft.self()) ? status.divergence() : null);
    }

    private static String role(NodeStatus status) {
        RaftStatus raft = status.raft();
        if (status.health() != NodeStatus.Health.RUNNING) {
            return status.health() == NodeStatus.Health.FAILED ? "FAILED" : "STOPPED";
        } else if (status.removed()) {
            return "REMOVED";
        } else if (!raft.currentMembership().isMember(raft.self())) {
            return "JOINING";
        }
        return raft.currentMembership().isLearner(raft.self())
                ? "LEARNER"
                : raft.role().name();
    }

    /** Returns a committed membership that includes each change that had finished before this call. */
    private MembershipAt members(RaftNode<?> node) {
        environment.await(node.readBarrier());
        RaftStatus raft = node.status().raft();
        if (raft.membership().index() > raft.commitIndex()
                || raft.currentMembership().isJoint()) {
            throw new AdminException("A change of the members is in progress", true);
        }
        return raft.membership();
    }

    /** Returns the groups that this side still leads. */
    private List<GroupId> drain() {
        if (host != null) {
            return environment.await(host.drain());
        }
        RaftNode<?> node = node(GroupId.FIRST);
        environment.await(node.transferLeadership(NodeId.NONE, STEP).handle((leader, failure) -> DONE));
        return node.status().raft().leads() ? List.of(GroupId.FIRST) : List.of();
    }

    private String resume() {
        if (host != null) {
            host.resume();
        }
        return DONE;
    }

    private SnapshotMeta snapshot(RaftNode<?> node) {
        environment.await(node.readBarrier());
        return environment.await(node.takeSnapshot());
    }

    /** Returns the content of a file that is deleted when the stream is closed. */
    private static InputStream rescue(RaftNode<?> node) throws IOException {
        Path file = Path.of(System.getProperty("java.io.tmpdir"), "jangada-rescue-" + UUID.randomUUID());
        SnapshotMeta _ = node.rescueState(file);
        try {
            return Files.newInputStream(file, StandardOpenOption.DELETE_ON_CLOSE);
        } catch (IOException e) {
            Files.delete(file);
            throw e;
        }
    }

    private String checkCreate(GroupId group, long backupBytes) throws IOException {
        RaftHost own = ownHost();
        Jangada<?> _ = own.group(group);
        if (own.hasRemoved(group)) {
            throw new AdminException(
                    "Group " + group + " was removed from this host, so the id"
                            + " cannot name a new group. Use another id, or create it elsewhere and move it here",
                    false);
        }
        if (!own.groups().contains(group)) {
            // The received file, the snapshot and the state machine each have a copy.
            GroupSurvey.requireSpace(own.id(), own.usableBytes(), 3 * backupBytes);
        }
        return DONE;
    }

    private String create(Request request, AdminConnection connection) throws IOException {
        GroupId group = request.group();
        checkCreate(group, request.number());
        Map<NodeId, MemberInfo> voters = request.steps().stream().collect(Collectors.toMap(Step::node, Step::info));
        Jangada<?> builder = ownHost().group(group).membership(Membership.ofVoters(voters));
        if (request.number() < 0) {
            return start(builder);
        }
        Path file = Files.createTempFile("jangada-backup", null);
        try {
            try (OutputStream out = Files.newOutputStream(file)) {
                receive(request, connection, out);
            }
            return start(builder.initialState(file));
        } finally {
            Files.delete(file);
        }
    }

    private static String checkRestore(RaftNode<?> node, long identity) {
        RaftStatus raft = node.status().raft();
        if (!raft.leads()
                || (identity != 0 && identity != raft.currentMembership().identity())) {
            throw new AdminException(
                    "This node does not lead the group, so the state is unchanged. Name all endpoints", true);
        }
        return DONE;
    }

    private String restore(Request request, AdminConnection connection) throws IOException {
        // The operating system deletes this file even if the process is killed.
        try (FileChannel file = FileChannel.open(
                Files.createTempFile("jangada-backup", null),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE)) {
            receive(request, connection, Channels.newOutputStream(file));
            RaftNode<?> node = node(request.group());
            checkRestore(node, request.guardOrNone().ifIdentity());
            Path saved = node.rollBack(new BufferedInputStream(Channels.newInputStream(file.position(0))), LONG_CALL);
            if (node.status().divergence() != null) {
                // Only a comparison clears the suspects.
                environment.await(node.compareStates(LONG_CALL).handle((result, failure) -> DONE));
            }
            return saved.toString();
        }
    }

    /** Stores the backup of a request first, so that a slow caller does not block the group. */
    private static void receive(Request request, AdminConnection connection, OutputStream file) throws IOException {
        long _ = connection.copy(connection.in(), file, request.number());
        connection.allow(LONG_CALL);
    }

    private String join(GroupId group) throws IOException {
        return ownHost().node(group).isPresent()
                ? DONE
                : start(ownHost().group(group).join());
    }

    private static String start(Jangada<?> builder) throws IOException {
        RaftNode<?> _ = builder.start();
        return DONE;
    }

    /** @param index that of a committed membership without this host; −1 if the whole group is deleted */
    private String delete(GroupId group, long index, long identity) throws IOException {
        RaftHost own = ownHost();
        MembershipAt known =
                own.node(group).map(node -> node.status().raft().membership()).orElse(NO_MEMBERS);
        if (index >= 0 && known.index() > index && known.membership().isMember(own.id())) {
            throw new AdminException("Group " + group + " has added this host meanwhile, so its replica stays", true);
        }
        long stored = known.membership().identity();
        if (identity != 0 && stored != 0 && stored != identity) {
            throw new AdminException(
                    "Another group has got the id " + group + ", so its replica stays. List the groups", false);
        }
        boolean _ = index < 0 ? own.discard(group) : own.remove(group);
        return DONE;
    }
}
