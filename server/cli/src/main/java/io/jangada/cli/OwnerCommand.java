package io.jangada.cli;

import io.jangada.cli.client.ClientException;
import io.jangada.cli.client.Ownership;
import io.jangada.server.command.ExitCode;
import io.jangada.server.command.ProcessExit;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/** A command that owns a lock or the leadership of an election. */
abstract class OwnerCommand extends ClientCommand {
    @Option(
            names = "--ttl",
            paramLabel = "SECONDS",
            defaultValue = "10",
            description =
                    "Seconds until another client can take over if this process dies (default: ${DEFAULT-VALUE}).")
    private long ttlSeconds;

    final Ownership ownership() {
        requireAtLeastOne("--ttl", ttlSeconds);
        return new Ownership(endpoints(), ttlSeconds, this::notice);
    }

    /** Keeps what the action acquires until a signal ends the process, which then exits with code 0. */
    final int holdUntilSignal(String name, Consumer<Ownership> acquire) throws InterruptedException {
        ProcessExit exit = new ProcessExit();
        try (Ownership ownership = ownership()) {
            exit.onSignal(ownership::close);
            try {
                acquire.accept(ownership);
                out().flush();
                ownership.awaitLoss();
                throw lost(name, "");
            } catch (ClientException e) {
                if (ownership.isClosed()) {
                    return ExitCode.OK;
                }
                throw e;
            }
        } finally {
            exit.request(ExitCode.FAILED);
        }
    }

    static ClientException lost(String name, String consequence) {
        return new ClientException(
                ClientException.Kind.FAILED,
                "Lost '" + name + "': its lease was revoked, or could not be renewed in time. Another client can own it"
                        + " soon. Check the servers, or raise --ttl." + consequence);
    }
}
