package io.jangada.session;

import static io.jangada.session.RecordingMachine.line;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.StateFile;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.seeds.Seeds;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class DurableSessionsTest {
    private static final SessionLimits LIMITS = new SessionLimits(60, 5, 6, 400);

    /** The content of a storage after a commit. */
    private static final class Commit {
        static final Commit EMPTY = new Commit(0, 0, new byte[Integer.BYTES], Map.of());

        final long index;
        final long term;
        final byte[] data;
        final Map<String, byte[]> records;

        Commit(long index, long term, byte[] data, Map<String, byte[]> records) {
            this.index = index;
            this.term = term;
            this.data = data;
            this.records = records;
        }
    }

    /** A {@link RecordingMachine} that keeps all its commits, so that any of them can survive a crash. */
    private static final class Storage implements DurableStateMachine<String> {
        final RecordingMachine data = new RecordingMachine();
        final List<Commit> commits = new ArrayList<>();
        boolean inFiles;
        int changedRecords;

        Storage(Commit start) throws IOException {
            commits.add(start);
            data.restore(0, 0, new ByteArrayInputStream(start.data));
        }

        Commit last() {
            return commits.get(commits.size() - 1);
        }

        @Override
        public long lastApplied() {
            return last().index;
        }

        @Override
        public long lastAppliedTerm() {
            return last().term;
        }

        @Override
        public Map<String, byte[]> storedSessions() {
            return last().records;
        }

        @Override
        public String apply(long index, long term, byte[] command) {
            return data.apply(index, term, command);
        }

        @Override
        public void commit(long index, long term, Map<String, byte[]> written, Set<String> deleted) throws IOException {
            assertThat(deleted).noneMatch(written::containsKey);
            changedRecords = written.size() + deleted.size();
            Map<String, byte[]> records = new HashMap<>(last().records);
            records.putAll(written);
            records.keySet().removeAll(deleted);
            commits.add(new Commit(index, term, bytesOf(data), records));
        }

        @Override
        public Optional<StateSnapshot> snapshot() {
            return inFiles ? Optional.of(new OneFile(last().data)) : data.snapshot();
        }

        @Override
        public void restore(long index, long term, InputStream state, Map<String, byte[]> sessions) throws IOException {
            data.restore(index, term, state);
            commits.add(new Commit(index, term, bytesOf(data), sessions));
        }

        @Override
        public void restoreFiles(long index, long term, List<StateFile> files, Map<String, byte[]> sessions)
                throws IOException {
            assertThat(files).extracting(StateFile::name).containsExactly("data");
            restore(index, term, files.get(0).open(), sessions);
        }
    }

    private static final class OneFile implements StateSnapshot {
        private final byte[] content;

        OneFile(byte[] content) {
            this.content = content;
        }

        @Override
        public List<StateFile> files() {
            return List.of(StateFile.of("data", content));
        }

        @Override
        public void writeTo(OutputStream out) {}

        @Override
        public void close() {}
    }

    private static byte[] bytesOf(StateMachine<?> machine) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (StateSnapshot snapshot = machine.snapshot().orElseThrow()) {
            snapshot.writeTo(bytes);
        }
        return bytes.toByteArray();
    }

    private static SessionStateMachine<String> wrap(StateMachine<String> inner) {
        return new SessionStateMachine<>(inner, ResultCodec.TEXT, LIMITS);
    }

    /** Returns a command that is often a repetition, and sometimes late enough to expire sessions. */
    private static byte[] randomCommand(Random random, long index, List<Long> sessions, Map<Long, Long> highest) {
        long now = 2 * index - random.nextInt(3);
        int kind = random.nextInt(40);
        if (sessions.isEmpty() || kind < 3) {
            sessions.add(index);
            return SessionCommand.open(now);
        }
        long id = sessions.get(Math.max(0, sessions.size() - 1 - random.nextInt(4)));
        long sequence = Math.max(1, highest.merge(id, (long) random.nextInt(2), Long::sum) - random.nextInt(3));
        long acknowledged = Math.max(0, sequence - 1 - random.nextInt(6));
        return switch (kind) {
            case 3 -> SessionCommand.close(id, now);
            case 4 -> SessionCommand.keepAlive(id, acknowledged, now);
            case 5 -> SessionCommand.setLimits(LIMITS.withMaxSessions(3 + random.nextInt(4)), now);
            default -> SessionCommand.of(id, sequence, acknowledged, now, line(id + "." + sequence));
        };
    }

    @Test
    void crashesAndSnapshotsAtAnyPointGiveTheRepliesAndTheStateOfAMachineThatNeverStops() throws IOException {
        int duplicates = 0;
        for (int seed = 0; seed < Seeds.count(40); seed++) {
            Random random = new Random(seed);
            SessionStateMachine<String> reference = wrap(new RecordingMachine());
            List<byte[]> log = new ArrayList<>();
            List<SessionReply<String>> replies = new ArrayList<>();
            List<byte[]> snapshots = new ArrayList<>();
            List<Long> sessions = new ArrayList<>();
            Map<Long, Long> highest = new HashMap<>();
            for (int index = 1; index <= 150; index++) {
                log.add(randomCommand(random, index, sessions, highest));
                replies.add(reference.apply(index, 1, log.get(index - 1)));
                snapshots.add(bytesOf(reference));
                duplicates += replies.get(index - 1) instanceof SessionReply.Done<?> done && done.duplicate() ? 1 : 0;
            }
            replay(random, log, replies, snapshots);
        }
        assertThat(duplicates).isGreaterThan(Seeds.count(400));
    }

    private static void replay(
            Random random, List<byte[]> log, List<SessionReply<String>> replies, List<byte[]> snapshots)
            throws IOException {
        Storage storage = new Storage(Commit.EMPTY);
        SessionStateMachine<String> machine = wrap(storage);
        int applied = 0;
        while (applied < log.size()) {
            assertThat(machine.apply(applied + 1L, 1, log.get(applied))).isEqualTo(replies.get(applied));
            applied++;
            int event = random.nextInt(40);
            if (event < 14) {
                machine.batchApplied(applied, 1);
            } else if (event < 17) {
                storage = new Storage(storage.commits.get(Math.max(0, storage.commits.size() - 1 - random.nextInt(3))));
                machine = wrap(storage);
                applied = (int) machine.lastApplied();
                assertThat(machine.lastAppliedTerm()).isEqualTo(Math.min(applied, 1));
            } else if (event == 17) {
                // The snapshot is of a state machine in memory, and can be older than the state.
                applied = Math.max(1, Math.min(log.size(), applied - 5 + random.nextInt(20)));
                machine.restore(applied, 1, new ByteArrayInputStream(snapshots.get(applied - 1)));
            }
            if (applied > 0) {
                assertThat(bytesOf(machine)).isEqualTo(snapshots.get(applied - 1));
            }
        }
    }

    private static Storage withOneResult() throws IOException {
        Storage storage = new Storage(Commit.EMPTY);
        SessionStateMachine<String> machine = wrap(storage);
        machine.apply(1, 1, SessionCommand.open(1));
        machine.apply(2, 1, SessionCommand.of(1, 2, 1, 2, line("a")));
        machine.batchApplied(2, 1);
        return storage;
    }

    @Test
    void aSnapshotWithFilesCarriesTheSessions() throws IOException {
        Storage source = withOneResult();
        source.inFiles = true;
        List<StateFile> files = wrap(source).snapshot().orElseThrow().files();
        Storage target = new Storage(Commit.EMPTY);
        wrap(target).restoreFiles(2, 1, files);
        assertThat(wrap(new Storage(target.last())).apply(3, 1, SessionCommand.of(1, 2, 1, 3, line("a"))))
                .isEqualTo(new SessionReply.Done<>("a#1", true));
        assertThatThrownBy(() -> wrap(target).restoreFiles(2, 1, files.subList(0, 1)))
                .hasMessageContaining("session table");
    }

    @Test
    void filesOfAStateMachineInMemoryAreNotSilentlyLeftOut() {
        StateMachine<String> inFiles = new StateMachine<>() {
            @Override
            public String apply(long index, long term, byte[] command) {
                return "";
            }

            @Override
            public Optional<StateSnapshot> snapshot() {
                return Optional.of(new OneFile(line("state")));
            }
        };
        assertThatThrownBy(() -> bytesOf(wrap(inFiles))).hasMessageContaining("implement DurableStateMachine");
    }

    @Test
    void aCommitCostsWhatItsBatchChanges() throws IOException {
        Storage storage = new Storage(Commit.EMPTY);
        SessionStateMachine<String> machine = new SessionStateMachine<>(storage, ResultCodec.TEXT);
        for (int i = 1; i <= 1_000; i++) {
            machine.apply(2L * i - 1, 1, SessionCommand.open(1));
            machine.apply(2L * i, 1, SessionCommand.of(1, i, 0, 1, line("a")));
        }
        machine.batchApplied(2_000, 1);
        machine.apply(2_001, 1, SessionCommand.of(1, 1_001, 1, 1, line("a")));
        machine.batchApplied(2_001, 1);
        assertThat(storage.changedRecords).isEqualTo(4);
    }

    @Test
    void theBytesOfTheRecordsDoNotChange() throws IOException {
        String limits = "000000000000003c" + "00000005" + "00000006" + "0000000000000190";
        Map<String, String> hex = new HashMap<>();
        withOneResult()
                .last()
                .records
                .forEach((key, value) -> hex.put(key, HexFormat.of().formatHex(value)));
        assertThat(hex)
                .isEqualTo(Map.of(
                        "table", "01" + "0000000000000002" + limits + limits + "0000000000000002",
                        "s-1", "0000000000000002" + "00000000" + "0000000000000002" + "0000000000000001",
                        "r-1-2", "612331"));
    }

    @Test
    void recordsThatDoNotFitAreRejected() throws IOException {
        assertRejected(3, records -> {}, "is at index 2, but the data at index 3");
        assertRejected(0, records -> {}, "is at index 2, but the data at index 0");
        assertRejected(2, Map::clear, "no session table");
        assertRejected(2, records -> records.remove("s-1"), "results without their session");
        assertRejected(2, records -> records.put("r-1-1", line("")), "an acknowledged result");
        assertRejected(2, records -> records.put("s-1", line("")), "0 bytes instead of 28");
        assertRejected(2, records -> records.put("s-ffffffffffffffff", line("")), "unknown key");
        assertRejected(2, records -> records.put("table", new byte[] {3}), "version 3");
        Storage storage = withOneResult();
        assertThatThrownBy(() -> new SessionStateMachine<>(storage, ResultCodec.TEXT))
                .hasMessageContaining("Use the limits of the group");
    }

    private static void assertRejected(long index, Consumer<Map<String, byte[]>> change, String message)
            throws IOException {
        Commit good = withOneResult().last();
        change.accept(good.records);
        Storage storage = new Storage(new Commit(index, 1, good.data, good.records));
        assertThatThrownBy(() -> wrap(storage))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining(message);
    }
}
