package io.jangada.cli;

import io.jangada.cli.client.ClusterClient;
import io.jangada.etcd.auth.UserAddOptions;
import io.jangada.etcd.rpc.AuthUserAddRequest;
import io.jangada.etcd.rpc.AuthUserChangePasswordRequest;
import io.jangada.etcd.rpc.AuthUserDeleteRequest;
import io.jangada.etcd.rpc.AuthUserGetRequest;
import io.jangada.etcd.rpc.AuthUserGetResponse;
import io.jangada.etcd.rpc.AuthUserGrantRoleRequest;
import io.jangada.etcd.rpc.AuthUserListRequest;
import io.jangada.etcd.rpc.AuthUserRevokeRoleRequest;
import io.jangada.server.command.ExitCode;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code jangada user}. */
@Command(name = "user", description = "Manages the users of the cluster.")
final class UserCommand extends CommandGroup {

    static CommandLine commandLine() {
        return new CommandLine(new UserCommand())
                .addSubcommand(new Add())
                .addSubcommand(new Delete())
                .addSubcommand(new Get())
                .addSubcommand(new ListAll())
                .addSubcommand(new Passwd())
                .addSubcommand(new GrantRole())
                .addSubcommand(new RevokeRole());
    }

    /** A command for one user. */
    abstract static class OfUser extends ClientCommand {
        @Parameters(index = "0", paramLabel = "USER", description = "The name of the user.")
        String name = "";
    }

    @Command(name = "add", description = "Adds a user. Asks for the password, unless USER is NAME:PASSWORD.")
    static final class Add extends OfUser {
        @Mixin
        private PasswordInput input = new PasswordInput();

        @Option(names = "--new-user-password", paramLabel = "PASSWORD", description = "The password of the new user.")
        private @Nullable String password;

        @Option(names = "--no-password", description = "Add a user who can log in only with a certificate.")
        private boolean noPassword;

        @Override
        public Integer call() throws IOException {
            AuthUserAddRequest.Builder request = AuthUserAddRequest.newBuilder()
                    .setName(name)
                    .setOptions(UserAddOptions.newBuilder().setNoPassword(noPassword));
            int colon = name.indexOf(':');
            if (password != null) {
                request.setPassword(PasswordInput.requireNotEmpty(password));
            } else if (!noPassword && colon >= 0) {
                request.setName(name.substring(0, colon))
                        .setPassword(PasswordInput.requireNotEmpty(name.substring(colon + 1)));
            } else if (!noPassword) {
                request.setPassword(input.read(name));
            }
            return changeAuth(auth -> auth.userAdd(request.build()), "User " + request.getName() + " created");
        }
    }

    @Command(name = "delete", description = "Deletes a user.")
    static final class Delete extends OfUser {
        @Override
        public Integer call() {
            var request = AuthUserDeleteRequest.newBuilder().setName(name).build();
            return changeAuth(auth -> auth.userDelete(request), "User " + name + " deleted");
        }
    }

    @Command(name = "get", description = "Prints the roles of a user.")
    static final class Get extends OfUser {
        @Option(names = "--detail", description = "Also print the permissions of each role.")
        private boolean detail;

        @Override
        public Integer call() {
            ClusterClient client = clusterClient();
            var request = AuthUserGetRequest.newBuilder().setName(name).build();
            AuthUserGetResponse user = client.readAuth(auth -> auth.userGet(request));
            if (!detail) {
                String roles = "Roles: " + String.join(" ", user.getRolesList());
                return print(user, List.of("User: " + name, roles.strip()));
            }
            print(user, List.of("User: " + name));
            for (String role : user.getRolesList()) {
                if (!isJson()) {
                    out().println();
                }
                RoleCommand.printRole(this, client, role);
            }
            return ExitCode.OK;
        }
    }

    @Command(name = "list", description = "Lists all users.")
    static final class ListAll extends ClientCommand {
        @Override
        public Integer call() {
            var users = clusterClient().readAuth(auth -> auth.userList(AuthUserListRequest.getDefaultInstance()));
            return print(users, users.getUsersList());
        }
    }

    @Command(name = "passwd", description = "Changes the password of a user.")
    static final class Passwd extends OfUser {
        @Mixin
        private PasswordInput input = new PasswordInput();

        @Override
        public Integer call() throws IOException {
            var request = AuthUserChangePasswordRequest.newBuilder()
                    .setName(name)
                    .setPassword(input.read(name))
                    .build();
            return changeAuth(auth -> auth.userChangePassword(request), "Password updated");
        }
    }

    @Command(name = "grant-role", description = "Grants a role to a user. The role root permits everything.")
    static final class GrantRole extends OfUser {
        @Parameters(index = "1", paramLabel = "ROLE", description = "The name of the role.")
        private String role = "";

        @Override
        public Integer call() {
            var request = AuthUserGrantRoleRequest.newBuilder()
                    .setUser(name)
                    .setRole(role)
                    .build();
            return changeAuth(auth -> auth.userGrantRole(request), "Role " + role + " is granted to user " + name);
        }
    }

    @Command(name = "revoke-role", description = "Revokes a role from a user.")
    static final class RevokeRole extends OfUser {
        @Parameters(index = "1", paramLabel = "ROLE", description = "The name of the role.")
        private String role = "";

        @Override
        public Integer call() {
            var request = AuthUserRevokeRoleRequest.newBuilder()
                    .setName(name)
                    .setRole(role)
                    .build();
            return changeAuth(auth -> auth.userRevokeRole(request), "Role " + role + " is revoked from user " + name);
        }
    }
}
