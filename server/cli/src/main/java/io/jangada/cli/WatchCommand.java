package io.jangada.cli;

import io.jangada.cli.client.KeyWatch;
import io.jangada.cli.output.MessageJson;
import io.jangada.cli.output.StandardOutput;
import io.jangada.etcd.mvcc.Event;
import io.jangada.etcd.mvcc.KeyValue;
import io.jangada.etcd.rpc.WatchCreateRequest;
import io.jangada.etcd.rpc.WatchResponse;
import io.jangada.server.command.ExitCode;
import io.jangada.server.config.ConfigException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code jangada watch}: prints changes of keys. */
@Command(
        name = "watch",
        description = {
            "Prints the changes of a key or a range until Ctrl-C.",
            "%nPrints PUT or DELETE, the key and the value on separate lines. The value of a deleted key is empty. If a"
                    + " server fails, the watch continues with the next endpoint and misses no change.%n"
        })
final class WatchCommand extends ClientCommand {
    @Mixin
    private KeyOptions range = new KeyOptions();

    @Option(
            names = "--rev",
            paramLabel = "REVISION",
            description = "Start with the changes of this revision. Default: the next change.")
    private long revision;

    @Option(names = "--prev-kv", description = "Print the previous key and value before the new ones.")
    private boolean prevKv;

    @Override
    public Integer call() {
        if (revision < 0) {
            throw new ConfigException("Cannot use --rev " + revision + ": it must be at least 1.");
        }
        WatchCreateRequest request = WatchCreateRequest.newBuilder()
                .setKey(range.begin())
                .setRangeEnd(range.end())
                .setStartRevision(revision)
                .setPrevKv(prevKv)
                .build();
        new KeyWatch(streamClient(), request).run(this::print);
        return ExitCode.OK;
    }

    /** Prints the changes. Returns false if the reader of the output has closed it. */
    private boolean print(WatchResponse response) {
        if (isJson()) {
            out().println(MessageJson.of(response));
            return !out().checkError();
        }
        for (Event event : response.getEventsList()) {
            out().println(event.getType());
            if (event.hasPrevKv()) {
                print(event.getPrevKv());
            }
            print(event.getKv());
        }
        return !out().checkError();
    }

    private void print(KeyValue kv) {
        StandardOutput.printKey(out(), kv.getKey());
        StandardOutput.printValue(out(), kv.getValue());
    }
}
