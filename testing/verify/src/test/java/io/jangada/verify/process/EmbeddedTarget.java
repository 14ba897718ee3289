package io.jangada.verify.process;

import io.jangada.embedded.EmbeddedJangada;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;

/** Three servers in the JVM of the tests, with files. They start faster than processes. */
public final class EmbeddedTarget implements KvTarget {
    private final EmbeddedJangada servers;

    private EmbeddedTarget(EmbeddedJangada servers) {
        this.servers = servers;
    }

    /** Starts the servers and waits until they serve. */
    public static EmbeddedTarget start(Path folder) {
        return new EmbeddedTarget(
                EmbeddedJangada.builder().members(3).dataFolder(folder).start());
    }

    @Override
    public List<String> endpoints() {
        return servers.endpoints().stream().map(URI::getAuthority).toList();
    }

    @Override
    public void close() {
        servers.close();
    }
}
