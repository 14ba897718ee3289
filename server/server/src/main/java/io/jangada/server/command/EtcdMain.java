package io.jangada.server.command;

import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.util.Map;
import picocli.CommandLine;

/** The main class of the program {@code etcd}. */
public final class EtcdMain {
    private EtcdMain() {}

    public static void main(String[] args) {
        ServerMain.prepare();
        CommandLine line = commandLine(System.getenv());
        line.setOut(new PrintWriter(new OutputStreamWriter(System.out, CommandRunner.terminalCharset()), true));
        CommandRunner.runAndExit(line, args);
    }

    static CommandLine commandLine(Map<String, String> environment) {
        return CommandRunner.configure(EtcdCommand.commandLine(environment));
    }
}
