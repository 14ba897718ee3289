package io.jangada.server.config;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Writes settings as the lines of a YAML file. */
public final class ConfigText {
    private ConfigText() {}

    /** Returns the line for a setting. The value is in quotes if YAML could give it another meaning. */
    public static String line(String key, String value) {
        boolean plain = value.matches("[\\w/]([\\w./:=,+@-]*[\\w/])?") && !value.equalsIgnoreCase("null");
        return key + ": " + (plain ? value : "'" + value.replace("'", "''") + "'");
    }

    /** Returns each setting with its source. Defaults are comments, as is the token, whose value is hidden. */
    public static List<String> effective(ServerConfig config) {
        List<String> lines = new ArrayList<>();
        for (Setting setting : Setting.values()) {
            Settings.Given given = config.given().get(setting);
            if (given == null) {
                lines.add("# " + setting.key() + ": " + defaultOf(setting, config));
            } else if (setting == Setting.INITIAL_CLUSTER_TOKEN) {
                lines.add("# " + setting.key() + ": hidden  # " + given.place());
            } else if (setting == Setting.INSECURE && !OpenPorts.existIn(config)) {
                lines.add("# " + setting.key() + ": not needed without a proxy  # " + given.place());
            } else {
                lines.add(line(setting.key(), given.value().strip()) + "  # " + given.place());
            }
        }
        return lines;
    }

    private static String defaultOf(Setting setting, ServerConfig config) {
        return switch (setting) {
            case DATA_DIR -> config.dataDir().toString();
            case ADVERTISE_CLIENT_URLS ->
                config.advertiseClientUrls().stream().map(HttpUrl::toString).collect(Collectors.joining(","));
            case INITIAL_ADVERTISE_PEER_URLS -> config.advertisePeerUrl().toString();
            case INITIAL_CLUSTER -> config.name() + "=" + config.advertisePeerUrl();
            case INITIAL_CLUSTER_STATE -> config.joins() ? "existing" : "new";
            case CONSOLE -> Boolean.toString(config.security().console().enabled());
            case DISK_RESERVE -> Long.toString(config.storage().reserveBytes());
            default -> setting.defaultText().isEmpty() ? "none" : setting.defaultText();
        };
    }
}
