package io.jangada.server.config;

import io.jangada.backup.format.ArchiveKeys;
import io.jangada.backup.store.ArchiveUrl;
import io.jangada.backup.write.ArchiveSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads the settings of the archive. */
record ArchiveConfig(ConfigReader reader) {
    private static final List<Setting> DETAILS = List.of(
            Setting.BACKUP_INTERVAL,
            Setting.BACKUP_FULL_INTERVAL,
            Setting.BACKUP_RETENTION,
            Setting.BACKUP_PUBLIC_KEY,
            Setting.BACKUP_BUFFER_BYTES);

    /** Returns null if there is no archive. */
    @Nullable
    ArchiveSettings read(Path dataDir, long reserveBytes) {
        if (!reader.given(Setting.BACKUP_URL)) {
            for (Setting setting : DETAILS) {
                if (!reader.text(setting).equals(setting.defaultText())) {
                    throw new ConfigException(reader.placeOf(setting) + ": " + setting.key()
                            + " has no effect without backup-url. Set that too, or remove this setting");
                }
            }
            return null;
        }
        ArchiveUrl url = perhapsSecret(Setting.BACKUP_URL, ArchiveUrl::parse);
        Path folder = url.folder();
        if (folder != null && folder.startsWith(dataDir.toAbsolutePath().normalize())) {
            throw reader.invalid(
                    Setting.BACKUP_URL, "it is in the data folder, and would be lost with it. Choose another folder");
        }
        return new ArchiveSettings(
                url,
                reader.given(Setting.BACKUP_PUBLIC_KEY)
                        ? perhapsSecret(
                                Setting.BACKUP_PUBLIC_KEY, text -> ArchiveKeys.ofPublic(ConfigReader.parts(text)))
                        : ArchiveKeys.NONE,
                time(Setting.BACKUP_INTERVAL, Duration.ofMillis(100), Duration.ofHours(1)),
                time(Setting.BACKUP_FULL_INTERVAL, Duration.ofSeconds(1), Duration.ofDays(365)),
                GoDuration.nanos(reader.text(Setting.BACKUP_RETENTION)).equals(Optional.of(0L))
                        ? Duration.ZERO
                        : time(Setting.BACKUP_RETENTION, Duration.ofSeconds(1), Duration.ofDays(36_500)),
                dataDir.resolve(ServerConfig.ARCHIVE_BUFFER),
                reader.number(Setting.BACKUP_BUFFER_BYTES, 1 << 20, 1L << 36),
                reserveBytes);
    }

    /** The error does not repeat the value, which can have a key or password by mistake. */
    private <T> T perhapsSecret(Setting setting, Function<String, T> parser) {
        try {
            return parser.apply(reader.text(setting));
        } catch (IllegalArgumentException e) {
            throw new ConfigException(
                    reader.placeOf(setting) + ": " + setting.key() + " cannot be used: " + e.getMessage());
        }
    }

    private Duration time(Setting setting, Duration least, Duration most) {
        return GoDuration.withDays(reader.text(setting))
                .filter(time -> time.compareTo(least) >= 0 && time.compareTo(most) <= 0)
                .orElseThrow(() -> reader.invalid(
                        setting,
                        "it must be a time such as " + setting.defaultText() + ", from "
                                + (least.toSeconds() == 0 ? least.toMillis() + "ms" : least.toSeconds() + "s") + " to "
                                + (most.toDays() == 0 ? most.toHours() + "h" : most.toDays() + "d")));
    }
}
