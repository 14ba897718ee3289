package io.jangada.server.command;

import io.jangada.server.config.GoDuration;
import io.jangada.server.config.Setting;
import io.jangada.server.config.TokenSettings;
import io.jangada.server.config.WholeNumber;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Converts the values that etcd accepts, and that {@code jangada server} rejects or reads differently. Invalid values
 * stay unchanged, so that the error message shows them.
 *
 * @param changes receives the explanation of each value that does not have its full effect
 */
record EtcdValues(Consumer<String> changes) {
    /** The settings for which 0 means the default or no limit in etcd. */
    private static final Set<Setting> ZERO_IS_DEFAULT = Set.of(
            Setting.SNAPSHOT_COUNT,
            Setting.SNAPSHOT_CATCHUP_ENTRIES,
            Setting.MAX_SNAPSHOTS,
            Setting.MAX_TXN_OPS,
            Setting.MAX_REQUEST_BYTES,
            Setting.AUTH_TOKEN_TTL);

    private static final Set<Setting> OTHER_NUMBERS = Set.of(
            Setting.HEARTBEAT_INTERVAL,
            Setting.ELECTION_TIMEOUT,
            Setting.MAX_CONCURRENT_STREAMS,
            Setting.QUOTA_BACKEND_BYTES);

    private static final long NANOS_PER_MILLI = 1_000_000;

    /** Returns the value for this server; empty for the default. */
    Optional<String> convert(Setting setting, String value) {
        if (ZERO_IS_DEFAULT.contains(setting)) {
            return limit(setting, decimal(value));
        }
        if (setting == Setting.WATCH_PROGRESS_NOTIFY_INTERVAL) {
            return progressInterval(value);
        }
        if (setting == Setting.AUTH_TOKEN) {
            return Optional.of(withoutUnusedOptions(value));
        }
        return Optional.of(OTHER_NUMBERS.contains(setting) ? decimal(value) : value);
    }

    /** In Go and YAML 1.1, a leading zero marks an octal number. */
    private String decimal(String value) {
        String digits = value.strip().replace("_", "");
        if (!digits.matches("[+-]?0+[1-7][0-7]{1,30}")) {
            return value;
        }
        String decimal = new BigInteger(digits, 8).toString();
        changes.accept("is an octal number, " + decimal);
        return decimal;
    }

    /** Etcd has no range for these settings, so the nearest value in the range of this server replaces others. */
    private Optional<String> limit(Setting setting, String value) {
        BigInteger number = WholeNumber.parse(value.strip()).orElse(null);
        if (number == null || number.signum() < 0) {
            return Optional.of(value);
        }
        if (number.signum() == 0) {
            return byDefault(setting);
        }
        Setting.Range range = setting.range();
        BigInteger nearest = number.max(BigInteger.valueOf(range.least())).min(BigInteger.valueOf(range.most()));
        if (!nearest.equals(number)) {
            changes.accept("is " + (nearest.compareTo(number) > 0 ? "raised to the minimum" : "lowered to the maximum")
                    + ", " + nearest);
        }
        return Optional.of(nearest.toString());
    }

    private Optional<String> progressInterval(String value) {
        long nanos = GoDuration.nanos(value.strip()).orElse(NANOS_PER_MILLI);
        if (nanos <= 0) {
            return byDefault(Setting.WATCH_PROGRESS_NOTIFY_INTERVAL);
        }
        if (nanos < NANOS_PER_MILLI) {
            changes.accept("is raised to the minimum of etcd, 100ms");
            return Optional.of("100ms");
        }
        return Optional.of(value);
    }

    private Optional<String> byDefault(Setting setting) {
        changes.accept("means the default, " + setting.defaultText());
        return Optional.empty();
    }

    private String withoutUnusedOptions(String value) {
        List<String> kept = new ArrayList<>();
        for (String part : value.split(",", -1)) {
            int equals = part.indexOf('=');
            if (kept.isEmpty()
                    || equals < 0
                    || (value.startsWith("jwt,") && TokenSettings.KEYS.contains(part.substring(0, equals)))) {
                kept.add(part);
            } else {
                changes.accept("has an option without effect: '" + part.substring(0, equals) + "'");
            }
        }
        return String.join(",", kept);
    }

    /** Returns the retention for the mode {@code revision}, in which etcd counts a time in nanoseconds. */
    String revisions(String value) {
        Optional<Long> nanos = GoDuration.nanos(value.strip()).filter(time -> time >= 0);
        if (nanos.orElse(0L) > 0) {
            changes.accept("is a time, which means " + nanos.orElseThrow() + " revisions in the mode revision");
        }
        return nanos.map(String::valueOf).orElse(value);
    }
}
