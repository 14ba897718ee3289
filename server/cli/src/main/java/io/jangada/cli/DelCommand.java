package io.jangada.cli;

import io.jangada.cli.output.JsonOutput;
import io.jangada.cli.output.StandardOutput;
import io.jangada.etcd.mvcc.KeyValue;
import io.jangada.etcd.rpc.DeleteRangeRequest;
import io.jangada.etcd.rpc.DeleteRangeResponse;
import io.jangada.etcd.rpc.RequestOp;
import io.jangada.etcd.rpc.ResponseOp;
import io.jangada.server.command.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code jangada del}: deletes a key or a range. */
@Command(name = "del", description = "Deletes a key or a range, and prints the number of deleted keys.")
final class DelCommand extends ClientCommand implements TxnCommand.Operation {
    @Mixin
    private KeyOptions range = new KeyOptions();

    @Option(names = "--prev-kv", description = "Print the deleted keys and values.")
    private boolean prevKv;

    @Override
    public RequestOp request() {
        DeleteRangeRequest request = DeleteRangeRequest.newBuilder()
                .setKey(range.begin())
                .setRangeEnd(range.end())
                .setPrevKv(prevKv)
                .build();
        return RequestOp.newBuilder().setRequestDeleteRange(request).build();
    }

    @Override
    public Integer call() {
        print(clusterClient().delete(request().getRequestDeleteRange()));
        return ExitCode.OK;
    }

    @Override
    public void print(ResponseOp response) {
        print(response.getResponseDeleteRange());
    }

    private void print(DeleteRangeResponse response) {
        if (isJson()) {
            out().println(JsonOutput.of(response));
            return;
        }
        out().println(response.getDeleted());
        for (KeyValue kv : response.getPrevKvsList()) {
            StandardOutput.printKey(out(), kv.getKey());
            StandardOutput.printValue(out(), kv.getValue());
        }
    }
}
