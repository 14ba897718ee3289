package io.jangada.server.rpc;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.util.ByteProcessor;
import java.io.IOException;
import java.io.InputStreamReader;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The JSON values of a body. Counts them, converts scalars, and creates errors that name the current field. */
final class JsonInput extends JsonReader {
    /** The maximum nesting of objects and lists. It protects the stack. A nested transaction needs three levels. */
    private static final int MAX_LEVELS = 500;

    private static final int MAX_VALUES = 100_000;
    private static final int MAX_NAME_CHARS = 256;

    /** The lengths are limited because the time to expand a number grows faster than its digits and its exponent. */
    private static final Pattern NUMBER = Pattern.compile("[+-]?\\d{1,32}(\\.\\d{1,32})?([eE][+-]?\\d{1,2})?");

    private static final int MAX_QUOTED_CHARS = 100;
    private static final ByteProcessor SKIP_SPACE = b -> b == ' ' || b == '\t' || b == '\r' || b == '\n';

    private final boolean blank;
    private int values;

    JsonInput(ByteBuf body) {
        super(new InputStreamReader(new ByteBufInputStream(body.duplicate()), StandardCharsets.UTF_8.newDecoder()));
        setNestingLimit(MAX_LEVELS);
        blank = body.forEachByte(SKIP_SPACE) < 0;
    }

    /** Returns whether the body has another value at its top level. */
    boolean hasNextRequest() throws IOException {
        // Only a lenient reader accepts several.
        setStrictness(Strictness.LENIENT);
        boolean next = !blank && peek() != JsonToken.END_DOCUMENT;
        setStrictness(Strictness.STRICT);
        return next;
    }

    /** Counts the next value. Call it once for each value, before the value is read. */
    void count() {
        if (++values > MAX_VALUES) {
            throw invalid("it has more than " + MAX_VALUES + " values");
        }
    }

    /** Reads the name of a field. Its length is limited because each error copies the path several times. */
    String name() throws IOException {
        String name = nextName();
        if (name.length() > MAX_NAME_CHARS) {
            throw invalid("a field name has more than " + MAX_NAME_CHARS + " characters");
        }
        return name;
    }

    /** Skips the next value if it is null, and returns whether it was. */
    boolean skipNull() throws IOException {
        boolean isNull = peek() == JsonToken.NULL;
        if (isNull) {
            nextNull();
        }
        return isNull;
    }

    /** Skips the next value, and counts the values in it. */
    void discard() throws IOException {
        if (peek() == JsonToken.BEGIN_ARRAY) {
            beginArray();
            while (hasNext()) {
                count();
                discard();
            }
            endArray();
        } else if (peek() == JsonToken.BEGIN_OBJECT) {
            beginObject();
            while (hasNext()) {
                // Skips the name.
                skipValue();
                count();
                discard();
            }
            endObject();
        } else {
            skipValue();
        }
    }

    /** Throws an error unless the next value starts with this token. */
    void require(JsonToken token, String expected) throws IOException {
        if (peek() != token) {
            throw wrongType(expected);
        }
    }

    /** Reads a string, or the text of a number. */
    String text(String expected) throws IOException {
        if (peek() != JsonToken.NUMBER) {
            require(JsonToken.STRING, expected);
        }
        return nextString();
    }

    boolean bool() throws IOException {
        if (peek() == JsonToken.BOOLEAN) {
            return nextBoolean();
        }
        String expected = "true or false";
        String text = text(expected);
        if (!text.equals("true") && !text.equals("false")) {
            throw wrongValue(text, expected);
        }
        return text.equals("true");
    }

    /** Reads an integer of 64 bits from a number or a string. */
    long integer(boolean signed, boolean isRevision) throws IOException {
        String expected = signed
                ? "an integer from -9223372036854775808 to 9223372036854775807"
                : "an integer from 0 to 18446744073709551615";
        String text = text(expected);
        BigInteger number = integerOf(text);
        if (number != null && isRevision && text.toLowerCase(Locale.ROOT).contains("e")) {
            throw wrongValue(text, "a revision without an exponent. The client may have rounded it; send all digits");
        }
        if (number == null || number.bitLength() > (signed ? 63 : 64) || (!signed && number.signum() < 0)) {
            throw wrongValue(text, expected);
        }
        return number.longValue();
    }

    /** Returns the integer in a text such as 10, 10.0 or 1e1; null if the text is not an integer. */
    static @Nullable BigInteger integerOf(String text) {
        String number = text.strip();
        if (!NUMBER.matcher(number).matches()) {
            return null;
        }
        BigDecimal value = new BigDecimal(number);
        BigInteger integer = value.toBigInteger();
        return value.compareTo(new BigDecimal(integer)) == 0 ? integer : null;
    }

    /** Reads a string and returns it in UTF-8. An error does not repeat it, because it may be a password. */
    byte[] utf8() throws IOException {
        String text = text("a string");
        if (text.codePoints().anyMatch(c -> Character.getType(c) == Character.SURROGATE)) {
            throw invalid(field() + " contains half of a surrogate pair, which is not valid Unicode");
        }
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Reads Base64 in either alphabet. Padding is optional, and line breaks are ignored. */
    byte[] base64() throws IOException {
        require(JsonToken.STRING, "a string in Base64");
        // A character outside of ASCII becomes '?', which the decoder rejects.
        byte[] text = nextString().getBytes(StandardCharsets.US_ASCII);
        int length = 0;
        for (byte c : text) {
            if (c != '\r' && c != '\n') {
                text[length++] = c == '-' ? (byte) '+' : c == '_' ? (byte) '/' : c;
            }
        }
        while (length > 0 && text[length - 1] == '=') {
            length--;
        }
        try {
            return Base64.getDecoder().decode(Arrays.copyOf(text, length));
        } catch (IllegalArgumentException e) {
            throw invalid(field() + " must be encoded in Base64");
        }
    }

    /** Returns the path of the last name or value that was read, such as {@code compare[0].result}. */
    String field() {
        return nameOf(getPreviousPath());
    }

    /** Returns the error for the value that was just read. */
    RuntimeException wrongValue(String text, String expected) {
        return invalid(field() + " is '" + shortened(text) + "', but must be " + expected);
    }

    private RuntimeException wrongType(String expected) throws IOException {
        String found = switch (peek()) {
            case BEGIN_OBJECT -> "an object";
            case BEGIN_ARRAY -> "a list";
            case NUMBER -> "a number";
            case BOOLEAN -> "a boolean";
            case NULL -> "null";
            default -> "a string";
        };
        return invalid(nameOf(getPath()) + " is " + found + ", but must be " + expected);
    }

    private static String nameOf(String path) {
        return path.equals("$") ? "it" : shortened(path.substring("$.".length()));
    }

    /** Returns the error for a syntax error of Gson, whose message has the position and advice for programmers. */
    static RuntimeException malformed(IOException failure) {
        String message = String.valueOf(failure.getMessage())
                .replace("Use JsonReader.setStrictness(Strictness.LENIENT) to accept malformed JSON", "malformed JSON");
        return invalid(shortened(message.lines().findFirst().orElse("malformed JSON")));
    }

    static RuntimeException invalid(String why) {
        return Status.INVALID_ARGUMENT
                .withDescription("the JSON request is invalid: " + why)
                .asRuntimeException();
    }

    /** Omits the middle of a long text. */
    private static String shortened(String text) {
        int length = text.length();
        return length <= MAX_QUOTED_CHARS + 30
                ? text
                : text.substring(0, MAX_QUOTED_CHARS) + "…" + text.substring(length - 30);
    }
}
