package io.jangada;

import io.jangada.core.model.Membership;
import io.jangada.storage.disk.Disk;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Gives the fuzz tests access to the formats that only this package reads. */
public final class BundleParsers {
    public static final String MEMBERS_FILE = MembersFile.NAME;

    private BundleParsers() {}

    public static void writeMembers(Disk folder, Membership membership) throws IOException {
        new MembersFile(folder).write(membership);
    }

    /** Returns null if the file is damaged. */
    public static @Nullable Membership readMembers(Disk folder) throws IOException {
        return new MembersFile(folder).read();
    }
}
