package io.jangada.server.command;

import io.jangada.server.config.ApiVersion;
import io.jangada.server.config.ProductVersion;
import io.jangada.server.config.Setting;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** {@code etcd}: runs one server that is configured like etcd. */
@Command(
        name = "etcd",
        sortOptions = false,
        abbreviateSynopsis = true,
        description = {
            "Runs a Jangada server with the flags of etcd, until SIGTERM or SIGINT.",
            "%nEach flag is also an environment variable (ETCD_DATA_DIR for --data-dir) and a key of the file in"
                    + " --config-file. The log names the other flags of etcd that have no effect here.%n"
        })
final class EtcdCommand implements Callable<Integer> {
    private final Map<String, String> environment;

    @CommandLine.Option(names = "--check", description = ServerProcess.CHECK)
    private boolean check;

    @CommandLine.Spec
    private CommandSpec spec = CommandSpec.create();

    private EtcdCommand(Map<String, String> environment) {
        this.environment = environment;
    }

    /** Returns the command with all flags of etcd and all settings of this server. */
    static CommandLine commandLine(Map<String, String> environment) {
        CommandLine line = new CommandLine(new EtcdCommand(environment));
        // As in Go: the last of several equal flags counts, and '@' and '-abc' have no special meaning.
        line.setOverwrittenOptionsAllowed(true);
        line.setExpandAtFiles(false);
        line.setPosixClusteredShortOptionsAllowed(false);
        line.getCommandSpec()
                .versionProvider(() -> version(line, environment))
                .addOption(OptionSpec.builder("-h", "--h", "-help", "--help")
                        .usageHelp(true)
                        .description("Print this text.")
                        .build())
                .addOption(OptionSpec.builder("-version", "--version")
                        .versionHelp(true)
                        .description("Print the version of etcd whose API this server has.")
                        .build());
        addOption(line, EtcdSettings.CONFIG_FILE, "FILE", "YAML file; if given, only its settings count.", false);
        Set<String> others = new TreeSet<>(EtcdFlags.names());
        for (Setting setting : Setting.values()) {
            addOption(line, setting.key(), setting.valueLabel(), setting.description(), false);
            others.remove(setting.key());
        }
        others.forEach(name -> addOption(line, name, "VALUE", "", true));
        for (String name : EtcdSettings.knownNames()) {
            addOption(line, EtcdFlags.EXPERIMENTAL + name, "VALUE", "", true);
        }
        return line;
    }

    /** Returns the output of {@code etcd --version}. Scripts read the third word of the first line. */
    private static String[] version(CommandLine line, Map<String, String> environment) {
        String fallback = environment.getOrDefault("ETCD_REPORTED_ETCD_VERSION", ApiVersion.DEFAULT.server());
        return new String[] {
            "etcd Version: " + line.getParseResult().matchedOptionValue(Setting.REPORTED_ETCD_VERSION.flag(), fallback),
            "Git SHA: none, this is Jangada " + ProductVersion.CURRENT,
            "Go Version: none, Java " + Runtime.version(),
            "Go OS/Arch: " + System.getProperty("os.name").toLowerCase(Locale.ROOT) + "/"
                    + System.getProperty("os.arch")
        };
    }

    private static void addOption(CommandLine line, String name, String label, String description, boolean hidden) {
        OptionSpec.Builder option = OptionSpec.builder("--" + name, "-" + name)
                .type(String.class)
                .paramLabel(label)
                .description(description)
                .hidden(hidden);
        if (EtcdSettings.isSwitch(EtcdFlags.currentName(name))) {
            option.arity("0..1").fallbackValue("true");
        }
        line.getCommandSpec().addOption(option.build());
    }

    @Override
    public Integer call() throws InterruptedException {
        if (check) {
            return ServerProcess.check(
                    EtcdSettings.read(flags(), environment, log -> {}),
                    spec.commandLine().getOut());
        }
        return configure().run(() -> {});
    }

    ServerProcess configure() {
        return ServerProcess.configureLikeEtcd(flags(), environment);
    }

    private Map<String, String> flags() {
        Map<String, String> flags = new LinkedHashMap<>();
        for (OptionSpec option : spec.commandLine().getParseResult().matchedOptionsSet()) {
            Object given = option.getValue();
            if (given instanceof String value) {
                flags.put(option.longestName().substring(2), value);
            }
        }
        return flags;
    }
}
