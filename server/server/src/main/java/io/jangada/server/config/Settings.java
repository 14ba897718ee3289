package io.jangada.server.config;

import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/** The given values of settings with their sources. A later source overrides an earlier one. */
public final class Settings {

    /** A value and its source, for messages. */
    public record Given(String value, String place) {}

    private final Map<Setting, Given> given = new EnumMap<>(Setting.class);

    /** Sets a value and replaces one from an earlier source. */
    public void put(Setting setting, String value, String place) {
        given.put(setting, new Given(value, place));
    }

    /** Restores the default of a setting. */
    public void remove(Setting setting) {
        given.remove(setting);
    }

    /** Adds all values of a source that overrides the previous ones. */
    public void putAll(Settings stronger) {
        given.putAll(stronger.given);
    }

    Map<Setting, Given> all() {
        return Map.copyOf(given);
    }

    public Optional<Given> get(Setting setting) {
        return Optional.ofNullable(given.get(setting));
    }
}
