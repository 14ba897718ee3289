package io.jangada.examples;

import io.jangada.Jangada;
import io.jangada.MemberList;
import io.jangada.api.RaftNode;
import io.jangada.api.StateFile;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Scanner;
import java.util.stream.Stream;

/**
 * Text files with the same content on all nodes, and snapshots that share these files. The command "name=text" writes a
 * file.
 *
 * <p>A snapshot consists of hard links, so it copies nothing, and a slow follower receives only files that it lacks.
 * This is for large states. {@link ReplicatedMap} shows the simpler snapshots for small ones.
 */
public final class ReplicatedFiles implements StateMachine<String> {
    /** Also the characters that {@link StateFile#name} allows; no capitals, which some file systems ignore. */
    private static final String NAME = "[a-z0-9_-][a-z0-9._-]{0,127}";

    private final Path folder;
    private final Path current;
    private final Path snapshot;

    /**
     * Creates an empty state. Deletes the files of an earlier start, because the node restores the state from its own
     * snapshot and log.
     *
     * @param folder a folder that no other program uses
     */
    public ReplicatedFiles(Path folder) throws IOException {
        this.folder = Files.createDirectories(folder);
        this.current = folder.resolve("current");
        this.snapshot = folder.resolve("snapshot");
        makeEmpty(current);
        makeEmpty(snapshot);
    }

    @Override
    public String apply(long index, long term, byte[] command) {
        String[] parts = new String(command, StandardCharsets.UTF_8).split("=", 2);
        if (parts.length < 2) {
            throw new IllegalArgumentException("Unknown command"); // Stops the node: a later version may execute it.
        } else if (!parts[0].matches(NAME)) {
            return "not a command"; // Each version rejects this name, so no node needs to stop.
        }
        try {
            // Snapshots share the previous file. Never write to it: write a new file and give it the name.
            Path file = Files.writeString(folder.resolve("new"), parts[1]);
            Files.move(file, current.resolve(parts[0]), StandardCopyOption.REPLACE_EXISTING);
            return "written";
        } catch (IOException e) {
            throw new UncheckedIOException(e); // Stops this node, whose disk has failed. The others continue.
        }
    }

    /** Returns the text in a file, or "". Call it in {@link RaftNode#read}, on the thread that calls apply. */
    public String read(String name) {
        Path file = current.resolve(name);
        try {
            return name.matches(NAME) && Files.exists(file) ? Files.readString(file) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Links the current files into another folder, where later commands do not replace them. */
    @Override
    public Optional<StateSnapshot> snapshot() {
        try {
            makeEmpty(snapshot); // The node closes one snapshot before it takes the next.
            for (StateFile file : filesIn(current)) {
                link(file, snapshot);
            }
            return Optional.of(new Links(snapshot));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private record Links(Path folder) implements StateSnapshot {
        /** Commands replace files instead of writing to them, so the linked files never change. */
        @Override
        public boolean isFrozen() {
            return true;
        }

        @Override
        public List<StateFile> files() throws IOException {
            return filesIn(folder);
        }

        /** Writes nothing: the node calls this method only if there are no files. */
        @Override
        public void writeTo(OutputStream out) {}

        /** Keeps the links until the next snapshot. */
        @Override
        public void close() {}
    }

    @Override
    public boolean sharesSnapshotFiles() {
        return true;
    }

    @Override
    public void restoreFiles(long index, long term, List<StateFile> files) throws IOException {
        makeEmpty(current);
        for (StateFile file : files) {
            link(file, current);
        }
    }

    /** Restores a snapshot without files. */
    @Override
    public void restore(long index, long term, InputStream state) throws IOException {
        restoreFiles(index, term, List.of());
    }

    private static List<StateFile> filesIn(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.sorted().map(StateFile::at).toList();
        }
    }

    /** Creates a hard link to a file, or a copy if the file system has no hard links. */
    private static void link(StateFile file, Path folder) throws IOException {
        Path target = folder.resolve(file.name());
        Optional<Path> source = file.path();
        if (source.isPresent()) {
            try {
                Files.createLink(target, source.get());
                return;
            } catch (UnsupportedOperationException | FileSystemException e) {
                // Copied below.
            }
        }
        try (InputStream content = file.open()) {
            Files.copy(content, target);
        }
    }

    private static void makeEmpty(Path folder) throws IOException {
        Files.createDirectories(folder);
        for (StateFile file : filesIn(folder)) {
            Files.delete(folder.resolve(file.name()));
        }
    }

    /**
     * Starts a node. Type {@code name=text} to write a file and {@code name} to read it.
     *
     * @param args this node's address, then all addresses with commas
     */
    public static void main(String[] args) throws Exception {
        String name = args[0].replace(':', '-');
        ReplicatedFiles files = new ReplicatedFiles(Path.of("files-" + name + "-state"));
        Jangada<String> builder = Jangada.builder(files)
                .members(MemberList.of(List.of(args[1].split(","))).self(args[0]))
                .directory(Path.of("files-" + name))
                .requestTimeout(Duration.ofMinutes(1)); // Time to start the other nodes.
        try (RaftNode<String> node = builder.start();
                Scanner in = new Scanner(System.in, StandardCharsets.UTF_8)) {
            while (in.hasNextLine()) {
                String line = in.nextLine();
                if (line.contains("=")) {
                    System.out.println(
                            node.propose(line.getBytes(StandardCharsets.UTF_8)).get());
                } else {
                    System.out.println(node.read(() -> files.read(line)).get());
                }
            }
        }
    }
}
