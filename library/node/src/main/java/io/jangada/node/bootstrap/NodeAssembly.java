package io.jangada.node.bootstrap;

import static java.util.Objects.requireNonNull;

import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.node.LocalNode;
import io.jangada.node.NodeConfig;
import java.lang.invoke.MethodHandles;
import org.jspecify.annotations.Nullable;

/** Lets the builder pass an {@link InstanceSetup} to a {@link LocalNode}, whose public methods are permanent API. */
public final class NodeAssembly {
    private static volatile @Nullable Factory installed;

    private NodeAssembly() {}

    /** The private factory method of the node. */
    public interface Factory {
        <R extends @Nullable Object> RaftNode<R> assemble(
                NodeConfig config, LocalNode.Ports ports, StateMachine<R> stateMachine, long seed, InstanceSetup setup);
    }

    public static void install(Factory factory) {
        installed = factory;
    }

    public static Factory factoryOf(Class<?> node) {
        try {
            MethodHandles.lookup().ensureInitialized(node);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
        return requireNonNull(installed);
    }
}
