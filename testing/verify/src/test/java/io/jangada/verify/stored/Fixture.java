package io.jangada.verify.stored;

import io.jangada.Jangada;
import io.jangada.api.RaftNode;
import io.jangada.core.model.NodeId;
import io.jangada.verify.process.TreeRemoval;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * An unpacked fixture.
 *
 * @param name the program, the words that select its features, and the commit of the writer, separated by hyphens
 * @param release the class path of an earlier release that runs the servers, or empty for this build
 */
record Fixture(String name, Path folder, String release) {
    static final Duration LIMIT = Duration.ofMinutes(1);

    /** The address that folders of the library store. A node listens elsewhere, and an only member dials no address. */
    static final String ADDRESS = "127.0.0.1:1";

    static final String FREE_PORT = "127.0.0.1:0";

    /** Writes a fixture of the library with the release on the class path. The arguments are its name and folder. */
    public static void main(String[] args) throws Exception {
        new Fixture(args[0], Path.of(args[1]), "").write();
    }

    boolean has(String word) {
        return List.of(name.split("-")).contains(word);
    }

    Path data() {
        return folder.resolve("data");
    }

    Path backup() {
        return folder.resolve("backup");
    }

    /** Returns the file with the content, as the release that wrote the fixture has read it. */
    Path content() {
        return folder.resolve("content.txt");
    }

    boolean isBeingWritten() {
        return !Files.exists(content());
    }

    Program open() throws IOException {
        return switch (name.substring(0, name.indexOf('-'))) {
            case "server" -> new ServerProgram(this);
            case "node", "list", "host", "rocksdb" -> new GroupProgram(this);
            case "objects" -> new ObjectsProgram(this);
            case "ledger" -> new LedgerProgram(this);
            case "coordination" -> new CoordinationProgram(this);
            default ->
                throw new IllegalArgumentException(name + " starts with no program of docs/internals/fixtures.md");
        };
    }

    void write() throws Exception {
        if (!has("log") || has("restored")) {
            try (Program first = open()) {
                if (!has("log")) {
                    first.writeStart();
                }
                if (has("restored") && !has("archive")) {
                    first.backUp(backup());
                }
            }
        }
        if (has("restored") && !has("archive")) {
            TreeRemoval.remove(data());
        }
        try (Program second = open()) {
            if (has("log")) {
                second.writeStart();
            }
            second.writeTail();
            Files.write(content(), second.content());
            if (has("backup")) {
                Files.deleteIfExists(backup());
                second.backUp(backup());
            } else if (has("killed")) {
                second.kill();
            }
        }
    }

    /** Configures the only member of a group, which starts from the backup if there is one. */
    <R> Jangada<R> alone(Jangada<R> node) {
        return alone(node, backup());
    }

    <R> Jangada<R> alone(Jangada<R> node, Path backup) {
        node.self(NodeId.of(1), ADDRESS).listen(FREE_PORT).requestTimeout(LIMIT);
        return Files.exists(backup) ? node.initialState(backup) : node;
    }

    /** Takes a snapshot, unless the whole state must stay in the log. */
    void snapshot(RaftNode<?> node) {
        if (!has("log")) {
            node.takeSnapshot().join();
        }
    }

    static void killThisProcess() throws IOException {
        String self = Long.toString(ProcessHandle.current().pid());
        new ProcessBuilder("kill", "-9", self).start().onExit().join();
    }

    static void export(RaftNode<?> node, Path file) throws IOException {
        try (InputStream snapshot = node.openBackup().join()) {
            Files.copy(snapshot, file);
        }
    }
}
