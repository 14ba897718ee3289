package io.jangada.kv.engine;

import java.io.IOException;
import java.nio.file.Path;

/** Operations on a damaged store that no process has open. */
public final class StoreDamage {

    private StoreDamage() {}

    /**
     * Records that this store is damaged. Opening it then fails with {@link DamagedStoreException} until it is set
     * aside.
     */
    public static void report(Path folder, String reason) throws IOException {
        StoreFolder home = StoreFolder.open(folder);
        home.markDamaged(home.database(home.newest()), reason);
    }

    /**
     * Renames the damaged data within the folder, so that no store uses it. Nothing is deleted. The next store that is
     * opened in the folder is empty.
     *
     * @return the new path of the damaged data
     */
    public static Path setAside(Path folder) throws IOException {
        StoreFolder home = StoreFolder.open(folder);
        return home.setAside(home.newest());
    }
}
