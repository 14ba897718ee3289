package io.jangada.backup.format;

import io.jangada.backup.store.ObjectContent;
import io.jangada.backup.store.ObjectStore;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;

/** The records of the timelines that an operator has deleted. They distinguish a deletion from a loss. */
public final class PrunedTimelines {
    private static final String FOLDER = "pruned/";

    private PrunedTimelines() {}

    public static void add(ObjectStore store, String timeline) throws IOException {
        store.create(FOLDER + timeline, ObjectContent.EMPTY);
    }

    public static Set<String> list(ObjectStore store) throws IOException {
        Set<String> all = new HashSet<>();
        store.list(FOLDER, "", (name, bytes) -> {
            all.add(name);
            return true;
        });
        return all;
    }

    /** Returns a sentence that reports a missing timeline without a record, and names the remedy. */
    public static String describeLoss(String timeline) {
        return "the timeline " + timeline + " is missing. Put its folder back, or accept the loss with"
                + " 'jangada backup prune URL --timeline " + timeline + " --yes'";
    }
}
