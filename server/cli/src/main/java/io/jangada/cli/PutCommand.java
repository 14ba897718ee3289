package io.jangada.cli;

import com.google.protobuf.ByteString;
import io.jangada.cli.output.JsonOutput;
import io.jangada.cli.output.StandardOutput;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.PutResponse;
import io.jangada.etcd.rpc.RequestOp;
import io.jangada.etcd.rpc.ResponseOp;
import io.jangada.server.command.ExitCode;
import io.jangada.server.config.ConfigException;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code jangada put}: sets a key. */
@Command(name = "put", description = "Sets a key. Without VALUE, reads the value from standard input.")
final class PutCommand extends ClientCommand implements TxnCommand.Operation {
    private static final int VALUE_POSITION = 1;

    @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
    private ByteString key = ByteString.EMPTY;

    @Parameters(index = "1", paramLabel = "VALUE", arity = "0..1", description = "The value.")
    private ByteString value = ByteString.EMPTY;

    @Option(names = "--prev-kv", description = "Print the previous key and value.")
    private boolean prevKv;

    @Option(names = "--ignore-value", description = "Keep the current value, but give the key a new version.")
    private boolean ignoreValue;

    @Option(
            names = "--lease",
            paramLabel = "ID",
            converter = LeaseId.class,
            description = "Delete the key when this lease ends. Without this option, the key has no lease.")
    private long lease;

    @Override
    public RequestOp request() {
        if (lacksValue()) {
            throw new ConfigException("put needs a VALUE");
        }
        return RequestOp.newBuilder().setRequestPut(request(value)).build();
    }

    private boolean lacksValue() {
        return !isGiven(VALUE_POSITION) && !ignoreValue;
    }

    private PutRequest request(ByteString content) {
        return PutRequest.newBuilder()
                .setKey(key)
                .setValue(content)
                .setLease(lease)
                .setPrevKv(prevKv)
                .setIgnoreValue(ignoreValue)
                .build();
    }

    @Override
    public Integer call() throws IOException {
        PutRequest request = request(lacksValue() ? ByteString.readFrom(System.in) : value);
        print(clusterClient().put(request));
        return ExitCode.OK;
    }

    @Override
    public void print(ResponseOp response) {
        print(response.getResponsePut());
    }

    private void print(PutResponse response) {
        if (isJson()) {
            out().println(JsonOutput.of(response));
        } else {
            out().println("OK");
            if (response.hasPrevKv()) {
                StandardOutput.printKey(out(), response.getPrevKv().getKey());
                StandardOutput.printValue(out(), response.getPrevKv().getValue());
            }
        }
    }
}
