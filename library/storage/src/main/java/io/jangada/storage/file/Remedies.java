package io.jangada.storage.file;

import io.jangada.api.internal.GroupErrors;

/** Advice that several error messages give. */
public final class Remedies {
    private Remedies() {}

    /** Returns how to replace a node that has lost a part of its data. */
    public static String replaceNode() {
        return GroupErrors.replaceMember()
                + ". Do not restore an older copy of the folder: it lacks votes and acknowledged entries.";
    }
}
