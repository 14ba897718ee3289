package io.jangada.cli;

import io.jangada.cli.output.JsonOutput;
import io.jangada.cli.output.StandardOutput;
import io.jangada.etcd.mvcc.KeyValue;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.RangeResponse;
import io.jangada.etcd.rpc.RequestOp;
import io.jangada.etcd.rpc.ResponseOp;
import io.jangada.server.command.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code jangada get}: reads a key or a range. */
@Command(
        name = "get",
        description =
                "Reads a key or a range. Prints each key and each value on a separate line, and nothing for a missing"
                        + " key.")
final class GetCommand extends ClientCommand implements TxnCommand.Operation {
    @Mixin
    private KeyOptions range = new KeyOptions();

    @Option(names = "--limit", paramLabel = "N", description = "Read at most N keys.")
    private long limit;

    @Option(names = "--rev", paramLabel = "REVISION", description = "Read the state at this revision.")
    private long revision;

    @Option(
            names = "--serializable",
            description = "Read the state of one server. Works without a majority, but may be outdated.")
    private boolean serializable;

    @Option(names = "--keys-only", description = "Print only keys.")
    private boolean keysOnly;

    @Option(names = "--count-only", description = "Print only the number of keys.")
    private boolean countOnly;

    @Option(names = "--print-value-only", description = "Print only values.")
    private boolean valueOnly;

    @Override
    public RequestOp request() {
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(range.begin())
                .setRangeEnd(range.end())
                .setLimit(limit)
                .setRevision(revision)
                .setSerializable(serializable)
                .setKeysOnly(keysOnly)
                .setCountOnly(countOnly)
                .build();
        return RequestOp.newBuilder().setRequestRange(request).build();
    }

    @Override
    public Integer call() {
        print(clusterClient().range(request().getRequestRange()));
        return ExitCode.OK;
    }

    @Override
    public void print(ResponseOp response) {
        print(response.getResponseRange());
    }

    private void print(RangeResponse response) {
        if (isJson()) {
            out().println(JsonOutput.of(response));
        } else if (countOnly) {
            out().println(response.getCount());
        } else {
            for (KeyValue kv : response.getKvsList()) {
                if (!valueOnly) {
                    StandardOutput.printKey(out(), kv.getKey());
                }
                if (!keysOnly) {
                    StandardOutput.printValue(out(), kv.getValue());
                }
            }
        }
    }
}
