package io.jangada.server.data;

import io.jangada.kv.StateSummary;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A description of a backup, available only after the whole backup was read and checked.
 *
 * @param contentBytes the length of the state in bytes
 * @param fingerprint the fingerprint of the state; equal for equal states, from whichever member they were saved
 * @param fileBytes the length of the file in bytes
 * @param notes warnings for the operator
 */
public record BackupInfo(
        BackupHeader header,
        StateSummary state,
        long contentBytes,
        long fingerprint,
        long fileBytes,
        Format format,
        List<String> notes,
        MemoryNeed memory) {

    /** The kinds of files that contain a state. */
    public enum Format {
        JANGADA,
        ETCD_BACKUP,
        /** The file {@code member/snap/db} in a data folder of etcd. */
        ETCD_DATABASE
    }

    /**
     * Reads and checks a backup to its end.
     *
     * @throws IOException if the backup is invalid; the message contains the file and the offset
     */
    public static BackupInfo read(InputStream source, String file) throws IOException {
        return read(source, file, (header, content, sum) -> summarize(content, content, file, sum));
    }

    /** Reads a backup like {@link #read(InputStream, String)} and passes its records to the receiver. */
    static BackupInfo readRecords(InputStream source, String file, BiConsumer<byte[], byte[]> receiver)
            throws IOException {
        return read(source, file, (header, content, sum) -> summarize(content, content, file, sum.andThen(receiver)));
    }

    /** Reads a backup like {@link #read(InputStream, String)} and passes the state in it to the target. */
    public static BackupInfo restore(InputStream source, String file, Target target) throws IOException {
        return read(source, file, (header, content, sum) -> {
            AtomicReference<@Nullable StateSummary> summary = new AtomicReference<>();
            target.take(header, out -> summary.set(summarize(content, new CopyingStream(content, out), file, sum)));
            StateSummary read = summary.get();
            if (read == null) {
                throw new IllegalStateException("the target has not read the state in " + file);
            }
            return read;
        });
    }

    /** Receives the state of a backup. The state is valid only if writing the content ends without an exception. */
    @FunctionalInterface
    public interface Target {
        void take(BackupHeader header, BackupWriter.Content content) throws IOException;
    }

    @FunctionalInterface
    private interface Reading {
        StateSummary read(BackupHeader header, BackupReader content, BiConsumer<byte[], byte[]> sum) throws IOException;
    }

    private static BackupInfo read(InputStream source, String file, Reading reading) throws IOException {
        BackupReader reader = new BackupReader(source, file);
        BackupHeader header = reader.header();
        MemoryNeed.Sum memory = new MemoryNeed.Sum();
        StateSummary state = reading.read(header, reader, memory::add);
        if (state.appliedIndex() != header.index()
                || state.appliedTerm() != header.term()
                || state.revision() != header.revision()) {
            throw BackupFormatException.damaged(
                    file,
                    BackupHeader.INDEX_AT,
                    "index, term or revision in the header differ from those of the state");
        }
        return new BackupInfo(
                header,
                state,
                reader.contentBytes(),
                reader.fingerprint(),
                reader.position(),
                Format.JANGADA,
                List.of(),
                memory.result());
    }

    /** Reads the state. Only these failures name the backup as their cause, and not those of a target. */
    private static StateSummary summarize(
            BackupReader reader, InputStream content, String file, BiConsumer<byte[], byte[]> sum) throws IOException {
        try {
            return StateSummary.read(content, sum);
        } catch (BackupFormatException | BrokenTransferException | CopyingStream.WriteException e) {
            throw e;
        } catch (IOException e) {
            throw new IOException(
                    "cannot read the backup " + file + " near offset " + reader.position() + ": " + e.getMessage(), e);
        }
    }
}
