package io.jangada.server.console;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How the console reaches {@code jangada dev}, which stops, pauses and starts its nodes. A node gets it in an
 * environment variable, because other users of the machine can read the flags of a process.
 *
 * @param url the address at which {@code jangada dev} accepts commands
 * @param secret the header {@code Authorization} of these commands; a node gives it only to users with all rights
 * @param nodes the client URLs of all nodes
 */
public record DevControl(String url, String secret, List<String> nodes) {
    /** The name of the environment variable. */
    public static final String VARIABLE = "DEV_CLUSTER_OF_JANGADA";

    public DevControl {
        nodes = List.copyOf(nodes);
    }

    /** Returns the control in this environment, or null if {@code jangada dev} has not started this process. */
    public static @Nullable DevControl of(Map<String, String> environment) {
        List<String> words = List.of(environment.getOrDefault(VARIABLE, "").split(" ", -1));
        return words.size() < 3 ? null : new DevControl(words.get(0), words.get(1), words.subList(2, words.size()));
    }

    /** Returns the value of the environment variable. */
    public String text() {
        return url + " " + secret + " " + String.join(" ", nodes);
    }

    /** Returns whether a page of this origin is the console of one of the nodes. */
    public boolean isConsole(String origin) {
        List<String> origins = new ArrayList<>(nodes);
        nodes.forEach(node -> origins.add(node.replace("//127.0.0.1:", "//localhost:")));
        return origins.contains(origin);
    }

    /** Does not contain the secret. */
    @Override
    public String toString() {
        return "DevControl[url=" + url + "]";
    }
}
