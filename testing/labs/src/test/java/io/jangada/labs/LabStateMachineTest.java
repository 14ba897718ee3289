package io.jangada.labs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which commands and snapshots a service receives, and the content of the node's snapshots. */
class LabStateMachineTest {

    /** A server that records the messages to its service. Its commands are at every second log index. */
    private static final class Server {
        final List<String> received = new ArrayList<>();
        final LabStateMachine machine;

        Server(long restored) throws IOException {
            ApplyChannel channel = new ApplyChannel() {
                @Override
                public void put(ApplyMsg message) {
                    received.add(
                            message.commandValid() ? text(message.command()) + message.commandIndex() : name(message));
                }

                @Override
                public void close() {}
            };
            machine = new LabStateMachine(channel, new CommandNumbers(new Persister(0).openLog()), restored);
        }

        private static String name(ApplyMsg snapshot) {
            return text(snapshot.snapshot()) + snapshot.snapshotIndex() + "/" + snapshot.snapshotTerm();
        }

        Server apply(long from, long to) {
            for (long number = from; number <= to; number++) {
                assertThat(machine.apply(2 * number, 1 + number / 10, bytes("c")))
                        .isEqualTo(number);
            }
            return this;
        }

        byte[] snapshot() throws IOException {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            machine.snapshot().orElseThrow().writeTo(out);
            return out.toByteArray();
        }

        void restore(long command, byte[] snapshot) throws IOException {
            machine.restore(2 * command, 1, new ByteArrayInputStream(snapshot));
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private static ServiceSnapshot read(byte[] snapshot) throws IOException {
        return ServiceSnapshot.readFrom(new ByteArrayInputStream(snapshot));
    }

    /** Returns a node's snapshot with the service's snapshot up to command 3 of term 1, and commands 4 and 5. */
    private static byte[] snapshotWithTwoLaterCommands() throws IOException {
        Server server = new Server(0).apply(1, 5);
        assertThat(server.machine.snapshotUpTo(3, bytes("s"))).isTrue();
        return server.snapshot();
    }

    @Test
    void commandsAreNumberedFromOne() throws IOException {
        assertThat(new Server(0).apply(1, 3).received).containsExactly("c1", "c2", "c3");
    }

    @Test
    void aSnapshotHasTheServicesSnapshotAndTheLaterCommands() throws IOException {
        ServiceSnapshot snapshot = read(snapshotWithTwoLaterCommands());
        assertThat(snapshot.index()).isEqualTo(3);
        assertThat(snapshot.term()).isEqualTo(1);
        assertThat(text(snapshot.bytes())).isEqualTo("s");
        assertThat(snapshot.tail())
                .hasSize(2)
                .allSatisfy(command -> assertThat(text(command.payload())).isEqualTo("c"));
        assertThat(snapshot.lastCommand()).isEqualTo(5);
    }

    @Test
    void withoutASnapshotOfTheServiceASnapshotHasAllCommands() throws IOException {
        ServiceSnapshot snapshot = read(new Server(0).apply(1, 4).snapshot());
        assertThat(snapshot.index()).isZero();
        assertThat(snapshot.bytes()).isEmpty();
        assertThat(snapshot.lastCommand()).isEqualTo(4);
    }

    @Test
    void laterCommandsDoNotChangeASnapshot() throws IOException {
        Server server = new Server(0).apply(1, 4);
        var held = server.machine.snapshot().orElseThrow();
        byte[] own = bytes("s");
        assertThat(server.apply(5, 6).machine.snapshotUpTo(6, own)).isTrue();
        own[0] = 'x';
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        held.writeTo(out);
        held.close();
        assertThat(read(out.toByteArray()).lastCommand()).isEqualTo(4);
        assertThat(text(read(server.snapshot()).bytes())).isEqualTo("s");
        assertThat(read(server.snapshot()).tail()).isEmpty();
    }

    @Test
    void anOlderSnapshotIsIgnored() throws IOException {
        Server server = new Server(0).apply(1, 5);
        assertThat(server.machine.snapshotUpTo(4, bytes("four"))).isTrue();
        assertThat(server.machine.snapshotUpTo(4, bytes("again"))).isFalse();
        assertThat(server.machine.snapshotUpTo(2, bytes("two"))).isFalse();
        assertThat(server.machine.snapshotUpTo(0, bytes("none"))).isFalse();
        assertThat(text(read(server.snapshot()).bytes())).isEqualTo("four");
    }

    @Test
    void aSnapshotOfUndeliveredCommandsIsRejected() throws IOException {
        Server server = new Server(0).apply(1, 5);
        assertThatThrownBy(() -> server.machine.snapshotUpTo(6, bytes("six")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("cannot take a snapshot up to command 6: only 5 commands have been delivered");
        assertThat(server.machine.snapshotUpTo(5, bytes("five"))).isTrue();
        assertThatThrownBy(() -> server.machine.snapshotUpTo(6, bytes("six")))
                .hasMessage("cannot take a snapshot up to command 6: only 5 commands have been delivered");
    }

    /** Regression test: a service that took a snapshot right after its start got an exception. */
    @Test
    void aRestoredServiceHasTheCommandsOfItsSnapshot() throws IOException {
        Server server = new Server(3);
        assertThat(server.machine.snapshotUpTo(3, bytes("s"))).isFalse();
        assertThatThrownBy(() -> server.machine.snapshotUpTo(4, bytes("s")))
                .hasMessage("cannot take a snapshot up to command 4: only 3 commands have been delivered");
        server.restore(5, snapshotWithTwoLaterCommands());
        assertThat(server.received).containsExactly("c4", "c5");
        assertThat(server.machine.snapshotUpTo(3, bytes("x"))).isFalse();
        assertThat(server.machine.snapshotUpTo(4, bytes("t"))).isTrue();
    }

    @Test
    void aLaggingServiceGetsTheSnapshotAndTheLaterCommands() throws IOException {
        Server server = new Server(0).apply(1, 2);
        server.restore(5, snapshotWithTwoLaterCommands());
        assertThat(server.received).containsExactly("c1", "c2", "s3/1", "c4", "c5");
        assertThat(server.apply(6, 6).received).endsWith("c5", "c6");
    }

    @Test
    void aServiceWithSomeOfTheLaterCommandsGetsTheRestOnly() throws IOException {
        for (long has = 3; has <= 4; has++) {
            Server server = new Server(0).apply(1, has);
            server.restore(5, snapshotWithTwoLaterCommands());
            assertThat(server.apply(6, 6).received).containsExactly("c1", "c2", "c3", "c4", "c5", "c6");
        }
    }

    @Test
    void aServiceThatIsAheadGetsNoCommandTwice() throws IOException {
        Server server = new Server(7);
        server.restore(5, snapshotWithTwoLaterCommands());
        assertThat(server.received).isEmpty();
        assertThat(server.apply(6, 8).received).containsExactly("c8");
    }

    @Test
    void theNextSnapshotIncludesTheRestoredState() throws IOException {
        Server server = new Server(0);
        server.restore(5, snapshotWithTwoLaterCommands());
        ServiceSnapshot next = read(server.apply(6, 6).snapshot());
        assertThat(next.index()).isEqualTo(3);
        assertThat(text(next.bytes())).isEqualTo("s");
        assertThat(next.lastCommand()).isEqualTo(6);
    }

    @Test
    void aTruncatedSnapshotIsRejected() throws IOException {
        byte[] whole = snapshotWithTwoLaterCommands();
        Server server = new Server(0);
        for (int length = 0; length < whole.length; length++) {
            byte[] cut = Arrays.copyOf(whole, length);
            assertThatThrownBy(() -> server.restore(5, cut)).isInstanceOf(EOFException.class);
        }
        assertThat(server.received).isEmpty();
    }
}
