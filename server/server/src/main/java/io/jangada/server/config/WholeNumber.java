package io.jangada.server.config;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Locale;
import java.util.Optional;

/** Reads whole numbers in the forms of Go, YAML and templates, such as 10_000, 10000.0, 1e+04 or 0x2710. */
public final class WholeNumber {
    private static final int MAX_CHARS = 100;

    private WholeNumber() {}

    /** Returns the number, or empty if the text is none. Rejects 10.000, whose point may separate thousands. */
    public static Optional<BigInteger> parse(String text) {
        if (text.length() > MAX_CHARS || text.startsWith("_")) {
            return Optional.empty();
        }
        String plain = text.replace("_", "").toLowerCase(Locale.ROOT);
        if (plain.matches("[+-]?0(x\\p{XDigit}+|o[0-7]+|b[01]+)")) {
            int radix = plain.contains("x") ? 16 : plain.contains("o") ? 8 : 2;
            return Optional.of(new BigInteger(plain.replaceFirst("0[xob]", ""), radix));
        }
        if (!plain.matches("[+-]?(\\d+\\.?\\d*|\\.\\d+)(e[+-]?\\d{1,2})?") || plain.matches(".*\\.\\d{3}")) {
            return Optional.empty();
        }
        BigDecimal number = new BigDecimal(plain).stripTrailingZeros();
        return number.scale() > 0 ? Optional.empty() : Optional.of(number.toBigInteger());
    }

    /** Returns the number, or empty if the text is none or does not fit into a {@code long}. */
    static Optional<Long> parseLong(String text) {
        return parse(text).filter(number -> number.bitLength() < Long.SIZE).map(BigInteger::longValue);
    }
}
