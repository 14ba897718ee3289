package io.jangada.server.etcdfile;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.UnknownFieldSet;
import io.jangada.api.internal.FileErrors;
import io.jangada.api.internal.FolderLock;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The files of a member of etcd. This class only reads them.
 *
 * @param database the file {@code member/snap/db}
 * @param log the folder of the write-ahead log, which need not exist
 */
public record EtcdFolder(Path database, Path log) {
    private static final int MEMBERSHIP_ENTRY = 1;

    /**
     * The cluster that etcd's tool has created from a backup.
     *
     * @param name the name of the member that owns the folder
     * @param members the items of {@code --initial-cluster}, such as {@code n1=http://10.0.0.1:2380}
     */
    public record Restore(long clusterId, String name, List<String> members) {}

    /** Returns the folder whose database this file is; empty if the file is a copy or a backup. */
    public static Optional<EtcdFolder> of(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            return Optional.empty();
        }
        Path real = file.toRealPath();
        // The folder snap can be a link to another disk.
        Path database = real.endsWith("snap/db") ? real : file.toAbsolutePath().normalize();
        Path log = database.resolveSibling("../wal").normalize();
        return database.endsWith("member/snap/db") || (database.endsWith("snap/db") && Files.isDirectory(log))
                ? Optional.of(new EtcdFolder(database, log))
                : Optional.empty();
    }

    /** Rejects the folder of a running etcd, which locks the files of its log. */
    public void requireStopped() throws IOException {
        try {
            for (Path file : Files.isReadable(log) ? EtcdLog.filesIn(log) : List.<Path>of()) {
                FolderLock.takeShared(file).close();
            }
        } catch (FolderLock.HeldException e) {
            throw new IOException(
                    database + " is in use by a running etcd. Stop it, or use a file from 'etcdctl snapshot save'", e);
        }
    }

    /** Rejects the database unless the log shows that it has all writes of this member. */
    public void requireComplete() throws IOException {
        requireStopped();
        String problem;
        try (FileChannel channel = FileChannel.open(database)) {
            BoltReader file = new BoltReader(channel, database, EtcdImport.BUCKETS);
            problem = file.hasDigest() ? "" : problemOf(file);
        }
        if (!problem.isEmpty()) {
            throw new IOException(database + problem + ". To keep all writes, start etcd, and use a file from"
                    + " 'etcdctl snapshot save'. To accept a loss, copy the file to another folder, and use the copy"
                    + " (to restore it, add --skip-hash-check)");
        }
    }

    private String problemOf(BoltReader file) throws IOException {
        long index = appliedIndex(file);
        EtcdLog later;
        try {
            if (EtcdLog.filesIn(log).isEmpty()) {
                return " may lack writes, because etcd's log is not in " + log + ". If etcd ran with --wal-dir, run"
                        + " 'ln -s WAL_DIR " + log + "' and try again";
            }
            later = EtcdLog.read(log, index);
        } catch (IOException e) {
            return " may lack writes: " + FileErrors.explained(String.valueOf(e.getMessage()), e);
        }
        if (later.hasGap()) {
            return " is outdated: it ends at entry " + index + ", and etcd's log continues after a later snapshot";
        }
        long missing = later.size() == 0 ? 0 : MissingWrites.count(file, later);
        return missing == 0
                ? ""
                : " lacks " + (missing == 1 ? "1 write that is" : "up to " + missing + " writes that are")
                        + " only in etcd's log, as after a crash";
    }

    private static long appliedIndex(BoltReader file) throws IOException {
        long[] index = {0};
        file.forEach(EtcdSchema.META, element -> {
            if (element.name().equals(EtcdSchema.APPLIED_INDEX)) {
                index[0] = EtcdSchema.numberIn(element, Long.BYTES);
            }
        });
        return index[0];
    }

    /**
     * Returns the cluster if etcd's tool has completely restored this folder, and etcd has added no entry since. The
     * log then has one entry for each member, and a snapshot of these entries.
     */
    public Optional<Restore> unusedRestore() throws IOException {
        if (EtcdLog.filesIn(log).size() != 1) {
            return Optional.empty();
        }
        requireStopped();
        EtcdLog entries = EtcdLog.read(log, 0);
        if (entries.hasGap() || entries.size() == 0 || entries.size() != entries.snapshotIndex()) {
            return Optional.empty();
        }
        List<UnknownFieldSet> additions = new ArrayList<>();
        entries.forEach((type, data) -> {
            if (type == MEMBERSHIP_ENTRY) {
                additions.add(UnknownFieldSet.parseFrom(data));
            }
        });
        try (FileChannel channel = FileChannel.open(database)) {
            long index = appliedIndex(new BoltReader(channel, database, Set.of(EtcdSchema.META)));
            return additions.size() == entries.size() && index == entries.size()
                    ? Optional.of(restoreOf(entries, additions))
                    : Optional.empty();
        }
    }

    private static Restore restoreOf(EtcdLog entries, List<UnknownFieldSet> additions) {
        String own = "";
        List<String> members = new ArrayList<>();
        for (UnknownFieldSet addition : additions) {
            JsonObject member = JsonParser.parseString(
                            EtcdLog.bytes(addition, 4).toStringUtf8())
                    .getAsJsonObject();
            String name = member.get("name").getAsString();
            own = EtcdLog.number(addition, 3) == entries.memberId() ? name : own;
            for (JsonElement url : member.getAsJsonArray("peerURLs")) {
                members.add(name + "=" + url.getAsString());
            }
        }
        return new Restore(entries.clusterId(), own, members);
    }
}
