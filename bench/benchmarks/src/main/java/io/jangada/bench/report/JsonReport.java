package io.jangada.bench.report;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes a {@link Report} as JSON. Each row of a table is an object with the names of the columns. */
public final class JsonReport {
    private static final Gson GSON = new GsonBuilder()
            .setPrettyPrinting()
            .serializeNulls()
            .disableHtmlEscaping()
            .create();

    private JsonReport() {}

    public static String of(Report report) {
        Map<String, Object> tables = new LinkedHashMap<>();
        report.tables().forEach(table -> tables.put(table.title(), rows(table)));
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("title", report.title());
        all.put("facts", report.facts());
        all.put("tables", tables);
        return GSON.toJson(all) + "\n";
    }

    private static List<Map<String, @Nullable Object>> rows(Table table) {
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        for (List<@Nullable Object> values : table.rows()) {
            Map<String, @Nullable Object> row = new LinkedHashMap<>();
            for (int column = 0; column < values.size(); column++) {
                row.put(table.columns().get(column), values.get(column));
            }
            rows.add(row);
        }
        return rows;
    }
}
