package io.jangada.server.config;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads settings from environment variables that start with {@code JANGADA_}.
 *
 * <p>Kubernetes and Docker describe each service in variables that start with its name. The variables of a service
 * called {@code jangada} or {@code jangada-…} are ignored. So are other unknown variables, which images set, unless
 * they resemble a setting.
 */
public final class EnvironmentSource {
    private static final Logger LOG = LoggerFactory.getLogger(EnvironmentSource.class);
    private static final String PREFIX = "JANGADA_";

    /** Variables of the start script and of the client commands. */
    private static final Set<String> OTHERS = Set.of(
            "JANGADA_ARGUMENTS",
            "JANGADA_JAVA",
            "JANGADA_JAVA_OPTS",
            "JANGADA_MEMORY",
            "JANGADA_MVN",
            "JANGADA_RETRY_EXIT_CODE",
            "JANGADA_STARTED_FILE",
            "JANGADA_ENDPOINTS",
            "JANGADA_CACERT",
            "JANGADA_CERT",
            "JANGADA_KEY",
            "JANGADA_HOME",
            "JANGADA_USER",
            "JANGADA_PASSWORD");

    private static final Pattern SERVICE_ADDRESS =
            Pattern.compile("JANGADA_(\\w+_)?(SERVICE_HOST|SERVICE_PORT(_\\w+)?|PORT_\\d+_(TCP|UDP|SCTP)(_\\w+)?)");

    private static final Pattern SERVICE_URL = Pattern.compile("(tcp|udp|sctp)://.*");

    private EnvironmentSource() {}

    static Settings read(Map<String, String> environment) {
        Settings settings = new Settings();
        for (Map.Entry<String, String> variable : new TreeMap<>(environment).entrySet()) {
            String name = variable.getKey();
            if (!isForServer(name, variable.getValue())) {
                continue;
            }
            Setting setting = Setting.ofVariable(name).orElse(null);
            if (setting == null) {
                requireNoMisspelling(name);
                continue;
            }
            if (variable.getValue().isBlank()) {
                throw new ConfigException(
                        "the environment variable " + name + " is empty. Set a value, or unset the variable");
            }
            settings.put(setting, variable.getValue(), "environment variable " + name);
        }
        return settings;
    }

    /** Logs the unknown variables that have no effect. */
    public static void logIgnored(Map<String, String> environment) {
        List<String> ignored = environment.entrySet().stream()
                .filter(variable ->
                        isForServer(variable.getKey(), variable.getValue()) && !isSetting(variable.getKey()))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
        if (!ignored.isEmpty()) {
            LOG.info("ignoring environment variables that are not settings: {}", String.join(", ", ignored));
        }
    }

    private static boolean isForServer(String name, String value) {
        return name.startsWith(PREFIX) && !OTHERS.contains(name) && !describesService(name, value);
    }

    private static boolean describesService(String name, String value) {
        return SERVICE_ADDRESS.matcher(name).matches()
                || (name.endsWith("_PORT") && SERVICE_URL.matcher(value).matches());
    }

    /** Returns whether this variable configures a server. */
    public static boolean isSetting(String variable) {
        return Setting.ofVariable(variable).isPresent();
    }

    private static void requireNoMisspelling(String name) {
        if (name.equals("JANGADA_JOIN")) {
            // A server that ignored this variable would bootstrap an empty cluster beside the one that it should join.
            throw new ConfigException("unknown environment variable JANGADA_JOIN. To join a running cluster, replace it"
                    + " by JANGADA_INITIAL_CLUSTER_STATE=existing");
        }
        NearestName.ofVariable(name.substring(PREFIX.length()), Setting.keys()).ifPresent(near -> {
            throw new ConfigException("unknown environment variable " + name + "; did you mean " + PREFIX + near
                    + "? Correct it, or unset it");
        });
    }
}
