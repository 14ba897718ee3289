package io.jangada.server.command;

import io.jangada.server.config.ConfigException;
import io.jangada.server.config.ConfigReader;
import io.jangada.server.config.LogSettings;
import io.jangada.server.config.NearestName;
import io.jangada.server.config.OddCharacter;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.Setting;
import io.jangada.server.config.Settings;
import io.jangada.server.config.YamlEntry;
import io.jangada.server.config.YamlFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Converts the flags, environment variables and configuration files of etcd to settings of this server. */
final class EtcdSettings {
    static final String CONFIG_FILE = "config-file";

    private static final Logger LOG = LoggerFactory.getLogger(EtcdSettings.class);
    private static final String PREFIX = "ETCD_";

    /** Sections of the file, and the start of the flags that have the same names as their keys. */
    private static final Map<String, String> SECTIONS =
            Map.of("client-transport-security", "", "peer-transport-security", "peer-");

    private final Settings settings = new Settings();
    private final List<String> withoutEffect = new ArrayList<>();

    private EtcdSettings() {}

    /**
     * Reads a configuration. As in etcd, a configuration file replaces all other flags and variables, and a setting
     * must not be both a flag and a variable.
     *
     * @param flags the values by the names of the flags, without dashes
     * @throws ConfigException if the configuration is invalid or needs a feature that this server does not have
     */
    static ServerConfig read(Map<String, String> flags, Map<String, String> environment) {
        return read(flags, environment, log -> {});
    }

    /** Reads a configuration, and passes on the settings of the log before it logs anything. */
    static ServerConfig read(Map<String, String> flags, Map<String, String> environment, Consumer<LogSettings> log) {
        EtcdSettings given = new EtcdSettings();
        String file = flags.getOrDefault(CONFIG_FILE, environment.getOrDefault(variable(CONFIG_FILE), ""));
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

    private ServerConfig finish() {
        if (!withoutEffect.isEmpty()) {
            LOG.info("these settings of etcd have no effect here: {}", String.join(", ", withoutEffect));
        }
        addDefault(Setting.DATA_DIR, value(Setting.NAME) + ".etcd");
        return ConfigReader.read(null, settings, Map.of());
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
        new TreeMap<>(environment).forEach((variable, value) -> {
            if (variable.startsWith(PREFIX) && !value.isEmpty()) {
                String name = variable.substring(PREFIX.length())
                        .toLowerCase(Locale.ROOT)
                        .replace('_', '-');
                if (flags.containsKey(name)) {
                    throw new ConfigException("both the flag --" + name + " and the environment variable " + variable
                            + " are set. Remove one of them");
                }
                add(name, value, "environment variable " + variable);
            }
        });
    }

    private static String variable(String name) {
        return PREFIX + name.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    private void addFile(Path path) {
        Map<String, YamlEntry> seen = new HashMap<>();
        for (YamlEntry entry : new YamlFile(path, "--" + CONFIG_FILE).entries()) {
            String prefix = SECTIONS.get(entry.key());
            if (prefix == null) {
                addEntry(entry.key(), entry, seen);
            } else {
                entry.section().forEach(inner -> addEntry(flagOf(prefix, inner.key()), inner, seen));
            }
        }
    }

    /** Returns the flag for a key of a section. */
    private static String flagOf(String prefix, String key) {
        return key.startsWith("allowed-") ? (prefix.isEmpty() ? "client-" : prefix) + "cert-" + key : prefix + key;
    }

    private void addEntry(String name, YamlEntry entry, Map<String, YamlEntry> seen) {
        String currentName = EtcdFlags.currentName(name);
        Optional<Setting> setting = Setting.ofKey(currentName);
        if (setting.isEmpty() && !EtcdFlags.names().contains(name)) {
            throw unknownKey(name, entry);
        }
        Optional<String> value = setting.isPresent()
                ? entry.valueOf(setting.get())
                : EtcdFlags.isSwitch(name) ? entry.switchValue() : entry.text();
        if (value.isPresent()) {
            YamlEntry first = seen.putIfAbsent(currentName, entry);
            if (first != null && !first.text().equals(entry.text())) {
                throw YamlFile.setTwice(currentName, first, entry);
            }
            add(name, value.get(), entry.place());
        }
    }

    private static ConfigException unknownKey(String name, YamlEntry entry) {
        Set<String> known = new TreeSet<>(EtcdFlags.names());
        known.addAll(Setting.keys());
        known.addAll(SECTIONS.keySet());
        return new ConfigException(entry.place() + ": unknown key '" + name + "'" + OddCharacter.hint(name)
                + NearestName.of(name, known)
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
        } else if (name.endsWith("warning-unary-request-duration") && !value.matches("0s?")) {
            addDefault(Setting.SLOW_REQUEST, LogSettings.slowRequestMillis(name, given));
        } else {
            return false;
        }
        return true;
    }

    /** Adds a value. An empty value means the default, as in etcd. */
    private void add(String name, String value, String place) {
        if (value.isBlank()) {
            return;
        }
        Optional<Setting> setting = Setting.ofKey(EtcdFlags.currentName(name));
        if (setting.isPresent()) {
            settings.put(setting.get(), value, place);
            return;
        }
        if (addLogFlag(name, new Settings.Given(value, place))) {
            return;
        }
        EtcdFlags.missingFeature(name, value).ifPresent(reason -> {
            throw new ConfigException(place + ": " + name + " '" + value + "' cannot be used: " + reason);
        });
        withoutEffect.add(place.startsWith("environment") ? variable(name) : "--" + name);
    }
}
