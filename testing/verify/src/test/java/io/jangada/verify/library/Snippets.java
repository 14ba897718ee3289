package io.jangada.verify.library;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.verify.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compiles the examples and each block of Java in the user manual against the exported packages of this build.
 *
 * <p>A block may use only the variables that it declares, the four that {@code docs/library/README.md} introduces, and
 * the names in {@link #READER}. A block that starts with {@code final class} declares types for all blocks of its page.
 */
final class Snippets {
    private static final Pattern BLOCK = Pattern.compile("(?s)```java\n(.*?)```");
    private static final Pattern MEMBERS = Pattern.compile("\\s*(?:@|(?:static|private|public|class) )");
    private static final Pattern PUBLIC_TYPE = Pattern.compile("(?m)^public (?:final )?\\w+ (\\w+)");
    /** Matches comments and strings too, so that their words do not count. */
    private static final Pattern TYPE_NAME = Pattern.compile("//.*|\".*?\"|(?<![\\w.])[A-Z]\\w+");

    /** The sources of the packages whose types a block uses without an import. */
    private static final Pattern OUR_SOURCE = Pattern.compile(".*/src/main/java/(io/jangada(/(admin|api|api/error"
            + "|coordination|core/config|core/model|embedded|embedded/junit|micrometer|node|objects|remote|rocksdb"
            + "|backup/scheduled|session|storage|testkit/cluster|testkit/conformance|testkit/machine"
            + "|transport))?/\\w+)\\.java");

    private static final String OTHER_IMPORTS = Stream.of(
                    "io.jangada.examples",
                    "io.micrometer.core.instrument",
                    "java.io",
                    "java.math",
                    "java.nio.charset",
                    "java.nio.file",
                    "java.security",
                    "java.sql",
                    "java.time",
                    "java.util",
                    "java.util.concurrent",
                    "java.util.concurrent.atomic",
                    "java.util.concurrent.locks",
                    "java.util.function",
                    "org.junit.jupiter.api.extension",
                    "static org.junit.jupiter.api.Assertions",
                    "static reader.Names")
            .map(name -> "import " + name + ".*;")
            .collect(Collectors.joining(
                    "", "import io.etcd.jetcd.Client; import java.net.URI; import org.junit.jupiter.api.Test;", "\n"));

    /**
     * The code that the pages leave to the reader, and the names of Spring, which is not on the path of these tests.
     */
    private static final String READER = """
            package reader;
            public interface Names {
                static void importOrders(long token) {}
                interface ReplicatedMapTest { static byte[] randomCommand(java.util.Random random) { return null; } }
                interface Indexer { void run(long token); }
                interface Book extends io.jangada.objects.Command<io.jangada.examples.Bank, Long> {}
                record Booked() {}
                record Shop(io.jangada.api.RaftNode<String> node) {}

                interface ApplicationEventPublisher { void publishEvent(Object event); }
                @interface Bean {}
                @interface Configuration {}
                @interface EnableScheduling {}
                @interface EnableSchedulerLock { String defaultLockAtMostFor(); }
                @interface Scheduled { String cron(); }
                @interface SchedulerLock { String name(); String lockAtLeastFor(); }
            }
            """;

    private Snippets() {}

    /**
     * Compiles the manual of a source tree in {@code folder}, and returns the folder with the classes.
     *
     * @param files the pages and Java files of that tree
     * @param edit changes the imports, which name each type in the package that it has in that tree
     */
    static Path compile(Path root, List<Path> files, UnaryOperator<String> edit, Path folder) throws IOException {
        Map<String, String> imports = files.stream()
                .filter(file -> file.toString().endsWith(".java")
                        && SourceTree.read(file).contains("\npublic "))
                .map(file -> OUR_SOURCE.matcher(file.toString().replace('\\', '/')))
                .filter(Matcher::matches)
                .collect(Collectors.toMap(
                        type -> type.group(1).replaceFirst(".*/", ""),
                        type -> "import " + type.group(1).replace('/', '.') + ";"));
        List<Path> sources = new ArrayList<>(List.of(Files.writeString(folder.resolve("Names.java"), READER)));
        for (Path file : files) {
            if (file.startsWith(root.resolve("examples")) && file.toString().matches(".*(?<!-info)\\.java")) {
                sources.add(file);
            } else if (SourceTree.isUserPage(root, file)) {
                String page = root.relativize(file).toString().replaceAll("\\W", "_");
                Path pageFolder = Files.createDirectories(folder.resolve(page));
                for (MatchResult block :
                        BLOCK.matcher(Files.readString(file)).results().toList()) {
                    sources.addAll(write(block.group(1), pageFolder, "Block" + block.start(), imports, edit));
                }
            }
        }
        assertThat(sources).hasSizeGreaterThan(100);
        return CounterProgram.compile(folder, LibraryPath.exportsOnly(), sources);
    }

    private static List<Path> write(
            String block, Path page, String name, Map<String, String> imports, UnaryOperator<String> edit)
            throws IOException {
        // TutorialTest compiles the descriptor of the tutorial's module.
        if (block.startsWith("module ")) {
            return List.of();
        }
        String header = "package " + page.getFileName() + ";";
        if (block.startsWith("package ")) {
            Matcher type = PUBLIC_TYPE.matcher(block);
            Path file = page.resolve((type.find() ? type.group(1) : name) + ".java");
            return List.of(Files.writeString(file, block.replaceFirst(".*", header)));
        }
        Set<String> needed = TYPE_NAME
                .matcher(block)
                .results()
                .map(word -> imports.getOrDefault(word.group(), ""))
                .collect(Collectors.toSet());
        String source =
                header + edit.apply(String.join("", needed)) + OTHER_IMPORTS + asClass(name, block.replace("…", ""));
        return List.of(Files.writeString(page.resolve(name + ".java"), source));
    }

    private static String asClass(String name, String block) {
        if (block.startsWith("final class ")) {
            return block;
        }
        String members = MEMBERS.matcher(block).lookingAt() ? block : "void run() throws Exception {\n" + block + "}\n";
        return "abstract class " + name + " implements io.jangada.api.StateMachine<String> {\n"
                + "ReplicatedMap map;\nio.jangada.Jangada<String> builder;\nio.jangada.api.RaftNode<String> node;\n"
                + "io.jangada.coordination.Coordination coordination;\n" + members + "}\n";
    }
}
