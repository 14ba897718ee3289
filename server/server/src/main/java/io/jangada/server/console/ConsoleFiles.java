package io.jangada.server.console;

import io.jangada.server.net.Response;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The files of the page, from the jars of the server and of uPlot. Each is read once. Thread-safe. */
final class ConsoleFiles {
    private static final Pattern NAME = Pattern.compile("[a-z]{1,20}\\.(html|js|css|svg)");
    private static final Map<String, String> TYPES =
            Map.of("html", "text/html", "js", "text/javascript", "css", "text/css", "svg", "image/svg+xml");
    private static final Map<String, String> OF_UPLOT =
            Map.of("uplot.js", "uPlot.esm.js", "uplot.css", "uPlot.min.css");

    private final Map<String, Response> files = new ConcurrentHashMap<>();

    /** Returns the file with this name, or null. */
    @Nullable
    Response find(String name) {
        Matcher parts = NAME.matcher(name);
        if (!parts.matches()) {
            return null;
        }
        return files.computeIfAbsent(name, _ -> {
            try {
                String ofUplot = OF_UPLOT.get(name);
                String text = ofUplot == null ? read(ConsoleFiles.class.getResourceAsStream(name)) : uplot(ofUplot);
                return text == null
                        ? null
                        : new Response(200, TYPES.get(parts.group(1)) + "; charset=utf-8", text, Map.of());
            } catch (IOException e) {
                throw new UncheckedIOException("cannot read the file " + name + " of the console", e);
            }
        });
    }

    /** The paths in a WebJar contain its version. */
    private static @Nullable String uplot(String name) throws IOException {
        ClassLoader loader = ConsoleFiles.class.getClassLoader();
        String description = read(loader.getResourceAsStream("META-INF/maven/org.webjars.npm/uplot/pom.properties"));
        if (description == null) {
            return null;
        }
        Properties artifact = new Properties();
        artifact.load(new StringReader(description));
        return read(loader.getResourceAsStream(
                "META-INF/resources/webjars/uplot/" + artifact.getProperty("version") + "/dist/" + name));
    }

    private static @Nullable String read(@Nullable InputStream resource) throws IOException {
        if (resource == null) {
            return null;
        }
        try (resource) {
            return new String(resource.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
