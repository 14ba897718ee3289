package io.jangada.server.config;

import java.nio.file.Path;

/**
 * Reads settings from a YAML file: one flat mapping from keys to strings, numbers, or lists of strings, which are
 * joined by commas.
 */
final class YamlSource {
    private final YamlFile file;

    YamlSource(Path file) {
        this.file = new YamlFile(file, "--config");
    }

    Settings read() {
        Settings settings = new Settings();
        for (YamlEntry entry : file.entries()) {
            Setting setting = setting(entry);
            if (entry.isEmpty()) {
                throw new ConfigException(entry.place() + ": '" + setting.key() + "' has no value. Set one ("
                        + setting.description() + "), or remove the line");
            }
            entry.valueOf(setting).ifPresent(value -> settings.put(setting, value, entry.place()));
        }
        return settings;
    }

    private static Setting setting(YamlEntry entry) {
        String key = entry.key();
        return Setting.ofKey(key).orElseThrow(() -> {
            String hint = NearestName.of(key, Setting.keys())
                    .map(name -> "; did you mean '" + name + "'?")
                    .orElse(".");
            return new ConfigException(entry.place() + ": unknown key '" + key + "'" + OddCharacter.hint(key) + hint
                    + " Known keys: " + String.join(", ", Setting.keys()));
        });
    }
}
