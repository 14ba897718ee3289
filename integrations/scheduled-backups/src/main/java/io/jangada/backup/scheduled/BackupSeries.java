package io.jangada.backup.scheduled;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.api.GroupId;
import io.jangada.backup.scheduled.ScheduledBackups.Stored;
import io.jangada.backup.store.ArchiveUrl;
import io.jangada.backup.store.ObjectContent;
import io.jangada.backup.store.ObjectStore;
import io.jangada.core.model.Membership;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The backups of one group in a store.
 *
 * <ul>
 *   <li>{@code group-KEY/NUMBER-TIME.backup} is a backup. The number orders them, so that retention does not depend on
 *       a clock. Two leaders in one period choose the same name, and the store accepts one of them.
 *   <li>{@code members/KEY-group-KEY} is an empty object that assigns a member to a subfolder. The identity of a group
 *       is not enough for that: it is 0 at first, and equal for two groups that start from one backup.
 * </ul>
 *
 * @param folder empty, or a name that ends with a slash
 */
record BackupSeries(ObjectStore store, ArchiveUrl url, String folder) {
    private static final String MEMBERS = "members/";
    private static final String GROUP = "group-[0-9a-f]{16}";
    private static final int DIGITS = 10;
    private static final String SUFFIX = ".backup";
    private static final Pattern NAME = Pattern.compile("\\d{" + DIGITS + "}-\\d{8}T\\d{6}Z\\" + SUFFIX);
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** Returns the series that any of these members belongs to, or a new one, and assigns all of them to it. */
    static BackupSeries claim(ObjectStore store, ArchiveUrl url, GroupId group, Membership members) throws IOException {
        List<String> keys = keys(group, members, members.identity());
        if (keys.isEmpty()) {
            throw new IOException("the group has not recorded its members yet. Wait until a majority runs");
        }
        List<String> early = members.identity() == 0 ? List.of() : keys(group, members, 0);
        List<String> markers = new ArrayList<>();
        for (String key : Stream.concat(keys.stream(), early.stream()).toList()) {
            // A listing needs no permission to read backups.
            store.list(MEMBERS, key, (name, bytes) -> name.matches(key + "-" + GROUP) && markers.add(name));
        }
        String subfolder = markers.isEmpty()
                ? "group-" + keys.getFirst()
                : markers.getFirst().split("-", 2)[1];
        for (String key : keys) {
            if (!markers.contains(key + "-" + subfolder)) {
                store.create(MEMBERS + key + "-" + subfolder, ObjectContent.EMPTY);
            }
        }
        for (String key : early) {
            // A recovered group would find this marker.
            if (markers.contains(key + "-" + subfolder)) {
                store.delete(MEMBERS + key + "-" + subfolder);
            }
        }
        return new BackupSeries(store, url, subfolder + "/");
    }

    /** The groups of a host share its incarnation. A recovery keeps the incarnations, but changes the identity. */
    private static List<String> keys(GroupId group, Membership members, long identity) {
        return members.members().stream()
                .map(member -> members.infoOf(member).incarnation())
                .filter(incarnation -> incarnation != 0)
                .map(incarnation -> group.value() + " " + identity + " " + incarnation)
                .map(facts -> UUID.nameUUIDFromBytes(facts.getBytes(UTF_8)))
                .map(hash -> String.format("%016x", hash.getLeastSignificantBits()))
                .toList();
    }

    /** Returns the backups in all subfolders. The URL can also name one of them. */
    static List<Stored> listAll(ObjectStore store, ArchiveUrl url) throws IOException {
        List<Stored> all = new BackupSeries(store, url, "").list();
        store.list("", "", (name, bytes) -> {
            if (name.matches(GROUP + "/")) {
                all.addAll(new BackupSeries(store, url, name).list());
            }
            return true;
        });
        return List.copyOf(all);
    }

    /** Returns the backups from the oldest to the newest. */
    List<Stored> list() throws IOException {
        String groupUrl = (url + "/" + folder).replaceFirst("/$", "");
        List<Stored> backups = new ArrayList<>();
        store.list(folder, "", (name, bytes) -> {
            try {
                if (NAME.matcher(name).matches()) {
                    String time = name.substring(DIGITS + 1, name.length() - SUFFIX.length());
                    backups.add(new Stored(groupUrl, name, TIME.parse(time, Instant::from), bytes));
                }
            } catch (DateTimeParseException e) {
                // Another program has created this file.
            }
            return true;
        });
        return backups;
    }

    /** Returns the name in the store of the backup that follows these. */
    String next(List<Stored> backups, Instant time) {
        long last = backups.isEmpty() ? 0 : Long.parseLong(backups.getLast().name(), 0, DIGITS, 10);
        return folder + String.format(Locale.ROOT, "%010d-%s", last + 1, TIME.format(time)) + SUFFIX;
    }

    /** Deletes all but the newest backups. */
    void prune(int keep) throws IOException {
        List<Stored> backups = list();
        for (Stored old : backups.subList(0, Math.max(0, backups.size() - keep))) {
            store.delete(folder + old.name());
        }
    }
}
