package io.jangada.transport.x509;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes the few DER types that keys and certificates need. */
public final class Der {
    private static final int BOOLEAN = 0x01;
    private static final int INTEGER = 0x02;
    private static final int BIT_STRING = 0x03;
    private static final int OCTET_STRING = 0x04;
    private static final int NULL = 0x05;
    private static final int OBJECT_IDENTIFIER = 0x06;
    private static final int UTF8_STRING = 0x0c;
    private static final int SEQUENCE = 0x30;
    private static final int SET = 0x31;
    private static final int UTC_TIME = 0x17;
    private static final int GENERALIZED_TIME = 0x18;

    /** The tag of an implicit context-specific value; the number of the field is added. */
    private static final int CONTEXT = 0x80;

    /** The tag of an explicit context-specific value, which contains another value. */
    private static final int CONTEXT_EXPLICIT = 0xa0;

    private static final DateTimeFormatter UTC_FORMAT =
            DateTimeFormatter.ofPattern("yyMMddHHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final DateTimeFormatter GENERALIZED_FORMAT =
            DateTimeFormatter.ofPattern("yyyyMMddHHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    private Der() {}

    public static byte[] sequence(byte[]... values) {
        return encode(SEQUENCE, join(values));
    }

    static byte[] set(byte[]... values) {
        return encode(SET, join(values));
    }

    /** Returns the value NULL. */
    public static byte[] nothing() {
        return encode(NULL, new byte[0]);
    }

    static byte[] bool(boolean value) {
        return encode(BOOLEAN, new byte[] {(byte) (value ? 0xff : 0)});
    }

    public static byte[] integer(BigInteger value) {
        return encode(INTEGER, value.toByteArray());
    }

    public static byte[] octetString(byte[] value) {
        return encode(OCTET_STRING, value);
    }

    /** Returns a bit string of whole bytes. */
    public static byte[] bitString(byte[] value) {
        return encode(BIT_STRING, join(new byte[] {0}, value));
    }

    /** Returns a bit string of named bits, such as those of the key usage. The first bit is the highest one. */
    static byte[] bits(int value) {
        return encode(BIT_STRING, new byte[] {(byte) Integer.numberOfTrailingZeros(value), (byte) value});
    }

    static byte[] text(String value) {
        return encode(UTF8_STRING, value.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns a time without its fraction of a second. RFC 5280 requires the short form until 2049. */
    static byte[] time(Instant value) {
        boolean early = value.atZone(ZoneOffset.UTC).getYear() < 2050;
        String text = (early ? UTC_FORMAT : GENERALIZED_FORMAT).format(value);
        return encode(early ? UTC_TIME : GENERALIZED_TIME, text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Returns an object identifier, such as "2.5.29.17". */
    public static byte[] identifier(String dotted) {
        long[] numbers = Arrays.stream(dotted.split("\\.", -1))
                .mapToLong(Long::parseLong)
                .toArray();
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        base128(content, 40 * numbers[0] + numbers[1]);
        for (int i = 2; i < numbers.length; i++) {
            base128(content, numbers[i]);
        }
        return encode(OBJECT_IDENTIFIER, content.toByteArray());
    }

    private static void base128(ByteArrayOutputStream target, long number) {
        for (int shift = 56; shift > 0; shift -= 7) {
            if (number >> shift != 0) {
                target.write(((int) (number >> shift) & 0x7f) | 0x80);
            }
        }
        target.write((int) number & 0x7f);
    }

    /** Returns a context-specific value that replaces the tag of its type. */
    static byte[] field(int number, byte[] content) {
        return encode(CONTEXT + number, content);
    }

    /** Returns a context-specific value that contains complete values. */
    static byte[] explicitField(int number, byte[]... values) {
        return encode(CONTEXT_EXPLICIT + number, join(values));
    }

    private static byte[] join(byte[]... values) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (byte[] value : values) {
            all.writeBytes(value);
        }
        return all.toByteArray();
    }

    private static byte[] encode(int tag, byte[] content) {
        ByteArrayOutputStream target = new ByteArrayOutputStream();
        target.write(tag);
        int length = content.length;
        if (length < 0x80) {
            target.write(length);
        } else {
            int bytes = (39 - Integer.numberOfLeadingZeros(length)) / 8;
            target.write(0x80 | bytes);
            for (int shift = 8 * (bytes - 1); shift >= 0; shift -= 8) {
                target.write(length >> shift);
            }
        }
        target.writeBytes(content);
        return target.toByteArray();
    }

    /** Returns the content of the first value that is a sequence, or null if there is none. */
    public static byte @Nullable [] findSequence(byte[] values) throws IOException {
        return find(values, SEQUENCE);
    }

    /** Returns the content of the explicit context-specific value of a field, or null if there is none. */
    public static byte @Nullable [] findField(byte[] values, int number) throws IOException {
        return find(values, CONTEXT_EXPLICIT + number);
    }

    /**
     * Returns the content of the first value with this tag.
     *
     * @param values consecutive values, such as the content of a sequence
     * @throws IOException if they are not complete values with short tags and definite lengths
     */
    private static byte @Nullable [] find(byte[] values, int tag) throws IOException {
        int at = 0;
        while (at + 1 < values.length) {
            int length = values[at + 1] & 0xff;
            int start = at + 2;
            if (length > 0x80 && length <= 0x83 && start + length - 0x80 <= values.length) {
                int bytes = length - 0x80;
                length = new BigInteger(1, values, start, bytes).intValue();
                start += bytes;
            } else if (length >= 0x80) {
                length = Integer.MAX_VALUE;
            }
            if (length > values.length - start) {
                throw new IOException("the value at byte " + at + " of " + values.length + " is not complete");
            }
            if ((values[at] & 0xff) == tag) {
                return Arrays.copyOfRange(values, start, start + length);
            }
            at = start + length;
        }
        return null;
    }
}
