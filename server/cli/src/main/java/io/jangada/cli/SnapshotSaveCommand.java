package io.jangada.cli;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.jangada.cli.client.BackupStream;
import io.jangada.cli.client.ClientException;
import io.jangada.cli.client.EndpointLoop;
import io.jangada.cli.client.EndpointLoop.Retry;
import io.jangada.cli.output.BackupReport;
import io.jangada.cli.output.BackupTarget;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.RangeResponse;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.command.ExitCode;
import io.jangada.server.data.BackupFile;
import io.jangada.server.data.BackupInfo;
import io.jangada.server.etcdfile.Progress;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code jangada snapshot save}: saves a backup from the first server that can provide one. */
@Command(
        name = "save",
        sortOptions = false,
        description = {
            "Saves the state of a running cluster in FILE, with its history since the last compaction.",
            "%nThe backup contains every write that was acknowledged before the command started. The file is"
                    + " named FILE.part until the backup is complete, verified and synced to the disk.%n"
        },
        exitCodeList = {
            "0:the backup is complete and on the disk",
            "1:there is no backup: the cluster rejected the request, or the transfer broke off",
            "2:the command line is wrong",
            "3:no server can be reached"
        })
final class SnapshotSaveCommand extends ClientCommand {
    /** All members would reject the same user, but each can have another problem. */
    private static final Set<Status.Code> OF_ONE_SERVER =
            EnumSet.complementOf(EnumSet.of(Status.Code.INVALID_ARGUMENT, Status.Code.PERMISSION_DENIED));

    @Parameters(paramLabel = "FILE", description = "The file to create, or - for standard output.")
    private Path file = Path.of("");

    @Option(names = "--overwrite", description = "Replace FILE if it exists.")
    private boolean overwrite;

    @Option(
            names = "--serializable",
            description = "Save the state of one server. Works without a majority, but may be outdated.")
    private boolean serializable;

    @Override
    public Integer call() {
        PrintWriter report = BackupTarget.reportWriter(file, out(), err());
        BackupInfo info = save(endpoint());
        if (isJson()) {
            report.println(BackupReport.json(info));
        } else {
            report.println("Saved revision " + info.header().revision() + " with "
                    + info.state().keys() + " keys, " + info.fileBytes() + " bytes, in "
                    + BackupTarget.outputName(file));
        }
        return ExitCode.OK;
    }

    private BackupInfo save(ServerEndpoint endpoint) {
        try {
            return new BackupFile(file, Progress.NONE, System.out).save(() -> BackupStream.open(endpoint), overwrite);
        } catch (IOException e) {
            throw new ClientException(ClientException.Kind.FAILED, String.valueOf(e.getMessage()));
        }
    }

    /** Returns the first server that answers a read. A linearizable read proves that it has applied earlier writes. */
    private ServerEndpoint endpoint() {
        String remedy = ". If the majority is lost, use --serializable to save the state of one member.";
        return new EndpointLoop(endpoints()).first(new Retry(OF_ONE_SERVER, serializable ? "" : remedy), endpoint -> {
            RangeResponse _ = endpoint.kv()
                    .range(RangeRequest.newBuilder()
                            .setKey(ByteString.copyFrom(new byte[1]))
                            .setSerializable(serializable)
                            .build());
            return endpoint;
        });
    }
}
