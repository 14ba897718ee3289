package io.jangada;

import io.jangada.api.internal.MarkFolder;
import io.jangada.storage.disk.Disk;
import java.io.IOException;
import java.util.List;

/** The empty files with which a node keeps its verdicts in the data folder. */
record MarkFiles(Disk folder) implements MarkFolder {
    @Override
    public String location() {
        return folder.location();
    }

    @Override
    public List<String> list() throws IOException {
        return folder.list();
    }

    @Override
    public void set(String name, boolean exists) throws IOException {
        boolean existed = folder.list().contains(name);
        if (exists && !existed) {
            folder.create(name).close();
        } else if (existed && !exists) {
            folder.delete(name);
        }
        folder.sync();
    }
}
