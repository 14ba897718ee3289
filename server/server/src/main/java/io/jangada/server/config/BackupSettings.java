package io.jangada.server.config;

import java.nio.file.Path;

/**
 * The settings for the backups that clients request.
 *
 * @param forEtcd whether they have the format of etcd
 * @param folder the folder for the temporary files of that format
 * @param reserveBytes the disk space that these files leave free
 */
public record BackupSettings(boolean forEtcd, Path folder, long reserveBytes) {
    /** The format of Jangada, which needs no temporary files. */
    public static final BackupSettings DEFAULT = new BackupSettings(false, Path.of(""), 0);

    /** Returns whether the value of {@link Setting#BACKUP_FORMAT} selects the format of etcd. */
    static boolean isForEtcd(String format) {
        return switch (format) {
            case "etcd" -> true;
            case "jangada" -> false;
            default -> throw new IllegalArgumentException("it must be jangada or etcd");
        };
    }
}
