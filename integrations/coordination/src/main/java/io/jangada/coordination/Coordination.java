package io.jangada.coordination;

import static java.util.Objects.requireNonNull;

import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.Timers;
import io.jangada.api.error.RaftException;
import io.jangada.coordination.client.ClientLoop;
import io.jangada.coordination.client.ClientTimes;
import io.jangada.coordination.client.GroupClient;
import io.jangada.coordination.client.GroupLink;
import io.jangada.coordination.client.NewGroupWait;
import io.jangada.coordination.client.RemoteLink;
import io.jangada.coordination.state.EpochCounters;
import io.jangada.coordination.state.GroupRequest;
import io.jangada.coordination.state.StateLimits;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Locks, elections and singleton jobs for the instances of a program. Three instances form a group themselves, and
 * further ones connect to it.
 *
 * <pre>{@code
 * Coordination coordination = Coordination.builder()
 *         .members("10.0.0.1:7000", "10.0.0.2:7000", "10.0.0.3:7000")
 *         .directory(Path.of("coordination"))
 *         .start();
 * coordination.runOnOne("indexer", token -> index(token));
 * }</pre>
 *
 * <ul>
 *   <li><strong>Lease</strong>: an instance has one lease, which it renews in the background. If the lease ends, the
 *       instance loses all locks, leaderships, permits and owned entries, and opens a new lease.
 *   <li><strong>Names</strong> have 1 to 200 characters. Each kind of object has its own names, except that jobs are
 *       elections. An instance joins an election only once. The methods that return an object send no request.
 *   <li><strong>Errors</strong>: a method of a counter or a map waits for the group at most for the request timeout,
 *       also if its thread is interrupted. It then throws a {@link RaftException}, whose {@code safeToRetry} is false
 *       if the operation can still take effect. It throws an {@link IllegalStateException} at a limit of the group, and
 *       after {@link #close}.
 * </ul>
 *
 * <p>Thread-safe. Share one object in each process.
 */
public final class Coordination implements AutoCloseable {
    final Instance instance;

    /** Null without a list of members. */
    volatile @Nullable ListedRole role;

    private final String name;
    private final @Nullable RaftNode<?> node;
    private final boolean remote;
    private final Runnable closeParts;
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile boolean watchesRestores;

    /** @param closeParts closes the link, the loop and the node */
    Coordination(
            String name,
            ClientTimes times,
            GroupLink link,
            ClientLoop loop,
            @Nullable RaftNode<?> node,
            Runnable closeParts) {
        GroupClient client = new GroupClient(name, times, link, loop, new SecureRandom()::nextLong, loop::fail);
        loop.onFailure(client::fail);
        this.instance = new Instance(client, times);
        this.name = name;
        this.node = node;
        this.remote = link instanceof RemoteLink;
        this.closeParts = closeParts;
    }

    /** Returns a builder for a member, a remote client, or an instance that is alone. */
    public static CoordinationBuilder builder() {
        return new CoordinationBuilder();
    }

    /** Returns the lock with this name. It needs memory only while a thread holds it or waits for it. */
    public FencedLock lock(String name) {
        return new FencedLock(instance, Instance.name("name", name));
    }

    /** Returns the semaphore with this name. All instances must name the same number of permits. */
    public SharedSemaphore semaphore(String name, int permits) {
        return new SharedSemaphore(instance, Instance.name("name", name), permits);
    }

    /** Returns the counter with this name. */
    public SharedCounter counter(String name) {
        return new SharedCounter(instance, "counter/" + Instance.name("name", name));
    }

    /** Returns the map with this name. */
    public SharedMap map(String name) {
        return new SharedMap(instance, Instance.name("name", name), false, Timers.NEVER);
    }

    /** Makes this instance a candidate in an election, and returns at once. */
    public Election elect(String name, ElectionListener listener) {
        requireNonNull(listener, "listener");
        return join(name, tenure -> listener.elected(tenure.token()), listener::revoked);
    }

    /**
     * Runs a job on one of the instances that make this call, and returns at once. The job is an election with this
     * name.
     *
     * <ul>
     *   <li>If the instance loses the leadership, the job is interrupted, and starts on the next leader.
     *   <li>If the job throws an exception, the instance logs it and resigns.
     *   <li>If the job returns, the instance remains the leader, so the job runs again only on the next one.
     * </ul>
     */
    public Election runOnOne(String name, SingletonJob job) {
        requireNonNull(job, "job");
        return join(name, tenure -> job.run(tenure.token()), () -> {});
    }

    /**
     * Runs a job on one instance at each multiple of a period since 1970, as {@link #schedule(String, UnaryOperator,
     * ScheduledJob)} does. A period of one hour runs at each full hour of UTC.
     *
     * @param period 1 millisecond to 366 days
     */
    public Election schedule(String name, Duration period, ScheduledJob job) {
        long millis = CoordinationBuilder.within("period", period, Duration.ofMillis(1), Duration.ofDays(366))
                .toMillis();
        return schedule(name, after -> Instant.ofEpochMilli((after.toEpochMilli() / millis + 1) * millis), job);
    }

    /**
     * Runs a job at due times on one of the instances that make this call, and returns at once. The job is an election
     * with this name.
     *
     * <ul>
     *   <li>At most one instance claims each due time. A close waits for the run for the grace period. If the instance
     *       stops during the run, the run is not repeated.
     *   <li>If due times pass without a leader or during a run, the first of them runs late, and the others are
     *       skipped.
     *   <li>If a run throws an exception, the instance logs it and continues with the next due time.
     * </ul>
     *
     * @param next returns the first due time after its argument, or null if there is none
     */
    public Election schedule(String name, UnaryOperator<Instant> next, ScheduledJob job) {
        SharedCounter handled = new SharedCounter(instance, "schedule/" + name);
        DueTimes runs = new DueTimes(
                name, handled, instance::epochMillis, requireNonNull(next, "next"), requireNonNull(job, "job"));
        return join(name, runs, () -> {});
    }

    /**
     * Returns the time of the majority of the members, which schedules and {@link SharedMap#until} follow. It costs a
     * request, and does not depend on the clock of this instance.
     */
    public Instant now() {
        return Instant.ofEpochMilli(instance.epochMillis());
    }

    private Election join(String election, Election.Work work, Runnable revoked) {
        return new Election(instance, Instance.name("name", election), work, revoked).start();
    }

    /**
     * Returns the holders and waiters of all instances, at most 1,000. They are sorted by resource, and then by their
     * position in its queue.
     *
     * @param prefix the start of each {@link ClaimInfo#resource}, such as {@code lock/orders}; empty for all
     */
    public List<ClaimInfo> claims(String prefix) {
        if (requireNonNull(prefix, "prefix").length() > StateLimits.TEXT_CHARS) {
            return List.of();
        }
        return instance.query(new GroupRequest.GetClaims(prefix, StateLimits.ROWS)).rows().stream()
                .map(ClaimInfo::of)
                .toList();
    }

    /**
     * Returns a lower bound of the time since the latest restore or recovery; empty if there was none, or after
     * {@link #endWait}. A restore can lose an entry of {@link SharedMap#until}. So if such an entry is a lock, call
     * this method once at the start. Call it again after you have taken the lock, and use the lock only if the time
     * exceeds its lifetime.
     */
    public Optional<Duration> sinceRestore() {
        if (!watchesRestores) {
            instance.command(EpochCounters.protect(EpochCounters.SINCE_RESTORE));
            watchesRestores = true;
        }
        long millis = new SharedCounter(instance, EpochCounters.SINCE_RESTORE).get();
        return millis == 0 ? Optional.empty() : Optional.of(Duration.ofMillis(millis));
    }

    /**
     * Lets a new, restored or recovered group grant locks at once. Call it only if all instances of the lost group have
     * stopped, or a lock can have two holders. After a rollback, it ends only {@link #sinceRestore}.
     */
    public void endWait() {
        instance.command(new GroupRequest.Add(EpochCounters.END, 1));
        instance.command(NewGroupWait.END);
    }

    /** Returns the name of this instance in {@link #claims} and {@link Election#leader}. */
    public String instanceName() {
        return name;
    }

    /** Returns the condition of this instance. Sends no request. */
    public CoordinationStatus status() {
        GroupClient.Figures now = instance.client.figures();
        String problem = now.problem();
        ListedRole listed = role;
        problem = problem == null && listed != null ? listed.doubt : problem;
        NodeStatus member =
                node != null ? node.status() : node().map(RaftNode::status).orElse(null);
        if (member != null && member.failure() != null) {
            problem = "The node of this member has failed: " + member.failure();
        } else if (member != null && member.waitingFor() != null && listed != null) {
            problem = "This instance waits for " + member.waitingFor();
        } else if (problem != null && member != null && !member.rejectedBy().isNone()) {
            problem = "The data folder of this member is empty, but the group exists without it."
                    + " Replace the member by one with a new id";
        }
        return new CoordinationStatus(
                problem, now.holding(), now.waiting(), now.acquisitions(), now.losses(), now.renewals());
    }

    /**
     * Returns the node of this member, for backups, metrics and changes of the members; empty for a remote client. Do
     * not close it.
     */
    public Optional<RaftNode<?>> node() {
        return remote ? Optional.ofNullable(role).map(listed -> listed.node) : Optional.ofNullable(node);
    }

    /**
     * Closes the elections and jobs, ends the lease, and stops the node. Scheduled runs and the holders on other
     * threads have the {@linkplain CoordinationBuilder#gracePeriod grace period} to finish, and then lose their locks.
     * Threads that only wait get an {@link IllegalStateException}. Further calls have no effect.
     */
    @Override
    public void close() {
        close(instance.times.gracePeriod());
    }

    void close(Duration grace) {
        if (closed.getAndSet(true)) {
            return;
        }
        synchronized (instance.elections) {
            instance.closing = true;
        }
        long graceEndNanos = System.nanoTime() + grace.toNanos();
        Election.closeAll(List.copyOf(instance.elections), grace, instance.times.requestTimeout());
        long restNanos = Math.max(0, graceEndNanos - System.nanoTime());
        Instance.await(instance.client.drain(restNanos), restNanos);
        Instance.await(instance.client.leave(), instance.times.leaveTimeout().toNanos());
        instance.client.close();
        closeParts.run();
    }
}
