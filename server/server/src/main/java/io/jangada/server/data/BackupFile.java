package io.jangada.server.data;

import static java.util.Objects.requireNonNull;

import io.jangada.api.internal.DurableFiles;
import io.jangada.api.internal.FileErrors;
import io.jangada.api.internal.FolderLock;
import io.jangada.api.internal.PrivateFiles;
import io.jangada.backup.write.FirstUse;
import io.jangada.kv.StateSummary;
import io.jangada.server.etcdfile.EtcdExport;
import io.jangada.server.etcdfile.EtcdFolder;
import io.jangada.server.etcdfile.EtcdImport;
import io.jangada.server.etcdfile.Progress;
import io.jangada.server.etcdfile.Scratch;
import java.io.BufferedInputStream;
import java.io.FileInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PushbackInputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A backup file in the format of Jangada or of etcd. It gets its final name only when it is complete; until then
 * {@code .part} is appended to the name.
 *
 * <p>The name {@code -} stands for the standard input or output. A pipe can be read only once. Input may be compressed
 * with gzip.
 */
public final class BackupFile implements RestoreSource {
    private static final int BUFFER_BYTES = 1 << 20;

    private final Path file;
    private final Path part;
    private final Progress progress;
    private final boolean standardStream;
    private final @Nullable PrintStream standardOutput;

    public BackupFile(Path file) {
        this(file, Progress.NONE);
    }

    public BackupFile(Path file, Progress progress) {
        this(file, progress, null);
    }

    /** @param standardOutput receives a backup with the name {@code -}; null if none is written */
    public BackupFile(Path file, Progress progress, @Nullable PrintStream standardOutput) {
        this.standardOutput = standardOutput;
        this.progress = progress;
        this.standardStream = isStandardStream(file);
        this.file = file.toAbsolutePath();
        this.part = this.file.resolveSibling(file.getFileName() + ".part");
    }

    /** Returns whether this name stands for the standard input or output. */
    public static boolean isStandardStream(Path file) {
        return file.toString().equals("-");
    }

    /** Opens the stream that contains the backup. */
    @FunctionalInterface
    public interface Source {
        InputStream open() throws IOException;
    }

    /**
     * Writes the source to the file and checks it meanwhile. The file gets its name when it is complete, valid and
     * durable.
     *
     * @param overwrite whether an existing file may be replaced
     * @throws IOException if the backup cannot be saved; the message says why, and no partial file remains
     */
    public BackupInfo save(Source source, boolean overwrite) throws IOException {
        if (!standardStream) {
            return write(overwrite, channel -> copy(source, channel));
        }
        String name = "from the server";
        Path scratch = temporaryFolder();
        try (InputStream sent = new CopyingStream(source.open(), new BackupOutput(requireNonNull(standardOutput)))) {
            return new BackupInput(sent, name)
                    .read(scratch, in -> BackupInfo.read(in, name), copy -> verifyOfEtcd(copy, name, scratch));
        }
    }

    @FunctionalInterface
    private interface Writing<T> {
        T into(FileChannel channel) throws IOException;
    }

    private <T> T write(boolean overwrite, Writing<T> writing) throws IOException {
        rejectExisting(overwrite);
        FolderLock lock = lock();
        // The file may remain from an interrupted backup of an old version.
        PrivateFiles.restrict(part);
        // Closing the channel releases the lock too, so it stays open until the file is renamed or deleted.
        try (lock;
                FileChannel channel = FileChannel.open(
                        part, StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
            try {
                channel.truncate(0);
                T result = writing.into(channel);
                channel.force(true);
                rejectExisting(overwrite);
                DurableFiles.rename(part, file);
                return result;
            } catch (IOException e) {
                deletePart(e);
                String message = FileErrors.explained(String.valueOf(e.getMessage()), e);
                throw message.equals(e.getMessage()) ? e : new IOException(message, e);
            } catch (RuntimeException | Error e) {
                deletePart(e);
                throw e;
            }
        }
    }

    private void rejectExisting(boolean overwrite) throws IOException {
        if (Files.exists(file)
                && Files.readAttributes(file, BasicFileAttributes.class).isOther()) {
            throw new IOException(
                    file + " is a pipe or a device. Name - as the file, and redirect the standard output");
        }
        if (Files.isDirectory(file) || (!overwrite && Files.exists(file))) {
            throw new IOException(file + " already exists. Name another file, or use --overwrite to replace it");
        }
    }

    private FolderLock lock() throws IOException {
        try {
            return FolderLock.take(part, LinkOption.NOFOLLOW_LINKS);
        } catch (FolderLock.HeldException e) {
            throw new IOException(
                    part + " is being written by another 'jangada snapshot save'. Choose another file name", e);
        } catch (NoSuchFileException e) {
            throw new IOException(
                    "cannot save the backup: the folder " + part.getParent() + " does not exist. Create it first", e);
        } catch (IOException e) {
            throw new IOException(FileErrors.explained("cannot write " + part + ": " + e.getMessage(), e), e);
        }
    }

    private BackupInfo copy(Source source, FileChannel channel) throws IOException {
        OutputStream out = new SyncingOutput(channel);
        try (PushbackInputStream in = new PushbackInputStream(source.open(), EtcdImport.START_BYTES)) {
            byte[] start = in.readNBytes(EtcdImport.START_BYTES);
            in.unread(start);
            if (!EtcdImport.recognizes(start)) {
                return BackupInfo.read(new CopyingStream(in, out), file.toString());
            }
            in.transferTo(out);
        }
        return verifyOfEtcd(channel, file.toString(), folder());
    }

    private BackupInfo verifyOfEtcd(FileChannel channel, String name, Path scratch) throws IOException {
        BackupInfo info = EtcdBackup.restore(channel, name, scratch, progress, BackupFile::discard, (key, value) -> {});
        if (info.format() != BackupInfo.Format.ETCD_BACKUP) {
            throw BackupFormatException.damaged(name, info.fileBytes(), "it ends without its digest");
        }
        return info;
    }

    private static void discard(BackupHeader header, BackupWriter.Content content) throws IOException {
        content.writeTo(OutputStream.nullOutputStream());
    }

    private Path folder() {
        return requireNonNull(part.getParent());
    }

    private void deletePart(Throwable because) {
        try {
            Files.deleteIfExists(part);
        } catch (IOException e) {
            because.addSuppressed(e);
        }
    }

    /**
     * Reads the whole file and returns a description of its content. A large file of etcd needs temporary files in
     * Java's folder for them.
     *
     * @throws IOException if the file is invalid; the message says where and why
     */
    public BackupInfo verify() throws IOException {
        return readRecords(temporaryFolder(), (key, value) -> {});
    }

    static Path temporaryFolder() {
        return Path.of(System.getProperty("java.io.tmpdir"));
    }

    private BackupInfo readRecords(Path scratch, BiConsumer<byte[], byte[]> receiver) throws IOException {
        return read(
                scratch,
                in -> BackupInfo.readRecords(in, inputName(), receiver),
                channel -> EtcdBackup.restore(channel, inputName(), scratch, progress, BackupFile::discard, receiver));
    }

    /**
     * Passes the state in the file to the target.
     *
     * @param scratch a folder for temporary files
     * @throws IOException if the file is invalid; the message says where and why
     */
    @Override
    public BackupInfo restore(Path scratch, BackupInfo.Target target) throws IOException {
        boolean hasLog = requireAllWrites();
        BackupInfo info = restoreAsItIs(scratch, target);
        if (!hasLog && info.format() == BackupInfo.Format.ETCD_DATABASE) {
            throw new IOException(inputName() + " may lack writes, because it is a copy of etcd's database without a"
                    + " hash and without its log. Use a file from 'etcdctl snapshot save', or member/snap/db in etcd's"
                    + " data folder. To accept the copy, run 'jangada snapshot restore' with --skip-hash-check");
        }
        return info;
    }

    /** Like {@link #restore}, but also accepts a copy of etcd's database, whose completeness cannot be checked. */
    public BackupInfo restoreWithoutHash(Path scratch, BackupInfo.Target target) throws IOException {
        requireAllWrites();
        return restoreAsItIs(scratch, target);
    }

    /** Checks the file against etcd's log. Returns false if the file is not in a data folder of etcd. */
    private boolean requireAllWrites() throws IOException {
        Optional<EtcdFolder> etcd = standardStream ? Optional.empty() : EtcdFolder.of(file);
        if (etcd.isPresent()) {
            etcd.get().requireComplete();
        }
        return etcd.isPresent();
    }

    /** Restores the file without a look at the log of etcd. */
    BackupInfo restoreAsItIs(Path scratch, BackupInfo.Target target) throws IOException {
        return read(
                scratch,
                in -> BackupInfo.restore(in, inputName(), target),
                channel -> EtcdBackup.restore(channel, inputName(), scratch, progress, target, (key, value) -> {}));
    }

    /**
     * The result of a conversion.
     *
     * @param notes warnings for the operator, including those about the source
     */
    public record Converted(BackupInfo source, long fileBytes, List<String> notes) {}

    /**
     * Writes the state in another backup to this file, in the format of etcd. The file gets its name as with
     * {@link #save}. Its folder needs space for twice its size.
     *
     * @param passwords the new passwords of some users, by their names
     */
    public Converted saveForEtcd(BackupFile source, Map<String, String> passwords, boolean overwrite)
            throws IOException {
        source.requireAllWrites();
        if (standardStream) {
            BackupOutput out = new BackupOutput(requireNonNull(standardOutput));
            return export(source, passwords, temporaryFolder(), out, out::bytes);
        }
        return write(
                overwrite,
                channel -> export(source, passwords, folder(), Channels.newOutputStream(channel), channel::size));
    }

    @FunctionalInterface
    private interface Size {
        long bytes() throws IOException;
    }

    private Converted export(
            BackupFile source, Map<String, String> passwords, Path scratch, OutputStream out, Size written)
            throws IOException {
        try (EtcdExport export = new EtcdExport(new Scratch.Place(scratch, 0), passwords)) {
            BackupInfo info = source.readRecords(scratch, export);
            StateSummary state = info.state();
            List<String> notes = new ArrayList<>(info.notes());
            notes.addAll(export.write(state.appliedIndex(), state.revision(), state.compactRevision(), out, progress));
            return new Converted(info, written.bytes(), notes);
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private String inputName() {
        return standardStream ? "standard input" : file.toString();
    }

    private BackupInfo read(
            Path scratch, BackupInput.Reading<InputStream> ofJangada, BackupInput.Reading<FileChannel> ofEtcd)
            throws IOException {
        if (standardStream) {
            return new BackupInput(System.in, inputName()).read(scratch, ofJangada, ofEtcd);
        }
        if (Files.exists(file)
                && Files.readAttributes(file, BasicFileAttributes.class).isOther()) {
            // A named pipe, as from the shell's <(…), has no positions.
            try (InputStream pipe = new FileInputStream(file.toFile())) {
                return new BackupInput(pipe, inputName()).read(scratch, ofJangada, ofEtcd);
            }
        }
        try (FileChannel channel = read()) {
            if (BackupInput.isCompressed(channel)) {
                return new BackupInput(stream(channel), inputName()).read(scratch, ofJangada, ofEtcd);
            }
            return isOfEtcd(channel) ? ofEtcd.from(channel) : ofJangada.from(stream(channel));
        }
    }

    private FileChannel read() throws IOException {
        Path database = file.resolve("member/snap/db");
        if (Files.isRegularFile(database)) {
            throw new IOException(file + " is a data folder of etcd. Name its file " + database);
        }
        if (Files.isRegularFile(file.resolve(FirstUse.NOTE))) {
            throw new IOException(file + " is an archive. Name it as file:" + file);
        }
        if (Files.isDirectory(file) || Files.notExists(file)) {
            throw new IOException("there is no file " + file + ". Correct the path");
        }
        try {
            Optional<EtcdFolder> etcd = EtcdFolder.of(file);
            if (etcd.isPresent()) {
                etcd.get().requireStopped();
            }
            return FileChannel.open(file, StandardOpenOption.READ);
        } catch (IOException e) {
            throw new IOException(FileErrors.explained("cannot read " + file + ": " + e.getMessage(), e), e);
        }
    }

    private static boolean isOfEtcd(FileChannel channel) throws IOException {
        ByteBuffer start = ByteBuffer.allocate(EtcdImport.START_BYTES);
        return channel.read(start, 0) > 0 && EtcdImport.recognizes(start.array());
    }

    private InputStream stream(FileChannel channel) throws IOException {
        long size = channel.size();
        InputStream counted = new FilterInputStream(Channels.newInputStream(channel)) {
            @Override
            public int read(byte[] target, int from, int length) throws IOException {
                if (channel.position() < size) {
                    progress.report("Reading the backup", channel.position(), size);
                }
                return super.read(target, from, length);
            }
        };
        return new BufferedInputStream(counted, BUFFER_BYTES);
    }
}
