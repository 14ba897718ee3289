package io.jangada.cli;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.jangada.cli.client.ClusterClient;
import io.jangada.etcd.auth.Permission;
import io.jangada.etcd.rpc.AuthGrpc;
import io.jangada.etcd.rpc.AuthRoleAddRequest;
import io.jangada.etcd.rpc.AuthRoleDeleteRequest;
import io.jangada.etcd.rpc.AuthRoleGetRequest;
import io.jangada.etcd.rpc.AuthRoleGetResponse;
import io.jangada.etcd.rpc.AuthRoleGrantPermissionRequest;
import io.jangada.etcd.rpc.AuthRoleListRequest;
import io.jangada.etcd.rpc.AuthRoleRevokePermissionRequest;
import io.jangada.kv.model.KvError;
import io.jangada.server.command.ExitCode;
import io.jangada.server.config.ConfigException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code jangada role}. */
@Command(name = "role", description = "Manages roles and their permissions.")
final class RoleCommand extends CommandGroup {

    static CommandLine commandLine() {
        return new CommandLine(new RoleCommand())
                .addSubcommand(new Add())
                .addSubcommand(new Delete())
                .addSubcommand(new Get())
                .addSubcommand(new ListAll())
                .addSubcommand(new GrantPermission())
                .addSubcommand(new RevokePermission());
    }

    /** Reads a role, and prints it as etcdctl does. */
    static void printRole(ClientCommand command, ClusterClient client, String name) {
        AuthRoleGetResponse role = client.readAuth(auth -> readRole(auth, name));
        List<String> lines = new ArrayList<>(List.of("Role " + name));
        for (Permission.Type type : List.of(Permission.Type.READ, Permission.Type.WRITE)) {
            lines.add(type == Permission.Type.READ ? "KV Read:" : "KV Write:");
            if (name.equals("root") && role.getPermCount() == 0) {
                lines.add("\t" + keys(ByteString.EMPTY, RangeOptions.ZERO));
            }
            for (Permission permission : role.getPermList()) {
                if (permission.getPermType() == type || permission.getPermType() == Permission.Type.READWRITE) {
                    ByteString key = permission.getKey();
                    boolean prefix = !key.isEmpty() && permission.getRangeEnd().equals(RangeOptions.endOfPrefix(key));
                    lines.add("\t" + keys(key, permission.getRangeEnd())
                            + (prefix ? " (prefix " + key.toStringUtf8() + ")" : ""));
                }
            }
        }
        command.print(role, lines);
    }

    /** The role root can be granted, and has its effect, even if it was never added. */
    private static AuthRoleGetResponse readRole(AuthGrpc.AuthBlockingStub auth, String name) {
        try {
            return auth.roleGet(AuthRoleGetRequest.newBuilder().setRole(name).build());
        } catch (StatusRuntimeException e) {
            String error = e.getStatus().getDescription();
            if (name.equals("root") && KvError.ROLE_NOT_FOUND.text().equals(error)) {
                return AuthRoleGetResponse.getDefaultInstance();
            }
            throw e;
        }
    }

    private static String keys(ByteString key, ByteString end) {
        if (end.isEmpty()) {
            return key.toStringUtf8();
        }
        return "[" + key.toStringUtf8() + ", "
                + (end.equals(RangeOptions.ZERO) ? "<open ended>" : end.toStringUtf8() + ")");
    }

    /** A command for one role. */
    abstract static class OfRole extends ClientCommand {
        @Parameters(index = "0", paramLabel = "ROLE", description = "The name of the role.")
        String name = "";
    }

    @Command(name = "add", description = "Adds a role without permissions.")
    static final class Add extends OfRole {
        @Override
        public Integer call() {
            var request = AuthRoleAddRequest.newBuilder().setName(name).build();
            return changeAuth(auth -> auth.roleAdd(request), "Role " + name + " created");
        }
    }

    @Command(name = "delete", description = "Deletes a role, and revokes it from all users.")
    static final class Delete extends OfRole {
        @Override
        public Integer call() {
            var request = AuthRoleDeleteRequest.newBuilder().setRole(name).build();
            return changeAuth(auth -> auth.roleDelete(request), "Role " + name + " deleted");
        }
    }

    @Command(name = "get", description = "Prints the permissions of a role.")
    static final class Get extends OfRole {
        @Override
        public Integer call() {
            printRole(this, clusterClient(), name);
            return ExitCode.OK;
        }
    }

    @Command(name = "list", description = "Lists all roles.")
    static final class ListAll extends ClientCommand {
        @Override
        public Integer call() {
            var roles = clusterClient().readAuth(auth -> auth.roleList(AuthRoleListRequest.getDefaultInstance()));
            return print(roles, roles.getRolesList());
        }
    }

    @Command(name = "grant-permission", description = "Permits a role to use a key or a range.")
    static final class GrantPermission extends OfRole {
        @Parameters(index = "1", paramLabel = "TYPE", description = "read, write or readwrite.")
        private String type = "";

        @Parameters(index = "2", paramLabel = "KEY", description = "The key, or the first key of a range.")
        private ByteString key = ByteString.EMPTY;

        @Parameters(index = "3", paramLabel = "RANGE_END", arity = "0..1", description = "The end, exclusive.")
        private @Nullable ByteString rangeEnd;

        @Mixin
        private RangeOptions range = new RangeOptions();

        @Override
        public Integer call() {
            if (!type.matches("(?i)read|write|readwrite")) {
                throw new ConfigException("Cannot use the TYPE '" + type + "'. Write read, write or readwrite.");
            }
            var request = AuthRoleGrantPermissionRequest.newBuilder()
                    .setName(name)
                    .setPerm(Permission.newBuilder()
                            .setPermType(Permission.Type.valueOf(type.toUpperCase(Locale.ROOT)))
                            .setKey(range.begin(key))
                            .setRangeEnd(range.end(key, rangeEnd)))
                    .build();
            return changeAuth(auth -> auth.roleGrantPermission(request), "Role " + name + " updated");
        }
    }

    @Command(name = "revoke-permission", description = "Revokes a permission. Name its keys as they were granted.")
    static final class RevokePermission extends OfRole {
        @Parameters(index = "1", paramLabel = "KEY", description = "The key, or the first key of a range.")
        private ByteString key = ByteString.EMPTY;

        @Parameters(index = "2", paramLabel = "RANGE_END", arity = "0..1", description = "The end, exclusive.")
        private @Nullable ByteString rangeEnd;

        @Mixin
        private RangeOptions range = new RangeOptions();

        @Override
        public Integer call() {
            var request = AuthRoleRevokePermissionRequest.newBuilder()
                    .setRole(name)
                    .setKey(range.begin(key))
                    .setRangeEnd(range.end(key, rangeEnd))
                    .build();
            String keys = (request.getRangeEnd().isEmpty() ? "key " : "range ")
                    + keys(request.getKey(), request.getRangeEnd());
            return changeAuth(
                    auth -> auth.roleRevokePermission(request),
                    "Permission of " + keys + " is revoked from role " + name);
        }
    }
}
