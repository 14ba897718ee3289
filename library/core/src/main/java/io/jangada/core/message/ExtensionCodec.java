package io.jangada.core.message;

import io.jangada.core.message.FoundingReport.Finding;
import io.jangada.core.message.RemovalReport.Source;
import io.jangada.core.model.ChangeRefusal;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipCodec;
import io.jangada.core.model.NodeId;
import io.jangada.core.notice.Notice;
import io.jangada.core.notice.NoticeBytes;
import java.util.HashMap;
import java.util.Map;

/**
 * Converts each {@link ExtensionMessage} to the base message that carries it, and back. Only custom transports need
 * this form. The values here are part of the wire format ({@code docs/internals/formats/wire.md}). Stateless and
 * thread-safe.
 */
public final class ExtensionCodec {
    /** No leader has this term, so no real request has it, and a node without the extension rejects or drops it. */
    private static final long NO_TERM = 0;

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
            return new ReadIndexRequest(notice.from(), notice.to(), NO_TERM, Notice.Id.REPLICA);
        } else if (message instanceof TransferNotice notice) {
            return new ReadIndexRequest(notice.from(), notice.to(), NO_TERM, Notice.Id.HOST_TRANSFER);
        } else if (message instanceof RemovalQuery query) {
            return new ReadIndexRequest(query.from(), query.to(), NO_TERM, Notice.Id.REMOVAL);
        } else if (message instanceof RemovalReport report) {
            return encodeRemoval(report);
        } else if (message instanceof FoundingQuery query) {
            return new ReadIndexRequest(query.from(), query.to(), NO_TERM, Notice.Id.FOUNDING);
        } else if (message instanceof FoundingReport report) {
            boolean exists = report.finding() != Finding.NO_GROUP;
            long readIndex = report.finding() == Finding.REJECTED ? REJECTION : 0;
            return new ReadIndexResponse(report.from(), report.to(), NO_TERM, Notice.Id.FOUNDING, exists, readIndex);
        } else if (message instanceof HostHeartbeat heartbeat) {
            return new ForwardRequest(
                    heartbeat.from(), heartbeat.to(), NO_TERM, Notice.Id.HOST_HEARTBEAT, bytesOf(heartbeat));
        } else if (message instanceof HistoryNotice notice) {
            return new ForwardRequest(notice.from(), notice.to(), NO_TERM, Notice.Id.HISTORY, bytesOf(notice));
        } else if (message instanceof StateNotice notice) {
            byte[] fields = NoticeBytes.of(notice.kind().code(), notice.id(), notice.format(), notice.value());
            return new ForwardRequest(notice.from(), notice.to(), NO_TERM, Notice.Id.STATE, fields);
        } else if (message instanceof MovedNotice notice) {
            return new ForwardRequest(
                    notice.from(), notice.to(), NO_TERM, Notice.Id.MOVED, MembershipCodec.encode(notice.members()));
        }
        return message;
    }

    /** Returns the extension message that a base message carries, or the argument if there is no valid one. */
    public static Message decode(Message message) {
        if (message instanceof ReadIndexRequest request && request.term() == NO_TERM) {
            return decodeWithoutFields(request);
        } else if (message instanceof ReplicaMessage envelope) {
            return envelope.with(decode(envelope.message()));
        } else if (message instanceof ChangeResponse response && response.requestId() == Notice.Id.REMOVAL) {
            return decodeRemoval(response);
        } else if (message instanceof ReadIndexResponse response && response.requestId() == Notice.Id.FOUNDING) {
            return new FoundingReport(response.from(), response.to(), findingOf(response));
        } else if (message instanceof ForwardRequest request && isHeartbeat(request)) {
            return decodeHeartbeat(request);
        } else if (message instanceof ForwardRequest request && request.term() == NO_TERM) {
            return request.requestId() == Notice.Id.STATE ? decodeState(request) : decodeWithMembership(request);
        }
        return message;
    }

    private static Message decodeState(ForwardRequest request) {
        if (request.command().length < STATE_BYTES) {
            return request;
        }
        NoticeBytes in = new NoticeBytes(request.command());
        StateNotice.Kind kind = StateNotice.Kind.ofCode(in.number());
        return new StateNotice(request.from(), request.to(), kind, in.number(), (int) in.number(), in.number());
    }

    private static Message decodeWithMembership(ForwardRequest request) {
        try {
            if (request.requestId() == Notice.Id.MOVED) {
                return new MovedNotice(request.from(), request.to(), MembershipCodec.decode(request.command()));
            }
            boolean isHistory =
                    request.requestId() == Notice.Id.HISTORY && request.command().length > HISTORY_HEADER_BYTES;
            return isHistory ? decodeHistory(request) : request;
        } catch (IllegalArgumentException e) {
            return request;
        }
    }

    private static byte[] bytesOf(HistoryNotice notice) {
        byte[] members = MembershipCodec.encode(notice.latest().membership());
        NoticeBytes out = new NoticeBytes(new byte[HISTORY_HEADER_BYTES + members.length]);
        out.put(notice.asks()).put(notice.stage().code()).put(notice.latest().index());
        return out.put(members).array();
    }

    private static HistoryNotice decodeHistory(ForwardRequest request) {
        NoticeBytes in = new NoticeBytes(request.command());
        boolean asks = in.flag();
        HistoryNotice.Stage stage = HistoryNotice.Stage.ofCode(in.number());
        long index = in.number();
        Membership members = MembershipCodec.decode(in.take(in.remaining()));
        return new HistoryNotice(request.from(), request.to(), stage, new MembershipAt(index, members), asks);
    }

    private static Message decodeWithoutFields(ReadIndexRequest request) {
        if (request.requestId() == Notice.Id.REMOVAL) {
            return new RemovalQuery(request.from(), request.to());
        } else if (request.requestId() == Notice.Id.FOUNDING) {
            return new FoundingQuery(request.from(), request.to());
        } else if (request.requestId() == Notice.Id.REPLICA) {
            return new ReplicaNotice(request.from(), request.to());
        } else if (request.requestId() == Notice.Id.HOST_TRANSFER) {
            return new TransferNotice(request.from(), request.to());
        }
        return request;
    }

    private static ChangeResponse encodeRemoval(RemovalReport report) {
        ChangeRefusal refusal = switch (report.source()) {
            case NON_LEADER -> null;
            case LEADER -> ChangeRefusal.NOTHING_TO_CHANGE;
            case LEADER_OF_FORMER_MEMBER -> ChangeRefusal.NOT_A_MEMBER;
        };
        ForwardOutcome outcome = refusal == null ? ForwardOutcome.NOT_LEADER : ForwardOutcome.REFUSED;
        return new ChangeResponse(
                report.from(),
                report.to(),
                report.term(),
                Notice.Id.REMOVAL,
                outcome,
                refusal,
                report.membershipIndex());
    }

    private static RemovalReport decodeRemoval(ChangeResponse response) {
        Source source = Source.NON_LEADER;
        if (response.outcome() == ForwardOutcome.REFUSED) {
            source = response.refusal() == ChangeRefusal.NOT_A_MEMBER ? Source.LEADER_OF_FORMER_MEMBER : Source.LEADER;
        }
        return new RemovalReport(response.from(), response.to(), response.term(), response.index(), source);
    }

    private static Finding findingOf(ReadIndexResponse response) {
        if (!response.confirmed()) {
            return Finding.NO_GROUP;
        }
        return response.readIndex() == REJECTION ? Finding.REJECTED : Finding.GROUP_EXISTS;
    }

    private static byte[] bytesOf(HostHeartbeat heartbeat) {
        Map<Long, GroupRow> table = heartbeat.table();
        NoticeBytes out =
                new NoticeBytes(new byte[HEARTBEAT_HEADER_BYTES + (table == null ? 0 : table.size() * ROW_BYTES)]);
        out.put(table != null).put(heartbeat.version()).put(heartbeat.acknowledged());
        if (table != null) {
            table.forEach((group, row) -> out.put(group)
                    .put(row.identity())
                    .put(row.committed())
                    .put(row.term())
                    .put(row.leader().value()));
        }
        return out.array();
    }

    private static boolean isHeartbeat(ForwardRequest request) {
        byte[] bytes = request.command();
        return request.term() == NO_TERM
                && request.requestId() == Notice.Id.HOST_HEARTBEAT
                && bytes.length % ROW_BYTES == HEARTBEAT_HEADER_BYTES
                && (bytes[0] == 0 || bytes[0] == 1);
    }

    private static HostHeartbeat decodeHeartbeat(ForwardRequest request) {
        NoticeBytes in = new NoticeBytes(request.command());
        Map<Long, GroupRow> table = in.flag() ? new HashMap<>() : null;
        long version = in.number();
        long acknowledged = in.number();
        while (table != null && in.remaining() > 0) {
            table.put(in.number(), new GroupRow(in.number(), in.flag(), in.number(), new NodeId(in.number())));
        }
        return new HostHeartbeat(request.from(), request.to(), version, acknowledged, table);
    }
}
