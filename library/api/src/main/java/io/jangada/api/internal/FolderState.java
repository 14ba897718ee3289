package io.jangada.api.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.api.StateFile;
import io.jangada.api.StateSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;

/** A folder as the files of a snapshot ({@code docs/internals/formats/snapshot.md}). */
public final class FolderState implements StateSnapshot {
    private static final String INDEX = "jangada-folder-1";

    private final Path work;
    private final List<StateFile> files = new ArrayList<>();
    private final List<FileStamp> stamps = new ArrayList<>();

    /** Code of the user. */
    public interface Action {
        void run(Path folder) throws Exception;
    }

    private FolderState(Path work) {
        this.work = work;
    }

    /** See {@code SnapshotFolder.write}. */
    public static StateSnapshot write(Action action) throws IOException {
        FolderState state = new FolderState(SnapshotCalls.current().newFolder());
        try {
            Path folder = PrivateFiles.createFolder(state.work.resolve("state"));
            run("write", action, folder);
            StringBuilder index = new StringBuilder();
            state.takeOver(folder, "", index);
            state.files.add(StateFile.of(INDEX, index.toString().getBytes(UTF_8)));
            FolderTree.deleteIfPossible(folder);
            return state;
        } catch (Throwable e) {
            state.close();
            throw e;
        }
    }

    private void takeOver(Path folder, String prefix, StringBuilder index) throws IOException {
        for (Path each : FolderTree.list(folder)) {
            String path = prefix + each.getFileName() + (Files.isDirectory(each) ? "/" : "");
            index.append(path).append('\0');
            if (path.endsWith("/") && !folder.toRealPath().startsWith(each.toRealPath())) {
                takeOver(each, path, index);
            } else if (Files.isRegularFile(each)) {
                // The next command could write to a file that has another name.
                boolean own = each.toRealPath().startsWith(work) && PrivateFiles.links(each) == 1;
                Path target = work.resolve(nameOf(path));
                PrivateFiles.linkOrCopy(
                        StateFile.at(each),
                        target,
                        own || SnapshotCalls.current().shares());
                files.add(StateFile.at(target));
                stamps.add(FileStamp.of(target));
            } else {
                throw new IOException(
                        "Cannot store " + each + ": it is a special file, or a broken or circular link." + " Omit it");
            }
        }
    }

    /** See {@code SnapshotFolder.read}. */
    public static void read(List<StateFile> files, Action action) throws IOException {
        Map<String, StateFile> byName = files.stream().collect(Collectors.toMap(StateFile::name, file -> file));
        Path folder = SnapshotCalls.current().newFolder();
        try (InputStream index = find(byName, INDEX).open()) {
            for (String path : new String(index.readAllBytes(), UTF_8).split("\0")) {
                Path target = folder.resolve(path).normalize();
                if (!target.startsWith(folder)) {
                    throw new IOException("Cannot restore " + path + ": it is outside the folder. Use another backup");
                } else if (path.isEmpty() || path.endsWith("/")) {
                    PrivateFiles.createFolders(target);
                } else {
                    PrivateFiles.linkOrCopy(find(byName, nameOf(path)), target, false);
                }
            }
            run("read", action, folder);
        } finally {
            FolderTree.deleteIfPossible(folder);
        }
    }

    private static StateFile find(Map<String, StateFile> byName, String name) throws IOException {
        StateFile file = byName.get(name);
        if (file == null) {
            throw new IOException("Cannot restore a folder: the snapshot has no file " + name + ", so it is not from"
                    + " SnapshotFolder.write. Restore it with the code for its format");
        }
        return file;
    }

    private static String nameOf(String path) {
        return UUID.nameUUIDFromBytes(path.getBytes(UTF_8)).toString();
    }

    private static void run(String method, Action action, Path folder) throws IOException {
        try {
            action.run(folder);
        } catch (Exception e) {
            throw new IOException("The action of SnapshotFolder." + method + " threw " + e, e);
        }
    }

    @Override
    public boolean isFrozen() {
        return true;
    }

    @Override
    public List<StateFile> files() throws IOException {
        for (FileStamp stamp : stamps) {
            stamp.requireUnchanged();
        }
        return List.copyOf(files);
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        throw new IOException("Cannot write a folder as a stream. Return the result of SnapshotFolder.write only from"
                + " snapshot(), without a wrapper, and use a snapshot store that supports files");
    }

    @Override
    public void close() {
        FolderTree.deleteIfPossible(work);
    }
}
