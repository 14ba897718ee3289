package io.jangada;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.ClusterId;
import io.jangada.api.GroupId;
import io.jangada.api.MetricsListener;
import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.rig.RealRig;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.NodeFolder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Calls that use files or wait complete in spite of interrupts, and leave the interrupt status set. */
@Timeout(120)
class InterruptsTest {
    private static final NodeId SELF = NodeId.of(1);
    private static final GroupId FIRST = new GroupId(1);
    private static final GroupId SECOND = new GroupId(2);
    private static final byte[] LINE = {'a'};

    @RegisterExtension
    final RealRig rig = RealRig.overTcp();

    interface Call<T> {
        T run() throws IOException;
    }

    /** The time at which the calling thread is interrupted. */
    enum Interrupt {
        BEFORE,
        DURING;

        <T> T call(Call<T> call) throws IOException {
            Thread caller = Thread.currentThread();
            AtomicBoolean ended = new AtomicBoolean();
            Thread other = new Thread(() -> {
                do {
                    LockSupport.parkNanos(50_000);
                    caller.interrupt();
                } while (!ended.get());
            });
            if (this == BEFORE) {
                caller.interrupt();
            } else {
                other.start();
            }
            try {
                T result = call.run();
                assertThat(this == DURING || caller.isInterrupted())
                        .as("the interrupt status is kept")
                        .isTrue();
                return result;
            } finally {
                ended.set(true);
                while (other.isAlive()) {
                    LockSupport.parkNanos(50_000);
                }
                boolean _ = Thread.interrupted();
            }
        }

        void close(Runnable close) throws IOException {
            call(() -> {
                close.run();
                return true;
            });
        }
    }

    private RaftNode<String> node(StateMachine<String> machine, String name) throws IOException {
        return rig.start(rig.node(1, machine).listen("127.0.0.1:0").directory(rig.path(name)));
    }

    private RaftHost host() throws IOException {
        return rig.start(rig.host(1));
    }

    @ParameterizedTest
    @EnumSource
    void aNodeStartsAndCloses(Interrupt interrupt) throws IOException {
        for (int run = 1; run <= 3; run++) {
            RaftNode<String> node = interrupt.call(() -> node(new Lines(), "node"));
            assertThat(node.propose(LINE).join()).isEqualTo(Integer.toString(run));
            assertThat(node.takeSnapshot().join().index()).isPositive();
            interrupt.call(() -> assertThatThrownBy(() -> node(new Lines(), "node"))
                    .hasMessageContaining("is held by this process"));
            interrupt.close(node::close);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aHostChangesItsGroups(Interrupt interrupt) throws IOException {
        RaftHost host = interrupt.call(this::host);
        RaftNode<String> first =
                interrupt.call(() -> RealRig.group(host, FIRST, new Lines()).start());
        assertThat(first.propose(LINE).join()).isEqualTo("1");
        assertThat(interrupt.call(() -> host.remove(FIRST))).isTrue();
        assertThat(rig.path("host1/groups/1")).doesNotExist();
        assertThat(RealRig.group(host, SECOND, new Lines())
                        .start()
                        .propose(LINE)
                        .join())
                .isEqualTo("1");
        interrupt.close(host::close);

        RaftHost again = interrupt.call(this::host);
        assertThat(again.groups()).containsExactly(SECOND);
        RaftNode<String> second =
                interrupt.call(() -> RealRig.group(again, SECOND, new Lines()).start());
        assertThat(second.propose(LINE).join()).isEqualTo("2");
    }

    @ParameterizedTest
    @EnumSource
    void aSnapshotIsExportedIntoANewFolder(Interrupt interrupt) throws IOException {
        RaftNode<String> node = node(new Lines(), "old");
        assertThat(node.propose(LINE).join()).isEqualTo("1");
        byte[] exported = interrupt.call(() -> export(node));
        assertThat(export(node)).isEqualTo(exported);

        NodeFolder copy = NodeFolder.at(rig.path("new"));
        interrupt.call(() -> {
            LogIdentity owner = new LogIdentity(new ClusterId(1), SELF);
            copy.create(owner, Membership.ofVoters(SELF), new ByteArrayInputStream(exported));
            return true;
        });
        assertThat(interrupt.call(copy::hasState)).isTrue();
        assertThat(interrupt.call(copy::describe)).isEqualTo(copy.describe());
        interrupt.call(() -> copy.keepOnly(List.of(SELF)));
        assertThat(node(new Lines(), "new").propose(LINE).join()).isEqualTo("2");
    }

    private static byte[] export(RaftNode<?> node) throws IOException {
        try (InputStream in = node.openBackup().join()) {
            return in.readAllBytes();
        }
    }

    @Test
    void userCodeMayLeaveTheThreadsOfAHostInterrupted() throws IOException {
        RaftHost host = host();
        RaftNode<String> other = RealRig.group(host, SECOND, new Lines()).start();
        for (int run = 1; run <= 3; run++) {
            try (RaftNode<String> node =
                    RealRig.group(host, FIRST, new Interrupting(new Lines())).start()) {
                node.onStatusChange(status -> interrupt());
                node.addMetricsListener(interruptingListener());
                assertThat(node.propose(LINE)
                                .whenComplete((result, failure) -> interrupt())
                                .join())
                        .isEqualTo(Integer.toString(run));
                assertThat(node.takeSnapshot().join().index()).isPositive();
                assertThat(other.propose(LINE).join()).isEqualTo(Integer.toString(run));
                assertThat(node.status().health()).isEqualTo(NodeStatus.Health.RUNNING);
            }
        }
    }

    private static void interrupt() {
        Thread.currentThread().interrupt();
    }

    private static MetricsListener interruptingListener() {
        return (MetricsListener) Proxy.newProxyInstance(
                MetricsListener.class.getClassLoader(),
                new Class<?>[] {MetricsListener.class},
                (proxy, method, arguments) -> {
                    interrupt();
                    return null;
                });
    }

    /** Sets the interrupt status in each call, as code does that has caught an {@link InterruptedException}. */
    private record Interrupting(Lines lines) implements StateMachine<String> {
        @Override
        public String apply(long index, long term, byte[] command) {
            interrupt();
            return lines.apply(index, term, command);
        }

        @Override
        public Optional<StateSnapshot> snapshot() {
            interrupt();
            StateSnapshot copy = lines.snapshot().orElseThrow();
            return Optional.of(new StateSnapshot() {
                @Override
                public void writeTo(OutputStream out) throws IOException {
                    interrupt();
                    copy.writeTo(out);
                }

                @Override
                public void close() {
                    interrupt();
                }
            });
        }

        @Override
        public void restore(long index, long term, InputStream state) throws IOException {
            interrupt();
            lines.restore(index, term, state);
        }
    }
}
