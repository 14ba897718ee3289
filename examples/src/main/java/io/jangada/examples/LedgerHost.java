package io.jangada.examples;

import io.jangada.RaftHost;
import io.jangada.admin.AdminServer;
import io.jangada.core.model.NodeId;
import io.jangada.remote.RemoteServer;
import io.jangada.rocksdb.RocksStore;
import io.jangada.session.ResultCodec;
import java.nio.file.Path;

/**
 * One machine of the sharded ledger. Its arguments are its id, and its addresses for hosts, clients and administration.
 */
public final class LedgerHost {
    private LedgerHost() {}

    public static void main(String[] args) throws Exception {
        try (var clients = RemoteServer.forHost().start(args[2]);
                var store = RocksStore.open(Path.of("ledger-" + args[0], "state"));
                var host = RaftHost.builder()
                        .self(NodeId.of(Long.parseLong(args[0], 16)), args[1])
                        .directory(Path.of("ledger-" + args[0], "raft"))
                        .stateMachines(clients.serving(store.withSessions(new LedgerShard(), ResultCodec.TEXT)))
                        .start();
                var admin = AdminServer.forHost(host).start(args[3])) {
            System.out.println("Host " + host.id() + " is ready on " + admin.address());
            Thread.currentThread().join();
        }
    }
}
