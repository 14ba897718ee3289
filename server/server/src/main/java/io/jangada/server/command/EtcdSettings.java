package io.jangada.server.command;

import io.jangada.server.config.ConfigException;
import io.jangada.server.config.ConfigReader;
import io.jangada.server.config.DefaultFolder;
import io.jangada.server.config.GoDuration;
import io.jangada.server.config.LogSettings;
import io.jangada.server.config.MemberName;
import io.jangada.server.config.NearestName;
import io.jangada.server.config.OddCharacter;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.Setting;
import io.jangada.server.config.Settings;
import io.jangada.server.config.YamlEntry;
import io.jangada.server.config.YamlFile;
import io.jangada.server.data.IdentityFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Converts the flags, environment variables and configuration files of etcd to settings of this server. */
final class EtcdSettings {
    static final String CONFIG_FILE = "config-file";

    private static final Logger LOG = LoggerFactory.getLogger(EtcdSettings.class);
    private static final String PREFIX = "ETCD_";

    /** The setting initial-cluster of etcd's sample files. With another name, etcd ignores it. */
    private static final String DEFAULT_CLUSTER = "default=http://localhost:2380";

    private static final String SLOW_REQUEST = "warning-unary-request-duration";

    private final Settings settings = new Settings();
    private final List<Other> others = new ArrayList<>();

    /** The lines that wait until the log is configured. */
    private final List<Runnable> logLines = new ArrayList<>();

    /** A flag of etcd that is not a setting of this server. */
    private record Other(String name, String value, String place, EtcdFlags.Rule rule) {}

    private EtcdSettings() {}

    /**
     * Reads a configuration. As in etcd, a configuration file replaces all other flags and variables, and a setting
     * must not be both a flag and a variable.
     *
     * @param flags the values by the names of the flags, without dashes
     * @param log receives the settings of the log before anything is logged
     * @throws ConfigException if the configuration is invalid or needs a feature that this server does not have
     */
    static ServerConfig read(Map<String, String> flags, Map<String, String> environment, Consumer<LogSettings> log) {
        EtcdSettings given = new EtcdSettings();
        String flag = flags.getOrDefault(CONFIG_FILE, "");
        String file = flag.isEmpty() ? environment.getOrDefault(variable(CONFIG_FILE), "") : flag;
        if (file.isEmpty()) {
            given.addVariables(flags, environment);
            flags.forEach((name, value) -> given.add(name, value, "flag --" + name));
        } else {
            given.addFile(Path.of(file));
        }
        log.accept(LogSettings.of(given.settings));
        if (!file.isEmpty()) {
            LOG.info("reading the settings from {}; other flags and environment variables have no effect", file);
        }
        return given.finish();
    }

    /** Returns the names of all flags, without the prefix of experimental ones. */
    static Set<String> knownNames() {
        Set<String> known = EtcdFlags.names();
        known.addAll(Setting.keys());
        return known;
    }

    /** Returns whether the flag with this current name needs no value. */
    static boolean isSwitch(String name) {
        return Setting.ofKey(name).map(Setting::isSwitch).orElse(EtcdFlags.isSwitch(name));
    }

    private ServerConfig finish() {
        if (settings.get(Setting.DATA_DIR).isEmpty() && MemberName.isValid(value(Setting.NAME))) {
            addDefault(Setting.DATA_DIR, DefaultFolder.of(Path.of(""), value(Setting.NAME), DefaultFolder.ETCD, true));
        }
        // Installers cannot add a flag that etcd lacks, so the URL that they choose is the waiver.
        addDefault(Setting.INSECURE, "true");
        ignoreLimitsOfUnusedTls();
        if (settings.get(Setting.HEARTBEAT_INTERVAL).isPresent()) {
            // The interval was chosen for the default timeout of etcd.
            addDefault(Setting.ELECTION_TIMEOUT, "1000");
        }
        if (value(Setting.INITIAL_CLUSTER).equals(DEFAULT_CLUSTER)
                && !value(Setting.NAME).equals("default")) {
            settings.remove(Setting.INITIAL_CLUSTER);
        }
        if (value(Setting.AUTO_COMPACTION_MODE).equals("revision")) {
            Setting retention = Setting.AUTO_COMPACTION_RETENTION;
            settings.get(retention)
                    .ifPresent(given -> settings.put(
                            retention, values(retention, given.place()).revisions(given.value()), given.place()));
        }
        ServerConfig config = ConfigReader.read(null, settings, Map.of());
        if (settings.get(Setting.BACKUP_FORMAT).isEmpty() && !new IdentityFile(config.dataDir()).keepsBackupFormat()) {
            addDefault(Setting.BACKUP_FORMAT, "etcd");
            config = ConfigReader.read(null, settings, Map.of());
        }
        boolean restart = Files.exists(config.dataDir().resolve(ServerConfig.IDENTITY_FILE));
        others.forEach(other -> judge(other, restart));
        logLines.forEach(Runnable::run);
        return config;
    }

    /** The sample file of etcd has these settings beside http://. They only restrict connections that use TLS. */
    private void ignoreLimitsOfUnusedTls() {
        if (Stream.of(Setting.LISTEN_CLIENT_URLS, Setting.LISTEN_CLIENT_HTTP_URLS, Setting.LISTEN_METRICS_URLS)
                .noneMatch(urls -> value(urls).matches("(?is)(.*,)?\\s*(https|unixs):.*"))) {
            for (Setting limit : List.of(Setting.CIPHER_SUITES, Setting.TLS_MIN_VERSION, Setting.TLS_MAX_VERSION)) {
                settings.get(limit).ifPresent(given -> logIgnored(limit.key(), given.place(), "no client URL has TLS"));
                settings.remove(limit);
            }
        }
    }

    private void judge(Other other, boolean restart) {
        EtcdFlags.Rule rule = other.rule();
        String reason = rule.harmless() == null ? rule.reason() : "this server always behaves like that";
        if (rule.rejects(other.value())) {
            if (!restart || !other.name().startsWith("discovery")) {
                throw new ConfigException(other.place() + ": " + other.name() + " '" + other.value()
                        + "' cannot be used: " + rule.reason());
            }
            reason = "it counts only at the first start";
        }
        logIgnored(other.name(), other.place(), reason);
    }

    private void logIgnored(String name, String place, String reason) {
        // The log drops repetitions of a format, so each setting has its own.
        logLines.add(() -> LOG.info(name + " ({}) has no effect: {}", place, reason));
    }

    private String value(Setting setting) {
        return settings.get(setting).map(Settings.Given::value).orElse(setting.defaultText());
    }

    /** Sets the default value of etcd, which differs from that of this server. */
    private void addDefault(Setting setting, String value) {
        if (settings.get(setting).isEmpty()) {
            settings.put(setting, value, "default of " + setting.flag());
        }
    }

    private void addVariables(Map<String, String> flags, Map<String, String> environment) {
        Set<String> known = knownNames();
        List<String> unknown = new ArrayList<>();
        new TreeMap<>(environment).forEach((variable, value) -> {
            if (variable.startsWith(PREFIX) && !value.isEmpty()) {
                String name = variable.substring(PREFIX.length())
                        .toLowerCase(Locale.ROOT)
                        .replace('_', '-');
                if (flags.containsKey(name)) {
                    throw new ConfigException("both the flag --" + name + " and the environment variable " + variable
                            + " are set. Remove one of them");
                }
                // Images use ETCD_CONFIG for their own scripts.
                if (known.contains(EtcdFlags.currentName(name)) && !name.equals("config")) {
                    add(name, value, "environment variable " + variable);
                } else {
                    unknown.add(variable
                            + NearestName.ofVariable(name, known)
                                    .map(near -> " (did you mean " + PREFIX + near + "?)")
                                    .orElse(""));
                }
            }
        });
        if (!unknown.isEmpty()) {
            logLines.add(() ->
                    LOG.warn("ignoring environment variables that are not settings: {}", String.join(", ", unknown)));
        }
    }

    private static String variable(String name) {
        return PREFIX + name.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    private void addFile(Path path) {
        Map<String, YamlEntry> seen = new HashMap<>();
        for (YamlEntry entry : new YamlFile(path, "--" + CONFIG_FILE).entries()) {
            switch (keyOf(entry)) {
                case "client-transport-security" ->
                    entry.section().forEach(inner -> addEntry(clientFlag(keyOf(inner)), inner, seen));
                case "peer-transport-security" ->
                    entry.section().forEach(inner -> addEntry(peerFlag(keyOf(inner)), inner, seen));
                case "socket-options" ->
                    entry.section().forEach(inner -> addEntry("socket-" + keyOf(inner), inner, seen));
                case "discovery-config" -> entry.section().forEach(inner -> addDiscovery(inner, seen));
                default -> addEntry(keyOf(entry), entry, seen);
            }
        }
    }

    private static String clientFlag(String key) {
        if (key.equals("skip-client-san-verification")) {
            // Etcd has this key in both sections, but uses it only for peers.
            return peerFlag(key);
        }
        return key.startsWith("allowed-") ? "client-cert-" + key : key;
    }

    private static String peerFlag(String key) {
        return key.startsWith("allowed-") ? "peer-cert-" + key : "peer-" + key;
    }

    /** Adds the keys that enable discovery. The others have no effect without them. */
    private void addDiscovery(YamlEntry entry, Map<String, YamlEntry> seen) {
        switch (keyOf(entry)) {
            case "client" -> entry.section().forEach(inner -> addDiscovery(inner, seen));
            case "token", "endpoints" -> addEntry("discovery-" + keyOf(entry), entry, seen);
            default -> logIgnored("a key of discovery-config", entry.place(), "it matters only with discovery");
        }
    }

    private void addEntry(String name, YamlEntry entry, Map<String, YamlEntry> seen) {
        String currentName = EtcdFlags.currentName(name);
        Optional<Setting> setting = Setting.ofKey(currentName);
        if (setting.isEmpty() && EtcdFlags.rule(currentName).isEmpty()) {
            throw unknownKey(name, entry);
        }
        Optional<String> value = setting.isPresent() ? entry.valueOf(setting.get()) : otherValue(currentName, entry);
        if (value.isPresent()) {
            // A generated file has 0 for the unused one of two names of a setting.
            boolean isSet = setting.flatMap(known -> new EtcdValues(change -> {}).convert(known, value.get()))
                    .isPresent();
            YamlEntry first = isSet ? seen.putIfAbsent(currentName, entry) : null;
            if (first != null && !first.text().equals(entry.text())) {
                throw YamlFile.setTwice(currentName, first, entry);
            }
            add(name, value.get(), entry.place());
        }
    }

    private static Optional<String> otherValue(String name, YamlEntry entry) {
        if (name.equals(SLOW_REQUEST)) {
            return entry.time();
        }
        return EtcdFlags.isSwitch(name) ? entry.switchValue() : entry.text();
    }

    /** Go compares the keys of a file without regard to case. */
    private static String keyOf(YamlEntry entry) {
        return entry.key().toLowerCase(Locale.ROOT);
    }

    private static ConfigException unknownKey(String name, YamlEntry entry) {
        Set<String> known = knownNames();
        known.addAll(List.of("client-transport-security", "peer-transport-security", "socket-options"));
        return new ConfigException(entry.place() + ": unknown key '" + name + "'" + OddCharacter.hint(name)
                + NearestName.of(EtcdFlags.currentName(name), known)
                        .map(near -> "; did you mean '" + near + "'?")
                        .orElse(""));
    }

    /** Converts a flag of etcd to the default of the log setting that replaces it. Returns false for other flags. */
    private boolean addLogFlag(String name, Settings.Given given) {
        String value = given.value().strip();
        if (name.equals("debug") && value.matches("1|[tT]|true|True|TRUE")) {
            addDefault(Setting.LOG_LEVEL, "debug");
        } else if (name.equals("logger") && value.equals("zap")) {
            addDefault(Setting.LOG_FORMAT, "json");
        } else if (name.equals(SLOW_REQUEST)) {
            long nanos = GoDuration.nanos(value)
                    .orElseThrow(() -> new ConfigException(given.place() + ": " + name + " '" + value
                            + "' cannot be used: it must be a time such as 300ms or 5s"));
            if (nanos == 0) {
                return false;
            }
            long millis = Math.max(1, Duration.ofNanos(nanos).toMillis());
            addDefault(
                    Setting.SLOW_REQUEST,
                    Long.toString(Math.min(millis, Setting.SLOW_REQUEST.range().most())));
        } else {
            return false;
        }
        return true;
    }

    private EtcdValues values(Setting setting, String place) {
        return new EtcdValues(change -> logLines.add(() -> LOG.warn(setting.key() + " ({}) {}", place, change)));
    }

    private void add(String givenName, String value, String place) {
        String name = EtcdFlags.currentName(givenName);
        if (value.isBlank()) {
            return;
        }
        Optional<Setting> setting = Setting.ofKey(name);
        if (setting.isEmpty()) {
            if (!addLogFlag(name, new Settings.Given(value, place))) {
                EtcdFlags.rule(name).ifPresent(rule -> others.add(new Other(name, value, place, rule)));
            }
        } else {
            values(setting.get(), place)
                    .convert(setting.get(), value)
                    .ifPresent(converted -> settings.put(setting.get(), converted, place));
        }
    }
}
