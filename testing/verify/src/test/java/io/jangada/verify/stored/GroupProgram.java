package io.jangada.verify.stored;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.Jangada;
import io.jangada.LocalNetwork;
import io.jangada.MemberList;
import io.jangada.RaftHost;
import io.jangada.api.ForwardingStateMachine;
import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.core.model.NodeId;
import io.jangada.rocksdb.RocksStateMachine;
import io.jangada.rocksdb.RocksStore;
import io.jangada.session.ResultCodec;
import io.jangada.session.SessionCommand;
import io.jangada.session.SessionReply;
import io.jangada.session.SessionStateMachine;
import io.jangada.verify.process.Waiting;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Groups whose state is a list of lines: on a node, on three members with a list, on a host, or in RocksDB. */
final class GroupProgram implements Program {
    /** The time of all commands in sessions, so that a stored session never expires. */
    private static final long NOW = 1_000_000;

    private static final List<String> ADDRESSES = List.of("n1:1", "n2:1", "n3:1");

    private final Fixture fixture;
    private final LocalNetwork network = new LocalNetwork();
    private final List<Replica> replicas = new ArrayList<>();
    private final List<Lines> machines = new ArrayList<>();
    private @Nullable RaftHost host;
    private @Nullable RocksStore store;
    private boolean hasStoredOrder;

    private record Replica(RaftNode<?> node, Supplier<List<String>> state) {
        List<String> lines() {
            return node.read(state).join();
        }
    }

    GroupProgram(Fixture fixture) throws IOException {
        this.fixture = fixture;
        if (fixture.has("host")) {
            startHost();
        } else if (fixture.has("list")) {
            startList();
        } else if (fixture.has("rocksdb")) {
            startRocksDb();
        } else {
            startNode();
        }
    }

    private void startNode() throws IOException {
        Lines lines = new Lines(fixture);
        machines.add(lines);
        Jangada<?> node = fixture.alone(Jangada.builder(wrap(lines))).directory(fixture.data());
        if (fixture.has("secret")) {
            node.secret(SecretFiles.ofMembers(fixture));
        }
        if (Files.exists(skipSetting())) {
            node.skipEntries(Files.readString(skipSetting()));
        }
        replicas.add(new Replica(node.start(), lines::content));
    }

    private Path skipSetting() {
        return fixture.folder().resolve("skipEntries.txt");
    }

    private void startList() throws IOException {
        for (String address : ADDRESSES) {
            startMember(address);
        }
        await(() -> replicas.stream().allMatch(each -> each.node.status().ready()));
    }

    private void startMember(String address) throws IOException {
        Lines lines = new Lines(fixture);
        Jangada<?> node = Jangada.builder(wrap(lines))
                .members(MemberList.of(ADDRESSES).self(address))
                .network(network)
                .directory(fixture.data().resolve(address.substring(0, 2)))
                .requestTimeout(Fixture.LIMIT);
        if (fixture.has("moved")) {
            node.membersMoved(true);
        }
        if (Files.exists(fixture.backup())) {
            node.initialState(fixture.backup());
        }
        replicas.add(new Replica(node.start(), lines::content));
        machines.add(lines);
    }

    private void startHost() throws IOException {
        RaftHost started = RaftHost.builder()
                .self(NodeId.of(1), Fixture.ADDRESS)
                .listen(Fixture.FREE_PORT)
                .directory(fixture.data())
                .start();
        host = started;
        List<GroupId> stored = started.groups();
        for (GroupId group :
                stored.isEmpty() ? Stream.of(7L, 8L, 300L).map(GroupId::new).toList() : stored) {
            Lines lines = new Lines(fixture);
            Jangada<?> node = started.group(group, wrap(lines)).requestTimeout(Fixture.LIMIT);
            replicas.add(new Replica(node.start(), lines::content));
        }
    }

    private void startRocksDb() throws IOException {
        store = RocksStore.open(Files.createDirectories(fixture.data().resolve("rocksdb")));
        RocksStateMachine<String> machine = store.open(new GroupId(1), (command, data) -> {
            data.put("line " + (100 + data.scan("", 100).size()), new String(command, UTF_8));
            return "result of " + new String(command, UTF_8);
        });
        StateMachine<?> wrapped = wrap(machine);
        hasStoredOrder =
                wrapped instanceof LastingSessions lasting && fixture.has("ordered") && lasting.sessions.keepsOrder();
        Jangada<?> node =
                fixture.alone(Jangada.builder(wrapped)).directory(fixture.data().resolve("node"));
        replicas.add(new Replica(
                node.closeStateMachine(true).start(),
                () -> machine.read(data -> List.copyOf(data.scan("", 100).values()))));
    }

    private StateMachine<?> wrap(StateMachine<String> machine) {
        return fixture.has("sessions") ? new LastingSessions(machine) : machine;
    }

    /** Replaces the time that the node has written into a command by {@link #NOW}. */
    private static final class LastingSessions extends ForwardingStateMachine<SessionReply<String>>
            implements AutoCloseable {
        private final SessionStateMachine<String> sessions;

        LastingSessions(StateMachine<String> machine) {
            this(new SessionStateMachine<>(machine, ResultCodec.TEXT));
        }

        private LastingSessions(SessionStateMachine<String> sessions) {
            super(sessions);
            this.sessions = sessions;
        }

        @Override
        public SessionReply<String> apply(long index, long term, byte[] command) {
            byte[] copy = command.clone();
            SessionCommand.setClock(copy, NOW);
            return sessions.apply(index, term, copy);
        }

        @Override
        public void close() {
            if (sessions.wrapped() instanceof RocksStateMachine<?> rocks) {
                rocks.close();
            }
        }
    }

    @Override
    public void writeStart() {
        for (Replica group : groups()) {
            if (fixture.has("sessions")) {
                Object reply = group.node.propose(SessionCommand.open(NOW)).join();
                long session = ((SessionReply.Opened<?>) reply).sessionId();
                submit(group, session, 1, Long.toString(session));
            }
        }
        add("first");
        if (fixture.has("timers")) {
            add("at 9000000000000");
        }
        for (Replica replica : replicas) {
            replica.lines();
            fixture.snapshot(replica.node);
        }
    }

    @Override
    public void writeTail() throws IOException {
        add("tail");
        Replica first = replicas.get(0);
        if (fixture.has("timers")) {
            add("at 1000");
            await(() -> replicas.stream().allMatch(each -> each.lines().contains("timer at 1000")));
        }
        // Large writes make the second segment sparse.
        for (int command = 0; fixture.has("sparse") && command < 24; command++) {
            add("large " + command + " ".repeat(200_000));
        }
        if (fixture.has("ordered")) {
            overtake(first);
        }
        if (fixture.has("unwrapped")) {
            replicas.remove(0).node.close();
            Files.createFile(fixture.data().resolve("NO_SESSIONS"));
            startNode();
            byte[] ofSession = SessionCommand.of(1, 1, 0, NOW, "unwrapped".getBytes(UTF_8));
            replicas.get(0).node.propose(ofSession).join();
        }
        if (fixture.has("skip")) {
            failAtCommand();
            startNode();
        }
        if (fixture.has("outvoted")) {
            Replica wrong = replicas.remove(2);
            wrong.node.read(() -> machines.get(2).lines.add("wrong")).join();
            first.node.compareStates(Fixture.LIMIT).join();
            await(() -> Files.exists(fixture.data().resolve("n3/OUTVOTED")));
            wrong.node.close();
        }
        if (fixture.has("disputed")) {
            machines.get(1).digest = 1;
            machines.get(2).digest = 2;
            first.node.compareStates(Fixture.LIMIT).join();
            await(() -> disputes() == 6);
        }
        if (fixture.has("damaged")) {
            damageLog();
        }
        if (host != null) {
            replicas.remove(1).node.close();
            host.remove(new GroupId(8));
        }
        add("last");
    }

    /** Lets the node fail at a command, closes it, and saves the setting that skips this command. */
    private void failAtCommand() throws IOException {
        try (RaftNode<?> node = replicas.remove(0).node) {
            node.propose("poison".getBytes(UTF_8)).handle((result, error) -> "").join();
            String failure =
                    node.readBarrier().handle((index, error) -> "" + error).join();
            Files.writeString(skipSetting(), failure.replaceAll("(?s).*skipEntries=([\\w-]+).*", "$1"));
        }
    }

    /** Logs a command without its predecessor. A replay executes it if the sessions do not keep the order. */
    private static void overtake(Replica group) {
        Object opened = group.node.propose(SessionCommand.open(NOW)).join();
        long session = ((SessionReply.Opened<?>) opened).sessionId();
        long first = SessionCommand.FIRST_ORDERED_SEQUENCE;
        byte[] second = SessionCommand.of(session, first + 1, first - 1, NOW, "overtaking".getBytes(UTF_8));
        Object reply = group.node.propose(second).join();
        if (!(reply instanceof SessionReply.Refused<?>)) {
            throw new IllegalStateException("The sessions do not keep the order: " + reply);
        }
    }

    /** Deletes the log of the third member, which then renames its files and joins as a new member. */
    private void damageLog() throws IOException {
        replicas.remove(2).node.close();
        try (Stream<Path> files = Files.list(fixture.data().resolve("n3"))) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".log")).toList()) {
                Files.delete(file);
            }
        }
        startMember(ADDRESSES.get(2));
        await(() -> replicas.get(2).node.status().ready());
    }

    private long disputes() {
        return ADDRESSES.stream()
                .flatMap(address -> Stream.of(
                        fixture.data().resolve(address.substring(0, 2)).toFile().list()))
                .filter(name -> name.startsWith("DISPUTED-"))
                .count();
    }

    private List<Replica> groups() {
        return host == null ? replicas.subList(0, 1) : replicas;
    }

    @Override
    public void add(String text) {
        for (Replica group : groups()) {
            List<String> lines = group.lines();
            if (fixture.has("sessions")) {
                submit(group, Long.parseLong(lines.get(0)), lines.size() + 1, text);
            } else {
                group.node.propose(text.getBytes(UTF_8)).join();
            }
        }
    }

    private static SessionReply.Done<?> submit(Replica group, long session, long sequence, String text) {
        byte[] command = SessionCommand.of(session, sequence, 0, NOW, text.getBytes(UTF_8));
        return (SessionReply.Done<?>) group.node.propose(command).join();
    }

    @Override
    public List<String> content() throws IOException {
        List<String> content = new ArrayList<>();
        for (int group = 0; group < groups().size(); group++) {
            Replica replica = replicas.get(group);
            List<String> lines = replica.lines();
            content.add("group " + (host == null ? 1 : host.groups().get(group).value()));
            content.addAll(lines);
            for (int sequence = 1; fixture.has("sessions") && sequence <= lines.size(); sequence++) {
                SessionReply.Done<?> reply = submit(replica, Long.parseLong(lines.get(0)), sequence, "repeated");
                content.add("repetition " + reply.duplicate() + ": " + reply.result());
            }
        }
        if (host == null && replicas.stream().map(Replica::lines).distinct().count() > 1) {
            content.add("The members differ");
        }
        if (fixture.has("disputed") && !fixture.isBeingWritten()) {
            // The digests are equal after a start, so a release that reads the marker files deletes them.
            await(() -> disputes() == 0);
        }
        if (store != null && fixture.has("ordered")) {
            content.add("stored order " + hasStoredOrder);
        }
        if (fixture.has("secret")) {
            content.addAll(SecretFiles.content(fixture));
        }
        return content;
    }

    @Override
    public void backUp(Path file) throws IOException {
        Fixture.export(replicas.get(0).node, file);
    }

    /** With a restore, the program dies after its decision and before its snapshot, so a start repeats the restore. */
    @Override
    public void kill() throws IOException {
        if (fixture.has("restore")) {
            RaftNode<?> node = replicas.get(0).node;
            try (InputStream backup = node.openBackup().join()) {
                byte[] bytes = backup.readAllBytes();
                add("undone");
                // The first call only tests the backup.
                node.read(() -> machines.get(0).restoresUntilKill = 2).join();
                node.rollBack(new ByteArrayInputStream(bytes), Fixture.LIMIT);
            }
        } else {
            if (fixture.has("failed")) {
                failAtCommand();
            }
            Fixture.killThisProcess();
        }
    }

    private void await(BooleanSupplier condition) {
        Supplier<String> statuses =
                () -> replicas.stream().map(each -> each.node.status()).toList().toString();
        Waiting.until("the groups", Fixture.LIMIT, condition, statuses);
    }

    @Override
    public void close() throws IOException {
        replicas.forEach(replica -> replica.node.close());
        if (host != null) {
            host.close();
        }
        if (store != null) {
            store.close();
        }
    }
}
