package io.jangada.core.scenario;

import io.jangada.core.harness.CoreNode;
import io.jangada.core.harness.TestStateMachine;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** A state machine that keeps every command as a line of text. A restore replaces all lines by "backup". */
public final class CommandList implements TestStateMachine {
    private final ByteArrayOutputStream lines = new ByteArrayOutputStream();

    @Override
    public void apply(Entry entry) {
        if (entry.type() == EntryType.COMMAND) {
            if (lines.size() > 0) {
                lines.write('\n');
            }
            lines.writeBytes(entry.payload());
        } else if (RestoreEntries.isDecision(entry)) {
            restore("backup".getBytes(StandardCharsets.UTF_8));
        }
    }

    @Override
    public byte[] content() {
        return lines.toByteArray();
    }

    @Override
    public void restore(byte[] content) {
        lines.reset();
        lines.writeBytes(content);
    }

    /** Returns the commands that this node has applied. */
    public static List<String> of(CoreNode node) {
        return new String(node.state(), StandardCharsets.UTF_8).lines().toList();
    }
}
