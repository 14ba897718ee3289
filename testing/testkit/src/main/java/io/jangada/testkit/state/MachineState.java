package io.jangada.testkit.state;

import io.jangada.api.StateFile;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Describes the state of a state machine by its fields. If they have no readable data, by the content of a snapshot.
 */
public final class MachineState {
    private MachineState() {}

    /**
     * Returns the lines of a state, or empty if it has neither readable data nor snapshots. Call it on the thread that
     * calls the state machine.
     */
    public static Optional<SortedMap<String, String>> of(StateMachine<?> stateMachine) {
        Optional<SortedMap<String, String>> fields = StateText.of(stateMachine);
        if (fields.isPresent() && !fields.get().isEmpty()) {
            return fields;
        }
        return stateMachine.snapshot().map(MachineState::contentOf);
    }

    private static SortedMap<String, String> contentOf(StateSnapshot snapshot) {
        SortedMap<String, String> lines = new TreeMap<>();
        try (snapshot) {
            List<StateFile> files = snapshot.files();
            for (StateFile file : files) {
                try (InputStream content = file.open()) {
                    lines.put(file.name(), BytesText.of(content.readAllBytes()));
                }
            }
            if (files.isEmpty()) {
                ByteArrayOutputStream bytes = new ByteArrayOutputStream();
                snapshot.writeTo(bytes);
                lines.put("snapshot", BytesText.of(bytes.toByteArray()));
            }
            return lines;
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read a snapshot to compare states", e);
        }
    }
}
