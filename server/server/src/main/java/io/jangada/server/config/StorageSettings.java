package io.jangada.server.config;

import io.jangada.backup.write.ArchiveSettings;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The settings for snapshots, log and free disk space.
 *
 * @param count the number of log entries after which the next snapshot is taken
 * @param bytes the number of log bytes after which it is taken, if that is earlier
 * @param catchUpEntries the number of entries that stay in the log although a snapshot contains them
 * @param retained the number of snapshots that are kept
 * @param reserveBytes if the file system has less free space, writes are rejected
 * @param walDir the folder for the log; null if the log is in the data folder
 * @param archive null without continuous backups
 */
public record StorageSettings(
        long count,
        long bytes,
        long catchUpEntries,
        int retained,
        long reserveBytes,
        @Nullable Path walDir,
        @Nullable ArchiveSettings archive) {}
