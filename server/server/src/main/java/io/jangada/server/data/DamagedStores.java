package io.jangada.server.data;

import io.jangada.api.internal.FolderTree;
import io.jangada.api.internal.GroupErrors;
import io.jangada.kv.engine.DamagedStoreException;
import io.jangada.kv.engine.StoreDamage;
import io.jangada.server.config.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The stores that repairs have set aside. Their modification times limit the repairs, also across restarts. */
final class DamagedStores {

    private static final int MAX_PER_HOUR = 3;
    private static final String PREFIX = "damaged-db-";

    private DamagedStores() {}

    /** Sets the store in this folder aside and returns its path, unless the disk keeps damaging files. */
    static Path add(Path folder, DamagedStoreException damage) throws IOException {
        List<Path> kept = FolderTree.list(folder).stream()
                .filter(path -> String.valueOf(path.getFileName()).matches(PREFIX + "\\d{8}(-\\d+)?"))
                .sorted(Comparator.comparingLong(path -> path.toFile().lastModified()))
                .toList();
        long now = System.currentTimeMillis();
        long recent = kept.stream()
                .filter(path -> Math.abs(now - path.toFile().lastModified()) < TimeUnit.HOURS.toMillis(1))
                .count();
        if (recent >= MAX_PER_HOUR) {
            throw new StartException(damage.getMessage() + ". The store was already repaired " + recent
                    + " times in the last hour, so the disk is probably failing. Replace the disk. Then "
                    + GroupErrors.replaceMember());
        }
        Path aside = StoreDamage.setAside(folder);
        Files.setLastModifiedTime(aside, FileTime.fromMillis(now));
        // The first store stays, because it is the only complete one if no repair has finished.
        for (int i = 1; i <= kept.size() - MAX_PER_HOUR; i++) {
            FolderTree.deleteIfPossible(kept.get(i));
        }
        return aside;
    }
}
