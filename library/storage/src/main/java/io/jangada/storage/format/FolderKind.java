package io.jangada.storage.format;

/**
 * The kinds of folders with a log. Each has its own version in the identity file, so a release that does not know a
 * kind refuses its folder.
 */
public enum FolderKind {
    NODE(FolderIdentity.VERSION, "the log of one node"),
    CATALOG(100 + FolderIdentity.VERSION, "the list of groups of a host"),
    SHARED(200 + FolderIdentity.VERSION, "the shared log of a host");

    private final int version;
    private final String description;

    FolderKind(int version, String description) {
        this.version = version;
        this.description = description;
    }

    public int version() {
        return version;
    }

    public String description() {
        return description;
    }
}
