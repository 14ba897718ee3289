package io.jangada.testkit.careless;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.SnapshotFolder;
import io.jangada.api.BatchingStateMachine;
import io.jangada.api.StateFile;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.api.Timers;
import io.jangada.api.internal.FolderTree;
import io.jangada.core.model.Entry;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.NodeId;
import io.jangada.session.DurableStateMachine;
import io.jangada.session.ResultCodec;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** A list of the applied commands, with the mistakes of its run. */
class CarelessMachine implements StateMachine<String> {
    static final ResultCodec<String> CODEC = new ResultCodec<>() {
        @Override
        public byte[] encode(String result) {
            failIf(result.startsWith("odd"));
            return result.getBytes(UTF_8);
        }

        @Override
        public String decode(byte[] bytes) {
            return new String(bytes, UTF_8);
        }
    };

    final List<String> lines = new ArrayList<>();
    private final CarelessRun run;
    private final NodeId member;
    private final Path file;
    private final boolean fixed;

    /** The storage of a durable state machine. */
    static final class Store {
        final Map<String, byte[]> sessions = new TreeMap<>();
        List<String> lines = List.of();
        LogPosition position = new LogPosition(0, 0);
    }

    CarelessMachine(CarelessRun run, NodeId member, Path file, boolean fixed) {
        this.run = run;
        this.member = member;
        this.file = file;
        this.fixed = fixed;
    }

    private static void failIf(boolean condition) {
        if (condition) {
            throw new IllegalStateException("a mistake");
        }
    }

    @Override
    public void validateProposal(byte[] command) {
        failIf(new String(command, UTF_8).startsWith("invalid"));
    }

    @Override
    public String apply(long index, long term, byte[] command) {
        String line = new String(command, UTF_8);
        lines.add(line);
        if (line.startsWith("poison")) {
            run.checks.committedPoison.add(line);
        }
        if (run.failsTemporarily(index, line)) {
            run.commandFailures.failed(member, index, line);
            throw new UncheckedIOException(new IOException(CarelessRun.TEMPORARY));
        }
        if (!line.matches("(ok|null|odd)\\d+") && !(fixed && line.startsWith("poison"))) {
            run.commandFailures.failed(member, index, line);
            throw new IllegalStateException("a mistake");
        }
        writeLiveFile();
        return Collections.singletonList(line.startsWith("null") ? null : line).get(0);
    }

    private void writeLiveFile() {
        if (run.hasLiveFile()) {
            CarelessRun.unchecked(() -> Files.write(file, image()));
        }
    }

    private byte[] image() {
        // The size of a live file shows each change, because file times are not simulated.
        return String.format(run.hasLiveFile() ? "%s " : "%-2000s", String.join(" ", lines))
                .getBytes(UTF_8);
    }

    private static Optional<StateSnapshot> nothing() {
        return Collections.<Optional<StateSnapshot>>singletonList(null).get(0);
    }

    @Override
    public long nextTimerMillis() {
        failIf(run.makes(Mistake.TIMER_THROWS));
        return Timers.NEVER;
    }

    @Override
    public Optional<StateSnapshot> stateForDigest() {
        return run.makes(Mistake.DIGEST_NULL) ? nothing() : Optional.empty();
    }

    @Override
    public Optional<StateSnapshot> snapshot() {
        failIf(run.makes(Mistake.SNAPSHOT_THROWS));
        if (run.makes(Mistake.SNAPSHOT_NULL)) {
            return nothing();
        } else if (run.has(Mistake.SNAPSHOT_MISSING)) {
            run.events.add("SNAPSHOT_MISSING");
            return Optional.empty();
        } else if (run.has(Mistake.LIVE_FILE_IN_FOLDER)) {
            run.events.add("LIVE_FILE_IN_FOLDER");
            return Optional.of(SnapshotFolder.write(folder -> Files.createLink(
                    Files.createDirectory(folder.resolve("sub")).resolve("data"), Files.write(file, image()))));
        }
        writeLiveFile();
        return Optional.of(new Export(image()));
    }

    private final class Export implements StateSnapshot {
        private final byte[] image;
        private final Path link = Path.of(file + ".link");

        Export(byte[] image) {
            this.image = image;
        }

        @Override
        public boolean isFrozen() {
            return !run.has(Mistake.LIVE_FILE);
        }

        @Override
        public List<StateFile> files() throws IOException {
            if (!run.usesFiles()) {
                return List.of();
            }
            if (run.has(Mistake.LIVE_FILE)) {
                run.events.add("LIVE_FILE");
                return List.of(StateFile.at(file));
            }
            Files.write(file, image);
            failIf(run.makes(Mistake.WRITE_THROWS));
            run.events.add(run.has(Mistake.SYMBOLIC_LINK) ? "SYMBOLIC_LINK" : "FILE_REWRITTEN");
            return List.of(StateFile.at(run.has(Mistake.SYMBOLIC_LINK) ? Files.createSymbolicLink(link, file) : file));
        }

        @Override
        public void writeTo(OutputStream out) throws IOException {
            out.write(image, 0, 2);
            failIf(run.makes(Mistake.WRITE_THROWS));
            out.write(image, 2, image.length - 2);
        }

        @Override
        public void close() {
            if (run.has(Mistake.SYMBOLIC_LINK)) {
                FolderTree.deleteIfPossible(link);
                FolderTree.deleteIfPossible(file);
            }
            failIf(run.makes(Mistake.CLOSE_THROWS));
        }
    }

    private void load(byte[] image) {
        lines.clear();
        new String(image, UTF_8).strip().replace(' ', '\n').lines().forEach(lines::add);
        writeLiveFile();
    }

    @Override
    public void restore(long index, long term, InputStream state) throws IOException {
        load(state.readAllBytes());
    }

    @Override
    public void restoreFiles(long index, long term, List<StateFile> files) throws IOException {
        if (run.has(Mistake.LIVE_FILE_IN_FOLDER)) {
            SnapshotFolder.read(files, folder -> use(folder.resolve("sub/data")));
        } else {
            use(files.get(0).path().orElseThrow());
        }
    }

    private void use(Path restored) throws IOException {
        load(Files.readAllBytes(restored));
        if (run.makes(Mistake.RESTORED_FILE_CHANGED)) {
            Files.writeString(restored, "changed");
        }
    }

    static final class Batching extends CarelessMachine implements BatchingStateMachine<String> {
        Batching(CarelessRun run, NodeId member, Path file, boolean fixed) {
            super(run, member, file, fixed);
        }

        @Override
        public List<String> applyAll(List<Entry> commands) {
            return commands.stream()
                    .map(each -> apply(each.index(), each.term(), each.payload()))
                    .toList();
        }
    }

    static final class Durable extends CarelessMachine implements DurableStateMachine<String> {
        private final Store store;

        Durable(CarelessRun run, NodeId member, Path file, boolean fixed, Store store) {
            super(run, member, file, fixed);
            this.store = store;
            lines.addAll(store.lines);
        }

        @Override
        public long lastApplied() {
            return store.position.index();
        }

        @Override
        public long lastAppliedTerm() {
            return store.position.term();
        }

        @Override
        public Map<String, byte[]> storedSessions() {
            return store.sessions;
        }

        @Override
        public void commit(long index, long term, Map<String, byte[]> written, Set<String> deleted) {
            store.lines = List.copyOf(lines);
            store.position = new LogPosition(index, term);
            store.sessions.keySet().removeAll(deleted);
            store.sessions.putAll(written);
        }

        @Override
        public void restore(long index, long term, InputStream state, Map<String, byte[]> sessions) throws IOException {
            restore(index, term, state);
            commit(index, term, sessions, Set.copyOf(store.sessions.keySet()));
        }

        @Override
        public void restoreFiles(long index, long term, List<StateFile> files, Map<String, byte[]> sessions)
                throws IOException {
            restoreFiles(index, term, files);
            commit(index, term, sessions, Set.copyOf(store.sessions.keySet()));
        }
    }
}
