package io.jangada.cli;

import com.google.protobuf.ByteString;
import io.jangada.cli.output.JsonOutput;
import io.jangada.cli.output.StandardOutput;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.PutResponse;
import io.jangada.server.command.ExitCode;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code jangada put}: sets a key. */
@Command(name = "put", description = "Sets a key. Without VALUE, reads the value from standard input.")
final class PutCommand extends ClientCommand {
    private static final int VALUE_POSITION = 1;

    @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
    private String key = "";

    @Parameters(index = "1", paramLabel = "VALUE", arity = "0..1", description = "The value.")
    private String value = "";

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
    public Integer call() throws IOException {
        PutRequest.Builder request = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setLease(lease)
                .setPrevKv(prevKv)
                .setIgnoreValue(ignoreValue);
        if (isGiven(VALUE_POSITION)) {
            request.setValue(ByteString.copyFromUtf8(value));
        } else if (!ignoreValue) {
            request.setValue(ByteString.readFrom(System.in));
        }
        PutResponse response = clusterClient().put(request.build());
        if (isJson()) {
            out().println(JsonOutput.of(response));
        } else {
            out().println("OK");
            if (response.hasPrevKv()) {
                StandardOutput.printKey(out(), response.getPrevKv().getKey());
                StandardOutput.printValue(out(), response.getPrevKv().getValue());
            }
        }
        return ExitCode.OK;
    }
}
