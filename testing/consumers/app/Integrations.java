package app;

import io.jangada.Jangada;
import io.jangada.admin.AdminServer;
import io.jangada.admin.GroupAdmin;
import io.jangada.api.GroupId;
import io.jangada.backup.scheduled.ScheduledBackups;
import io.jangada.coordination.Coordination;
import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.Replicated;
import io.jangada.objects.Table;
import io.jangada.rocksdb.RocksStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;

/** Uses each optional part of the library, and reads its data after a restart. */
public final class Integrations {
    static final class Calendar {
        final Map<String, Event> events = new Table<>();
    }

    /** It has no constructor without parameters. */
    static final class Event {
        LocalDate day;

        Event(LocalDate day) {
            this.day = day;
        }
    }

    record Plan(String name, LocalDate day) implements Command<Calendar, Integer> {
        @Override
        public Integer applyTo(Calendar calendar, CommandContext context) {
            calendar.events.put(name, new Event(day));
            return calendar.events.size();
        }
    }

    public static void main(String[] args) throws Exception {
        Path folder = Files.createTempDirectory(Path.of("."), "data");
        List<String> addresses = List.of(Checks.freeAddress(), Checks.freeAddress(), Checks.freeAddress());
        for (int run = 1; run <= 2; run++) {
            try (var calendar = Replicated.transactional(Calendar::new)
                            .commands(Plan.class)
                            .members(addresses.get(0))
                            .directory(folder.resolve("objects"))
                            .start();
                    var coordination = Coordination.builder()
                            .members(addresses.get(1))
                            .directory(folder.resolve("locks"))
                            .newGroupWait(Duration.ZERO)
                            .start()) {
                Checks.contains(calendar.execute(new Plan("run " + run, LocalDate.EPOCH)).get(), "" + run);
                Checks.contains(coordination.counter("runs").addAndGet(1), "" + run);
            }
            Checks.contains(appendInRocksDb(folder, addresses.get(2)), "x".repeat(run));
        }
    }

    private static String appendInRocksDb(Path folder, String address) throws Exception {
        String backups = folder.resolve("backups").toString();
        try (var store = RocksStore.open(folder.resolve("state"));
                var node = Jangada.<String>builder(store.open(GroupId.FIRST, (command, data) -> {
                            data.put("text", data.get("text") + "x");
                            return data.get("text");
                        }))
                        .self(1, address)
                        .directory(folder.resolve("node"))
                        .start();
                var admin = AdminServer.forNode(node).start("127.0.0.1:0");
                var _ = ScheduledBackups.start(node, backups, Duration.ofHours(1), 1)) {
            String text = node.propose(new byte[1]).get();
            GroupAdmin.of(List.of("127.0.0.1:" + admin.address().getPort())).takeSnapshot(GroupId.FIRST);
            return text;
        }
    }
}
