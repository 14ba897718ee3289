package io.jangada.cli;

import com.google.protobuf.ByteString;
import io.jangada.etcd.rpc.Compare;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the lines of a transaction as etcdctl does. The methods throw {@link IllegalArgumentException}. */
final class TxnSyntax {
    /** Keys and values need not be text, so each character of a line stands for one byte. */
    static final Charset BYTES = StandardCharsets.ISO_8859_1;

    private static final String QUOTED = "\"(?:[^\"\\\\]++|\\\\[\\s\\S])*+\"";
    private static final String STRING = "(" + QUOTED + "|`[^`]*`)";
    private static final Pattern COMPARISON =
            Pattern.compile("(\\w+)\\(\\s*" + STRING + "\\s*\\)\\s*(=|!=|<|>)\\s*" + STRING);
    private static final Pattern WORD = Pattern.compile("\\s*(" + QUOTED + "|'[^']*'|[^'\"\\s]\\S*)");
    private static final Pattern ESCAPE =
            Pattern.compile("\\\\(x\\p{XDigit}{2}|u\\p{XDigit}{4}|U\\p{XDigit}{8}|[0-3][0-7]{2}|[\\s\\S])");

    private TxnSyntax() {}

    /** Parses a line such as {@code mod("key") > "0"}. */
    static Compare comparison(String line) {
        Matcher parts = COMPARISON.matcher(line);
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "write a comparison like mod(\"key\") > \"0\", or an empty line before the requests");
        }
        Compare.Builder compare = Compare.newBuilder()
                .setKey(ByteString.copyFrom(unquote(parts.group(2)), BYTES))
                .setResult(
                        switch (parts.group(3)) {
                            case "=" -> Compare.CompareResult.EQUAL;
                            case "<" -> Compare.CompareResult.LESS;
                            case ">" -> Compare.CompareResult.GREATER;
                            default -> Compare.CompareResult.NOT_EQUAL;
                        });
        String operand = unquote(parts.group(4));
        try {
            switch (parts.group(1)) {
                case "val", "value" ->
                    compare.setTarget(Compare.CompareTarget.VALUE).setValue(ByteString.copyFrom(operand, BYTES));
                case "ver", "version" ->
                    compare.setTarget(Compare.CompareTarget.VERSION).setVersion(Long.parseLong(operand));
                case "c", "create" ->
                    compare.setTarget(Compare.CompareTarget.CREATE).setCreateRevision(Long.parseLong(operand));
                case "m", "mod" -> compare.setTarget(Compare.CompareTarget.MOD).setModRevision(Long.parseLong(operand));
                case "lease" ->
                    compare.setTarget(Compare.CompareTarget.LEASE).setLease(Long.parseUnsignedLong(operand, 16));
                default -> throw new IllegalArgumentException("compare value, version, create, mod or lease");
            }
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(parts.group(1) + " needs a number, but got '" + operand + "'", e);
        }
        return compare.build();
    }

    /** Splits a line without blanks at its end into words, which may be in single or double quotes. */
    static List<String> words(String line) {
        List<String> words = new ArrayList<>();
        Matcher word = WORD.matcher(line);
        for (int at = 0; at < line.length(); at = word.end()) {
            if (!word.region(at, line.length()).lookingAt()) {
                throw new IllegalArgumentException("a closing quote is missing");
            }
            String text = word.group(1);
            words.add(text.startsWith("\"") || text.startsWith("'") ? unquote(text) : text);
        }
        return words;
    }

    /** Removes the quotes. Double quotes may contain the escape sequences of Go. */
    private static String unquote(String quoted) {
        String text = quoted.substring(1, quoted.length() - 1);
        return quoted.startsWith("\"")
                ? ESCAPE.matcher(text).replaceAll(escape -> Matcher.quoteReplacement(unescape(escape.group(1))))
                : text;
    }

    private static String unescape(String escape) {
        char kind = escape.charAt(0);
        if (escape.length() == 1) {
            int known = "abfnrtv\\\"".indexOf(kind);
            if (known < 0) {
                throw new IllegalArgumentException("\\" + kind + " is not an escape sequence; write \\\\ for \\");
            }
            return String.valueOf("\007\b\f\n\r\t\013\\\"".charAt(known));
        }
        if (Character.isDigit(kind)) {
            return Character.toString(Integer.parseInt(escape, 8));
        }
        String character = Character.toString(Integer.parseUnsignedInt(escape.substring(1), 16));
        return kind == 'x' ? character : ByteString.copyFromUtf8(character).toString(BYTES);
    }
}
