package io.jangada.server.api;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The table of permissions in docs/server/security.md. */
final class PermissionTable {
    private static final Path PAGE = Path.of("../../docs/server/security.md");
    private static final String FIRST_COLUMN = "request";
    private static final Pattern NAME = Pattern.compile("`([^`]+)`");

    private PermissionTable() {}

    /** One cell: whether this type of user may send this request. */
    record Cell(String request, String user, boolean permitted) {}

    static List<Cell> cells() {
        List<Cell> cells = new ArrayList<>();
        List<String> users = List.of();
        for (String line : lines()) {
            List<String> row =
                    Arrays.stream(line.split("\\|", -1)).map(String::strip).toList();
            if (row.size() > 2 && row.get(1).equals(FIRST_COLUMN)) {
                users = row;
            } else if (row.size() <= 2 || row.size() != users.size()) {
                users = List.of();
            } else {
                Matcher requests = NAME.matcher(row.get(1));
                while (requests.find()) {
                    for (int i = 2; i < row.size() - 1; i++) {
                        cells.add(new Cell(
                                requests.group(1), users.get(i), row.get(i).equals("yes")));
                    }
                }
            }
        }
        return cells;
    }

    private static List<String> lines() {
        try {
            return Files.readAllLines(PAGE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
