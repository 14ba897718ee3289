package io.jangada.cli.group;

import io.jangada.admin.GroupAdmin;
import io.jangada.admin.HostReport;
import io.jangada.admin.ReplicaMove;
import io.jangada.api.GroupId;
import io.jangada.core.model.NodeId;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code jangada host}: administers the hosts of programs that use the library. */
@Command(
        name = "host",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        description = {
            "Administers the hosts of programs that use the library and run an AdminServer.",
            "%nIds are hexadecimal. After a failure, repeat the command.%n"
        })
public final class HostCommand implements Runnable {
    private static final String DRY = "Only print the moves.";

    @CommandLine.Spec
    private CommandSpec spec = CommandSpec.create();

    /** Returns the command with the converter of its ids. */
    public static CommandLine commandLine() {
        return new CommandLine(new HostCommand())
                .registerConverter(NodeId.class, text -> new NodeId(AdminOptions.id(text)));
    }

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }

    @Command(name = "list", description = "Prints each host with its numbers of replicas and leaders.")
    int list(@Mixin AdminOptions options) {
        return options.run(admin -> {
            options.print(
                    List.of("host", "admin", "address", "replicas", "leaders", "free_bytes", "draining"),
                    admin.hosts(options::warn).stream().map(HostCommand::row).toList());
            admin.check(group -> true).forEach(options::warn);
        });
    }

    private static List<Object> row(HostReport host) {
        long leaders = host.replicas().stream()
                .filter(each -> each.role().equals("LEADER"))
                .count();
        return List.of(
                host.id(),
                host.endpoint(),
                host.address(),
                host.replicas().size(),
                leaders,
                host.usableBytes(),
                host.draining());
    }

    @Command(name = "drain", description = "Transfers all leaderships, and keeps them away until 'resume'.")
    int drain(
            @Parameters(paramLabel = "HOST", description = "Id of the host.") NodeId host,
            @Mixin AdminOptions options) {
        return options.run(admin -> {
            List<GroupId> left = admin.drain(host);
            options.print(
                    "Host " + host + (left.isEmpty() ? " leads no group" : " still leads the groups " + left),
                    "host",
                    host,
                    "leads",
                    left);
            if (!left.isEmpty()) {
                options.fail("No other voter has taken over. Start or add one, and repeat this");
            }
        });
    }

    @Command(name = "resume", description = "Ends 'drain'.")
    int resume(
            @Parameters(paramLabel = "HOST", description = "Id of the host.") NodeId host,
            @Mixin AdminOptions options) {
        return options.run(admin -> {
            admin.resume(host);
            options.print("Host " + host + " accepts leaderships", "host", host);
        });
    }

    @Command(name = "evacuate", description = "Moves all replicas off a host. If it is lost, omit its admin server.")
    int evacuate(
            @Parameters(paramLabel = "HOST", description = "Id of the host.") NodeId host,
            @Option(names = "--dry-run", description = DRY) boolean dry,
            @Mixin AdminOptions options) {
        return options.run(admin -> {
            carryOut(admin, admin.planEvacuation(host, options::warn), dry, options);
            if (!dry) {
                admin.check(group -> true).forEach(options::warn);
                admin.hosts(options::warn).stream()
                        .filter(each ->
                                each.id().equals(host) && !each.replicas().isEmpty())
                        .forEach(each -> options.fail("Host " + host + " still has the groups "
                                + each.replicas().stream()
                                        .map(HostReport.Replica::group)
                                        .toList() + ". Do not retire it yet"));
            }
        });
    }

    @Command(name = "balance", description = "Moves replicas until all hosts have about as many.")
    int balance(@Option(names = "--dry-run", description = DRY) boolean dry, @Mixin AdminOptions options) {
        return options.run(admin -> {
            carryOut(admin, admin.planBalance(), dry, options);
            admin.check(group -> true).forEach(options::warn);
        });
    }

    private static void carryOut(GroupAdmin admin, List<ReplicaMove> moves, boolean dry, AdminOptions options) {
        int step = 0;
        int done = 0;
        for (ReplicaMove move : moves) {
            step++;
            options.print(
                    step + "/" + moves.size() + ": " + move,
                    "step",
                    step,
                    "steps",
                    moves.size(),
                    "group",
                    move.group(),
                    "from",
                    move.from(),
                    "to",
                    move.to());
            if (dry || options.attempt(() -> admin.move(move))) {
                done++;
            }
        }
        options.print(
                (dry ? "Nothing has changed. Planned steps: " : "Finished steps: " + done + " of ") + step,
                dry ? "planned" : "finished",
                done,
                "failed",
                step - done);
    }
}
