package io.jangada.server.etcdfile;

import static java.util.Map.entry;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.jangada.etcd.rpc.AlarmRequest;
import io.jangada.etcd.rpc.AuthDisableRequest;
import io.jangada.etcd.rpc.AuthEnableRequest;
import io.jangada.etcd.rpc.AuthRoleAddRequest;
import io.jangada.etcd.rpc.AuthRoleDeleteRequest;
import io.jangada.etcd.rpc.AuthRoleGrantPermissionRequest;
import io.jangada.etcd.rpc.AuthRoleRevokePermissionRequest;
import io.jangada.etcd.rpc.AuthUserAddRequest;
import io.jangada.etcd.rpc.AuthUserChangePasswordRequest;
import io.jangada.etcd.rpc.AuthUserDeleteRequest;
import io.jangada.etcd.rpc.AuthUserGrantRoleRequest;
import io.jangada.etcd.rpc.AuthUserRevokeRoleRequest;
import io.jangada.etcd.rpc.DeleteRangeRequest;
import io.jangada.etcd.rpc.LeaseGrantRequest;
import io.jangada.etcd.rpc.LeaseRevokeRequest;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RequestOp;
import io.jangada.etcd.rpc.TxnRequest;
import java.io.IOException;
import java.util.Map;
import java.util.function.Consumer;

/**
 * A request in the log of etcd that can change keys, leases, users, roles or alarms.
 *
 * @param authRevision the revision of the users and roles with which the user has logged in; 0 without a user
 */
record LoggedWrite(String user, long authRevision, Message request) {
    /** The fields of etcd's message {@code InternalRaftRequest}. */
    private static final Map<Integer, Message> KINDS = Map.ofEntries(
            entry(4, PutRequest.getDefaultInstance()),
            entry(5, DeleteRangeRequest.getDefaultInstance()),
            entry(6, TxnRequest.getDefaultInstance()),
            entry(8, LeaseGrantRequest.getDefaultInstance()),
            entry(9, LeaseRevokeRequest.getDefaultInstance()),
            entry(10, AlarmRequest.getDefaultInstance()),
            entry(1000, AuthEnableRequest.getDefaultInstance()),
            entry(1011, AuthDisableRequest.getDefaultInstance()),
            entry(1100, AuthUserAddRequest.getDefaultInstance()),
            entry(1101, AuthUserDeleteRequest.getDefaultInstance()),
            entry(1103, AuthUserChangePasswordRequest.getDefaultInstance()),
            entry(1104, AuthUserGrantRoleRequest.getDefaultInstance()),
            entry(1105, AuthUserRevokeRoleRequest.getDefaultInstance()),
            entry(1200, AuthRoleAddRequest.getDefaultInstance()),
            entry(1201, AuthRoleDeleteRequest.getDefaultInstance()),
            entry(1203, AuthRoleGrantPermissionRequest.getDefaultInstance()),
            entry(1204, AuthRoleRevokePermissionRequest.getDefaultInstance()));

    private static final int HEADER = 100;

    /** A request of the API v2 always has this field, and other meanings for the following ones. */
    private static final int VERSION_2 = 2;

    private static final int NORMAL_ENTRY = 0;

    /** Passes the writes in a log to the receiver. */
    static void forEach(EtcdLog log, Consumer<LoggedWrite> receiver) throws IOException {
        log.forEach((type, data) -> {
            UnknownFieldSet fields = UnknownFieldSet.parseFrom(type == NORMAL_ENTRY ? data : ByteString.EMPTY);
            for (int field : fields.asMap().keySet()) {
                Message kind = KINDS.get(field);
                if (kind != null && !fields.hasField(VERSION_2)) {
                    UnknownFieldSet header = UnknownFieldSet.parseFrom(EtcdLog.bytes(fields, HEADER));
                    receiver.accept(new LoggedWrite(
                            EtcdLog.bytes(header, 2).toStringUtf8(),
                            EtcdLog.number(header, 3),
                            kind.getParserForType().parseFrom(EtcdLog.bytes(fields, field))));
                }
            }
        });
    }

    /** Returns the request as a transaction, which is empty unless the request is about keys. */
    TxnRequest asTransaction() {
        TxnRequest.Builder single = TxnRequest.newBuilder();
        if (request instanceof PutRequest put) {
            single.addSuccess(RequestOp.newBuilder().setRequestPut(put));
        } else if (request instanceof DeleteRangeRequest deletion) {
            single.addSuccess(RequestOp.newBuilder().setRequestDeleteRange(deletion));
        }
        return request instanceof TxnRequest transaction ? transaction : single.build();
    }
}
