package io.jangada.examples;

import io.jangada.admin.GroupAdmin;
import io.jangada.admin.HostReport;
import io.jangada.core.model.NodeId;
import io.jangada.remote.RemoteClient;
import io.jangada.remote.RemoteHosts;
import io.jangada.rocksdb.RocksBatch;
import io.jangada.session.ResultCodec;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;

/** The application on the sharded store: accounts whose balances are never negative, and its command line. */
public final class Ledger {
    static final String INVALID = "refused: a name has 1 to 11 lower-case letters or digits";

    private Ledger() {}

    /** The arguments are the addresses for clients, and then "add NAME AMOUNT" or "split NAME HOST,… ADMIN,…". */
    public static void main(String[] args) throws IOException {
        boolean splits = args.length == 5 && args[1].equals("split");
        if (!splits && !(args.length == 4 && args[1].equals("add"))) {
            System.out.println("Usage: Ledger ADDRESS,... add NAME AMOUNT | split NAME HOST,... ADMIN,...");
            System.exit(2);
        }
        var servers = RemoteClient.builder(List.of(args[0].split(",")), ResultCodec.TEXT);
        try (RemoteHosts<String> hosts = servers.connectToHosts()) {
            LedgerClient client = new LedgerClient(hosts, new ConcurrentSkipListSet<>());
            String result = splits
                    ? split(client, args[2], GroupAdmin.of(List.of(args[4].split(","))), ids(args[3]))
                    : client.send("add", args[2], args[3]);
            System.out.println(result.isEmpty() ? "done" : result);
        }
    }

    /** Checks the arguments first, because the accounts are unavailable from the freeze until the new shard exists. */
    private static String split(LedgerClient client, String name, GroupAdmin admin, List<NodeId> members) {
        if (!isValid(new String[] {"split", name, ""})) {
            return INVALID;
        }
        List<HostReport> hosts = admin.hosts(failure -> {
            throw failure;
        });
        boolean exists = hosts.stream()
                .anyMatch(host -> host.replica(LedgerClient.shardAfter(name)).isPresent());
        boolean known =
                hosts.stream().map(HostReport::id).filter(members::contains).count() == members.size();
        return exists || known
                ? client.split(name, admin, members)
                : "refused: name each host once, and its admin server";
    }

    private static List<NodeId> ids(String text) {
        return Stream.of(text.split(","))
                .map(id -> NodeId.of(Long.parseLong(id, 16)))
                .toList();
    }

    static boolean isValid(String[] command) {
        return command.length == 3 && command[1].matches("[a-z0-9]{1,11}");
    }

    /** Adds an amount, which may be negative or 0, and returns the new balance. */
    static String add(String account, String amount, RocksBatch data) {
        if (!amount.matches("-?[0-9]{1,9}")) {
            return "refused: the amount must be a whole number with at most nine digits";
        }
        long balance = Long.parseLong(Objects.requireNonNullElse(data.get(account), "0")) + Long.parseLong(amount);
        if (balance < 0) {
            return "refused: the balance is too low";
        }
        data.put(account, Long.toString(balance));
        return Long.toString(balance);
    }
}
