package io.jangada.server.command;

import java.nio.file.Path;
import java.util.Map;

/** Gives the fuzz tests access to the parser of etcd's settings. */
public final class EtcdParser {
    private EtcdParser() {}

    public static void readFile(Path file) {
        EtcdSettings.read(Map.of(EtcdSettings.CONFIG_FILE, file.toString()), Map.of(), _ -> {});
    }

    /** Reads variables, except the one that names a file: a fuzzer must not choose which file is opened. */
    public static void readVariables(Map<String, String> environment) {
        EtcdSettings.read(Map.of(EtcdSettings.CONFIG_FILE, ""), environment, _ -> {});
    }
}
