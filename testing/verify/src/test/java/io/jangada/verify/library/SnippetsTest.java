package io.jangada.verify.library;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.verify.SourceTree;
import io.jangada.verify.process.ServerCommand;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compiles each block of Java on the pages of the library. A block may use only the variables that it declares, and the
 * four that {@code docs/library/README.md} introduces. A block that starts with {@code final class} declares types for
 * all blocks of its page.
 */
@Tag("slow")
final class SnippetsTest {
    /** Other tests run the code of the first two pages. The others need Spring and a class of the reader. */
    private static final Set<String> OTHER_PAGES = Set.of("tutorial.md", "testing.md", "spring-boot.md", "spring.md");

    private static final Pattern BLOCK = Pattern.compile("(?s)```java\n(.*?)```");
    private static final Pattern MEMBERS = Pattern.compile("\\s*(?:static|private|public|class) ");
    private static final String IMPORTS = Stream.of(
                    "io.jangada",
                    "io.jangada.admin",
                    "io.jangada.api",
                    "io.jangada.coordination",
                    "io.jangada.core.config",
                    "io.jangada.core.model",
                    "io.jangada.examples",
                    "io.jangada.micrometer",
                    "io.jangada.node",
                    "io.jangada.objects",
                    "io.jangada.remote",
                    "io.jangada.rocksdb",
                    "io.jangada.session",
                    "io.jangada.storage",
                    "io.jangada.testkit.conformance",
                    "io.jangada.testkit.machine",
                    "io.jangada.transport",
                    "io.micrometer.core.instrument",
                    "java.io",
                    "java.nio.charset",
                    "java.nio.file",
                    "java.security",
                    "java.sql",
                    "java.time",
                    "java.util",
                    "java.util.concurrent",
                    "java.util.concurrent.atomic",
                    "java.util.function",
                    "org.junit.jupiter.api.extension",
                    "static org.junit.jupiter.api.Assertions")
            .map(name -> "import " + name + ".*;\n")
            .collect(Collectors.joining("", "import org.junit.jupiter.api.Test;\n", ""));

    @Test
    void eachBlockCompiles(@TempDir Path folder) throws IOException {
        List<Path> sources = new ArrayList<>();
        for (Path page : SourceTree.files(".md")) {
            String name = String.valueOf(page.getFileName());
            if (page.startsWith(SourceTree.root().resolve("docs/library")) && !OTHER_PAGES.contains(name)) {
                String header = "package page" + sources.size() + ";\n" + IMPORTS;
                for (MatchResult block :
                        BLOCK.matcher(SourceTree.read(page)).results().toList()) {
                    String type = name.replaceAll("\\W", "_") + sources.size();
                    sources.add(
                            Files.writeString(folder.resolve(type + ".java"), header + asClass(type, block.group(1))));
                }
            }
        }
        assertThat(sources).hasSizeGreaterThan(25);
        String path =
                ServerCommand.classPath().stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
        CounterProgram.compile(folder, List.of("-cp", path), sources);
    }

    private static String asClass(String name, String block) {
        if (block.startsWith("final class ")) {
            return block;
        }
        String members = MEMBERS.matcher(block).lookingAt() ? block : "void run() throws Exception {\n" + block + "}\n";
        return "abstract class " + name + " implements StateMachine<String> {\n"
                + "ReplicatedMap map;\nJangada<String> builder;\nRaftNode<String> node;\n"
                + "Coordination coordination;\n" + members + "}\n";
    }
}
