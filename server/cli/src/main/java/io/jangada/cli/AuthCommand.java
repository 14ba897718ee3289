package io.jangada.cli;

import io.grpc.StatusRuntimeException;
import io.jangada.etcd.rpc.AuthDisableRequest;
import io.jangada.etcd.rpc.AuthEnableRequest;
import io.jangada.etcd.rpc.AuthEnableResponse;
import io.jangada.etcd.rpc.AuthGrpc;
import io.jangada.etcd.rpc.AuthStatusRequest;
import io.jangada.etcd.rpc.AuthUserGrantRoleRequest;
import io.jangada.kv.model.KvError;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code jangada auth}. */
@Command(name = "auth", description = "Enables or disables authentication.")
final class AuthCommand extends CommandGroup {
    private static final String ROOT = "root";

    static CommandLine commandLine() {
        return new CommandLine(new AuthCommand())
                .addSubcommand(new Enable())
                .addSubcommand(new Disable())
                .addSubcommand(new State());
    }

    /** Enables authentication. Like etcdctl, it grants the role root to the user root if necessary. */
    private static AuthEnableResponse enable(AuthGrpc.AuthBlockingStub auth) {
        try {
            return auth.authEnable(AuthEnableRequest.getDefaultInstance());
        } catch (StatusRuntimeException e) {
            if (!KvError.ROOT_ROLE_MISSING.text().equals(e.getStatus().getDescription())) {
                throw e;
            }
            var _ = auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                    .setUser(ROOT)
                    .setRole(ROOT)
                    .build());
            return auth.authEnable(AuthEnableRequest.getDefaultInstance());
        }
    }

    @Command(name = "enable", description = "Enables authentication. The user root must exist, and gets the role root.")
    static final class Enable extends ClientCommand {
        @Override
        public Integer call() {
            return changeAuth(AuthCommand::enable, "Authentication Enabled");
        }
    }

    @Command(name = "disable", description = "Disables authentication. Users and roles remain.")
    static final class Disable extends ClientCommand {
        @Override
        public Integer call() {
            return changeAuth(
                    auth -> auth.authDisable(AuthDisableRequest.getDefaultInstance()), "Authentication Disabled");
        }
    }

    @Command(name = "status", description = "Prints whether authentication is enabled.")
    static final class State extends ClientCommand {
        @Override
        public Integer call() {
            var status = clusterClient().readAuth(auth -> auth.authStatus(AuthStatusRequest.getDefaultInstance()));
            String enabled = "Authentication Status: " + status.getEnabled();
            return print(status, List.of(enabled, "AuthRevision: " + status.getAuthRevision()));
        }
    }
}
