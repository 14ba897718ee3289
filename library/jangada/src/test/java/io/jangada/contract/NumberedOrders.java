package io.jangada.contract;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.SnapshotFolder;
import io.jangada.api.StateFile;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;

/** Gives each order the index of its command as its number, and keeps the list of all numbers. */
final class NumberedOrders implements StateMachine<String> {
    private final boolean inFolder;
    private String numbers = "";

    NumberedOrders(boolean inFolder) {
        this.inFolder = inFolder;
    }

    /** Returns all numbers, separated by blanks. */
    @Override
    public String apply(long index, long term, byte[] command) {
        numbers = (numbers + " " + index).strip();
        return numbers;
    }

    @Override
    public Optional<StateSnapshot> snapshot() {
        return Optional.of(
                inFolder
                        ? SnapshotFolder.write(folder -> Files.writeString(folder.resolve("orders"), numbers))
                        : StateSnapshot.of(numbers.getBytes(UTF_8)));
    }

    @Override
    public void restore(long index, long term, InputStream state) throws IOException {
        numbers = new String(state.readAllBytes(), UTF_8);
    }

    @Override
    public void restoreFiles(long index, long term, List<StateFile> files) throws IOException {
        SnapshotFolder.read(files, folder -> numbers = Files.readString(folder.resolve("orders")));
    }
}
