package io.jangada.coordination;

import static java.util.Objects.requireNonNull;

import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.RaftException;
import io.jangada.coordination.client.ClientLoop;
import io.jangada.coordination.client.ClientTimes;
import io.jangada.coordination.client.GroupLink;
import io.jangada.coordination.client.HeldQueries;
import io.jangada.coordination.client.MemberLink;
import io.jangada.coordination.client.NewGroupWait;
import io.jangada.coordination.state.GroupAnswer;
import io.jangada.coordination.state.GroupRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A JUnit extension with a group in memory, whose instances lose their locks on request. It needs no ports or files,
 * and each test gets an empty group.
 *
 * <pre>{@code
 * // In a field with the annotation RegisterExtension:
 * final CoordinationExtension group = new CoordinationExtension();
 *
 * Coordination first = group.instance("first");
 * first.lock("orders").lock();
 * group.loseLocks(first);
 * }</pre>
 *
 * <p>The time to live is one hour, so a slow machine or a debugger takes no lock. Thread-safe.
 */
public final class CoordinationExtension extends ClosedAfterTest {
    private static final ClientTimes TIMES =
            new ClientTimes(Duration.ofHours(1), Duration.ofMinutes(1), Duration.ofMinutes(1), Duration.ofSeconds(10));

    /** A link that fails while it is cut off. The end of a lease still passes, in the place of its expiry. */
    private static final class Cable implements GroupLink {
        private final GroupLink link;
        private volatile boolean cut;
        private volatile long owner;

        Cable(GroupLink link) {
            this.link = link;
        }

        @Override
        public CompletableFuture<GroupAnswer> command(GroupRequest command, Duration timeout) {
            if (command instanceof GroupRequest.Open open) {
                owner = open.owner();
            }
            return cut && !(command instanceof GroupRequest.Close) ? failed() : link.command(command, timeout);
        }

        @Override
        public CompletableFuture<GroupAnswer> query(GroupRequest query, Duration timeout) {
            return cut
                    ? failed()
                    : link.query(query, timeout)
                            .thenCompose(answer -> cut ? failed() : CompletableFuture.completedFuture(answer));
        }

        private static CompletableFuture<GroupAnswer> failed() {
            return CompletableFuture.failedFuture(
                    new NotLeaderException("The test has cut off this instance. Call reconnect to continue"));
        }

        @Override
        public void close() {
            Instance.await(link.command(new GroupRequest.Close(owner), TIMES.leaveTimeout()), Instance.UNLIMITED);
            link.close();
        }
    }

    private final Map<Coordination, Cable> instances = new LinkedHashMap<>();
    private @Nullable ClientLoop timers;
    private @Nullable HeldQueries node;

    /** Creates an extension. Its group starts with the first instance. */
    public CoordinationExtension() {}

    /** Starts another instance of the group, which is closed after the test. */
    public synchronized Coordination instance(String name) {
        Instance.name("name", name);
        if (node == null) {
            try {
                timers = new ClientLoop();
                node = CoordinationBuilder.startNode(
                        List.of(CoordinationBuilder::inMemory),
                        timers,
                        started -> new NewGroupWait(Duration.ZERO, false));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        ClientLoop loop = new ClientLoop();
        Cable cable = new Cable(new MemberLink(node, TIMES, loop));
        Coordination instance = new Coordination(name, TIMES, cable, loop, null, () -> {
            cable.close();
            loop.close();
        });
        instances.put(instance, cable);
        Instance.result(instance.instance.client.awaitLease());
        return instance;
    }

    /**
     * Ends the lease of an instance, as after a long pause. When this method returns, its locks, leaderships, permits
     * and owned entries are lost and free for others. Its jobs are interrupted, and its callbacks run on their threads.
     * The instance then continues with a new lease.
     */
    public void loseLocks(Coordination instance) {
        cable(instance);
        Instance.result(instance.instance.client.endLease("The test has ended it"));
    }

    /**
     * Ends the lease of an instance as {@link #loseLocks} does, and keeps it from the group until {@link #reconnect}.
     * Meanwhile it gets no locks, and its counters and maps throw a {@link RaftException} at once.
     */
    public void cutOff(Coordination instance) {
        Cable cable = cable(instance);
        if (!cable.cut) {
            // Otherwise a lease that is being opened would outlast the cut.
            Instance.result(instance.instance.client.awaitLease());
            cable.cut = true;
            loseLocks(instance);
        }
    }

    /** Lets an instance reach the group again, and waits until it has a lease. */
    public void reconnect(Coordination instance) {
        cable(instance).cut = false;
        Instance.result(instance.instance.client.awaitLease());
    }

    private synchronized Cable cable(Coordination instance) {
        Cable cable = instances.get(requireNonNull(instance, "instance"));
        if (cable == null) {
            throw new IllegalArgumentException(
                    "The Coordination is not from this extension and test. Create it with the method instance");
        }
        return cable;
    }

    @Override
    synchronized void close() {
        instances.keySet().forEach(instance -> instance.close(Duration.ZERO));
        instances.clear();
        if (node != null && timers != null) {
            node.close();
            timers.close();
        }
        node = null;
    }
}
