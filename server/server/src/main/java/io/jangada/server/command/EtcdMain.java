package io.jangada.server.command;

import java.util.Map;
import picocli.CommandLine;

/** The main class of the program {@code etcd}. */
public final class EtcdMain {
    private EtcdMain() {}

    public static void main(String[] args) {
        ServerMain.prepare();
        ServerMain.runAndExit(commandLine(System.getenv()), args);
    }

    static CommandLine commandLine(Map<String, String> environment) {
        return CommandRunner.configure(EtcdCommand.commandLine(environment));
    }
}
