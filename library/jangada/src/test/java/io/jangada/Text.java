package io.jangada;

import static io.jangada.rig.Outcomes.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.RaftNode;
import io.jangada.api.StateFile;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The concatenated commands. Its snapshot is a stream, or a folder after {@link #inFolders}. */
class Text implements StateMachine<String> {
    private static final String FILE = ".a b/" + "x".repeat(140);

    String value = "";
    Supplier<Optional<StateSnapshot>> snapshots = () -> Optional.of(StateSnapshot.of(bytes(value)));

    Text inFolders() {
        snapshots = () -> Optional.of(SnapshotFolder.write(folder -> {
            assertThat(folder).isEmptyDirectory();
            Files.createDirectories(folder.resolve(".a b/empty"));
            Files.writeString(folder.resolve(FILE), value);
        }));
        return this;
    }

    @Override
    public void validateProposal(byte[] command) {
        assertThat(command).isNotEmpty();
    }

    @Override
    public String apply(long index, long term, byte[] command) {
        value += new String(command, UTF_8);
        return value;
    }

    @Override
    public Optional<StateSnapshot> snapshot() {
        return snapshots.get();
    }

    @Override
    public void restore(long index, long term, InputStream state) throws IOException {
        value = new String(state.readAllBytes(), UTF_8);
    }

    @Override
    public void restoreFiles(long index, long term, List<StateFile> files) throws IOException {
        SnapshotFolder.read(files, folder -> {
            assertThat(folder.resolve(".a b/empty")).isEmptyDirectory();
            value = Files.readString(folder.resolve(FILE));
        });
    }

    String readOn(RaftNode<?> node) {
        return node.<String>read(() -> value).join();
    }
}
