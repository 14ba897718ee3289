package io.jangada.cli.backup;

import picocli.CommandLine.Option;

/** The options with which etcdutl raises the revision. They have no effect, because a cluster raises its own. */
public final class EtcdutlOptions {
    @Option(names = "--bump-revision", paramLabel = "COUNT", hidden = true)
    private long amount;

    @Option(names = "--mark-compacted", hidden = true)
    private boolean marksCompacted;

    boolean isGiven() {
        return amount != 0 || marksCompacted;
    }
}
