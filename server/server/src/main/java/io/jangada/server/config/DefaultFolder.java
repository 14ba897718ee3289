package io.jangada.server.config;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The data folder without {@code --data-dir}. Its name differs between {@code jangada} and {@code etcd}, so each
 * command also looks for the folder of the other. Otherwise a server would start empty next to its restored data.
 */
public final class DefaultFolder {
    public static final String JANGADA = ".jangada";
    public static final String ETCD = ".etcd";

    private DefaultFolder() {}

    /**
     * Returns the name of the folder that has the data of this member, or else the name with this ending.
     *
     * @param starts whether a server starts, and not a restore
     * @throws ConfigException if the choice is unclear
     */
    public static String of(Path directory, String name, String ending, boolean starts) {
        List<String> found = new ArrayList<>();
        for (String folder : List.of(name + JANGADA, name + ETCD)) {
            if (has(directory, folder, ServerConfig.IDENTITY_FILE) || has(directory, folder, ServerConfig.RESTORING)) {
                found.add(folder);
            }
        }
        if (found.size() > 1) {
            throw new ConfigException("both " + found.get(0) + " and " + found.get(1) + " contain data of the member "
                    + name + ". Choose one with --data-dir, or move the other away");
        }
        if (!found.isEmpty()) {
            return found.get(0);
        }
        if (starts) {
            requireNoUnusedRestore(directory, name);
        }
        // The start then imports the data of etcd, or explains how to move it.
        return starts && has(directory, name + ETCD, "member/snap/db") ? name + ETCD : name + ending;
    }

    private static boolean has(Path directory, String folder, String file) {
        return Files.exists(directory.resolve(folder).resolve(file));
    }

    /** A restore without {@code --name} creates the folder of another member. Its first start adds the store. */
    private static void requireNoUnusedRestore(Path directory, String name) {
        try (DirectoryStream<Path> folders = Files.newDirectoryStream(directory, "*" + JANGADA)) {
            for (Path folder : folders) {
                if (Files.isDirectory(folder.resolve("raft"))
                        && Files.notExists(folder.resolve("raft/SEGMENTS"))
                        && Files.notExists(folder.resolve("kv"))) {
                    throw new ConfigException("the member " + name + " would start empty, but " + folder
                            + " contains a restored backup for another name. Start with the --name of that"
                            + " restore, or restore again with --name " + name + ". To start empty, set --data-dir");
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            return; // The start reports a folder that it cannot use.
        }
    }
}
