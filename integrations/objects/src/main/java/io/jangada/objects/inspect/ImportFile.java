package io.jangada.objects.inspect;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.jangada.objects.json.BindingScope;
import io.jangada.objects.json.UnstorableException;
import io.jangada.objects.outcome.RequestCodec;
import io.jangada.objects.outcome.RowMap;
import io.jangada.objects.outcome.TableSet;
import java.io.CharConversionException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The rows of a file with JSON lines, all of which fit a schema. */
record ImportFile(RowLines lines, List<Line> rows) {
    private static final ObjectMapper STRICT = new ObjectMapper(JsonFactory.builder()
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxNameLength(BindingScope.MAX_ROW_BYTES)
                            .build())
                    .build())
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .configure(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES, false);

    record Line(int number, TableSet.Change row) {}

    static ImportFile read(Path file, RowLines lines) throws IOException {
        if (!lines.hasSchema()) {
            throw new UnstorableException("Cannot import " + file + ": the data has " + RowLines.NEEDS_SCHEMA
                    + "import into that group, or into a new backup of it");
        }
        List<Line> rows = new ArrayList<>();
        Map<List<String>, Integer> seen = new HashMap<>();
        try (JsonParser in = STRICT.createParser(Files.newInputStream(file))) {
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
            } catch (JsonProcessingException | CharConversionException e) {
                // A missing brace shows only in a later line.
                int at = in.getParsingContext().inRoot() ? in.currentLocation().getLineNr() : 0;
                String cause = e instanceof JsonProcessingException json ? json.getOriginalMessage() : e.getMessage();
                throw failure(file, Math.max(at, number), cause + ". Write valid JSON in UTF-8", e);
            }
        } catch (IOException e) {
            throw new IOException("Cannot read " + file + ": " + e.getMessage(), e);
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
    List<TableSet.Change> changes() throws IOException {
        List<TableSet.Change> changes = new ArrayList<>();
        for (Line line : rows) {
            TableSet.Change row = line.row;
            if (row.table().equals(TableSet.ROOT)) {
                ObjectNode fields = (ObjectNode) BindingScope.parse(requireNonNull(row.value()), 0);
                row = RowLines.limited(TableSet.ROOT, "", lines.state.deepCopy().<JsonNode>setAll(fields));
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
    byte[] request(List<Line> batch, boolean writes) throws IOException {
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
