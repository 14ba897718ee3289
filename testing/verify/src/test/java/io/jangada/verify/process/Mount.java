package io.jangada.verify.process;

import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;

/** A file system that is mounted for one test. If mounting is not permitted, the test is skipped with a message. */
public final class Mount implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final Path folder;

    private Mount(Path folder) {
        this.folder = folder;
    }

    /** Mounts a new ext4 file system of this size. Its image is a file next to the folder. */
    public static Mount small(Path folder, int megabytes) {
        Path image = folder.resolveSibling(folder.getFileName() + ".img");
        try {
            Files.createDirectories(folder);
            try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
                file.setLength((long) megabytes << 20);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        runOrSkip("mkfs.ext4", "-q", "-F", "-m", "0", image.toString());
        runOrSkip("mount", "-o", "loop", image.toString(), folder.toString());
        return new Mount(folder);
    }

    /** Makes a folder read-only. */
    public static Mount readOnly(Path folder) {
        return remounted(folder, "ro");
    }

    /** Prevents programs and libraries from being loaded from a folder ({@code noexec}). */
    public static Mount withoutPrograms(Path folder) {
        return remounted(folder, "noexec");
    }

    private static Mount remounted(Path folder, String option) {
        runOrSkip("mount", "--bind", folder.toString(), folder.toString());
        Mount mount = new Mount(folder);
        ChildProcess.Finished made = run("mount", "-o", "remount,bind," + option, folder.toString());
        if (made.exitCode() != 0) {
            mount.close();
            abort("Cannot remount a folder with the option " + option + ": " + made.output());
        }
        return mount;
    }

    private static void runOrSkip(String... command) {
        ChildProcess.Finished finished;
        try {
            finished = run(command);
        } catch (UncheckedIOException e) {
            abort("This test needs its own file system, but " + command[0] + " is not installed: " + e.getMessage());
            return;
        }
        if (finished.exitCode() != 0) {
            abort("This test needs its own file system, which cannot be mounted here: " + String.join(" ", command)
                    + ": " + finished.output());
        }
    }

    private static ChildProcess.Finished run(String... command) {
        return ChildProcess.run(List.of(command), Path.of("/"), "", LIMIT);
    }

    /** Returns the folder on which the file system is mounted. */
    public Path folder() {
        return folder;
    }

    /** Returns the number of free bytes. */
    public long usableBytes() {
        return folder.toFile().getUsableSpace();
    }

    /** Fills the disk until this many bytes are free. Replaces an earlier filling. */
    public void leave(long bytes) {
        free();
        long taken = usableBytes() - bytes;
        ChildProcess.Finished made = run(
                "fallocate",
                "-l",
                Long.toString(taken),
                folder.resolve("ballast").toString());
        if (made.exitCode() != 0) {
            throw new IllegalStateException("Cannot fill the disk with " + taken + " bytes: " + made.output());
        }
    }

    /** Fills the disk completely. */
    public void fill() {
        leave(16 << 20);
        fillRest();
    }

    /** Uses up the space that has become free. */
    public void fillRest() {
        byte[] bytes = new byte[64 << 10];
        try (OutputStream out = Files.newOutputStream(
                folder.resolve("ballast-rest"), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            while (!Thread.currentThread().isInterrupted()) {
                out.write(bytes);
            }
        } catch (IOException full) {
            System.out.println("Mount: " + folder + " is full, " + usableBytes() + " bytes are usable");
        }
    }

    /** Deletes the files that fill the disk. */
    public void free() {
        try {
            Files.deleteIfExists(folder.resolve("ballast"));
            Files.deleteIfExists(folder.resolve("ballast-rest"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        if (run("umount", folder.toString()).exitCode() != 0) {
            run("umount", "-l", folder.toString());
        }
    }
}
