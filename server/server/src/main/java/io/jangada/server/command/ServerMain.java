package io.jangada.server.command;

import io.jangada.server.net.NameCache;
import io.jangada.server.observe.OutputQueue;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintWriter;
import picocli.CommandLine;

/** The main class of the server: {@code jangada server}, without the word {@code server}. */
public final class ServerMain {
    private ServerMain() {}

    public static void main(String[] args) {
        prepare();
        runAndExit(commandLine(), args);
    }

    /** Runs a server command. Its own output bypasses the queue of {@link System#out}, which hides failed writes. */
    static void runAndExit(CommandLine line, String... args) {
        line.setOut(new PrintWriter(new FileOutputStream(FileDescriptor.out), true, CommandRunner.terminalCharset()));
        CommandRunner.runAndExit(line, args);
    }

    /** Configures the JVM for a server. Call this before any library is used. */
    public static void prepare() {
        System.setOut(OutputQueue.ofProcess("stdout").before(System.out, CommandRunner.terminalCharset()));
        System.setErr(OutputQueue.ofProcess("stderr").before(System.err, CommandRunner.terminalCharset()));
        Runtime.getRuntime().addShutdownHook(new Thread(OutputQueue::flushAll, "jangada-flush"));
        // Logback reads the property when the first logger is created. Client commands do not set it and log errors
        // only.
        System.setProperty("jangada.log.level", "INFO");
        LibraryDefaults.set();
        NameCache.shorten();
    }

    static CommandLine commandLine() {
        return CommandRunner.configure(ServerCommand.commandLine()).setCommandName("jangada server");
    }
}
