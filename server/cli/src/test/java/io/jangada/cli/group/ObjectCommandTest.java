package io.jangada.cli.group;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.admin.AdminServer;
import io.jangada.api.StateMachine;
import io.jangada.cli.Main;
import io.jangada.core.model.LogPosition;
import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.Replicated;
import io.jangada.objects.Table;
import io.jangada.objects.TableIndex;
import io.jangada.objects.formatone.BackupConversion;
import io.jangada.objects.outcome.BackupRows;
import io.jangada.objects.outcome.RequestCodec;
import io.jangada.objects.outcome.TableSet;
import io.jangada.ports.FreePorts;
import io.jangada.remote.RemoteClient;
import io.jangada.session.ResultCodec;
import io.jangada.transport.Secrets;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
final class ObjectCommandTest {
    enum Color {
        RED,
        BLUE
    }

    record Seat(Color block, int number, LocalDate day) {}

    sealed interface Payment {}

    record Card(String digits) implements Payment {
        Card {
            if (digits.length() != 4) {
                throw new IllegalArgumentException("a card has four digits");
            }
        }
    }

    record Cash() implements Payment {}

    static final class Item {
        double weight = 0.1;
        float ratio = 0.1f;
        short shelf = 3;
        BigDecimal price = new BigDecimal("12.50");
        Set<String> tags = new TreeSet<>();
        Map<Integer, List<Double>> samples = new LinkedHashMap<>();
        Map<Seat, Optional<Set<Color>>> held = new LinkedHashMap<>();
        byte[] image = {1, 2};
        char[] letters = {'a'};
        Map.Entry<String, Long> pair = Map.entry("a", Long.MAX_VALUE);
    }

    static final class Shop {
        final Map<String, Item> items = new Table<>();
        final Map<Seat, Payment> seats = new Table<>();
        final Table<Long, String> notes = new Table<>();
        final TableIndex<String, Long, String> byText =
                notes.unique(text -> text.substring(0, Math.min(20, text.length())));
        long sold;
        String name = "Table of contents";
    }

    record Fill() implements Command<Shop, Boolean> {
        @Override
        public Boolean applyTo(Shop shop, CommandContext context) {
            Seat seat = new Seat(Color.RED, -7, LocalDate.of(2030, 1, 2));
            Item item = new Item();
            item.tags.addAll(List.of("b", "a"));
            item.samples.put(1, List.of(Double.NaN, -0.0, 1e300, Double.MIN_VALUE));
            item.held.put(seat, Optional.of(EnumSet.of(Color.BLUE)));
            item.held.put(new Seat(Color.BLUE, 1, LocalDate.EPOCH), Optional.empty());
            shop.items.put("pão", item);
            shop.seats.put(seat, new Card("1234"));
            shop.notes.put(5L, "a\nb \ud800");
            shop.sold = 1;
            return true;
        }
    }

    /** Two releases of one state. */
    static final class Before {
        static final class Club {
            final Map<String, Before.User> users = new Table<>();
        }

        record User(int age) {}
    }

    static final class After {
        static final class Club {
            final Map<String, After.User> users = new Table<>();
        }

        record User(int age, double score) {}
    }

    private static final String SEAT = "{'block':'RED','number':-7,'day':'2030-01-02'}";

    private final Path folder;
    private final Deque<AutoCloseable> parts = new ArrayDeque<>();
    private final List<String> admins = new ArrayList<>();
    private int files;

    /** Null for plain text, which saves the time of the handshakes. */
    private @Nullable Path secret;

    ObjectCommandTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @AfterEach
    void stopAll() throws Exception {
        admins.clear();
        while (!parts.isEmpty()) {
            parts.pop().close();
        }
    }

    private Path newPath() {
        return folder.resolve("file" + ++files);
    }

    private <S> Replicated<S> start(Replicated.Builder<S> builder, List<String> members, int self) throws IOException {
        for (int i = 0; i < members.size(); i++) {
            long id = i + 1L;
            String address = members.get(i);
            builder.node(i == self ? node -> node.self(id, address) : node -> node.peer(id, address));
        }
        Replicated<S> member = (secret == null ? builder.insecure() : builder.secret(secret))
                .directory(newPath())
                .start();
        parts.push(member);
        AdminServer admin = AdminServer.forNode(member.node()).start("127.0.0.1:0");
        parts.push(admin);
        admins.add("127.0.0.1:" + admin.address().getPort());
        return member;
    }

    private <S> Replicated<S> alone(Replicated.Builder<S> builder, @Nullable Path backup) throws Exception {
        stopAll();
        if (backup != null) {
            builder.node(node -> node.initialState(backup));
        }
        Replicated<S> member = start(builder, FreePorts.addresses(1), 0);
        assertThat(member.read(state -> true).join()).isTrue();
        return member;
    }

    private static Replicated.Builder<Shop> shop() {
        return Replicated.transactional(Shop::new).commands(Fill.class);
    }

    private Path backupOf(Replicated<?> member) throws IOException {
        Path file = newPath();
        member.node().backup(file);
        return file;
    }

    private Path filledBackup() throws Exception {
        Replicated<Shop> shop = alone(shop(), null);
        assertThat(shop.execute(new Fill()).join()).isTrue();
        return backupOf(shop);
    }

    /** Uses the group unless the words name a backup. Single quotes stand for double ones, also in the result. */
    private String run(int exitCode, Object... words) {
        List<String> line = new ArrayList<>(List.of("object"));
        List.of(words).forEach(word -> line.add(word.toString().replace('\'', '"')));
        if (!line.contains("--backup")) {
            line.addAll(List.of("--admin", String.join(",", admins)));
        }
        if (secret == null) {
            line.add("--insecure");
        }
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        assertThat(Main.run(out, out, line.toArray(String[]::new)))
                .as("%s", text)
                .isEqualTo(exitCode);
        return text.toString().replace('"', '\'').replace("\r", "").strip();
    }

    private Path lines(String... lines) throws IOException {
        return Files.writeString(newPath(), String.join("\n", lines).replace('\'', '"'));
    }

    private static String note(int key) {
        return "{'table':'notes','key':" + key + ",'row':'text " + key + "'}";
    }

    private static Map<String, String> storedRows(Path backup) throws IOException {
        Map<String, String> rows = new HashMap<>();
        BackupConversion.restore(backup, BackupRows.reading((table, key, row) -> {
            if (table.startsWith(".") || table.equals(TableSet.ROOT)) {
                rows.put(table + key, new String(row, UTF_8));
            }
        }));
        return rows;
    }

    @Test
    void aGroupAndItsBackupShowTheSamePlainValues() throws Exception {
        Path backup = filledBackup();
        for (List<String> words : List.of(
                List.of("tables"),
                List.of("get"),
                List.of("get", "notes"),
                List.of("get", "seats", SEAT),
                List.of("export"))) {
            List<Object> onBackup = new ArrayList<>(words);
            onBackup.addAll(List.of("--backup", backup));
            assertThat(run(0, onBackup.toArray())).isEqualTo(run(0, words.toArray()));
        }
        assertThat(run(0, "tables"))
                .containsPattern("items +1 +\\d+ +string +Item")
                .contains("(block: string, number: integer, day: LocalDate)");
        assertThat(run(0, "get")).isEqualTo("{'state':{'sold':1,'name':'Table of contents'}}");
        assertThat(run(0, "get", "seats", SEAT))
                .isEqualTo("{'table':'seats','key':" + SEAT + ",'row':{'Card':{'digits':'1234'}}}");
        assertThat(run(0, "get", "items", "pão"))
                .contains("'weight':0.1,'ratio':0.1,'shelf':3,'price':12.50,'tags':['a','b']")
                .contains("'samples':{'1':['NaN','-0.0',1.0E300,4.9E-324]}", "'row/tags':'TREE_SET'");
        assertThat(run(1, "get", "notes", 5, 6, "--backup", backup)).contains("'key':5", "no row with the key 6");
        assertThat(run(1, "get", "note")).contains("Use one of [items, notes, seats]");
        assertThat(run(1, "get", "seats", "{'block':'RED'}")).contains("[block, number, day]");
        assertThat(run(0, "export", "--table", "notes")).hasLineCount(1);
        assertThat(run(1, "export", backup)).contains("it exists");
        Path text = lines(note(1));
        assertThat(run(1, "tables", "--backup", text)).contains("Cannot read the backup " + text);
    }

    @Test
    void anExportAndAnImportGiveTheSameBytes() throws Exception {
        Path original = filledBackup();
        Path export = newPath();
        run(0, "export", export);

        Replicated<Shop> second = alone(shop(), null);
        run(0, "import", lines("{'state':{'sold':9.0}}"));
        Path empty = backupOf(second);
        byte[] before = Files.readAllBytes(empty);
        assertThat(run(0, "import", export)).isEqualTo("Imported 4 lines.");
        assertThat(storedRows(backupOf(second))).isEqualTo(storedRows(original));

        Path changed = newPath();
        run(0, "import", export, "--backup", empty, "--output", changed);
        assertThat(storedRows(changed)).isEqualTo(storedRows(original));
        assertThat(run(1, "import", export, "--backup", empty, "--output", empty))
                .contains("Choose another name");
        assertThat(empty).hasBinaryContent(before);
        assertThat(run(2, "import", export, "--output", newPath())).contains("belong together");

        Replicated<Shop> third = alone(shop(), changed);
        Item item = third.read(state -> Objects.requireNonNull(state.items.get("pão")))
                .join();
        assertThat(item.tags).isInstanceOf(TreeSet.class);
        assertThat(third.execute(new Fill()).join()).isTrue();
    }

    @Test
    void aBadLineIsNamedAndNothingIsImported() throws Exception {
        Path backup = filledBackup();
        Path output = newPath();
        String item = "{'table':'items','key':'x','row':";
        Map<String, String> problems = Map.ofEntries(
                Map.entry(item + "{'wieght':1}}", "row/wieght: Item has no such field"),
                Map.entry(item + "{'shelf':70000}}", "row/shelf: it is 70000. Write a value of the type short"),
                Map.entry(item + "{'weight':null}}", "type double"),
                Map.entry(item + "{'ratio':1e99}}", "type float"),
                Map.entry(item + "{'tags':['a','a']}}", "each key only once"),
                Map.entry(item + "{'tags':[]},'kinds':{'row/tags':'MAP'}}", "a kind of Set"),
                Map.entry(item + "{'image':'*'}}", "Base64"),
                Map.entry(item + "null}", "not null"),
                Map.entry(item + "{}", "valid JSON"),
                Map.entry("{'table':'seats','key':" + SEAT + ",'row':{'Card':{}}}", "row/Card/digits: it is missing"),
                Map.entry("{'table':'seats','key':" + SEAT + ",'row':{'Gold':{}}}", "[Card, Cash]"),
                Map.entry("{'table':'notes','key':1.5,'row':''}", "key: it is 1.5"),
                Map.entry("{'table':'notes','key':2,'row':'" + "x".repeat(1 << 20) + "'}", "Divide it"),
                Map.entry("{'state':{'items':{}}}", "Use one of [sold, name]"),
                Map.entry("[]", "no JSON object"),
                Map.entry(note(1), "Line 1 has the same row"));
        for (Map.Entry<String, String> problem : problems.entrySet()) {
            Path file = lines(note(1), "", problem.getKey());
            assertThat(run(1, "import", file, "--backup", backup, "--output", output))
                    .contains(file + ", line 3: ", problem.getValue(), "Nothing was imported");
        }
        assertThat(output).doesNotExist();
        assertThat(run(1, "import", lines(""))).contains("it is empty");

        Path file = lines(note(1), "{'table':'seats','key':" + SEAT + ",'row':{'Card':{'digits':'1'}}}");
        assertThat(run(1, "import", file, "--batch-bytes", 1))
                .contains(file + ", line 2: ", "a card has four digits", "Nothing was imported");
        Path repeated = lines(note(1), "{'table':'notes','key':2,'row':'text 1'}");
        assertThat(run(1, "import", repeated)).contains("lines 1 to 2: ", "byText", "Nothing was imported");
        assertThat(run(0, "export")).isEqualTo(run(0, "export", "--backup", backup));
    }

    @Test
    void aLargeFileFromWindowsReachesAllMembers() throws Exception {
        List<String> addresses = FreePorts.addresses(3);
        List<Replicated<Shop>> members = new ArrayList<>();
        for (int i = 0; i < addresses.size(); i++) {
            members.add(start(shop(), addresses, i));
        }
        assertThat(members.getFirst().execute(new Fill()).join()).isTrue();
        String large = "{'table':'notes','key':-1,'row':'" + "x".repeat((1 << 20) - 2) + "'}";
        String text =
                IntStream.range(0, 6_000).mapToObj(ObjectCommandTest::note).collect(Collectors.joining("\r\n"));
        run(0, "import", lines("\uFEFF" + text + "\r", large + "\r", "\r", ""));
        for (Replicated<Shop> member : members) {
            assertThat(member.read(state -> state.notes.size()).join()).isEqualTo(6_001);
        }
        assertThat(run(0, "get", "notes", "--limit", 3)).hasLineCount(3).endsWith(note(1));
        assertThat(members.getLast()
                        .read(state -> requireNonNull(state.byText.get("text 7")))
                        .join())
                .isEqualTo(Map.entry(7L, "text 7"));
    }

    @Test
    void anImportThatStopsNamesTheImportedLines() throws Exception {
        Replicated<Shop> shop = alone(shop().maxStateBytes(400_000), null);
        Path file = lines(
                IntStream.range(0, 3_000).mapToObj(ObjectCommandTest::note).toArray(String[]::new));
        String error = run(1, "import", file, "--batch-bytes", 100_000);
        int rows = shop.read(state -> state.notes.size()).join();
        assertThat(error).contains("maxStateBytes", "The rows before line " + (rows + 1) + " are imported");
    }

    @Test
    void anAddedFieldShowsItsDefaultAndAnOlderLeaderRejectsIt() throws Exception {
        Replicated<Before.Club> old = alone(Replicated.transactional(Before.Club::new), null);
        run(0, "import", lines("{'table':'users','key':'ana','row':{'age':3}}"));
        Replicated<After.Club> current =
                alone(Replicated.transactional(After.Club::new).added("User.score", 1.5), backupOf(old));
        Path file = lines("{'table':'users','key':'bia','row':{'age':4}}");
        run(0, "import", file);
        assertThat(run(0, "get", "users")).contains("{'age':3,'score':1.5}", "{'age':4,'score':1.5}");

        alone(Replicated.transactional(Before.Club::new), backupOf(current));
        assertThat(run(1, "import", file)).contains("line 1: the release of the leader lacks a field");
    }

    @Test
    void dataWithoutASchemaIsExportedAndGetsOneAtTheNextStart() throws Exception {
        StateMachine<?> editor = BackupRows.changing(List.of(new TableSet.Change(TableSet.SCHEMA, "", null)));
        BackupConversion.restore(filledBackup(), editor);
        Path old = newPath();
        BackupConversion.publish(editor.snapshot().orElseThrow(), new LogPosition(1, 1), old);

        assertThat(run(0, "get", "seats", SEAT, "--backup", old)).contains("'stored':['Card',{'digits':'1234'}]");
        Path export = lines(run(0, "export", "--backup", old));
        assertThat(Files.readString(export)).hasLineCount(4).contains("Table of contents");
        Path file = lines(note(1));
        assertThat(run(1, "import", file, "--backup", old, "--output", newPath()))
                .contains("no schema", "Start your program with this release");

        assertThat(alone(shop(), old).execute(new Fill()).join()).isTrue();
        assertThat(run(1, "import", export)).contains("line 1", "export again");
        run(0, "import", file);
    }

    @Test
    void aRemoteClientCanNeitherReadNorImportRows() throws Exception {
        List<String> server = FreePorts.addresses(1);
        Path ofMembers = newPath();
        Path ofClients = newPath();
        Path ofAdmins = newPath();
        Secrets.create(ofMembers);
        Secrets.deriveForClients(ofMembers, ofClients);
        Secrets.deriveForAdministrators(ofMembers, ofAdmins);
        secret = ofMembers;
        assertThat(alone(shop().serve(server.getFirst()), null)
                        .execute(new Fill())
                        .join())
                .isTrue();
        assertThat(run(0, "tables", "--secret", ofAdmins)).contains("notes");
        assertThat(run(1, "tables", "--secret", ofClients)).contains("only for the client");
        try (RemoteClient<byte[]> client = RemoteClient.builder(server, ResultCodec.BYTES)
                .secret(ofClients)
                .connect()) {
            assertThatThrownBy(client.propose(RequestCodec.remoteCommand("+{}".getBytes(UTF_8)))::join)
                    .hasMessageContaining("no Command");
            byte[] reply = client.read("{\"table\":\".notes\"}".getBytes(UTF_8)).join();
            assertThat(RequestCodec.textOf(reply)).contains("no Query");
        }
    }
}
