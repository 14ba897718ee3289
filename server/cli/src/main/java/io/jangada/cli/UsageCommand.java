package io.jangada.cli;

import com.google.protobuf.ByteString;
import io.jangada.cli.output.MessageJson;
import io.jangada.cli.output.UsageTable;
import io.jangada.etcd.admin.UsageRequest;
import io.jangada.etcd.admin.UsageResponse;
import io.jangada.kv.UsageQuery;
import io.jangada.kv.model.Bytes;
import io.jangada.server.command.ExitCode;
import io.jangada.server.config.ConfigException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code jangada usage}: prints the space and the writes of the keys by prefix. */
@Command(
        name = "usage",
        description = {
            "Prints keys, bytes, history and write rate for each group of keys with a prefix, the largest first.",
            "%nA group consists of the keys that are equal up to the next separator after PREFIX."
        })
final class UsageCommand extends ClientCommand {
    @Parameters(index = "0", arity = "0..1", paramLabel = "PREFIX", description = "Default: all keys.")
    private String prefix = "";

    @Option(names = "--separator", paramLabel = "CHARACTER", description = "Ends the name of a group (default: /).")
    private String separator = "/";

    @Option(names = "--depth", paramLabel = "N", description = "Separators after PREFIX in a name (default: 1).")
    private int depth = 1;

    @Option(names = "--limit", paramLabel = "N", description = "Groups to print, at most 1000 (default: 20).")
    private int limit = 20;

    @Option(
            names = "--sort",
            paramLabel = "ORDER",
            description = "bytes (including history; the default), keys, history or writes.")
    private UsageQuery.Order order = UsageQuery.Order.BYTES;

    @Override
    public Integer call() {
        UsageResponse usage = adminClient().usage(request());
        if (isJson()) {
            out().println(MessageJson.of(usage));
        } else {
            UsageTable.lines(usage).forEach(out()::println);
        }
        if (usage.getStoppedAt().isEmpty()) {
            return ExitCode.OK;
        }
        notice("The result is incomplete: the time ended at the key '" + UsageTable.textOf(usage.getStoppedAt())
                + "'. Use a longer PREFIX, or raise --timeout and the server's --request-timeout.");
        return ExitCode.FAILED;
    }

    private UsageRequest request() {
        ByteString end = ByteString.copyFromUtf8(separator);
        if (end.size() != 1) {
            throw new ConfigException("Cannot use --separator '" + separator + "': it must be one ASCII character.");
        }
        try {
            UsageQuery query = new UsageQuery(Bytes.of(prefix), end.byteAt(0), depth, limit, order);
            return UsageRequest.newBuilder()
                    .setPrefix(ByteString.copyFromUtf8(prefix))
                    .setSeparator(end)
                    .setDepth(query.depth())
                    .setLimit(query.limit())
                    .setOrder(UsageRequest.Order.valueOf(query.order().name()))
                    .build();
        } catch (IllegalArgumentException e) {
            throw new ConfigException("Cannot measure the usage: " + e.getMessage() + ".");
        }
    }
}
