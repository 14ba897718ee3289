package io.jangada.verify.fuzz;

import io.jangada.kv.KvCommands;
import io.jangada.kv.model.Alarm;
import io.jangada.kv.model.AlarmChangeRequest;
import io.jangada.kv.model.AuthRequest;
import io.jangada.kv.model.AuthorizedRequest;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.CompactRequest;
import io.jangada.kv.model.Compare;
import io.jangada.kv.model.DeleteRangeRequest;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.LeaseGrantRequest;
import io.jangada.kv.model.LeaseRenewRequest;
import io.jangada.kv.model.LeaseRevokeRequest;
import io.jangada.kv.model.Permission;
import io.jangada.kv.model.PutRequest;
import io.jangada.kv.model.RangeRequest;
import io.jangada.kv.model.StateMarkRequest;
import io.jangada.kv.model.StateReportRequest;
import io.jangada.kv.model.TxnRequest;
import java.util.List;

/** The commands of the key-value store. */
final class CommandTarget implements FuzzTarget {

    /** Returns commands that create each type of record in a store. */
    static List<KvRequest> commands() {
        Bytes key = Bytes.of("k");
        Bytes end = Bytes.of("z");
        PutRequest put = new PutRequest(key, Bytes.of("v"), 0, true, false, false);
        Compare compare = new Compare(Compare.Result.GREATER, Compare.Target.MOD, key, end, 1, Bytes.EMPTY);
        TxnRequest inner = new TxnRequest(List.of(), List.of(RangeRequest.of(key, end)), List.of());
        return List.of(
                put,
                new LeaseGrantRequest(5, 60),
                new PutRequest(Bytes.of("l\0"), Bytes.of("w"), 5, false, false, false),
                new TxnRequest(List.of(compare), List.of(put, inner), List.of(put)),
                new DeleteRangeRequest(key, Bytes.EMPTY, true),
                new LeaseRenewRequest(List.of(5L)),
                new LeaseRevokeRequest(6, LeaseRevokeRequest.ANY),
                new CompactRequest(2, false),
                new StateMarkRequest(key, 100),
                new StateReportRequest(1, 2, 3),
                new AlarmChangeRequest(true, new Alarm(1, Alarm.Type.NOSPACE, "full")),
                new AuthRequest.AddUser("root", "hash"),
                new AuthRequest.AddRole("root"),
                new AuthRequest.GrantRole("root", "root"),
                new AuthRequest.GrantPermission("root", new Permission(Permission.Type.READ, key, end)),
                new AuthRequest.Enable(Bytes.of("secret")),
                AuthorizedRequest.ofServer(new AuthRequest.ExtendTokens(List.of(key), 9, 1)));
    }

    @Override
    public List<byte[]> startInputs() {
        return commands().stream().map(KvCommands::encode).toList();
    }

    @Override
    public boolean accepts(byte[] input) throws Exception {
        if (!Rejection.passes(IllegalArgumentException.class, () -> KvCommands.decode(input))) {
            return false;
        }
        KvRequest request = KvCommands.decode(input);
        if (!KvCommands.decode(KvCommands.encode(request)).equals(request)) {
            throw new AssertionError("Encoding and decoding changes " + request);
        }
        return true;
    }
}
