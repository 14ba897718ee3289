package io.jangada.cli;

import com.google.protobuf.ByteString;
import io.jangada.cli.client.ClientException;
import io.jangada.cli.client.ErrorAdvice;
import io.jangada.cli.dev.DevCommand;
import io.jangada.cli.group.GroupCommand;
import io.jangada.cli.group.HostCommand;
import io.jangada.cli.lab.LabCommand;
import io.jangada.cli.offline.RecoverCommand;
import io.jangada.cli.output.StandardOutput;
import io.jangada.server.command.CommandRunner;
import io.jangada.server.command.ExitCode;
import io.jangada.server.command.LibraryDefaults;
import io.jangada.server.command.ServerCommand;
import io.jangada.server.command.ServerMain;
import java.io.PrintWriter;
import java.util.Arrays;
import java.util.Set;
import picocli.CommandLine;

/** The main class of {@code jangada COMMAND ...}. */
public final class Main {
    private static final String SERVER = "server";

    /** Commands with keys, values or passwords as arguments. There, {@code @home} is text and not a file name. */
    private static final Set<String> KEY_COMMANDS =
            Set.of("put", "get", "del", "watch", "lock", "elect", "usage", "user", "role", "backup");

    private Main() {}

    public static void main(String[] args) {
        if (args.length > 0 && args[0].equals(SERVER)) {
            // The start script runs this class directly, because the class path of a server has no testkit.
            ServerMain.main(Arrays.copyOfRange(args, 1, args.length));
            return;
        }
        if (args.length > 0 && args[0].equals(PodCommand.NAME)) {
            ServerMain.prepare();
        }
        LibraryDefaults.set();
        CommandLine line = configureAtFiles(commandLine(), args);
        line.setOut(new StandardOutput(System.out, CommandRunner.terminalCharset(), StandardOutput.isTerminal()));
        CommandRunner.runAndExit(line, args);
    }

    /** Runs one command in this JVM and returns its exit code. */
    public static int run(PrintWriter out, PrintWriter err, String... args) {
        CommandLine line = configureAtFiles(commandLine(), args);
        line.setOut(out);
        line.setErr(err);
        return CommandRunner.run(line, args);
    }

    /** Turns the expansion of {@code @file} arguments on or off for the command in {@code args}. */
    static CommandLine configureAtFiles(CommandLine line, String... args) {
        return line.setExpandAtFiles(args.length == 0 || !KEY_COMMANDS.contains(args[0]));
    }

    static CommandLine commandLine() {
        return commandLine(new LabCommand());
    }

    static CommandLine commandLine(LabCommand labs) {
        CommandLine line = new CommandLine(new RootCommand());
        line.addSubcommand("dev", new DevCommand());
        line.addSubcommand(SERVER, ServerCommand.commandLine());
        line.addSubcommand(PodCommand.NAME, new PodCommand());
        line.addSubcommand("put", new PutCommand());
        line.addSubcommand("get", new GetCommand());
        line.addSubcommand("del", new DelCommand());
        line.addSubcommand("txn", new TxnCommand());
        line.addSubcommand("watch", new WatchCommand());
        line.addSubcommand("lease", LeaseCommand.commandLine());
        line.addSubcommand("lock", new LockCommand());
        line.addSubcommand("elect", new ElectCommand());
        line.addSubcommand("status", new StatusCommand());
        line.addSubcommand("usage", new UsageCommand());
        line.addSubcommand("alarm", AlarmCommand.commandLine());
        line.addSubcommand("compact", new CompactCommand());
        line.addSubcommand("defrag", new DefragCommand());
        line.addSubcommand("user", UserCommand.commandLine());
        line.addSubcommand("role", RoleCommand.commandLine());
        line.addSubcommand("auth", AuthCommand.commandLine());
        line.addSubcommand("member", MemberCommand.commandLine());
        line.addSubcommand("transfer", new TransferCommand());
        line.addSubcommand("recover", new RecoverCommand());
        line.addSubcommand("snapshot", SnapshotCommand.commandLine());
        line.addSubcommand("backup", BackupCommand.commandLine());
        line.addSubcommand("log", new LogCommand());
        line.addSubcommand("group", GroupCommand.commandLine());
        line.addSubcommand("host", HostCommand.commandLine());
        line.addSubcommand("certs", new CertsCommand());
        line.addSubcommand(
                "bench",
                new CommandLine(new BenchCommand())
                        .addSubcommand("put", new BenchPutCommand())
                        .addSubcommand("watch", new BenchWatchCommand()));
        line.addSubcommand("lab", labs);
        line.addSubcommand("completion", new CompletionCommand());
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
