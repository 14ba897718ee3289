package io.jangada.objects.json;

import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** The texts that tell a user which line makes the classes fit the data. */
public final class Advice {
    private Advice() {}

    /** Returns the line for a migration with one step. The arguments after the first are code. */
    public static String line(String method, String subject, String... arguments) {
        return ".migration(\"" + method + " " + subject + "\", m -> m." + method + "(\"" + subject + "\""
                + Stream.of(arguments).map(each -> ", " + each).collect(Collectors.joining()) + "))";
    }

    /** Returns the line for a new name. */
    public static String rename(String subject, String name) {
        return line("rename", subject, "\"" + name + "\"");
    }

    /** Describes a stored name that the classes lack. The other name can be its new one. */
    public static String lacking(String subject, @Nullable String other) {
        return "the data has " + subject + ", which this release lacks. To keep it, declare it again. If you have"
                + " renamed it, add " + rename(subject, other == null ? "NEW_NAME" : other)
                + ". To delete it, add " + line("drop", subject);
    }

    /** Describes a new field for which old objects have no value. */
    public static String noDefault(String field) {
        return "old objects lack " + field + ", and no constructor without parameters gives it a constant value. Add"
                + " .added(\"" + field + "\", VALUE), or " + line("fill", field, "() -> VALUE");
    }

    /** Returns the advice for a step with a function, whose input has this class. */
    public static String convert(String method, String field, String stored) {
        return "Add " + line(method, field, stored + ".class", "old -> VALUE");
    }

    /** Returns the advice for a value that does not fit its field, if no schema names its type. */
    public static String convert(String field, JsonNode stored) {
        String text = Binding.OfScalar.isDouble(stored.asString("")) ? "Double" : "String";
        String other = stored.isBoolean() ? "Boolean" : "OLD_CLASS";
        return convert("convert", field, stored.isString() ? text : stored.isNumber() ? "Long" : other);
    }
}
