package io.jangada.cli;

import com.google.protobuf.ByteString;
import io.jangada.cli.client.ClientException;
import io.jangada.cli.client.OwnerProcess;
import io.jangada.cli.client.Ownership;
import io.jangada.cli.output.MessageJson;
import io.jangada.cli.output.StandardOutput;
import io.jangada.etcd.lock.LockGrpc;
import io.jangada.etcd.lock.LockRequest;
import io.jangada.etcd.lock.LockResponse;
import io.jangada.server.command.ExitCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Stack;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;

/** {@code jangada lock}: owns a lock while a command runs, or until Ctrl-C. */
@Command(
        name = "lock",
        description = {
            "Waits for a lock and runs COMMAND while it holds the lock. Without COMMAND, prints the key of the lock and"
                    + " holds it until Ctrl-C.",
            "%nPut options before COMMAND. Its environment has ETCD_LOCK_KEY and ETCD_LOCK_REV. If no renewal"
                    + " succeeds for two thirds of --ttl, COMMAND and its children get SIGTERM, and SIGKILL before the"
                    + " lease can end.%n"
        },
        exitCodeList = {
            "0:without COMMAND: a signal released the lock",
            "1:the lock was not acquired, or it was lost",
            "2:the command line is wrong",
            "3:no server can be reached",
            "N:the exit code of COMMAND"
        })
final class LockCommand extends OwnerCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the lock.")
    private String name = "";

    @Parameters(
            index = "1..*",
            arity = "0..*",
            paramLabel = "COMMAND",
            parameterConsumer = AllArguments.class,
            description = "The command with its arguments.")
    private List<String> command = List.of();

    @Override
    public Integer call() throws InterruptedException {
        if (command.isEmpty()) {
            return holdUntilSignal(name, this::acquireAndPrint);
        }
        try (Ownership lock = ownership()) {
            OwnerProcess process = OwnerProcess.of(lock);
            try {
                return process.run(commandUnder(acquire(lock)))
                        .orElseThrow(() -> lost(name, " The command was stopped."));
            } catch (ClientException e) {
                if (lock.isClosed()) {
                    // A signal has ended the wait, and determines the exit code.
                    return ExitCode.FAILED;
                }
                throw e;
            }
        }
    }

    private ProcessBuilder commandUnder(LockResponse held) {
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        Map<String, String> environment = builder.environment();
        environment.put("ETCD_LOCK_KEY", held.getKey().toStringUtf8());
        environment.put("ETCD_LOCK_REV", Long.toString(held.getHeader().getRevision()));
        return builder;
    }

    private void acquireAndPrint(Ownership lock) {
        LockResponse held = acquire(lock);
        if (isJson()) {
            out().println(MessageJson.of(held));
        } else {
            StandardOutput.printKey(out(), held.getKey());
        }
    }

    private LockResponse acquire(Ownership lock) {
        return lock.acquire(
                LockGrpc.getLockMethod(),
                lease -> LockRequest.newBuilder()
                        .setName(ByteString.copyFromUtf8(name))
                        .setLease(lease)
                        .build());
    }

    /** Takes all remaining arguments, so that options of the command are not options of {@code jangada lock}. */
    static final class AllArguments implements IParameterConsumer {
        @Override
        public void consumeParameters(Stack<String> arguments, ArgSpec parameter, CommandSpec command) {
            List<String> all = new ArrayList<>();
            while (!arguments.isEmpty()) {
                all.add(arguments.pop());
            }
            parameter.setValue(all);
        }
    }
}
