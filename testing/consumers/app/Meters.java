package app;

import io.jangada.Jangada;
import io.jangada.micrometer.JangadaMetrics;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;

/** The meters of a node appear in a registry. */
public final class Meters {
    public static void main(String[] args) throws Exception {
        var builder = Jangada.<Long>builder((index, term, command) -> index);
        try (var node = builder.self(1, "127.0.0.1:0").inMemory().start()) {
            var registry = new SimpleMeterRegistry();
            new JangadaMetrics(node).bindTo(registry);
            Checks.contains(registry.getMetersAsString(), "jangada.commands.batch");
        }
    }
}
