package io.jangada.objects;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.objects.GoldenValues.Sample;
import io.jangada.objects.GoldenValues.State;
import io.jangada.objects.GoldenValues.Store;
import io.jangada.objects.inspect.Excerpt;
import io.jangada.objects.inspect.ObjectInspection;
import io.jangada.objects.json.Binding;
import io.jangada.objects.json.BindingScope;
import io.jangada.objects.json.UnstorableException;
import io.jangada.objects.outcome.ObjectVersion;
import io.jangada.objects.outcome.RequestCodec;
import io.jangada.objects.outcome.TableSet;
import io.jangada.objects.outcome.TimerRows;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares JSON with the bytes that release 0.8.0 wrote, which are in the resource folder {@code golden}. Members of
 * different releases compare digests of their states, so equivalent JSON is not enough. Never change a recorded line.
 */
final class GoldenJsonTest {
    private static final int MAX_SHOWN_BYTES = 1_000;

    private final ObjectModel<State> model = Replicated.transactional(State::new)
            .commands(Store.class)
            .added("State.title", GoldenValues.TEXT)
            .migration("a/\"é😀", m -> m.drop("State.gone"))
            .setup()
            .model();
    private final Binding rows = ObjectModel.newBindings().of(Sample.class);
    private final List<String> lines = new ArrayList<>();
    private final Path file;

    GoldenJsonTest(@TempDir Path folder) {
        this.file = folder.resolve("rows.jsonl");
    }

    private void add(String name, byte[] bytes) throws NoSuchAlgorithmException {
        String text = bytes.length > MAX_SHOWN_BYTES
                ? bytes.length + " bytes with the SHA-256 "
                        + HexFormat.of()
                                .formatHex(MessageDigest.getInstance("SHA-256").digest(bytes))
                : new String(bytes, UTF_8);
        lines.add(name + ": " + text);
    }

    private void assertRecordedIn(String name) throws IOException {
        try (InputStream in = requireNonNull(getClass().getResourceAsStream("/golden/" + name))) {
            assertThat(String.join("\n", lines) + "\n").isEqualTo(new String(in.readAllBytes(), UTF_8));
        }
    }

    private byte[] write(BindingScope scope, Object row) {
        return scope.write(rows, row, "row", BindingScope.MAX_MESSAGE_BYTES);
    }

    private byte[] write(Object row) {
        return write(new BindingScope(BindingScope.Use.ROW), row);
    }

    private Object read(BindingScope scope, byte[] json) {
        return requireNonNull(scope.readPart(rows, BindingScope.parse(json, 0), "row"));
    }

    private byte[] rewritten(byte[] json) {
        BindingScope scope = new BindingScope(BindingScope.Use.ROW);
        return write(scope, read(scope, json));
    }

    private TableSet data() {
        State state = new State();
        state.samples.putAll(GoldenValues.samples());
        state.keyed.put(GoldenValues.KEY, 1L);
        return model.release.migrated(ObjectVersion.initial(model.dataOf(state), Map.of(), 1));
    }

    /** Returns the request with which a group would get the rows of this file. */
    private byte[] imported(TableSet data, byte[] content) throws IOException {
        List<byte[]> requests = new ArrayList<>();
        var group = new ObjectInspection.OfGroup(request -> {
            requests.add(request);
            return request[0] == RequestCodec.IMPORT
                    ? RequestCodec.Reply.RESULT.withText("")
                    : Excerpt.answer(request, data);
        });
        int _ = group.importFrom(Files.write(file, content), Long.MAX_VALUE);
        return Arrays.copyOfRange(requests.getLast(), 1, requests.getLast().length);
    }

    @Test
    void eachValueHasItsBytesAndIsReadFromThem() throws Exception {
        for (Map.Entry<String, Sample> sample : GoldenValues.samples().entrySet()) {
            byte[] json = write(sample.getValue());
            add(sample.getKey(), json);
            assertThat(read(new BindingScope(BindingScope.Use.ROW), json))
                    .usingRecursiveComparison()
                    .withEqualsForType(Double::equals, Double.class)
                    .withEqualsForType(Float::equals, Float.class)
                    .as(sample.getKey())
                    .isEqualTo(sample.getValue());
            assertThat(rewritten(json)).as(sample.getKey()).isEqualTo(json);
            assertThat(TimerRows.bytesOf(BindingScope.parse(json, 0))).isEqualTo(json);
        }
        add("key", KeyedRequest.of(GoldenValues.TEXT, Duration.ofDays(30)).addTo("[\"A\",{}]".getBytes(UTF_8)));
        add("notes", TimerRows.bytesOf(new Repetition(1L << 40, 5).notes(GoldenValues.TEXT)));
        assertRecordedIn("values.txt");
    }

    @Test
    void aRowOfAnotherReleaseIsRewrittenOrRejected() throws Exception {
        for (String row : GoldenValues.FOREIGN_ROWS.lines().toList()) {
            try {
                add(row, rewritten(row.getBytes(UTF_8)));
            } catch (UnstorableException _) {
                lines.add(row + ": rejected");
            }
        }
        assertRecordedIn("foreign-rows.txt");
    }

    @Test
    void eachCommandHasItsDigest() throws Exception {
        for (Map.Entry<String, Sample> sample : GoldenValues.samples().entrySet()) {
            byte[] json = model.commands.write(new Store(sample.getValue()));
            byte[] digest = CommandDigest.of(model.commands.requests, BindingScope.parse(json, 0));
            lines.add(sample.getKey() + ": " + HexFormat.of().formatHex(digest));
        }
        assertRecordedIn("digests.txt");
    }

    @Test
    void theSchemaHasItsBytesItsChecksumsAndItsFile() throws Exception {
        TableSet data = data();
        byte[] schema = requireNonNull(data.table(TableSet.SCHEMA).rows().get(""));
        add("state", requireNonNull(data.table(TableSet.ROOT).rows().get("")));
        add("schema", schema);
        lines.add("known: " + BindingScope.parse(schema, 0).path("known"));
        // A file cannot hold the lone surrogate of a string.
        lines.add(new String(model.release.text().strip().getBytes(UTF_8), UTF_8));
        assertRecordedIn("schema.txt");
    }

    @Test
    void eachRowHasItsExportAndIsImportedFromIt() throws Exception {
        TableSet data = data();
        var group = new ObjectInspection.OfGroup(request -> Excerpt.answer(request, data));
        List<byte[]> exported = new ArrayList<>();
        group.state(exported::add);
        for (String table : List.of("keyed", "samples")) {
            assertThat(group.get(table, 100, List.of(), exported::add)).isEmpty();
        }
        for (byte[] line : exported) {
            add("export", line);
            add("import", imported(data, line));
        }
        for (String row : GoldenValues.TYPED_ROWS.lines().toList()) {
            String line = "{\"table\":\"samples\",\"key\":\"k\",\"row\":" + row + "}";
            try {
                add(row, imported(data, line.getBytes(UTF_8)));
            } catch (UnstorableException _) {
                lines.add(row + ": rejected");
            }
        }
        assertRecordedIn("exports.txt");
    }

    @Test
    void anImportNamesAFileThatItCannotDecodeOrRead() {
        TableSet data = data();
        var group = new ObjectInspection.OfGroup(request -> Excerpt.answer(request, data));
        byte[] badUtf32 = {0, 0, 0, '{', 0x7F, 0x7F, 0x7F, 0x7F};

        for (byte[] content : List.of(badUtf32, new byte[] {'{', '"', (byte) 0xFF, '"'})) {
            assertThatThrownBy(() -> imported(data, content))
                    .isInstanceOf(UnstorableException.class)
                    .hasMessageContainingAll(file.toString(), "Write valid JSON in UTF-8");
        }
        assertThatThrownBy(() -> group.importFrom(requireNonNull(file.getParent()), 1))
                .isInstanceOf(IOException.class)
                .hasMessageStartingWith("Cannot read " + file.getParent());
    }

    @Test
    void theParserReadsLongStringsAndDeepValues() {
        byte[] text = ('"' + "A".repeat(20_000_004) + '"').getBytes(UTF_8);
        byte[] deep = ("[".repeat(1_000) + "]".repeat(1_000)).getBytes(UTF_8);

        assertThat(Arrays.mismatch(TimerRows.bytesOf(BindingScope.parse(text, 0)), text))
                .isNegative();
        assertThat(TimerRows.bytesOf(BindingScope.parse(deep, 0))).isEqualTo(deep);
        assertThatThrownBy(() -> BindingScope.parse(("[".repeat(1_001) + "]".repeat(1_001)).getBytes(UTF_8), 0))
                .isInstanceOf(UnstorableException.class);
    }

    @Test
    void aLongValueCanHaveAnotherOneAfterIt() {
        byte[] json = write(new GoldenValues.Text("a".repeat(2_000), 'a'));

        assertThat(rewritten((new String(json, UTF_8) + "\n{}").getBytes(UTF_8)))
                .isEqualTo(json);
    }
}
