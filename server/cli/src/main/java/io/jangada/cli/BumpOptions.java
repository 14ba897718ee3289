package io.jangada.cli;

import io.jangada.server.config.ConfigException;
import io.jangada.server.data.RevisionBump;
import picocli.CommandLine.Option;

/** The options of etcdutl that raise the revision, for commands that can lose the newest writes. */
final class BumpOptions {
    /** The warning for a command that was run without these options. */
    static final String WARNING =
            "If a client has seen a later revision, its watch can miss changes: the server detects it only until the"
                    + " cluster reaches that revision again. To end all such watches, ";

    /** The data does not show whether another cluster has already started from it. */
    static final String REPETITION =
            " If clients have used a cluster that was restored or recovered after this state, add its amount to"
                    + " --bump-revision. Otherwise their watches can miss changes.";

    static final String EXAMPLE = "--bump-revision 1000000000 --mark-compacted";

    @Option(
            names = "--bump-revision",
            paramLabel = "COUNT",
            description = "Add this to the revision. It must exceed the number of lost revisions; 1000000000 is usual."
                    + " Add the amounts of earlier attempts. Needs --mark-compacted.")
    private long amount;

    @Option(
            names = "--mark-compacted",
            description = "Compact at the raised revision, so that all watches from the past end with an error."
                    + " Needs --bump-revision.")
    private boolean markCompacted;

    RevisionBump bump() {
        if (amount < 0 || amount > RevisionBump.MAX_AMOUNT) {
            throw new ConfigException(
                    "--bump-revision is " + amount + ", but must be from 1 to " + RevisionBump.MAX_AMOUNT);
        }
        if (markCompacted != (amount > 0)) {
            throw new ConfigException("--bump-revision and --mark-compacted need each other: with only one of them,"
                    + " a watch can miss changes. Use both, for example " + EXAMPLE);
        }
        return new RevisionBump(amount);
    }
}
