package io.jangada.objects.transactional;

import static io.jangada.objects.transactional.ObjectGroup.failureOf;
import static io.jangada.rig.Outcomes.until;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.jangada.Jangada;
import io.jangada.StoreFactory;
import io.jangada.api.Witness;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.core.config.Limits;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.folders.LiveFolder;
import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.ObjectSchema;
import io.jangada.objects.Replicated;
import io.jangada.objects.Table;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.SnapshotFiles;
import io.jangada.storage.SnapshotOptions;
import io.jangada.storage.device.MemoryDisk;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A migration on real members. */
@Timeout(180)
final class MigrationTest {
    private static final int USERS = 3_000;

    static final class One {
        record User(String name, String password) {}

        record Joined(String name, String password) {}

        record Remind(String name) implements Command<One.Site, Boolean> {
            @Override
            public Boolean applyTo(One.Site site, CommandContext context) {
                return true;
            }
        }

        static final class Site {
            final Map<Integer, One.User> users = new Table<>();
        }

        record Add(int first) implements Command<One.Site, One.User> {
            @Override
            public One.User applyTo(One.Site site, CommandContext context) {
                for (int id = first; id < first + 100; id++) {
                    site.users.put(id, new One.User("user " + id, "secret-" + id));
                }
                context.emit(new One.Joined("user " + first, "secret-"));
                context.schedule("remind", context.now().plusSeconds(3_600), new One.Remind("ana"));
                return requireNonNull(site.users.get(first));
            }
        }
    }

    static final class Two {
        record User(String login, UUID id) {}

        record Welcomed(String name) {}

        record Remind(String login) implements Command<Two.Site, Boolean> {
            @Override
            public Boolean applyTo(Two.Site site, CommandContext context) {
                return context.cancel("remind");
            }
        }

        static final class Site {
            final Map<Integer, Two.User> users = new Table<>();
        }
    }

    @RegisterExtension
    final ObjectGroup group = ObjectGroup.listed(3);

    private final Set<Two.Welcomed> welcomed = ConcurrentHashMap.newKeySet();

    private static Replicated.Builder<One.Site> one() {
        return Replicated.transactional(One.Site::new)
                .commands(One.Add.class, One.Remind.class)
                .onEvent(One.Joined.class, (id, event) -> {})
                .deliverEventsWhile(() -> false)
                .node(node -> node.limits(Limits.DEFAULT.withMaxCommandBytes(32 << 10)));
    }

    private Replicated.Builder<Two.Site> two(boolean complete) {
        return Replicated.transactional(Two.Site::new)
                .commands(Two.Remind.class)
                .onEvent(Two.Welcomed.class, (id, event) -> welcomed.add(event))
                .migration(
                        "privacy",
                        m -> m.rename("User.name", "login")
                                .drop("User.password")
                                .fill("User.id", UUID::randomUUID)
                                .drop("Joined.password")
                                .rename("Joined", "Welcomed")
                                .rename("Remind.name", complete ? "login" : "other"))
                .node(node -> node.limits(Limits.DEFAULT.withMaxCommandBytes(32 << 10)));
    }

    @Test
    void aMigrationRollsThroughAGroupAndLeavesAWayBack(@TempDir Path folder) throws IOException {
        Replicated<One.Site> old = group.startAll(MigrationTest::one);
        for (int first = 0; first < USERS; first += 100) {
            old.execute(new One.Add(first)).join();
        }
        group.member(1).read(site -> 0).join();
        assertThatThrownBy(() -> group.start(1, two(false))).hasMessageContaining("Remind.other");

        CompletableFuture<List<Two.User>> waiting =
                group.start(1, two(true)).read(site -> List.copyOf(site.users.values()));
        assertThat(old.read(site -> site.users.size()).join()).isEqualTo(USERS);
        assertThat(waiting).isNotDone();

        Replicated<Two.Site> second = group.start(2, two(true));
        assertThat(waiting.join())
                .hasSize(USERS)
                .isEqualTo(second.read(site -> List.copyOf(site.users.values())).join());
        assertThat(waiting.join().stream().map(Two.User::id).distinct()).hasSize(USERS);
        assertThat(failureOf(old.read(site -> 0))).hasMessageContaining("\"privacy\"");
        second.node().backup(folder.resolve("after"));
        assertThat(Files.readString(folder.resolve("after"), StandardCharsets.ISO_8859_1))
                .contains("{\"login\":\"ana\"}")
                .doesNotContain("secret-");
        until(() -> welcomed.size() == USERS / 100);
        assertThat(second.execute(new Two.Remind("")).join()).isTrue();
        group.assertEqualReplicas();

        String refusal =
                requireNonNull(catchThrowable(() -> group.start(0, one())).getMessage());
        String name = refusal.replaceFirst("(?s).*before it: (.*) in the data folder of member.*", "$1");
        assertThat(name).startsWith("replaced-");
        Path backup = Stream.of("member1", "member2")
                .map(member -> group.path(member).resolve(name))
                .filter(Files::exists)
                .findAny()
                .orElseThrow();
        assertThat(ObjectSchema.of(two(true)).assertOpens(backup).users).hasSize(USERS);
        try (ObjectGroup earlier = new ObjectGroup(1)) {
            assertThat(earlier.start(0, one().node(node -> node.initialState(backup)))
                            .read(site -> requireNonNull(site.users.get(7)))
                            .join())
                    .isEqualTo(new One.User("user 7", "secret-7"));
        }
    }

    @Test
    void aMigrationDoesNotTakeTheReserveOfTheState() throws IOException {
        Supplier<Replicated.Builder<One.Site>> padded =
                () -> one().migration("pad", m -> m.convert("User.name", String.class, name -> "x".repeat(8_000)));
        try (ObjectGroup alone = new ObjectGroup(1)) {
            alone.start(0, one()).execute(new One.Add(0)).join();

            assertThatThrownBy(() -> alone.start(0, padded.get().maxStateBytes(1_000_000)))
                    .hasMessageContaining("maxStateBytes is 1000000");
            assertThat(alone.start(0, padded.get().maxStateBytes(2_000_000))
                            .execute(new One.Add(100))
                            .join()
                            .name())
                    .isEqualTo("user 100");
        }
    }

    static final class Counter {
        long value = 1;
    }

    record Read() implements Command<Counter, Long> {
        @Override
        public Long applyTo(Counter counter, CommandContext context) {
            return counter.value;
        }
    }

    private static Replicated.Builder<Counter> counter() {
        return Replicated.transactional(Counter::new).commands(Read.class);
    }

    private static Replicated.Builder<Counter> inCents() {
        return counter().migration("cents", m -> m.convert("Counter.value", Long.class, value -> 100 * value));
    }

    record Store(long value) implements Command<Counter, Long> {
        @Override
        public Long applyTo(Counter counter, CommandContext context) {
            counter.value = value;
            return value;
        }
    }

    @Test
    void aRollbackAcceptsOnlyABackupThatThisReleaseCanMigrate(@TempDir Path folder) throws IOException {
        try (ObjectGroup single = new ObjectGroup(1)) {
            Replicated<Counter> old = single.start(0, counter().commands(Store.class));
            for (long value : List.of(0L, 4L)) {
                old.execute(new Store(value)).join();
                old.node().backup(folder.resolve("with " + value));
            }
            old.execute(new Store(2)).join();
            Replicated<Counter> next = single.start(
                    0, counter().migration("share", m -> m.convert("Counter.value", Long.class, value -> 100 / value)));
            assertThat(next.execute(new Read()).join()).isEqualTo(50);

            assertThatThrownBy(() -> rollBack(next, folder.resolve("with 0")))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("Counter.value");
            assertThat(next.execute(new Read()).join()).isEqualTo(50);

            rollBack(next, folder.resolve("with 4"));
            assertThat(next.execute(new Read()).join()).isEqualTo(25);
        }
    }

    private static void rollBack(Replicated<?> leader, Path backup) throws IOException {
        try (InputStream in = Files.newInputStream(backup)) {
            leader.node().rollBack(in, Duration.ofMinutes(1));
        }
    }

    @Test
    void aFullMemberAndAWitnessRunAMigration() throws IOException {
        Membership members = Membership.ofVoters(Map.of(
                NodeId.of(1), group.info(1),
                NodeId.of(2), group.info(2),
                NodeId.of(3), MemberInfo.witnessAt(group.address(3))));
        group.start(group.node(3, new Witness<String>()).membership(members));
        Replicated<Counter> first = startWithId(1, members, counter());
        Replicated<Counter> second = startWithId(2, members, counter());
        first.execute(new Read()).join();
        first.close();

        Replicated<Counter> upgraded = startWithId(1, members, inCents());
        assertThat(upgraded.execute(new Read()).join()).isEqualTo(1);
        second.close();
        assertThat(upgraded.read(counter -> counter.value).join()).isEqualTo(100);
    }

    private Replicated<Counter> startWithId(int id, Membership members, Replicated.Builder<Counter> builder)
            throws IOException {
        return group.own(builder.directory(group.path("n" + id))
                .node(node -> group.connect(node).self(id, group.address(id)).membership(members))
                .start());
    }

    /** Returns the snapshots of one member, whose folder for backups does not exist. */
    private StoreFactory<SnapshotStore> withoutBackups() {
        AtomicReference<SegmentedLog> log = new AtomicReference<>();
        return owner -> {
            if (log.get() == null) {
                LogIdentity identity = new LogIdentity(owner.cluster(), owner.node());
                LogOptions small = LogOptions.DEFAULT.withSegmentBytes(64 << 10);
                log.set(SegmentedLog.open(new MemoryDisk(), identity, small));
            }
            SnapshotStore store = SnapshotFiles.open(requireNonNull(log.get()), SnapshotOptions.DEFAULT);
            InvocationHandler handler =
                    (proxy, method, arguments) -> method.getName().equals("workFolder")
                            ? Optional.of(group.path("absent").resolve("folder"))
                            : method.invoke(store, arguments);
            return (SnapshotStore)
                    Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {SnapshotStore.class}, handler);
        };
    }

    @Test
    void thePreviousReleaseServesIfNoBackupCanBeWritten() throws IOException {
        List<StoreFactory<SnapshotStore>> stores = List.of(withoutBackups(), withoutBackups());
        Replicated<Counter> old = group.start(2, counter());
        for (int number : List.of(0, 1)) {
            group.start(number, counter().node(node -> node.snapshotStore(stores.get(number))));
        }
        old.execute(new Read()).join();
        for (int number : List.of(0, 1)) {
            group.start(number, inCents().node(node -> node.snapshotStore(stores.get(number))));
        }

        CompletableFuture<Object> refusal = CompletableFuture.anyOf(
                group.member(0).read(counter -> 0), group.member(1).read(counter -> 0));
        assertThat(failureOf(refusal)).hasMessageContaining("need a backup");
        assertThat(old.execute(new Read()).join()).isEqualTo(1);
    }

    /** More backups would fill the disk in a crash loop, and keep dropped data in files that no message names. */
    @Test
    void interruptedAttemptsLeaveOneBackup() throws IOException {
        try (ObjectGroup single = new ObjectGroup(1)) {
            single.start(0, one()).execute(new One.Add(0)).join();
            CompletableFuture<String> end = new CompletableFuture<>();
            for (int attempt = 0; attempt < 2; attempt++) {
                AtomicInteger calls = new AtomicInteger();
                // The start tries the function on all 100 rows.
                single.start(0, renaming(name -> calls.incrementAndGet() <= 100 ? name : end.join()));
                until(() -> calls.get() > 100);
            }
            Files.createFile(Path.of(backupsIn(single).get(0) + ".of-a-crash.part"));

            single.start(0, renaming(name -> "renamed"))
                    .execute(new One.Remind(""))
                    .join();
            end.complete("late");
            assertThat(backupsIn(single)).hasSize(1);
            assertThat(ObjectSchema.of(one()).assertOpens(backupsIn(single).get(0)).users)
                    .containsEntry(7, new One.User("user 7", "secret-7"));
        }
    }

    /** The leader repeats a rejected entry for the request timeout, so this test keeps the default. */
    @Test
    void aQueryNamesTheFullDiskThatDelaysAMigration() throws IOException {
        Consumer<Jangada<?>> alone = node -> node.self(1, group.address(1)).directory(group.path("member0"));
        try (Replicated<Counter> old = counter().node(alone).start()) {
            old.execute(new Read()).join();
        }
        Replicated<Counter> full = group.own(inCents()
                .node(alone.andThen(node -> node.diskReserve(1L << 60)))
                .options(options -> options.withDeadline(Duration.ofMillis(200)))
                .start());

        until(() -> String.valueOf(failureOf(full.read(counter -> 0))).contains("in reserve"));
    }

    private static Replicated.Builder<One.Site> renaming(UnaryOperator<String> function) {
        return one().migration("names", m -> m.convert("User.name", String.class, function));
    }

    private static List<Path> backupsIn(ObjectGroup members) throws IOException {
        try (Stream<Path> files = LiveFolder.walk(members.path("member0"))) {
            return files.filter(file -> file.toString().contains("replaced-")).toList();
        }
    }

    @Test
    void aFunctionThatThrowsAnErrorLeavesNoNodeRunning() throws IOException {
        try (ObjectGroup single = new ObjectGroup(1)) {
            single.start(0, counter()).execute(new Read()).join();
            Replicated.Builder<Counter> greedy = counter()
                    .migration(
                            "greedy",
                            m -> m.convert("Counter.value", Long.class, value -> {
                                throw new OutOfMemoryError("planned");
                            }));

            assertThatThrownBy(() -> single.start(0, greedy)).hasMessage("planned");
            assertThat(single.start(0, counter()).execute(new Read()).join()).isEqualTo(1);
        }
    }
}
