package io.jangada.server.config;

import java.util.List;
import java.util.Optional;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/**
 * A key of a {@link YamlFile} with its value. Each method throws {@link ConfigException} for a value of another form.
 */
public final class YamlEntry {
    /** Aliases can repeat a long text many times. */
    private static final int MAX_LIST_CHARS = 65_536;

    private final YamlFile file;
    private final ScalarNode key;
    private final Node value;

    YamlEntry(YamlFile file, ScalarNode key, Node value) {
        this.file = file;
        this.key = key;
        this.value = value;
    }

    public String key() {
        return key.getValue();
    }

    /** Returns the file and the line of the key, for messages. */
    public String place() {
        return file.place(key);
    }

    /** Returns whether the value is null or blank. */
    boolean isEmpty() {
        return YamlFile.isEmpty(value);
    }

    /** Returns the value in the form of this setting's flag; empty if the setting keeps its default. */
    public Optional<String> valueOf(Setting setting) {
        if (value instanceof SequenceNode list) {
            if (!setting.isList()) {
                throw invalid(
                        "is a list, but must be one value. If the brackets belong to the value, put it in quotes");
            }
            if (list.getValue().isEmpty() && !setting.mayBeEmpty()) {
                throw invalid("is an empty list. Add items, or remove the line");
            }
        }
        if (setting.valueLabel().equals("TIME")) {
            return time();
        }
        return setting.isSwitch() ? switchValue() : text();
    }

    /** Returns a time with its unit. Go writes a time as a number of nanoseconds. */
    public Optional<String> time() {
        return text().map(text ->
                WholeNumber.parse(text).map(nanos -> nanos + "ns").orElse(text));
    }

    /** Returns the value of a switch. As in etcd, the booleans of YAML 1.1 mean {@code true} and {@code false}. */
    public Optional<String> switchValue() {
        return text().map(
                        text -> text.matches("(?i)y|yes|on") ? "true" : text.matches("(?i)n|no|off") ? "false" : text);
    }

    /** Returns a scalar, or the items of a list joined by commas; empty if there is no value or item. */
    public Optional<String> text() {
        if (value instanceof ScalarNode scalar) {
            return isEmpty() ? Optional.empty() : Optional.of(scalar.getValue());
        }
        if (!(value instanceof SequenceNode list)) {
            throw invalid("is a mapping, but must be a string or a list of strings. Write members as NAME=URL, fill in"
                    + " templates such as {{ name }}, and put other text with braces in quotes");
        }
        StringBuilder joined = new StringBuilder();
        for (Node item : list.getValue()) {
            if (!(item instanceof ScalarNode scalar)) {
                throw new ConfigException(file.place(item) + ": '" + key() + "' must be a list of strings");
            }
            if (YamlFile.isEmpty(item)) {
                throw invalid("has an empty item. Fill it in, or remove it");
            }
            joined.append(joined.isEmpty() ? "" : ",").append(scalar.getValue());
            if (joined.length() > MAX_LIST_CHARS) {
                throw invalid("is longer than " + MAX_LIST_CHARS + " characters");
            }
        }
        return joined.isEmpty() ? Optional.empty() : Optional.of(joined.toString());
    }

    /** Returns the entries of a mapping; none if there is no value. */
    public List<YamlEntry> section() {
        if (value instanceof MappingNode mapping) {
            return file.entries(mapping);
        }
        if (isEmpty()) {
            return List.of();
        }
        throw invalid("must be a mapping. Write its keys on indented lines");
    }

    /** Returns whether both entries have the same scalar as their value. */
    boolean repeats(YamlEntry other) {
        return value instanceof ScalarNode own
                && other.value instanceof ScalarNode that
                && isEmpty() == other.isEmpty()
                && own.getValue().equals(that.getValue());
    }

    private ConfigException invalid(String why) {
        return new ConfigException(place() + ": '" + key() + "' " + why);
    }
}
