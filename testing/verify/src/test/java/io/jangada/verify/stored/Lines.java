package io.jangada.verify.stored;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.SnapshotFolder;
import io.jangada.api.StateFile;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.api.Timers;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A list of lines. The command {@code poison} fails, and {@code at MILLIS} sets a timer that adds a line. */
final class Lines implements StateMachine<String> {
    final List<String> lines = new ArrayList<>();
    int restoresUntilKill;
    volatile byte digest;
    private final Fixture fixture;
    private @Nullable Timers timers;

    Lines(Fixture fixture) {
        this.fixture = fixture;
        this.timers = fixture.has("timers") ? new Timers() : null;
    }

    @Override
    public String apply(long index, long term, byte[] command) {
        String line = new String(command, UTF_8).strip();
        if (line.equals("poison")) {
            throw new IllegalArgumentException("The command is poison");
        } else if (timers != null && line.startsWith("at ")) {
            timers.schedule(line, Long.parseLong(line.substring(3)), ("timer " + line).getBytes(UTF_8));
        }
        lines.add(line);
        return "result of " + line;
    }

    @Override
    public long nextTimerMillis() {
        return timers == null ? Long.MAX_VALUE : timers.nextMillis();
    }

    @Override
    public void timeReached(long index, long term, long epochMillis) {
        if (timers != null) {
            timers.runDue(epochMillis, command -> apply(index, term, command));
        }
    }

    @Override
    public void epochStarted(long index, long term, long start) {
        if (fixture.has("jump")) {
            lines.add("epoch " + start);
        }
    }

    /** Returns the lines, and the times and commands of the waiting timers. */
    List<String> content() {
        List<String> content = new ArrayList<>(lines);
        try {
            Timers copy = timers == null ? null : Timers.readFrom(new ByteArrayInputStream(timers.toBytes()));
            while (copy != null && copy.size() > 0) {
                long due = copy.nextMillis();
                copy.runDue(due, command -> content.add("waits for " + due + ": " + new String(command, UTF_8)));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return content;
    }

    @Override
    public Optional<StateSnapshot> stateForDigest() {
        if (fixture.has("disputed")) {
            return Optional.of(StateSnapshot.of(new byte[] {digest}));
        }
        return fixture.has("outvoted") ? snapshot() : Optional.empty();
    }

    @Override
    public Optional<StateSnapshot> snapshot() {
        if (fixture.has("log")) {
            return Optional.empty();
        }
        if (fixture.has("jump") && lines.getLast().startsWith("epoch ") && fixture.isBeingWritten()) {
            killBeforeTheJump();
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes((String.join(",", lines) + "\n").getBytes(UTF_8));
        out.writeBytes(timers == null ? new byte[0] : timers.toBytes());
        byte[] bytes = out.toByteArray();
        if (fixture.has("folder")) {
            return Optional.of(SnapshotFolder.write(folder ->
                    Files.write(Files.createDirectory(folder.resolve("sub")).resolve("lines"), bytes)));
        }
        return Optional.of(new StateSnapshot() {
            @Override
            public List<StateFile> files() {
                return fixture.has("files") ? List.of(StateFile.of("lines", bytes)) : List.of();
            }

            @Override
            public void writeTo(OutputStream stream) throws IOException {
                stream.write(bytes);
            }

            @Override
            public void close() {}
        });
    }

    /** Ends the writer before it stores the snapshot of its epoch, so that only the log has the start. */
    private void killBeforeTheJump() {
        try {
            Files.writeString(fixture.content(), "group 1\n" + String.join("\n", lines) + "\n");
            Fixture.killThisProcess();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void restore(long index, long term, InputStream state) throws IOException {
        restore(state.readAllBytes());
    }

    @Override
    public void restoreFiles(long index, long term, List<StateFile> files) throws IOException {
        if (fixture.has("folder")) {
            SnapshotFolder.read(files, folder -> restore(Files.readAllBytes(folder.resolve("sub/lines"))));
        } else {
            try (InputStream state = files.get(0).open()) {
                restore(state.readAllBytes());
            }
        }
    }

    private void restore(byte[] bytes) throws IOException {
        if (--restoresUntilKill == 0) {
            Fixture.killThisProcess();
        }
        int end = new String(bytes, UTF_8).indexOf('\n');
        lines.clear();
        lines.addAll(List.of(new String(bytes, 0, end, UTF_8).split(",")));
        if (timers != null) {
            timers = Timers.readFrom(new ByteArrayInputStream(bytes, end + 1, bytes.length));
        }
    }
}
