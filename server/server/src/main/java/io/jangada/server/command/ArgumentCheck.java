package io.jangada.server.command;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Finds arguments that Java could not decode. */
final class ArgumentCheck {
    /** Java replaces bytes that are invalid in the character set of the locale by this character. */
    private static final char REPLACEMENT = '\uFFFD';

    private ArgumentCheck() {}

    /** Returns a message about the first argument with lost characters, or empty if there is none. */
    static Optional<String> problem(String[] arguments) {
        String charsetName = System.getProperty("sun.jnu.encoding", "UTF-8");
        // On Windows, Java replaces lost characters by '?' or similar letters. Variables keep all characters, so
        // jangada.cmd copies the arguments to one.
        String original = System.getenv("JANGADA_ARGUMENTS");
        if (original != null
                && Charset.isSupported(charsetName)
                && !Charset.forName(charsetName).newEncoder().canEncode(original)) {
            return Optional.of("Cannot read the arguments: the code page of Windows, " + charsetName
                    + ", does not have all of their characters. Enable UTF-8 in the region settings of Windows,"
                    + " or use 'jangada put KEY < FILE' for a value");
        }
        return problem(arguments, charsetName);
    }

    static Optional<String> problem(String[] arguments, String charsetName) {
        for (String argument : arguments) {
            if (argument.indexOf(REPLACEMENT) >= 0) {
                return Optional.of("Cannot read the argument '" + argument + "': " + reason(charsetName));
            }
        }
        return Optional.empty();
    }

    private static String reason(String charsetName) {
        boolean utf8 =
                Charset.isSupported(charsetName) && Charset.forName(charsetName).equals(StandardCharsets.UTF_8);
        return utf8
                ? "it is not valid UTF-8. To store arbitrary bytes, use 'jangada put KEY' without VALUE, which reads"
                        + " standard input"
                : "the character set of the locale, " + charsetName
                        + ", does not have all of its characters. Set LC_ALL to a UTF-8 locale, such as C.UTF-8";
    }
}
