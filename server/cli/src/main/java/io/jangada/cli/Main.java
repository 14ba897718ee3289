package io.jangada.cli;

import com.google.protobuf.ByteString;
import io.jangada.cli.client.ClientException;
import io.jangada.cli.client.ErrorAdvice;
import io.jangada.cli.dev.DevCommand;
import io.jangada.cli.group.GroupCommand;
import io.jangada.cli.group.HostCommand;
import io.jangada.cli.group.ObjectCommand;
import io.jangada.cli.output.LazyLogging;
import io.jangada.cli.output.StandardOutput;
import io.jangada.server.command.CommandRunner;
import io.jangada.server.command.ExitCode;
import io.jangada.server.command.LibraryDefaults;
import io.jangada.server.command.ServerCommand;
import io.jangada.server.command.ServerMain;
import java.io.PrintWriter;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import picocli.CommandLine;

/** The main class of {@code jangada COMMAND ...}. */
public final class Main {
    private static final String SERVER = "server";
    private static final String COMPLETION = "completion";

    /** Commands with keys, values or passwords as arguments. There, {@code @home} is text and not a file name. */
    private static final Set<String> KEY_COMMANDS =
            Set.of("put", "get", "del", "watch", "lock", "elect", "usage", "user", "role", "backup", "object");

    /** Commands that use the transport of the library, which detects dead connections sooner with epoll. */
    private static final Set<String> PEER_PORT_COMMANDS = Set.of("group", "host", "object");

    private Main() {}

    public static void main(String[] args) {
        if (args.length > 0 && args[0].equals(SERVER)) {
            ServerMain.main(Arrays.copyOfRange(args, 1, args.length));
            return;
        }
        if (args.length > 0 && args[0].equals("lab")) {
            System.err.println("jangada: This installation has no labs. Run './jangada lab' in the source tree.");
            System.exit(ExitCode.USAGE);
        }
        if (args.length > 0 && args[0].equals(PodCommand.NAME)) {
            ServerMain.prepare();
        } else if (args.length > 0 && commands().containsKey(args[0])) {
            prepareCommand(args[0]);
        } else {
            // An @file can contain any command, including a server.
            LibraryDefaults.set();
        }
        CommandRunner.runAndExit(forTerminal(args), args);
    }

    /** Configures the JVM for a command that runs no server. Call this before any library is used. */
    static void prepareCommand(String name) {
        LazyLogging.select();
        LibraryDefaults.set();
        if (!PEER_PORT_COMMANDS.contains(name)) {
            // Otherwise, gRPC unpacks and loads the native transport of Netty.
            System.getProperties().putIfAbsent("io.netty.transport.noNative", "true");
        }
    }

    /** Returns the parser for these arguments, with the standard output of this process. */
    static CommandLine forTerminal(String... args) {
        return configureAtFiles(commandLine(args), args)
                .setOut(new StandardOutput(System.out, CommandRunner.terminalCharset(), StandardOutput.isTerminal()));
    }

    /** Runs one command in this JVM and returns its exit code. */
    public static int run(PrintWriter out, PrintWriter err, String... args) {
        CommandLine line = configureAtFiles(commandLine(args), args);
        line.setOut(out);
        line.setErr(err);
        return CommandRunner.run(line, args);
    }

    /** Turns the expansion of {@code @file} arguments on or off for the command in {@code args}. */
    static CommandLine configureAtFiles(CommandLine line, String... args) {
        return line.setExpandAtFiles(args.length == 0 || !KEY_COMMANDS.contains(args[0]));
    }

    private static Map<String, Supplier<Object>> commands() {
        Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
        commands.put("dev", DevCommand::new);
        commands.put(SERVER, ServerCommand::commandLine);
        commands.put(PodCommand.NAME, PodCommand::new);
        commands.put("put", PutCommand::new);
        commands.put("get", GetCommand::new);
        commands.put("del", DelCommand::new);
        commands.put("txn", TxnCommand::new);
        commands.put("watch", WatchCommand::new);
        commands.put("lease", LeaseCommand::commandLine);
        commands.put("lock", LockCommand::new);
        commands.put("elect", ElectCommand::new);
        commands.put("status", StatusCommand::new);
        commands.put("usage", UsageCommand::new);
        commands.put("alarm", AlarmCommand::commandLine);
        commands.put("compact", CompactCommand::new);
        commands.put("defrag", DefragCommand::new);
        commands.put("user", UserCommand::commandLine);
        commands.put("role", RoleCommand::commandLine);
        commands.put("auth", AuthCommand::commandLine);
        commands.put("member", MemberCommand::commandLine);
        commands.put("transfer", TransferCommand::new);
        commands.put("recover", RecoverCommand::new);
        commands.put("snapshot", SnapshotCommand::commandLine);
        commands.put("backup", BackupCommand::commandLine);
        commands.put("log", LogCommand::new);
        commands.put("group", GroupCommand::commandLine);
        commands.put("host", HostCommand::commandLine);
        commands.put("object", ObjectCommand::new);
        commands.put("certs", CertsCommand::new);
        commands.put("secret", SecretCommand::new);
        commands.put(
                "bench",
                () -> new CommandLine(new BenchCommand())
                        .addSubcommand("put", new BenchPutCommand())
                        .addSubcommand("watch", new BenchWatchCommand()));
        commands.put(COMPLETION, CompletionCommand::new);
        return commands;
    }

    /** Returns the parser for these arguments. It omits the other commands, which would take most of the start. */
    static CommandLine commandLine(String... args) {
        Map<String, Supplier<Object>> commands = commands();
        if (args.length > 0 && commands.containsKey(args[0]) && !args[0].equals(COMPLETION)) {
            commands.keySet().retainAll(Set.of(args[0]));
        }
        CommandLine line = new CommandLine(new RootCommand());
        commands.forEach((name, command) -> line.addSubcommand(name, command.get()));
        line.registerConverter(ByteString.class, ByteString::copyFromUtf8);
        CommandRunner.configure(line);
        return line.setExecutionExceptionHandler((failure, command, parsed) -> report(failure, command));
    }

    private static int report(Exception failure, CommandLine command) {
        if (failure instanceof ClientException failed) {
            command.getErr().println("jangada: " + failed.getMessage());
            ErrorAdvice.of(String.valueOf(failed.getMessage())).lines().forEach(command.getErr()::println);
            return failed.kind() == ClientException.Kind.UNREACHABLE ? ExitCode.UNREACHABLE : ExitCode.FAILED;
        }
        return CommandRunner.report(failure, command);
    }
}
