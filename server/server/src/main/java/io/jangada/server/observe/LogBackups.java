package io.jangada.server.observe;

import io.jangada.api.internal.DurableFiles;
import io.jangada.server.config.LogRotation;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;

/** The backups of a log file. They have the names that etcd uses, such as {@code a-2026-03-02T09-15-04.120.log.gz}. */
final class LogBackups {
    private static final String COMPRESSED = ".gz";

    private final Path file;
    private final LogRotation limits;
    private final String prefix;
    private final String extension;
    private final DateTimeFormatter times;

    LogBackups(Path file, LogRotation limits) {
        this.file = file.toAbsolutePath();
        this.limits = limits;
        String name = String.valueOf(file.getFileName());
        int dot = name.contains(".") ? name.lastIndexOf('.') : name.length();
        this.prefix = name.substring(0, dot) + "-";
        this.extension = name.substring(dot);
        this.times = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH-mm-ss.SSS", Locale.ROOT)
                .withZone(limits.localTime() ? ZoneId.systemDefault() : ZoneOffset.UTC);
    }

    /** Renames the log file to a backup, and creates an empty log file with the same permissions. */
    void add(Instant now) throws IOException {
        Instant time = now;
        while (Files.exists(backup(time, "")) || Files.exists(backup(time, COMPRESSED))) {
            time = time.plusMillis(1);
        }
        createLike(Files.move(file, backup(time, "")), file);
    }

    /** Deletes the backups that exceed the limits, and compresses the others if that is configured. */
    void cleanUp(Instant now) throws IOException {
        int kept = 0;
        for (Instant time : list().descendingSet()) {
            Path plain = backup(time, "");
            Path compressed = backup(time, COMPRESSED);
            Path partial = backup(time, COMPRESSED + ".tmp");
            Files.deleteIfExists(partial);
            if ((limits.maxBackups() > 0 && kept == limits.maxBackups())
                    || (limits.maxDays() > 0 && time.isBefore(now.minus(Duration.ofDays(limits.maxDays()))))) {
                Files.deleteIfExists(plain);
                Files.deleteIfExists(compressed);
                continue;
            }
            kept++;
            if (limits.compress() && Files.exists(plain)) {
                createLike(plain, partial);
                try (OutputStream out = Files.newOutputStream(partial);
                        OutputStream gzip = new GZIPOutputStream(out)) {
                    Files.copy(plain, gzip);
                }
                DurableFiles.syncFile(partial);
                DurableFiles.rename(partial, compressed);
                Files.delete(plain);
            }
        }
    }

    private NavigableSet<Instant> list() throws IOException {
        Pattern names = Pattern.compile(Pattern.quote(prefix) + "(.{23})" + Pattern.quote(extension) + "(\\.gz)?");
        NavigableSet<Instant> found = new TreeSet<>();
        try (DirectoryStream<Path> folder = Files.newDirectoryStream(file.resolveSibling("."))) {
            for (Path entry : folder) {
                Matcher name = names.matcher(String.valueOf(entry.getFileName()));
                if (name.matches()) {
                    timeOf(name.group(1)).ifPresent(found::add);
                }
            }
        }
        return found;
    }

    private Optional<Instant> timeOf(String text) {
        try {
            return Optional.of(times.parse(text, Instant::from));
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }

    private Path backup(Instant time, String suffix) {
        return file.resolveSibling(prefix + times.format(time) + extension + suffix);
    }

    private static void createLike(Path model, Path created) throws IOException {
        Files.createFile(created);
        PosixFileAttributeView view = Files.getFileAttributeView(model, PosixFileAttributeView.class);
        if (view != null) {
            Files.setPosixFilePermissions(created, view.readAttributes().permissions());
        }
    }
}
