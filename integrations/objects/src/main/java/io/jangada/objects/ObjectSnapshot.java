package io.jangada.objects;

import io.jangada.api.StateSnapshot;
import io.jangada.objects.outcome.ModeCheck;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The bytes of a replicated object: a header, and then the state as JSON. */
final class ObjectSnapshot implements StateSnapshot {
    private static final int MAGIC = 0x4A4F424A;

    private final ByteArrayOutputStream header = new ByteArrayOutputStream();
    private final byte[] state;
    private final Consumer<byte[]> verifier;

    /**
     * @param checks null for a digest
     * @param verifier gets the state before it is written
     */
    ObjectSnapshot(
            Set<String> schema,
            EventBacklog events,
            @Nullable CheckBudget checks,
            byte[] state,
            Consumer<byte[]> verifier) {
        this.state = state;
        this.verifier = verifier;
        try (DataOutputStream out = new DataOutputStream(header)) {
            out.writeInt(MAGIC);
            out.writeByte(RequestCodec.FORMAT);
            writeLines(out, schema);
            events.writeTo(out, checks != null);
            if (checks != null) {
                checks.writeTo(out);
            }
            out.writeInt(state.length);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public boolean isFrozen() {
        return true;
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        if (state.length > 0) {
            verifier.accept(state);
        }
        header.writeTo(out);
        out.write(state);
    }

    @Override
    public void close() {}

    /** Reads the start of a snapshot, and returns its schema. */
    static String readSchema(DataInputStream in, ModeCheck mode) throws IOException {
        mode.read(in, RequestCodec.FORMAT);
        return readText(in);
    }

    static void writeLines(DataOutputStream out, Set<String> lines) throws IOException {
        writeBlock(out, String.join("\n", lines).getBytes(StandardCharsets.UTF_8));
    }

    static String readText(DataInputStream in) throws IOException {
        return new String(readBlock(in), StandardCharsets.UTF_8);
    }

    static void writeBlock(DataOutputStream out, byte[] bytes) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    static byte[] readBlock(DataInputStream in) throws IOException {
        return in.readNBytes(in.readInt());
    }
}
