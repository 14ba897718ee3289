package io.jangada.defects;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * A change of one place in a source file.
 *
 * @param part the purpose of the change
 * @param file the path from the root of the repository
 * @param before whole lines that occur once in the file
 * @param after the replacement
 */
public record Edit(Part part, String file, String before, String after) {

    /** The purpose of a change. */
    public enum Part {
        /**
         * Removes a safeguard that hides the defect, or adds code of students' programs. The code is still correct
         * without the defect.
         */
        FRAME,
        /** Adds the defect. */
        DEFECT
    }

    /** Parses this resource. */
    public static List<Edit> load(String file) {
        try (InputStream text = Edit.class.getResourceAsStream(file)) {
            if (text == null) {
                throw new IllegalStateException("cannot find " + file + " on the class path");
            }
            return Edit.parse(file, new String(text.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Parses a file of changes. Each change begins with {@code @@ frame FILE} or {@code @@ defect FILE}. The lines that
     * follow are kept (space), removed ({@code -}) or added ({@code +}), as in a patch. The text before the first
     * change is a description.
     */
    public static List<Edit> parse(String name, String text) {
        List<Edit> edits = new ArrayList<>();
        for (String hunk : ("\n" + text).split("\n@@ ")) {
            if (!edits.isEmpty() || hunk.startsWith("frame ") || hunk.startsWith("defect ")) {
                edits.add(parseHunk(name, hunk));
            }
        }
        if (edits.stream().noneMatch(edit -> edit.part == Part.DEFECT)) {
            throw new IllegalArgumentException(name + " has no edit that begins with '@@ defect FILE'");
        }
        return edits;
    }

    private static Edit parseHunk(String name, String hunk) {
        List<String> lines = hunk.lines().toList();
        String[] head = lines.get(0).split(" ");
        if (head.length != 2 || !(head[0].equals("frame") || head[0].equals("defect"))) {
            throw new IllegalArgumentException(
                    name + ": '@@ " + lines.get(0) + "' should read '@@ frame FILE' or '@@ defect FILE'");
        }
        StringBuilder before = new StringBuilder();
        StringBuilder after = new StringBuilder();
        for (String line : lines.subList(1, lines.size())) {
            char kind = line.isEmpty() ? ' ' : line.charAt(0);
            String code = line.isEmpty() ? "\n" : line.substring(1) + "\n";
            if (kind != ' ' && kind != '-' && kind != '+') {
                throw new IllegalArgumentException(
                        name + ": the line '" + line + "' begins with none of ' ', '-' and '+'");
            }
            before.append(kind == '+' ? "" : code);
            after.append(kind == '-' ? "" : code);
        }
        if (before.length() == 0) {
            throw new IllegalArgumentException(name + ": an edit of " + head[1] + " keeps or removes no line");
        }
        return new Edit(
                head[0].equals("frame") ? Part.FRAME : Part.DEFECT, head[1], before.toString(), after.toString());
    }

    /** Applies this change. The old lines must occur exactly once in the source. */
    public String applyTo(String source) {
        int at = source.indexOf(before);
        if (at < 0 || source.indexOf(before, at + 1) >= 0) {
            throw new IllegalArgumentException((at < 0 ? "not found in " : "found more than once in ") + file
                    + ":\n" + before
                    + "The code has changed: adapt the .edits file. For a lab, find a seed with DefectSearchTest");
        }
        return source.substring(0, at) + after + source.substring(at + before.length());
    }
}
