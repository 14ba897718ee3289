package io.jangada.objects.inspect;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.jangada.objects.json.BindingScope;
import io.jangada.objects.json.UnstorableException;
import io.jangada.objects.outcome.RequestCodec;
import io.jangada.objects.outcome.RowMap;
import io.jangada.objects.outcome.TableSet;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

/** The rows of a file with JSON lines, all of which fit a schema. */
record ImportFile(RowLines lines, List<Line> rows) {
    private static final ObjectMapper STRICT = JsonMapper.builder(BindingScope.factoryBuilder()
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxNameLength(BindingScope.MAX_ROW_BYTES)
                            .build())
                    .build())
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    record Line(int number, TableSet.Change row) {}

    static ImportFile read(Path file, RowLines lines) throws IOException {
        if (!lines.hasSchema()) {
            throw new UnstorableException("Cannot import " + file + ": the data has " + RowLines.NEEDS_SCHEMA
                    + "import into that group, or into a new backup of it");
        }
        List<Line> rows = new ArrayList<>();
        Map<List<String>, Integer> seen = new HashMap<>();
        try (InputStream content = Files.newInputStream(file);
                JsonParser in = STRICT.createParser(content)) {
            int number = 0;
            try {
                for (JsonToken start = in.nextToken(); start != null; start = in.nextToken()) {
                    number = in.currentTokenLocation().getLineNr();
                    if (start != JsonToken.START_OBJECT) {
                        throw new UnstorableException("It is no JSON object. Write one in each line, without an array");
                    }
                    TableSet.Change row = lines.changeOf(in.readValueAsTree());
                    Integer earlier = seen.put(List.of(row.table(), row.key()), number);
                    if (earlier != null) {
                        throw new UnstorableException("Line " + earlier + " has the same row. Remove one of them");
                    }
                    rows.add(new Line(number, row));
                }
            } catch (UnstorableException e) {
                throw failure(file, number, e.getMessage(), e);
            } catch (JacksonException e) {
                if (e instanceof JacksonIOException && !(e.getCause() instanceof CharConversionException)) {
                    throw e;
                }
                // A missing brace shows only in a later line.
                int at = in.streamReadContext().inRoot() ? in.currentLocation().getLineNr() : 0;
                throw failure(file, Math.max(at, number), e.getOriginalMessage() + ". Write valid JSON in UTF-8", e);
            }
        } catch (IOException | JacksonException e) {
            String cause = e instanceof JacksonException json ? json.getOriginalMessage() : e.getMessage();
            throw new IOException("Cannot read " + file + ": " + cause, e);
        }
        if (rows.isEmpty()) {
            throw new UnstorableException("Cannot import " + file + ": it is empty. Check the command that wrote it");
        }
        return new ImportFile(lines, rows);
    }

    private static UnstorableException failure(Path file, int line, String problem, Exception cause) {
        return new UnstorableException(
                "Cannot import " + file + ", line " + line + ": " + problem + ". Nothing was imported", cause);
    }

    /** Returns the changes for the version of the data that has the schema. */
    List<TableSet.Change> changes() {
        List<TableSet.Change> changes = new ArrayList<>();
        for (Line line : rows) {
            TableSet.Change row = line.row;
            if (row.table().equals(TableSet.ROOT)) {
                ObjectNode fields = (ObjectNode) BindingScope.parse(requireNonNull(row.value()), 0);
                row = RowLines.limited(TableSet.ROOT, "", lines.state.deepCopy().setAll(fields));
            }
            changes.add(row);
        }
        return changes;
    }

    /** Divides the rows into transactions. A row above the limit is one of its own. */
    List<List<Line>> batches(long maxBytes) {
        List<List<Line>> batches = new ArrayList<>();
        long bytes = 0;
        for (Line line : rows) {
            long cost = line.row.size() + RowMap.costOf("", new byte[0]);
            if (batches.isEmpty() || bytes + cost > maxBytes) {
                batches.add(new ArrayList<>());
                bytes = 0;
            }
            batches.getLast().add(line);
            bytes += cost;
        }
        return batches;
    }

    /** Returns the request for the leader. Unless it writes, the leader only checks the rows. */
    byte[] request(List<Line> batch, boolean writes) {
        ObjectNode request = STRICT.createObjectNode().put("writes", writes);
        ArrayNode list = request.put("schema", Arrays.hashCode(lines.schema)).putArray("rows");
        for (Line line : batch) {
            list.addArray()
                    .add(line.number)
                    .add(line.row.table())
                    .add(line.row.key())
                    .addRawValue(new RawValue(new String(requireNonNull(line.row.value()), UTF_8)));
        }
        byte[] json = STRICT.writeValueAsBytes(request);
        return ByteBuffer.allocate(1 + json.length)
                .put(RequestCodec.IMPORT)
                .put(json)
                .array();
    }
}
