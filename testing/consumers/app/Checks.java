package app;

import io.jangada.ports.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** The steps that all programs share. They need no library. */
final class Checks {
    private Checks() {}

    static void contains(Object actual, String expected) {
        if (!actual.toString().contains(expected)) {
            throw new AssertionError("Expected " + expected + " in " + actual);
        }
    }

    /** Checks that Netty has loaded its native code, if the project expects that. */
    static void nativeTransport() throws IOException {
        Path libraries = Path.of("/proc/self/maps");
        if (Boolean.getBoolean("epoll") && Files.exists(libraries)) {
            contains(Files.readString(libraries), "netty_transport_native_epoll");
        }
    }

    static String freeAddress() {
        return "127.0.0.1:" + FreePorts.next();
    }

    static String get(URI uri) throws IOException {
        try (InputStream body = uri.toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    static String post(URI uri, String json) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
        connection.setDoOutput(true);
        connection.getOutputStream().write(json.getBytes(StandardCharsets.UTF_8));
        try (InputStream body = connection.getInputStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
