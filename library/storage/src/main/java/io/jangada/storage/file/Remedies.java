package io.jangada.storage.file;

/** Advice that several error messages give. */
public final class Remedies {
    /** How to replace a node that has lost a part of its folder. */
    public static final String REPLACE_NODE =
            "remove this node from the cluster, and add a new node with a new identity and an empty folder. Do not"
                    + " restore an older copy of the folder: it lacks votes and acknowledged entries.";

    private Remedies() {}
}
