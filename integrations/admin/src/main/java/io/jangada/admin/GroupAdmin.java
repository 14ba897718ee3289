package io.jangada.admin;

import static java.util.Objects.requireNonNull;

import io.jangada.admin.AdminWire.Action;
import io.jangada.admin.AdminWire.Guard;
import io.jangada.admin.AdminWire.Request;
import io.jangada.admin.AdminWire.Step;
import io.jangada.api.GroupId;
import io.jangada.api.Protection;
import io.jangada.api.StateComparison;
import io.jangada.api.StateSnapshot;
import io.jangada.api.internal.SafeText;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.storage.PortableSnapshot;
import io.jangada.transport.tls.TlsCredentials;
import io.jangada.transport.tls.TlsFiles;
import io.jangada.transport.tls.TlsSetup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Administers groups through the {@link AdminServer}s of their hosts or nodes.
 *
 * <pre>{@code
 * GroupAdmin admin = GroupAdmin.of(List.of("127.0.0.1:7201", "127.0.0.1:7202", "127.0.0.1:7203", "127.0.0.1:7204"));
 * admin.move(new ReplicaMove(new GroupId(7), NodeId.of(2), NodeId.of(4)));
 * }</pre>
 *
 * <p>All methods block, and fail with an {@link AdminException}. After a failure or a crash, repeat the call. An
 * interrupt ends the waiting. Immutable; it keeps no connection.
 */
public final class GroupAdmin {
    /** The time for an election or the restart of a host. */
    static final Duration BRIEFLY = Duration.ofSeconds(10);

    private final List<String> endpoints;
    private final AdminEnvironment environment;
    private final AdminCalls calls;
    private final Duration timeout;

    GroupAdmin(List<String> endpoints, AdminCalls calls, Duration timeout) {
        this.endpoints = endpoints;
        this.environment = calls.environment();
        this.calls = calls;
        this.timeout = timeout;
    }

    /** Returns a client for these servers, as {@code host:port}. Name those of all hosts. */
    public static GroupAdmin of(List<String> endpoints) {
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException("endpoints is empty. Name the AdminServer of each host");
        }
        endpoints.forEach(AdminWire::address);
        return new GroupAdmin(
                endpoints.stream().distinct().toList(),
                new AdminCalls(AdminEnvironment.SYSTEM, null, Protection.DEFAULT),
                Duration.ofMinutes(10));
    }

    /**
     * Returns a copy that uses TLS, with these PEM files.
     *
     * @param authorities the authorities that sign the certificates of the servers
     * @throws IOException if a file cannot be used. The message says why and what to do
     */
    public GroupAdmin withTls(Path certificates, Path key, Path authorities) throws IOException {
        TlsFiles files = new TlsFiles(certificates, key, requireNonNull(authorities, "authorities"), null);
        return with(TlsSetup.of(TlsCredentials.read(files), true), Protection.DEFAULT);
    }

    /** Returns a copy that proves the secret in this file: that of the members, or one derived for administrators. */
    public GroupAdmin withSecret(Path file) {
        return with(null, new Protection(requireNonNull(file, "file"), false, false));
    }

    /** Returns a copy that calls in plain text. */
    public GroupAdmin insecure() {
        return with(null, Protection.NONE);
    }

    private GroupAdmin with(@Nullable TlsSetup tls, Protection protection) {
        return new GroupAdmin(endpoints, new AdminCalls(environment, tls, protection), timeout);
    }

    /** Returns a copy in which a new voter has this time to catch up. The default is ten minutes. */
    public GroupAdmin withTimeout(Duration value) {
        if (value.isNegative() || value.isZero()) {
            throw new IllegalArgumentException("The timeout is " + value + "; it must be positive");
        }
        return new GroupAdmin(endpoints, calls, value);
    }

    private GroupSurvey survey(GroupId group) {
        if (group.equals(Request.NO_GROUP)) {
            throw new AdminException("Group 0 is reserved. Use another id", false);
        }
        return answered(GroupSurvey.take(calls, endpoints, group, Guard.NONE));
    }

    private GroupSurvey surveyAll() {
        return answered(GroupSurvey.take(calls, endpoints, Request.NO_GROUP, Guard.NONE));
    }

    private static GroupSurvey answered(GroupSurvey survey) {
        if (survey.hosts().isEmpty()) {
            throw survey.missing("Cannot use any endpoint");
        }
        return survey;
    }

    /**
     * Returns the hosts that answer, with their replicas, ordered by id. Fails if none does.
     *
     * @param silent gets the failure of each other endpoint
     */
    public List<HostReport> hosts(Consumer<AdminException> silent) {
        GroupSurvey survey = surveyAll();
        survey.failures().forEach(silent);
        return survey.withLags();
    }

    /**
     * Returns a problem for each member of these groups whose replica is missing, is a suspect, has stopped, has no
     * leader, is joining or cannot be reached. Waits up to ten seconds if elections can end all problems.
     */
    public List<AdminException> check(Predicate<GroupId> groups) {
        for (long begin = environment.nanoTime(); ; environment.pause()) {
            List<AdminException> problems = ReplicaCheck.problems(surveyAll(), groups);
            if (problems.isEmpty()
                    || !problems.stream().allMatch(AdminException::safeToRetry)
                    || environment.nanoTime() - begin > BRIEFLY.toNanos()
                    || Thread.currentThread().isInterrupted()) {
                return problems;
            }
        }
    }

    /** Returns the committed members of a group. */
    public MembershipAt members(GroupId group) {
        return environment.repeat(BRIEFLY, () -> survey(group).members());
    }

    /**
     * Changes the members of a group, and returns them when all new voters vote. A host among the endpoints gets an
     * empty replica before it is added, and loses its replica after it is removed. An added member without an address
     * gets that of its endpoint.
     */
    public MembershipAt changeMembership(GroupId group, MembershipChange change) {
        return new MemberChange(environment, () -> survey(group), change).run(timeout);
    }

    /** Compares the states of the members now. See {@link io.jangada.api.RaftNode#compareStates}. */
    public StateComparison compare(GroupId group) {
        return environment.repeat(
                BRIEFLY,
                () -> survey(group).askGroup(Request.of(Action.COMPARE, group)).as(StateComparison.class));
    }

    /**
     * Deletes the replica on a host, and rebuilds it from the others. The member is a learner meanwhile, and stays one
     * if the call is interrupted.
     *
     * @param voter whether the member votes afterwards
     * @param trustOthers whether to continue although no comparison confirms the other replicas
     */
    public void rebuild(GroupId group, NodeId host, boolean voter, boolean trustOthers) {
        new ReplicaRebuild(environment, () -> survey(group), requireNonNull(host, "host"))
                .run(voter, trustOthers, timeout);
    }

    /** Transfers the leadership to a voter, or to any with {@link NodeId#NONE}. Returns the new leader. */
    public NodeId transferLeadership(GroupId group, NodeId target) {
        Request request =
                new Request(Action.TRANSFER, group, requireNonNull(target, "target"), List.of(), -1, false, null, null);
        return environment.repeat(BRIEFLY, () -> survey(group).askGroup(request).as(NodeId.class));
    }

    /**
     * Transfers the leaderships of a host, which keeps them away until {@link #resume} or its restart. A single node
     * only transfers its leadership. Returns the groups that it still leads.
     */
    public List<GroupId> drain(NodeId host) {
        return List.of(calls.call(surveyAll().host(host).endpoint(), Request.of(Action.DRAIN, Request.NO_GROUP))
                .as(GroupId[].class));
    }

    /** Ends {@link #drain}. */
    public void resume(NodeId host) {
        calls.call(surveyAll().host(host).endpoint(), Request.of(Action.RESUME, Request.NO_GROUP));
    }

    /** Takes a snapshot on the leader, or on another member if the leader is not among the endpoints. */
    public SnapshotMeta takeSnapshot(GroupId group) {
        return environment.repeat(
                BRIEFLY,
                () -> survey(group).askGroup(Request.of(Action.SNAPSHOT, group)).as(SnapshotMeta.class));
    }

    /** Writes a backup with every acknowledged command to a new file, which is verified and durable. */
    public void download(GroupId group, Path file) {
        download(Request.of(Action.DOWNLOAD, group), file, GroupSurvey::contact);
    }

    /**
     * Writes the state of one member to a new file, as {@link io.jangada.api.RaftNode#rescueState} does. This needs no
     * quorum, so the file can lack acknowledged commands.
     */
    public void rescue(GroupId group, NodeId member, Path file) {
        requireNonNull(member, "member");
        download(Request.of(Action.RESCUE, group), file, survey -> survey.host(member));
    }

    private void download(Request request, Path file, Function<GroupSurvey, HostReport> source) {
        GroupId group = request.group();
        if (Files.exists(file)) {
            throw new AdminException(
                    "Cannot download the backup to " + file + ": it exists. Choose another name, or delete it", false);
        }
        try {
            environment.repeat(
                    BRIEFLY,
                    () -> calls.call(
                            source.apply(survey(group)).endpoint(),
                            request,
                            null,
                            backup -> BackupFiles.store(backup, file)));
        } catch (AdminException e) {
            throw new AdminException("Cannot save group " + group + ": " + e.getMessage(), e.safeToRetry());
        }
    }

    /**
     * Replaces the state of a running group by one of its own backups, as {@link io.jangada.api.RaftNode#rollBack}
     * does. This is never repeated automatically, because each repetition replaces the commands since the previous one.
     *
     * @return the file with the previous state, and the endpoint whose machine has it
     */
    public String rollBack(GroupId group, Path backup) {
        long bytes = BackupFiles.sizeOfIntact(backup);
        Supplier<String> restore = environment.repeat(BRIEFLY, () -> {
            GroupSurvey survey = survey(group);
            Guard same = new Guard(0, 0, survey.members().membership().identity());
            survey.holders().forEach(host -> GroupSurvey.requireSpace(host.id(), host.usableBytes(), 3 * bytes));
            survey.askGroup(Request.of(Action.CHECK_ROLLBACK, group));
            Request request =
                    Request.of(Action.RESTORE, group, List.of(), bytes).with(same);
            String leader = survey.contact().endpoint();
            return () -> SafeText.escape(
                            calls.call(leader, request, backup, nothing -> {}).as(String.class)) + " at " + leader;
        });
        try {
            return restore.get();
        } catch (AdminException e) {
            throw new AdminException("The rollback of group " + group + " is not confirmed: " + e.getMessage(), false);
        }
    }

    /**
     * Sends a request of {@code jangada object} to a replicated object once, and returns the reply. Their format is
     * internal, and can change in any release.
     */
    public byte[] callObject(byte[] request) {
        Request call = Request.of(Action.OBJECT, GroupId.FIRST)
                .withData(Base64.getEncoder().encodeToString(request));
        GroupSurvey survey = environment.repeat(BRIEFLY, () -> survey(GroupId.FIRST));
        return Base64.getDecoder().decode(survey.askGroup(call).as(String.class));
    }

    /** Creates an empty group whose voters are these hosts. Does nothing where it exists with these members. */
    public void create(GroupId group, Collection<NodeId> hosts) {
        create(group, hosts, null, -1);
    }

    /** Creates a group with the state of a backup. It is an error if the group exists with another first state. */
    public void create(GroupId group, Collection<NodeId> hosts, Path backup) {
        create(group, hosts, backup, BackupFiles.sizeOfIntact(backup));
    }

    /**
     * Creates a group with a state that the program has exported, after index 1. A repetition must write the same
     * bytes. For a later index, pass a file from {@link PortableSnapshot}.
     */
    public void create(GroupId group, Collection<NodeId> hosts, StateSnapshot state) {
        try {
            Path file = Files.createTempFile("jangada-state", null);
            try {
                PortableSnapshot.write(state, file);
                create(group, hosts, file);
            } finally {
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            throw BackupFiles.failure("Cannot write the state of group " + group, e);
        }
    }

    private void create(GroupId group, Collection<NodeId> ids, @Nullable Path backup, long bytes) {
        if (ids.isEmpty() || Set.copyOf(ids).size() != ids.size()) {
            throw new AdminException(
                    "Cannot create group " + group + " on the hosts " + ids + ". Name each once, and at least one",
                    false);
        }
        long identity = backup == null ? 0 : BackupFiles.identity(backup, group, ids);
        // A wrong or finished creation must not end the reservations of another caller.
        if (survey(group).requireAll().lacking(ids, identity).isEmpty()) {
            return;
        }
        environment.repeat(BRIEFLY, () -> {
            Guard reserved = reserve(group);
            GroupSurvey survey = GroupSurvey.take(calls, endpoints, group, reserved);
            List<HostReport> missing = survey.lacking(ids, identity);
            missing.forEach(
                    host -> calls.call(host.endpoint(), Request.of(Action.CHECK_CREATE, group, List.of(), bytes)));
            for (HostReport host : missing) {
                List<Step> voters = ids.stream()
                        .map(id -> Step.of(new MembershipStep.AddVoter(
                                id, MemberInfo.at(survey.host(id).address()))))
                        .toList();
                calls.call(
                        host.endpoint(),
                        Request.of(Action.CREATE, group, voters, bytes).with(reserved),
                        backup,
                        nothing -> {});
            }
            return missing;
        });
    }

    /**
     * Reserves a group id at all hosts, and returns the guard for the next calls. A survey with this guard shows all
     * replicas of one moment, and no caller with an earlier such survey can create another one.
     */
    private Guard reserve(GroupId group) {
        long ticket = Reservations.newTicket();
        GroupSurvey.take(calls, endpoints, group, new Guard(ticket, 0, 0));
        return new Guard(0, ticket, 0);
    }

    /**
     * Deletes all replicas of a group with their data. Each endpoint must answer. Their hosts cannot create the id
     * again, unless the group has never held an election.
     */
    public void remove(GroupId group) {
        survey(group).requireAll();
        Guard reserved = reserve(group);
        List<AdminException> failures = new ArrayList<>();
        for (HostReport host :
                GroupSurvey.take(calls, endpoints, group, reserved).holders()) {
            try {
                calls.call(host.endpoint(), Request.of(Action.DELETE, group).with(reserved));
            } catch (AdminException e) {
                failures.add(e);
            }
        }
        if (!failures.isEmpty()) {
            throw GroupSurvey.combined("Replicas of group " + group + " may remain", failures);
        }
    }

    /**
     * Moves a replica, and deletes the old one. The group keeps its number of voters meanwhile. If the new replica
     * fails or does not catch up in time, the move is undone. After a crash on any side, a repetition finishes or
     * undoes it.
     */
    public void move(ReplicaMove move) {
        new ReplicaMover(environment, () -> survey(move.group()), move).run(timeout);
    }

    /** Returns the moves that take all replicas off a host. If it is lost, omit its endpoint. Changes nothing. */
    public List<ReplicaMove> planEvacuation(NodeId host) {
        return planEvacuation(host, skipped -> {
            throw skipped;
        });
    }

    /** Returns the possible moves of an evacuation, and passes the reason for each group that cannot move. */
    public List<ReplicaMove> planEvacuation(NodeId host, Consumer<AdminException> skipped) {
        return new MovePlan(surveyAll().requireAll()).evacuating(host, skipped);
    }

    /** Returns the moves after which all hosts that do not drain have about as many replicas. Changes nothing. */
    public List<ReplicaMove> planBalance() {
        return new MovePlan(surveyAll().requireAll()).balancing();
    }
}
