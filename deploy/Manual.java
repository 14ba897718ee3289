import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Copies the README, and each file that its links reach, with the paths of the source tree. So all links work in a
 * package. Usage: {@code java Manual.java SOURCE_TREE TARGET}. It is Java because a build on Windows has no Bash.
 */
public final class Manual {
    private static final Pattern CODE = Pattern.compile("(?ms)^ *```.*?^ *```");
    private static final Pattern LINK = Pattern.compile("(?m)(?:\\]\\(|^\\[[^\\]]+\\]: )(?!\\w+:)([^)#\\s]+)");

    private Manual() {}

    public static void main(String[] arguments) throws IOException {
        Path root = Path.of(arguments[0]).toAbsolutePath().normalize();
        Path target = Path.of(arguments[1]);
        if (Files.exists(target)) {
            try (Stream<Path> old = Files.walk(target)) {
                for (Path file : old.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
        Set<Path> copied = new HashSet<>();
        Queue<Path> open = new ArrayDeque<>(List.of(root.resolve("README.md")));
        for (Path file = open.poll(); file != null; file = open.poll()) {
            if (copied.add(file)) {
                Path copy = target.resolve(root.relativize(file));
                Files.createDirectories(copy.getParent());
                if (!Files.exists(copy)) {
                    Files.copy(file, copy);
                }
                open.addAll(reachedFrom(file, root));
            }
        }
    }

    private static List<Path> reachedFrom(Path file, Path root) throws IOException {
        if (Files.isDirectory(file)) {
            try (Stream<Path> content = Files.list(file)) {
                return content.toList();
            }
        }
        if (!file.toString().endsWith(".md")) {
            return List.of();
        }
        Matcher links = LINK.matcher(CODE.matcher(Files.readString(file)).replaceAll(""));
        List<Path> reached = links.results()
                .map(link -> file.resolveSibling(link.group(1)).normalize())
                .toList();
        for (Path each : reached) {
            if (!each.startsWith(root) || !Files.exists(each)) {
                throw new IOException(file + " links to " + each + ", which is not in the source tree. Correct it");
            }
        }
        return reached;
    }
}
