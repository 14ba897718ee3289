package io.jangada.kv;

import io.jangada.kv.encoding.CommandReader;
import io.jangada.kv.encoding.CommandWriter;
import io.jangada.kv.model.Alarm;
import io.jangada.kv.model.AlarmChangeRequest;
import io.jangada.kv.model.AuthRequest;
import io.jangada.kv.model.AuthorizedRequest;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.CompactRequest;
import io.jangada.kv.model.Compare;
import io.jangada.kv.model.Compare.Result;
import io.jangada.kv.model.Compare.Target;
import io.jangada.kv.model.DeleteRangeRequest;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.LeaseGrantRequest;
import io.jangada.kv.model.LeaseRenewRequest;
import io.jangada.kv.model.LeaseRevokeRequest;
import io.jangada.kv.model.PutRequest;
import io.jangada.kv.model.RangeRequest;
import io.jangada.kv.model.RangeRequest.SortOrder;
import io.jangada.kv.model.RangeRequest.SortTarget;
import io.jangada.kv.model.RecoveryRequest;
import io.jangada.kv.model.StateMarkRequest;
import io.jangada.kv.model.StateReportRequest;
import io.jangada.kv.model.TxnRequest;
import io.jangada.kv.mvcc.AlarmTable;
import java.util.ArrayList;
import java.util.List;

/**
 * The binary encoding of requests in the Raft log; docs/internals/formats/store.md describes every byte. Later versions
 * must be able to read all older formats.
 */
public final class KvCommands {
    private static final int FORMAT = 1;
    private static final int PUT = 1;
    private static final int DELETE_RANGE = 2;
    private static final int TXN = 3;
    private static final int COMPACT = 4;
    private static final int RANGE = 5;
    private static final int LEASE_GRANT = 6;
    private static final int LEASE_RENEW = 7;
    private static final int LEASE_REVOKE = 8;
    private static final int ALARM_CHANGE = 9;
    private static final int STATE_CHECK = 10;
    private static final int AUTHORIZED = 11;
    private static final int AUTH_CHANGE = 12;
    private static final int RESTORE = 13;
    private static final int AUTHORIZED_WITH_TOKEN = 14;

    /**
     * The deepest nesting of transactions. It is more than {@link RequestRules#MAX_TXN_OPS} allows and safe for any
     * stack.
     */
    private static final int MAX_DEPTH = 200;

    private static final int PREV_KV = 1;
    private static final int IGNORE_VALUE = 2;
    private static final int IGNORE_LEASE = 4;
    private static final int SERIALIZABLE = 1;
    private static final int KEYS_ONLY = 2;
    private static final int COUNT_ONLY = 4;
    private static final int RAISE = 1;
    private static final int REPORT = 1;

    /** The code of a constant is its position in one of these lists. */
    private static final List<Result> RESULTS = List.of(Result.EQUAL, Result.GREATER, Result.LESS, Result.NOT_EQUAL);

    private static final List<Target> TARGETS =
            List.of(Target.VERSION, Target.CREATE, Target.MOD, Target.VALUE, Target.LEASE);
    private static final List<SortOrder> ORDERS = List.of(SortOrder.NONE, SortOrder.ASCEND, SortOrder.DESCEND);
    private static final List<SortTarget> SORT_TARGETS =
            List.of(SortTarget.KEY, SortTarget.VERSION, SortTarget.CREATE, SortTarget.MOD, SortTarget.VALUE);

    private KvCommands() {}

    /**
     * Returns the bytes to propose for a request that writes.
     *
     * @throws IllegalArgumentException for a range request, which is read and not proposed
     */
    public static byte[] encode(KvRequest writeRequest) {
        if (writeRequest.content() instanceof RangeRequest) {
            throw new IllegalArgumentException("a range request outside a transaction must be read, not proposed");
        }
        return CommandWriter.encode(out -> {
            out.octet(FORMAT);
            request(out, writeRequest, 0);
        });
    }

    /**
     * Decodes a command that {@link #encode} returned.
     *
     * @throws IllegalArgumentException if the bytes are not a valid command; the message contains the position
     */
    public static KvRequest decode(byte[] command) {
        CommandReader in = new CommandReader(command);
        int format = in.octet();
        if (format != FORMAT) {
            throw in.wrong("the command has format " + format + ", but this program reads only format " + FORMAT
                    + ". Upgrade all nodes before a newer one becomes leader");
        }
        int kind = in.octet();
        KvRequest request =
                kind == AUTHORIZED || kind == AUTHORIZED_WITH_TOKEN ? authorized(in, kind) : request(in, kind, 0);
        if (request.content() instanceof RangeRequest) {
            throw in.wrong("a range request is not in a transaction");
        }
        in.end();
        return request;
    }

    /** Returns whether a command starts an epoch. Only such a command raises the revision by more than one. */
    public static boolean startsEpoch(byte[] command) {
        return command.length > 1 && command[1] == RESTORE && decode(command) instanceof RecoveryRequest.StartEpoch;
    }

    /** Decodes a committed command. A failure means a bug or a newer program version. */
    static KvRequest decodeEntry(long index, long term, byte[] command) {
        try {
            return decode(command);
        } catch (IllegalArgumentException e) {
            throw new IllegalStateException(
                    "entry " + index + " of term " + term + " is not a command of the key-value store: "
                            + e.getMessage(),
                    e);
        }
    }

    private static void request(CommandWriter out, KvRequest request, int depth) {
        if (depth > MAX_DEPTH) {
            throw new IllegalArgumentException("transactions are nested more than " + MAX_DEPTH + " levels deep");
        }
        if (request instanceof PutRequest put) {
            out.octet(PUT);
            out.octet((put.prevKv() ? PREV_KV : 0)
                    | (put.ignoreValue() ? IGNORE_VALUE : 0)
                    | (put.ignoreLease() ? IGNORE_LEASE : 0));
            out.bytes(put.key());
            out.bytes(put.value());
            out.number(put.lease());
        } else if (request instanceof DeleteRangeRequest delete) {
            out.octet(DELETE_RANGE);
            out.octet(delete.prevKv() ? PREV_KV : 0);
            out.bytes(delete.key());
            out.bytes(delete.rangeEnd());
        } else if (request instanceof TxnRequest txn) {
            out.octet(TXN);
            out.number(txn.compare().size());
            for (Compare compare : txn.compare()) {
                compare(out, compare);
            }
            branch(out, txn.success(), depth);
            branch(out, txn.failure(), depth);
        } else if (request instanceof CompactRequest compact) {
            out.octet(COMPACT);
            out.octet(compact.physical() ? 1 : 0);
            out.number(compact.revision());
        } else if (request instanceof RangeRequest range) {
            range(out, range);
        } else if (request instanceof LeaseGrantRequest grant) {
            out.octet(LEASE_GRANT);
            out.number(grant.id());
            out.number(grant.ttlSeconds());
        } else if (request instanceof LeaseRenewRequest renew) {
            out.octet(LEASE_RENEW);
            out.number(renew.ids().size());
            renew.ids().forEach(out::number);
        } else if (request instanceof LeaseRevokeRequest revoke) {
            out.octet(LEASE_REVOKE);
            out.number(revoke.id());
            out.number(revoke.renewedAt());
        } else {
            otherThanKeysAndLeases(out, request, depth);
        }
    }

    private static void otherThanKeysAndLeases(CommandWriter out, KvRequest request, int depth) {
        if (request instanceof AlarmChangeRequest change) {
            alarmChange(out, change);
        } else if (request instanceof StateMarkRequest mark) {
            out.octet(STATE_CHECK);
            out.octet(0);
            out.bytes(mark.from());
            out.number(mark.maxBytes());
        } else if (request instanceof StateReportRequest report) {
            out.octet(STATE_CHECK);
            out.octet(REPORT);
            out.number(report.mark());
            out.number(report.member());
            out.number(report.hash());
        } else if (request instanceof AuthorizedRequest authorized) {
            Bytes token = authorized.token();
            out.octet(token == null ? AUTHORIZED : AUTHORIZED_WITH_TOKEN);
            out.bytes(Bytes.of(authorized.user()));
            out.number(authorized.since());
            if (token != null) {
                out.bytes(token);
            }
            if (depth > 0 || authorized.request() instanceof AuthorizedRequest) {
                throw new IllegalArgumentException("only a whole request can have a user");
            }
            request(out, authorized.request(), depth);
        } else if (request instanceof AuthRequest change) {
            out.octet(AUTH_CHANGE);
            AuthCommands.write(out, change);
        } else if (request instanceof RecoveryRequest change) {
            out.octet(RESTORE);
            RestoreCommands.write(out, change);
        } else {
            throw new IllegalArgumentException("an empty operation cannot be proposed; RequestRules.check rejects it");
        }
    }

    private static void alarmChange(CommandWriter out, AlarmChangeRequest change) {
        out.octet(ALARM_CHANGE);
        out.octet(change.raise() ? RAISE : 0);
        out.octet(AlarmTable.codeOf(change.alarm().type()));
        out.number(change.alarm().member());
        out.bytes(Bytes.of(change.alarm().detail()));
    }

    private static void branch(CommandWriter out, List<KvRequest> branch, int depth) {
        out.number(branch.size());
        for (KvRequest step : branch) {
            if (!isAllowedInTxn(step)) {
                // Every node would stop when it reads such a command.
                throw new IllegalArgumentException(
                        "a transaction cannot contain this request; RequestRules.check rejects it: " + step);
            }
            request(out, step, depth + 1);
        }
    }

    static boolean isAllowedInTxn(KvRequest request) {
        return request instanceof PutRequest
                || request instanceof DeleteRangeRequest
                || request instanceof RangeRequest
                || request instanceof TxnRequest;
    }

    private static void compare(CommandWriter out, Compare compare) {
        out.octet(RESULTS.indexOf(compare.result()));
        out.octet(TARGETS.indexOf(compare.target()));
        out.bytes(compare.key());
        out.bytes(compare.rangeEnd());
        out.number(compare.number());
        out.bytes(compare.value());
    }

    private static void range(CommandWriter out, RangeRequest range) {
        out.octet(RANGE);
        out.octet((range.serializable() ? SERIALIZABLE : 0)
                | (range.keysOnly() ? KEYS_ONLY : 0)
                | (range.countOnly() ? COUNT_ONLY : 0));
        out.bytes(range.key());
        out.bytes(range.rangeEnd());
        out.number(range.limit());
        out.number(range.revision());
        out.octet(ORDERS.indexOf(range.sortOrder()));
        out.octet(SORT_TARGETS.indexOf(range.sortTarget()));
        out.number(range.minModRevision());
        out.number(range.maxModRevision());
        out.number(range.minCreateRevision());
        out.number(range.maxCreateRevision());
    }

    private static KvRequest request(CommandReader in, int kind, int depth) {
        if (depth > MAX_DEPTH) {
            throw in.wrong("transactions are nested more than " + MAX_DEPTH + " levels deep");
        }
        if (depth > 0 && (kind == COMPACT || kind >= LEASE_GRANT)) {
            throw in.wrong("a transaction contains a request of type " + kind);
        }
        return switch (kind) {
            case PUT -> put(in);
            case DELETE_RANGE -> {
                int flags = in.flags(PREV_KV);
                yield new DeleteRangeRequest(in.bytes(), in.bytes(), flags != 0);
            }
            case TXN -> txn(in, depth);
            case COMPACT -> {
                int flags = in.flags(1);
                yield new CompactRequest(in.number(), flags != 0);
            }
            case RANGE -> range(in);
            case LEASE_GRANT -> new LeaseGrantRequest(in.number(), in.number());
            case LEASE_RENEW -> {
                int count = in.count();
                List<Long> ids = new ArrayList<>(count);
                for (int i = 0; i < count; i++) {
                    ids.add(in.number());
                }
                yield new LeaseRenewRequest(ids);
            }
            case LEASE_REVOKE -> new LeaseRevokeRequest(in.number(), in.number());
            case ALARM_CHANGE -> alarmChange(in);
            case STATE_CHECK ->
                in.flags(REPORT) == 0
                        ? new StateMarkRequest(in.bytes(), in.number())
                        : new StateReportRequest(in.number(), in.number(), in.number());
            case AUTH_CHANGE -> AuthCommands.read(in);
            case RESTORE -> RestoreCommands.read(in);
            default -> throw in.wrong("unknown request type " + kind);
        };
    }

    private static AuthorizedRequest authorized(CommandReader in, int kind) {
        String user = in.bytes().toString();
        long since = in.number();
        Bytes token = kind == AUTHORIZED ? null : in.bytes();
        return new AuthorizedRequest(user, since, token, request(in, in.octet(), 0));
    }

    private static AlarmChangeRequest alarmChange(CommandReader in) {
        int flags = in.flags(RAISE);
        Alarm.Type type = AlarmTable.typeOf(in.octet());
        if (type == null) {
            throw in.wrong("unknown type of an alarm");
        }
        return new AlarmChangeRequest(
                flags != 0, new Alarm(in.number(), type, in.bytes().toString()));
    }

    private static PutRequest put(CommandReader in) {
        int flags = in.flags(PREV_KV | IGNORE_VALUE | IGNORE_LEASE);
        return new PutRequest(
                in.bytes(),
                in.bytes(),
                in.number(),
                (flags & PREV_KV) != 0,
                (flags & IGNORE_VALUE) != 0,
                (flags & IGNORE_LEASE) != 0);
    }

    private static TxnRequest txn(CommandReader in, int depth) {
        int compares = in.count();
        List<Compare> compare = new ArrayList<>(compares);
        for (int i = 0; i < compares; i++) {
            compare.add(compare(in));
        }
        return new TxnRequest(compare, branch(in, depth), branch(in, depth));
    }

    private static List<KvRequest> branch(CommandReader in, int depth) {
        int count = in.count();
        List<KvRequest> branch = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            branch.add(request(in, in.octet(), depth + 1));
        }
        return branch;
    }

    private static Compare compare(CommandReader in) {
        Result result = constant(in, RESULTS, "result of a comparison");
        Target target = constant(in, TARGETS, "target of a comparison");
        return new Compare(result, target, in.bytes(), in.bytes(), in.number(), in.bytes());
    }

    private static RangeRequest range(CommandReader in) {
        int flags = in.flags(SERIALIZABLE | KEYS_ONLY | COUNT_ONLY);
        return new RangeRequest(
                in.bytes(),
                in.bytes(),
                in.number(),
                in.number(),
                constant(in, ORDERS, "sort order"),
                constant(in, SORT_TARGETS, "sort target"),
                (flags & SERIALIZABLE) != 0,
                (flags & KEYS_ONLY) != 0,
                (flags & COUNT_ONLY) != 0,
                in.number(),
                in.number(),
                in.number(),
                in.number());
    }

    private static <T> T constant(CommandReader in, List<T> constants, String name) {
        int code = in.octet();
        if (code >= constants.size()) {
            throw in.wrong("unknown " + name);
        }
        return constants.get(code);
    }
}
