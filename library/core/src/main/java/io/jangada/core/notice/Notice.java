package io.jangada.core.notice;

import io.jangada.core.model.NodeId;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A message without a type of its own on the wire. It travels in a {@code ForwardRequest} of term 0, which all
 * transports carry and a release without that notice ignores. Each new message is a record in this file, and a line in
 * {@link Id}.
 *
 * <p>A notice can be lost, repeated or late, and changes no term. Its receiver must check that the sender is a member.
 */
public sealed interface Notice {

    /** The limit for the commands or answers in one notice. */
    int MAX_COUNT = 4_096;

    /** Returns the fields in the order in which the reader in {@link Id} takes them. Add a new field at the end. */
    byte[] bytes();

    /** The table of request ids. They are part of the wire format, and are never reused. */
    record Id(long value, Class<? extends Notice> type, Function<NoticeBytes, Notice> reader) {

        // The base forms of extension messages, which ExtensionCodec reads. The first four are in a ReadIndexRequest.
        public static final long REMOVAL = 0;
        public static final long FOUNDING = -1;
        public static final long REPLICA = -2;
        public static final long HOST_TRANSFER = -3;
        public static final long HOST_HEARTBEAT = 0;
        public static final long MOVED = -1;
        public static final long HISTORY = -3;
        public static final long STATE = -4;

        private static final Id[] TABLE = {
            new Id(-5, Commands.class, Commands::read),
            new Id(-6, Answers.class, Answers::read),
            new Id(-7, Transfer.class, in -> new Transfer(in.number(), new NodeId(in.number()))),
            // The id -8 is retired.
            new Id(-9, Rows.class, Rows::read),
            new Id(-10, Commits.class, Commits::read),
            new Id(-11, ReleaseQuery.class, in -> new ReleaseQuery(in.number())),
            new Id(-12, Release.class, in -> new Release(in.number(), in.number(), in.number())),
            new Id(-13, TableDigest.class, in -> new TableDigest(in.number(), in.number())),
            new Id(-14, OriginQuery.class, in -> new OriginQuery(in.number())),
            new Id(-15, Origin.class, in -> new Origin(in.number(), in.number() != 0)),
            new Id(-16, ReportQuery.class, in -> new ReportQuery(in.number())),
            new Id(-17, Report.class, in -> new Report(in.number(), in.sized())),
            new Id(-18, Program.class, in -> new Program(in.sizedList(MAX_COUNT))),
        };

        public static Id of(Class<?> type) {
            for (Id id : TABLE) {
                if (id.type == type) {
                    return id;
                }
            }
            throw new IllegalArgumentException(type + " has no id. Add it to the table in Notice.Id");
        }

        /** Returns null if this release has no notice with that id. */
        public static @Nullable Id find(long value) {
            for (Id id : TABLE) {
                if (id.value == value) {
                    return id;
                }
            }
            return null;
        }
    }

    /**
     * Commands with consecutive ids of one run. The leader appends each only if it has appended the previous one.
     *
     * @param afterId the command that the first one must follow; 0 if there is none
     */
    record Commands(long term, long firstId, long afterId, List<byte[]> commands) implements Notice {

        /** Returns a request that makes the leader reject these commands unless it has appended them. */
        public static Commands query(long term, long firstId, int count) {
            return new Commands(term, firstId, firstId, Collections.nCopies(count, new byte[0]));
        }

        public boolean isQuery() {
            return afterId == firstId;
        }

        @Override
        public byte[] bytes() {
            return NoticeBytes.withList(commands, term, firstId, afterId);
        }

        private static Commands read(NoticeBytes in) {
            return new Commands(in.number(), in.number(), in.number(), in.sizedList(MAX_COUNT));
        }
    }

    /**
     * The same outcome for consecutive commands. If they are appended, their indexes are consecutive too.
     *
     * @param outcome the code of a {@code ForwardOutcome}
     */
    record Answers(long term, long firstId, int count, int outcome, long firstIndex) implements Notice {

        @Override
        public byte[] bytes() {
            return NoticeBytes.of(term, firstId, count, outcome, firstIndex);
        }

        private static Answers read(NoticeBytes in) {
            return new Answers(in.number(), in.number(), in.count(MAX_COUNT), (int) in.number(), in.number());
        }
    }

    /** Asks the leader of this term for a leadership transfer. It has no answer. */
    record Transfer(long term, NodeId target) implements Notice {

        @Override
        public byte[] bytes() {
            return NoticeBytes.of(term, target.value());
        }
    }

    /**
     * A {@code HostHeartbeat} with only the rows that have changed.
     *
     * @param base the oldest version of the sender's table to which these rows can be applied
     */
    record Rows(long base, long version, long acknowledged, List<Row> rows) implements Notice {
        private static final int ROW_BYTES = 33;

        /** A {@code GroupRow} with the id of its group. The term is −1 if the row has left the table. */
        public record Row(long group, long identity, boolean committed, long term, NodeId leader) {}

        @Override
        public byte[] bytes() {
            NoticeBytes out = NoticeBytes.withRoom(rows.size() * ROW_BYTES, base, version, acknowledged, rows.size());
            rows.forEach(row -> out.put(row.group)
                    .put(row.identity)
                    .put(row.committed)
                    .put(row.term)
                    .put(row.leader.value()));
            return out.array();
        }

        private static Rows read(NoticeBytes in) {
            long base = in.number();
            long version = in.number();
            long acknowledged = in.number();
            Row[] rows = new Row[in.count(in.remaining() / ROW_BYTES)];
            Arrays.setAll(
                    rows, i -> new Row(in.number(), in.number(), in.flag(), in.number(), new NodeId(in.number())));
            return new Rows(base, version, acknowledged, Arrays.asList(rows));
        }
    }

    /** The commit notices of many groups. */
    record Commits(List<Commit> commits) implements Notice {
        public record Commit(long group, long term, long index) {}

        @Override
        public byte[] bytes() {
            NoticeBytes out = NoticeBytes.withRoom(commits.size() * 3 * Long.BYTES, commits.size());
            commits.forEach(each -> out.put(each.group).put(each.term).put(each.index));
            return out.array();
        }

        private static Commits read(NoticeBytes in) {
            Commit[] commits = new Commit[in.count(MAX_COUNT)];
            Arrays.setAll(commits, i -> new Commit(in.number(), in.number(), in.number()));
            return new Commits(Arrays.asList(commits));
        }
    }

    /** The digest of a member's session table at a mark. It precedes the digest of the state. */
    record TableDigest(long markId, long digest) implements Notice {

        @Override
        public byte[] bytes() {
            return NoticeBytes.of(markId, digest);
        }
    }

    /** Asks a member whether its data folder began with the backup that has this number. */
    record OriginQuery(long origin) implements Notice {

        @Override
        public byte[] bytes() {
            return NoticeBytes.of(origin);
        }
    }

    /** The answer to an {@link OriginQuery}. */
    record Origin(long origin, boolean isOwn) implements Notice {

        @Override
        public byte[] bytes() {
            return NoticeBytes.of(origin, isOwn ? 1 : 0);
        }
    }

    /** Asks a member for its {@link Report}. */
    record ReportQuery(long round) implements Notice {

        @Override
        public byte[] bytes() {
            return NoticeBytes.of(round);
        }
    }

    /** The state of a member, in the format of its program. */
    final class Report implements Notice {
        private final long round;
        private final byte[] content;

        /** Do not modify the array after this call. */
        public Report(long round, byte[] content) {
            this.round = round;
            this.content = content;
        }

        public long round() {
            return round;
        }

        public byte[] content() {
            return content;
        }

        @Override
        public byte[] bytes() {
            NoticeBytes out = NoticeBytes.withRoom(Integer.BYTES + content.length, round);
            out.putSized(content);
            return out.array();
        }
    }

    /** Messages between the programs of two members. */
    record Program(List<byte[]> messages) implements Notice {
        @Override
        public byte[] bytes() {
            return NoticeBytes.withList(messages);
        }
    }

    /** Asks a member for its {@link Release}. */
    record ReleaseQuery(long round) implements Notice {

        @Override
        public byte[] bytes() {
            return NoticeBytes.of(round);
        }
    }

    /**
     * The release number of a member.
     *
     * @param run differs between the starts of the member
     */
    record Release(long round, long number, long run) implements Notice {

        @Override
        public byte[] bytes() {
            return NoticeBytes.of(round, number, run);
        }
    }
}
