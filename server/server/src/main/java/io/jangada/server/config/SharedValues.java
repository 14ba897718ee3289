package io.jangada.server.config;

import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/**
 * The {@linkplain SettingScopes#SHARED shared settings} of one member, as it announces them:
 *
 * <pre>{@code 1,trusted-ca-file:0c5e77a1+9f21b3d4,auto-compaction-retention:PT1H}</pre>
 *
 * The number is the version of the list of settings. Settings without items are omitted, and unknown ones are ignored.
 */
public record SharedValues(Map<Setting, List<String>> items) {
    public SharedValues {
        items = Map.copyOf(items);
    }

    /** Returns the values of a configuration. Reads its certificates and keys. */
    public static SharedValues of(ServerConfig config) {
        return new SharedValues(Map.of()).read(config, true);
    }

    /** Returns these values with the current content of the files that a running server reads again. */
    public SharedValues withCurrentFiles(ServerConfig config) {
        return read(config, false);
    }

    private SharedValues read(ServerConfig config, boolean atStart) {
        Map<Setting, List<String>> all = new EnumMap<>(Setting.class);
        for (SettingScopes.Shared shared : SettingScopes.SHARED) {
            Setting setting = shared.setting();
            boolean reads = atStart || setting.valueLabel().equals("FILE");
            all.put(setting, reads ? shared.items().apply(config, setting) : of(setting));
        }
        all.values().removeIf(List::isEmpty);
        return new SharedValues(all);
    }

    public static SharedValues parse(String text) {
        Map<Setting, List<String>> all = new EnumMap<>(Setting.class);
        for (String field : text.split(",", -1)) {
            String[] parts = field.split(":", 2);
            if (parts.length == 2) {
                Setting.ofKey(parts[0]).ifPresent(setting -> all.put(setting, List.of(parts[1].split("\\+", -1))));
            }
        }
        return new SharedValues(all);
    }

    public String text() {
        StringJoiner text = new StringJoiner(",").add("1");
        for (Setting setting : Setting.values()) {
            if (!of(setting).isEmpty()) {
                text.add(setting.key() + ":" + String.join("+", of(setting)));
            }
        }
        return text.toString();
    }

    public List<String> of(Setting setting) {
        return items.getOrDefault(setting, List.of());
    }

    /** Returns 0 without a quota. */
    public long quotaBytes() {
        return number(Setting.QUOTA_BACKEND_BYTES);
    }

    public HistoryLimit history() {
        String item = String.join("", of(Setting.AUTO_COMPACTION_RETENTION));
        return item.startsWith("PT")
                ? new HistoryLimit(Duration.parse(item), 0)
                : new HistoryLimit(Duration.ZERO, number(Setting.AUTO_COMPACTION_RETENTION));
    }

    private long number(Setting setting) {
        return WholeNumber.parseLong(String.join("", of(setting))).orElse(0L);
    }

    /** Returns the items that determine the work on the archive; none if the member has no archive. */
    public List<List<String>> archive() {
        return of(Setting.BACKUP_URL).isEmpty()
                ? List.of()
                : List.of(
                        of(Setting.BACKUP_URL),
                        of(Setting.BACKUP_PUBLIC_KEY),
                        of(Setting.BACKUP_RETENTION),
                        of(Setting.BACKUP_INTERVAL),
                        of(Setting.BACKUP_FULL_INTERVAL));
    }
}
