package io.jangada.cli;

import com.google.protobuf.ByteString;
import io.jangada.cli.client.ClusterClient;
import io.jangada.cli.output.MessageJson;
import io.jangada.cli.output.StandardOutput;
import io.jangada.etcd.admin.EndLeaseWaitResponse;
import io.jangada.etcd.rpc.LeaseGrantResponse;
import io.jangada.etcd.rpc.LeaseKeepAliveResponse;
import io.jangada.etcd.rpc.LeaseLeasesResponse;
import io.jangada.etcd.rpc.LeaseRevokeResponse;
import io.jangada.etcd.rpc.LeaseTimeToLiveRequest;
import io.jangada.etcd.rpc.LeaseTimeToLiveResponse;
import io.jangada.server.command.ExitCode;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code jangada lease}: grants, renews and revokes leases. */
@Command(
        name = "lease",
        description = {
            "Grants, renews and revokes leases.",
            "%nA lease ends when it is not renewed during its time to live. The end of a lease deletes the keys that"
                    + " 'put --lease' has attached to it.%n"
        })
final class LeaseCommand extends CommandGroup {

    static CommandLine commandLine() {
        return new CommandLine(new LeaseCommand())
                .addSubcommand("grant", new LeaseGrantCommand())
                .addSubcommand("revoke", new LeaseRevokeCommand())
                .addSubcommand("keep-alive", new LeaseKeepAliveCommand())
                .addSubcommand("timetolive", new LeaseTimeToLiveCommand())
                .addSubcommand("list", new LeaseListCommand())
                .addSubcommand("end-wait", new LeaseEndWaitCommand());
    }

    /** {@code jangada lease end-wait}. */
    @Command(
            name = "end-wait",
            description = {
                "Lets a restored or recovered cluster grant leases at once.",
                "%nFirst stop all clients that can hold a lock from before. Otherwise a lock can have two holders.%n"
            })
    static final class LeaseEndWaitCommand extends ClientCommand {
        @Override
        public Integer call() {
            EndLeaseWaitResponse response = adminClient().endLeaseWait();
            String text = response.getEnded() ? "The wait has ended." : "The cluster was not waiting.";
            out().println(isJson() ? MessageJson.of(response) : text);
            return ExitCode.OK;
        }
    }

    /** {@code jangada lease grant}. */
    @Command(name = "grant", description = "Grants a lease and prints its ID.")
    static final class LeaseGrantCommand extends ClientCommand {
        @Parameters(paramLabel = "TTL", description = "The time to live in seconds.")
        private long ttlSeconds;

        @Override
        public Integer call() {
            requireAtLeastOne("TTL", ttlSeconds);
            LeaseGrantResponse response = clusterClient().grant(ttlSeconds);
            out().println(
                            isJson()
                                    ? MessageJson.of(response)
                                    : "lease " + LeaseId.format(response.getID()) + " granted with TTL("
                                            + response.getTTL() + "s)");
            return ExitCode.OK;
        }
    }

    /** {@code jangada lease revoke}. */
    @Command(name = "revoke", description = "Ends a lease and deletes its keys.")
    static final class LeaseRevokeCommand extends ClientCommand {
        @Parameters(paramLabel = "ID", converter = LeaseId.class, description = "The ID of the lease.")
        private long lease;

        @Override
        public Integer call() {
            LeaseRevokeResponse response = clusterClient().revoke(lease);
            out().println(isJson() ? MessageJson.of(response) : "lease " + LeaseId.format(lease) + " revoked");
            return ExitCode.OK;
        }
    }

    /** {@code jangada lease timetolive}. */
    @Command(name = "timetolive", description = "Prints the remaining time of a lease.")
    static final class LeaseTimeToLiveCommand extends ClientCommand {
        @Parameters(paramLabel = "ID", converter = LeaseId.class, description = "The ID of the lease.")
        private long lease;

        @Option(names = "--keys", description = "Print the keys of the lease too, each on a separate line.")
        private boolean keys;

        @Override
        public Integer call() {
            LeaseTimeToLiveRequest request = LeaseTimeToLiveRequest.newBuilder()
                    .setID(lease)
                    .setKeys(keys)
                    .build();
            LeaseTimeToLiveResponse response = clusterClient().timeToLive(request);
            String name = "lease " + LeaseId.format(lease);
            if (isJson()) {
                out().println(MessageJson.of(response));
            } else if (response.getGrantedTTL() == 0) {
                out().println(name + " already expired");
            } else {
                out().println(name + " granted with TTL(" + response.getGrantedTTL() + "s), remaining("
                        + response.getTTL() + "s)");
                for (ByteString key : response.getKeysList()) {
                    StandardOutput.printKey(out(), key);
                }
            }
            return ExitCode.OK;
        }
    }

    /** {@code jangada lease list}. */
    @Command(name = "list", description = "Lists the IDs of all leases.")
    static final class LeaseListCommand extends ClientCommand {
        @Override
        public Integer call() {
            LeaseLeasesResponse response = clusterClient().leases();
            if (isJson()) {
                out().println(MessageJson.of(response));
            } else {
                out().println("found " + response.getLeasesCount() + " leases");
                response.getLeasesList().forEach(lease -> out().println(LeaseId.format(lease.getID())));
            }
            return ExitCode.OK;
        }
    }

    /** {@code jangada lease keep-alive}. */
    @Command(
            name = "keep-alive",
            description = "Renews a lease three times during each time to live, until Ctrl-C or the end of the lease.")
    static final class LeaseKeepAliveCommand extends ClientCommand {
        @Parameters(paramLabel = "ID", converter = LeaseId.class, description = "The ID of the lease.")
        private long lease;

        @Option(names = "--once", description = "Renew the lease once.")
        private boolean once;

        @Override
        public Integer call() {
            ClusterClient client = clusterClient();
            // The first response has the real value.
            Duration ttl = ChronoUnit.FOREVER.getDuration();
            while (true) {
                LeaseKeepAliveResponse response = client.keepAlive(lease, ttl);
                ttl = Duration.ofSeconds(response.getTTL());
                boolean exists = response.getTTL() > 0;
                out().println(isJson() ? MessageJson.of(response) : describe(response));
                if (!exists || once) {
                    return exists ? ExitCode.OK : ExitCode.FAILED;
                }
                LockSupport.parkNanos(this, TimeUnit.SECONDS.toNanos(response.getTTL()) / 3);
            }
        }

        private String describe(LeaseKeepAliveResponse response) {
            return "lease " + LeaseId.format(lease)
                    + (response.getTTL() > 0
                            ? " keepalived with TTL(" + response.getTTL() + ")"
                            : " expired or revoked.");
        }
    }
}
