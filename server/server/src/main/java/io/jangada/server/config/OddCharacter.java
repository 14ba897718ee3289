package io.jangada.server.config;

import java.util.Locale;
import java.util.Optional;

/**
 * Finds characters that look like a space, a dash or a quotation mark but have another code. They appear in text copied
 * from web pages.
 */
public final class OddCharacter {
    private OddCharacter() {}

    /** Returns a note about the first such character, to append to an error message; empty if there is none. */
    public static String hint(String text) {
        return find(text)
                .map(character -> "; it contains " + describe(character) + ": type the plain character instead")
                .orElse("");
    }

    /**
     * Returns a note about the first line of a YAML file that contains such a character outside of a comment; empty if
     * there is none.
     */
    static String hintForLines(String text) {
        String[] lines = text.split("\n", -1);
        for (int i = 0; i < lines.length; i++) {
            int comment = lines[i].indexOf('#');
            Optional<Integer> found = find(comment < 0 ? lines[i] : lines[i].substring(0, comment));
            if (found.isPresent()) {
                return "; line " + (i + 1) + " contains " + describe(found.get())
                        + ": type the plain character instead";
            }
        }
        return "";
    }

    private static Optional<Integer> find(String text) {
        return text.codePoints().filter(OddCharacter::isOdd).boxed().findFirst();
    }

    private static boolean isOdd(int character) {
        if (character < 0x80) {
            return false;
        }
        return switch (Character.getType(character)) {
            case Character.SPACE_SEPARATOR,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.FORMAT,
                    Character.DASH_PUNCTUATION,
                    Character.INITIAL_QUOTE_PUNCTUATION,
                    Character.FINAL_QUOTE_PUNCTUATION -> true;
            default -> false;
        };
    }

    private static String describe(int character) {
        return "the character '" + String.valueOf(Character.getName(character)).toLowerCase(Locale.ROOT) + "' ("
                + String.format(Locale.ROOT, "U+%04X", character) + ")";
    }
}
