package io.jangada.cli;

import java.util.HexFormat;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** The ID of a lease on the command line: a hexadecimal number, as in etcdctl. */
final class LeaseId implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
        if (!text.matches("[0-9a-fA-F]{1,16}")) {
            throw new TypeConversionException("'" + text + "' is not the ID of a lease, a hexadecimal number");
        }
        return HexFormat.fromHexDigitsToLong(text);
    }

    static String format(long id) {
        return HexFormat.of().toHexDigits(id);
    }
}
