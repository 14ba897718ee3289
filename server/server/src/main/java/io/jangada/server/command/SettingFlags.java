package io.jangada.server.command;

import io.jangada.server.config.Setting;
import io.jangada.server.config.Settings;
import java.util.Collection;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** Command line flags for the settings of a server. */
public final class SettingFlags {
    private SettingFlags() {}

    /** Adds a flag for each setting. The help text of the command lists only the settings in {@code listed}. */
    public static CommandLine addTo(CommandLine command, Collection<Setting> listed) {
        for (Setting setting : Setting.values()) {
            command.getCommandSpec()
                    .addOption(OptionSpec.builder(setting.flag())
                            .paramLabel(setting.valueLabel())
                            .type(String.class)
                            .arity(setting.isSwitch() ? "0..1" : "1")
                            .fallbackValue(setting.isSwitch() ? "true" : "")
                            .hidden(!listed.contains(setting))
                            .description(setting.description() + " Default: "
                                    + (setting.defaultText().isEmpty() ? "not set" : setting.defaultText()))
                            .build());
        }
        return command;
    }

    /** Returns the settings that were given as flags. */
    public static Settings of(CommandLine command) {
        CommandLine.ParseResult parsed = command.getParseResult();
        Settings flags = new Settings();
        for (Setting setting : Setting.values()) {
            if (parsed.hasMatchedOption(setting.flag())) {
                flags.put(setting, parsed.matchedOptionValue(setting.flag(), ""), "flag " + setting.flag());
            }
        }
        return flags;
    }
}
