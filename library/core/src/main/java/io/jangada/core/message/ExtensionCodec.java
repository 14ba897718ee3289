package io.jangada.core.message;

import io.jangada.core.message.FoundingReport.Finding;
import io.jangada.core.message.RemovalReport.Source;
import io.jangada.core.model.ChangeRefusal;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipCodec;
import io.jangada.core.model.NodeId;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * Converts each {@link ExtensionMessage} to the base message that carries it, and back. Only custom transports and
 * peers before release 0.4.0 need this form. The values here are part of the wire format
 * ({@code docs/internals/formats/wire.md}). Stateless and thread-safe.
 */
public final class ExtensionCodec {
    /** No leader has this term, so no real request has it, and a node without the extension rejects or drops it. */
    private static final long NO_TERM = 0;

    private static final long REMOVAL_ID = 0;
    private static final long FOUNDING_ID = -1;
    private static final long REPLICA_ID = -2;
    private static final long TRANSFER_ID = -3;
    private static final long HEARTBEAT_ID = 0;
    private static final long MOVED_ID = -1;
    private static final long HISTORY_ID = -3;
    private static final long STATE_ID = -4;

    /** The {@code readIndex} that stands for {@link Finding#REJECTED}. */
    private static final long REJECTION = 1;

    private static final int HEARTBEAT_HEADER_BYTES = 17;
    private static final int ROW_BYTES = 33;
    private static final int HISTORY_HEADER_BYTES = 17;
    private static final int STATE_BYTES = 32;

    private ExtensionCodec() {}

    /**
     * Returns the base message that carries an extension message. Returns a base message unchanged. Of a
     * {@link ReplicaMessage}, it converts only the content.
     */
    public static Message encode(Message message) {
        if (message instanceof ReplicaMessage envelope) {
            return envelope.with(encode(envelope.message()));
        } else if (message instanceof ReplicaNotice notice) {
            return new ReadIndexRequest(notice.from(), notice.to(), NO_TERM, REPLICA_ID);
        } else if (message instanceof TransferNotice notice) {
            return new ReadIndexRequest(notice.from(), notice.to(), NO_TERM, TRANSFER_ID);
        } else if (message instanceof RemovalQuery query) {
            return new ReadIndexRequest(query.from(), query.to(), NO_TERM, REMOVAL_ID);
        } else if (message instanceof RemovalReport report) {
            return encodeRemoval(report);
        } else if (message instanceof FoundingQuery query) {
            return new ReadIndexRequest(query.from(), query.to(), NO_TERM, FOUNDING_ID);
        } else if (message instanceof FoundingReport report) {
            boolean exists = report.finding() != Finding.NO_GROUP;
            long readIndex = report.finding() == Finding.REJECTED ? REJECTION : 0;
            return new ReadIndexResponse(report.from(), report.to(), NO_TERM, FOUNDING_ID, exists, readIndex);
        } else if (message instanceof HostHeartbeat heartbeat) {
            return new ForwardRequest(heartbeat.from(), heartbeat.to(), NO_TERM, HEARTBEAT_ID, bytesOf(heartbeat));
        } else if (message instanceof HistoryNotice notice) {
            return new ForwardRequest(notice.from(), notice.to(), NO_TERM, HISTORY_ID, bytesOf(notice));
        } else if (message instanceof StateNotice notice) {
            Cursor out = new Cursor(new byte[STATE_BYTES]);
            out.put(notice.kind().code()).put(notice.id()).put(notice.format()).put(notice.value());
            return new ForwardRequest(notice.from(), notice.to(), NO_TERM, STATE_ID, out.bytes);
        } else if (message instanceof MovedNotice notice) {
            return new ForwardRequest(
                    notice.from(), notice.to(), NO_TERM, MOVED_ID, MembershipCodec.encode(notice.members()));
        }
        return message;
    }

    /** Returns the extension message that a base message carries, or the argument if there is no valid one. */
    public static Message decode(Message message) {
        if (message instanceof ReadIndexRequest request && request.term() == NO_TERM) {
            return decodeWithoutFields(request);
        } else if (message instanceof ReplicaMessage envelope) {
            return envelope.with(decode(envelope.message()));
        } else if (message instanceof ChangeResponse response && response.requestId() == REMOVAL_ID) {
            return decodeRemoval(response);
        } else if (message instanceof ReadIndexResponse response && response.requestId() == FOUNDING_ID) {
            return new FoundingReport(response.from(), response.to(), findingOf(response));
        } else if (message instanceof ForwardRequest request && isHeartbeat(request)) {
            return decodeHeartbeat(request);
        } else if (message instanceof ForwardRequest request && request.term() == NO_TERM) {
            return request.requestId() == STATE_ID ? decodeState(request) : decodeWithMembership(request);
        }
        return message;
    }

    private static Message decodeState(ForwardRequest request) {
        if (request.command().length < STATE_BYTES) {
            return request;
        }
        Cursor in = new Cursor(request.command());
        StateNotice.Kind kind = StateNotice.Kind.ofCode(in.number());
        return new StateNotice(request.from(), request.to(), kind, in.number(), (int) in.number(), in.number());
    }

    private static Message decodeWithMembership(ForwardRequest request) {
        try {
            if (request.requestId() == MOVED_ID) {
                return new MovedNotice(request.from(), request.to(), MembershipCodec.decode(request.command()));
            }
            boolean isHistory = request.requestId() == HISTORY_ID && request.command().length > HISTORY_HEADER_BYTES;
            return isHistory ? decodeHistory(request) : request;
        } catch (IllegalArgumentException e) {
            return request;
        }
    }

    private static byte[] bytesOf(HistoryNotice notice) {
        byte[] members = MembershipCodec.encode(notice.latest().membership());
        Cursor out = new Cursor(new byte[HISTORY_HEADER_BYTES + members.length]);
        out.put(notice.asks()).put(notice.stage().code()).put(notice.latest().index());
        System.arraycopy(members, 0, out.bytes, out.at, members.length);
        return out.bytes;
    }

    private static HistoryNotice decodeHistory(ForwardRequest request) {
        Cursor in = new Cursor(request.command());
        boolean asks = in.flag();
        HistoryNotice.Stage stage = HistoryNotice.Stage.ofCode(in.number());
        long index = in.number();
        Membership members = MembershipCodec.decode(Arrays.copyOfRange(in.bytes, in.at, in.bytes.length));
        return new HistoryNotice(request.from(), request.to(), stage, new MembershipAt(index, members), asks);
    }

    private static Message decodeWithoutFields(ReadIndexRequest request) {
        if (request.requestId() == REMOVAL_ID) {
            return new RemovalQuery(request.from(), request.to());
        } else if (request.requestId() == FOUNDING_ID) {
            return new FoundingQuery(request.from(), request.to());
        } else if (request.requestId() == REPLICA_ID) {
            return new ReplicaNotice(request.from(), request.to());
        } else if (request.requestId() == TRANSFER_ID) {
            return new TransferNotice(request.from(), request.to());
        }
        return request;
    }

    private static ChangeResponse encodeRemoval(RemovalReport report) {
        ChangeRefusal refusal =
                switch (report.source()) {
                    case NON_LEADER -> null;
                    case LEADER -> ChangeRefusal.NOTHING_TO_CHANGE;
                    case LEADER_OF_FORMER_MEMBER -> ChangeRefusal.NOT_A_MEMBER;
                };
        ForwardOutcome outcome = refusal == null ? ForwardOutcome.NOT_LEADER : ForwardOutcome.REFUSED;
        return new ChangeResponse(
                report.from(), report.to(), report.term(), REMOVAL_ID, outcome, refusal, report.membershipIndex());
    }

    private static RemovalReport decodeRemoval(ChangeResponse response) {
        Source source = Source.NON_LEADER;
        if (response.outcome() == ForwardOutcome.REFUSED) {
            source = response.refusal() == ChangeRefusal.NOT_A_MEMBER ? Source.LEADER_OF_FORMER_MEMBER : Source.LEADER;
        }
        return new RemovalReport(response.from(), response.to(), response.term(), response.index(), source);
    }

    /**
     * A node before release 0.3.0 treats the query as a read and rejects it with its own term, which decodes as "no
     * group".
     */
    private static Finding findingOf(ReadIndexResponse response) {
        if (!response.confirmed()) {
            return Finding.NO_GROUP;
        }
        return response.readIndex() == REJECTION ? Finding.REJECTED : Finding.GROUP_EXISTS;
    }

    private static byte[] bytesOf(HostHeartbeat heartbeat) {
        Map<Long, GroupRow> table = heartbeat.table();
        Cursor out = new Cursor(new byte[HEARTBEAT_HEADER_BYTES + (table == null ? 0 : table.size() * ROW_BYTES)]);
        out.put(table != null).put(heartbeat.version()).put(heartbeat.acknowledged());
        if (table != null) {
            table.forEach((group, row) -> out.put(group)
                    .put(row.identity())
                    .put(row.committed())
                    .put(row.term())
                    .put(row.leader().value()));
        }
        return out.bytes;
    }

    private static boolean isHeartbeat(ForwardRequest request) {
        byte[] bytes = request.command();
        return request.term() == NO_TERM
                && request.requestId() == HEARTBEAT_ID
                && bytes.length % ROW_BYTES == HEARTBEAT_HEADER_BYTES
                && (bytes[0] == 0 || bytes[0] == 1);
    }

    private static HostHeartbeat decodeHeartbeat(ForwardRequest request) {
        Cursor in = new Cursor(request.command());
        Map<Long, GroupRow> table = in.flag() ? new HashMap<>() : null;
        long version = in.number();
        long acknowledged = in.number();
        while (table != null && in.at < in.bytes.length) {
            table.put(in.number(), new GroupRow(in.number(), in.flag(), in.number(), new NodeId(in.number())));
        }
        return new HostHeartbeat(request.from(), request.to(), version, acknowledged, table);
    }

    /** A position in a big-endian array. The core does not use {@code java.nio}. */
    private static final class Cursor {
        private final byte[] bytes;
        private int at;

        Cursor(byte[] bytes) {
            this.bytes = bytes;
        }

        Cursor put(boolean flag) {
            bytes[at++] = (byte) (flag ? 1 : 0);
            return this;
        }

        Cursor put(long number) {
            for (int shift = Long.SIZE - Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
                bytes[at++] = (byte) (number >>> shift);
            }
            return this;
        }

        boolean flag() {
            return bytes[at++] != 0;
        }

        long number() {
            long number = 0;
            for (int i = 0; i < Long.BYTES; i++) {
                number = number << Byte.SIZE | (bytes[at++] & 0xff);
            }
            return number;
        }
    }
}
