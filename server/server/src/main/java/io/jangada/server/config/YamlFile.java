package io.jangada.server.config;

import io.jangada.api.internal.FileErrors;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.composer.Composer;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.parser.ParserImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;

/** A YAML file with one mapping of settings. Error messages contain the file and the line. */
public final class YamlFile {
    private static final String BYTE_ORDER_MARK = "\uFEFF";
    private static final int MAX_BYTES = 1 << 20;

    /** The maximum nesting of mappings and lists. It protects the stack. */
    private static final int MAX_LEVELS = 20;

    /** The tags that do not change the meaning of a setting's text. */
    private static final Pattern KNOWN_TAG = Pattern.compile("tag:yaml\\.org,2002:(str|int|float|bool|seq|map)");

    private final Path file;
    private final String flag;

    /** Creates a reader for a file that was given with this flag. */
    public YamlFile(Path file, String flag) {
        this.file = file;
        this.flag = flag;
    }

    /**
     * Reads the entries of the mapping, with aliases and merge keys resolved. A file with only comments has none.
     *
     * @throws ConfigException if the file is empty, is not one mapping, or has different values for a key
     */
    public List<YamlEntry> entries() {
        String text = text();
        List<Node> documents = compose(text);
        if (documents.size() > 1) {
            throw new ConfigException(place(documents.get(1)) + ": a second YAML document starts here. Remove the line"
                    + " '---' before it, so that all settings are in one mapping");
        }
        if (documents.isEmpty()) {
            if (text.contains("#")) {
                return List.of();
            }
            throw new ConfigException(
                    file + " (" + flag + ") is empty. Add the settings, or write {} to start with" + " the defaults");
        }
        if (documents.get(0) instanceof MappingNode mapping) {
            return entries(mapping);
        }
        throw new ConfigException(place(documents.get(0))
                + ": the file must be a mapping of settings, such as 'name: n1'" + OddCharacter.hintForLines(text));
    }

    List<YamlEntry> entries(MappingNode mapping) {
        Map<String, YamlEntry> entries = new LinkedHashMap<>();
        collect(mapping, entries, Collections.newSetFromMap(new IdentityHashMap<>()));
        return List.copyOf(entries.values());
    }

    /**
     * Adds the keys that are not present yet: first those of the mapping, then those that it merges with {@code <<}.
     */
    private void collect(MappingNode mapping, Map<String, YamlEntry> entries, Set<Node> visited) {
        if (!visited.add(mapping)) {
            return;
        }
        Map<String, YamlEntry> own = new LinkedHashMap<>();
        List<Node> merged = new ArrayList<>();
        for (NodeTuple tuple : mapping.getValue()) {
            if (!(tuple.getKeyNode() instanceof ScalarNode key)) {
                throw new ConfigException(place(tuple.getKeyNode()) + ": a key must be the name of a setting");
            }
            Node value = tuple.getValueNode();
            if (key.getValue().equals("<<")) {
                merged.addAll(value instanceof SequenceNode list ? list.getValue() : List.of(value));
                continue;
            }
            YamlEntry entry = new YamlEntry(this, key, value);
            YamlEntry first = own.putIfAbsent(entry.key(), entry);
            if (first != null && !entry.repeats(first)) {
                throw setTwice(entry.key(), first, entry);
            }
        }
        own.forEach(entries::putIfAbsent);
        for (Node node : merged) {
            if (!(node instanceof MappingNode other)) {
                throw new ConfigException(place(node) + ": '<<' must be a mapping or a list of mappings");
            }
            collect(other, entries, visited);
        }
    }

    /** Returns the error for two entries with different values for one setting. */
    public static ConfigException setTwice(String name, YamlEntry first, YamlEntry second) {
        return new ConfigException(
                second.place() + ": '" + name + "' is set twice, also at " + first.place() + ". Remove one of them");
    }

    private String text() {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw new ConfigException(
                        file + " (" + flag + ") is larger than 1 MiB. Check that it is the configuration file");
            }
            return decode(bytes);
        } catch (NoSuchFileException e) {
            throw new ConfigException("there is no file " + file + " (" + flag + ")");
        } catch (CharacterCodingException e) {
            throw new ConfigException(
                    "cannot read " + file + " (" + flag + "): it is not UTF-8 or UTF-16 text. Save it as UTF-8");
        } catch (IOException e) {
            throw new ConfigException(FileErrors.explained("cannot read " + file + " (" + flag + "): " + e, e));
        }
    }

    /**
     * Decodes UTF-8 or UTF-16. The first bytes show which one it is, with or without a byte-order mark (YAML 1.2,
     * §5.2).
     */
    private static String decode(byte[] bytes) throws CharacterCodingException {
        int first = bytes.length > 0 ? bytes[0] & 0xFF : 1;
        int second = bytes.length > 1 ? bytes[1] & 0xFF : 1;
        Charset charset = StandardCharsets.UTF_8;
        if (first == 0 || (first == 0xFE && second == 0xFF)) {
            charset = StandardCharsets.UTF_16BE;
        } else if (second == 0 || (first == 0xFF && second == 0xFE)) {
            charset = StandardCharsets.UTF_16LE;
        }
        String text = charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        return text.startsWith(BYTE_ORDER_MARK) ? text.substring(BYTE_ORDER_MARK.length()) : text;
    }

    /** Returns the documents that are not empty. */
    private List<Node> compose(String text) {
        try {
            // This class rejects keys that are not scalars, with their line.
            LoadSettings options = LoadSettings.builder()
                    .setAllowNonScalarKeys(true)
                    .setLabel(file.toString())
                    .build();
            checkNestingAndTags(() -> new ParserImpl(options, new StreamReader(options, text)));
            List<Node> documents = new ArrayList<>();
            new Composer(options, new ParserImpl(options, new StreamReader(options, text)))
                    .forEachRemaining(documents::add);
            documents.removeIf(YamlFile::isEmpty);
            return documents;
        } catch (MarkedYamlEngineException e) {
            throw new ConfigException(place(e.getProblemMark()) + ": not valid YAML: " + e.getProblem()
                    + OddCharacter.hintForLines(text));
        } catch (YamlEngineException | IllegalArgumentException | IndexOutOfBoundsException e) {
            // The scanner does not wrap the errors of some escape sequences.
            throw new ConfigException(file + ": not valid YAML: " + e.getMessage() + OddCharacter.hintForLines(text));
        }
    }

    private void checkNestingAndTags(Iterable<Event> events) {
        int level = 0;
        for (Event event : events) {
            Optional<String> tag = Optional.empty();
            if (event instanceof CollectionStartEvent start) {
                tag = start.getTag();
                level++;
            } else if (event instanceof CollectionEndEvent) {
                level--;
            } else if (event instanceof ScalarEvent scalar) {
                tag = scalar.getTag();
            }
            if (level > MAX_LEVELS) {
                throw new ConfigException(
                        place(event.getStartMark()) + ": values are nested more than " + MAX_LEVELS + " times");
            }
            if (tag.isPresent() && !KNOWN_TAG.matcher(tag.get()).matches()) {
                throw new ConfigException(place(event.getStartMark()) + ": the tag '" + tag.get()
                        + "' is not supported. Write the value itself, in quotes if it starts with '!'");
            }
        }
    }

    /** Returns whether the node is null or a blank string. */
    static boolean isEmpty(Node node) {
        return node instanceof ScalarNode scalar
                && (scalar.getValue().isBlank()
                        || (scalar.isPlain() && scalar.getValue().matches("~|null|Null|NULL")));
    }

    /** Returns the file and the line of a node, for messages. */
    String place(Node node) {
        return place(node.getStartMark());
    }

    private String place(Optional<Mark> mark) {
        return file + mark.map(start -> ":" + (start.getLine() + 1)).orElse("");
    }
}
