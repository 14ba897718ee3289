package io.jangada.cli;

import com.google.protobuf.ByteString;
import io.jangada.cli.client.Ownership;
import io.jangada.cli.output.MessageJson;
import io.jangada.cli.output.StandardOutput;
import io.jangada.etcd.election.CampaignRequest;
import io.jangada.etcd.election.CampaignResponse;
import io.jangada.etcd.election.ElectionGrpc;
import io.jangada.etcd.election.LeaderRequest;
import io.jangada.etcd.election.LeaderResponse;
import io.jangada.server.command.ExitCode;
import io.jangada.server.config.ConfigException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code jangada elect}: takes part in an election between clients, or observes it. */
@Command(
        name = "elect",
        description = {
            "Waits until this client is the leader of an election, and remains the leader until Ctrl-C.",
            "%nPrints the key and the value of the leader.%n"
        },
        exitCodeList = {
            "0:a signal ended the leadership",
            "1:this client did not become the leader, or lost the leadership",
            "2:the command line is wrong",
            "3:no server can be reached"
        })
final class ElectCommand extends OwnerCommand {
    private static final int VALUE_POSITION = 1;

    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the election.")
    private String name = "";

    @Parameters(
            index = "1",
            paramLabel = "VALUE",
            arity = "0..1",
            description = "The value that observers receive if this client is the leader.")
    private String value = "";

    @Option(
            names = {"-l", "--listen"},
            description = "Print each new leader, and do not take part.")
    private boolean listen;

    private LeaderResponse last = LeaderResponse.getDefaultInstance();

    @Override
    public Integer call() throws InterruptedException {
        if (!listen) {
            return holdUntilSignal(name, this::campaign);
        }
        if (isGiven(VALUE_POSITION)) {
            throw new ConfigException("VALUE and --listen exclude each other. Give only one of them.");
        }
        LeaderRequest request = LeaderRequest.newBuilder()
                .setName(ByteString.copyFromUtf8(name))
                .build();
        streamClient().receive(ElectionGrpc.getObserveMethod(), () -> request, this::observe);
        return ExitCode.OK;
    }

    private void campaign(Ownership leadership) {
        CampaignResponse won = leadership.acquire(
                ElectionGrpc.getCampaignMethod(),
                lease -> CampaignRequest.newBuilder()
                        .setName(ByteString.copyFromUtf8(name))
                        .setLease(lease)
                        .setValue(ByteString.copyFromUtf8(value))
                        .build());
        if (isJson()) {
            out().println(MessageJson.of(won));
        } else {
            print(won.getLeader().getKey(), ByteString.copyFromUtf8(value));
        }
    }

    /** Prints a leader. After a lost connection, the next server may send the same one again, or an earlier one. */
    private boolean observe(LeaderResponse leader) {
        boolean known = leader.getKv().equals(last.getKv())
                || leader.getHeader().getRevision() < last.getHeader().getRevision();
        if (!known) {
            last = leader;
            if (isJson()) {
                out().println(MessageJson.of(leader));
            } else {
                print(leader.getKv().getKey(), leader.getKv().getValue());
            }
        }
        return !out().checkError();
    }

    private void print(ByteString key, ByteString printed) {
        StandardOutput.printKey(out(), key);
        StandardOutput.printValue(out(), printed);
    }
}
