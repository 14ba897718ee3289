package io.jangada.testkit.sim.node;

import io.jangada.HostBuilder;
import io.jangada.Jangada;
import io.jangada.RaftHost;
import io.jangada.api.ClusterId;
import io.jangada.api.GroupId;
import io.jangada.api.HostStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.sim.Coverage;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The methods of {@link RaftHost}, as an interface for a proxy that records the calls. To call another method of the
 * host in simulations, declare it here.
 */
public interface RecordedHost {

    /** Returns a proxy that calls the methods of this host. With null, only its static methods can be called. */
    static RecordedHost of(@Nullable RaftHost host, Coverage coverage) {
        return (RecordedHost) Proxy.newProxyInstance(
                RecordedHost.class.getClassLoader(), new Class<?>[] {RecordedHost.class}, (self, method, arguments) -> {
                    Class<?>[] parameters = method.getParameterTypes();
                    try {
                        Object result = RaftHost.class
                                .getMethod(method.getName(), parameters)
                                .invoke(host, arguments);
                        coverage.called(RaftHost.class, method.getName(), parameters);
                        return result;
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                });
    }

    HostBuilder builder();

    <R> Jangada<R> group(GroupId group, StateMachine<R> stateMachine);

    Jangada<?> group(GroupId group);

    NodeId id();

    String address();

    ClusterId cluster();

    long usableBytes() throws IOException;

    boolean hasRemoved(GroupId group);

    List<GroupId> unreadyGroups();

    <R> Map<GroupId, RaftNode<R>> startGroups(Function<GroupId, ? extends StateMachine<R>> stateMachines)
            throws IOException;

    <R> Map<GroupId, RaftNode<R>> startGroups(
            Function<GroupId, ? extends StateMachine<R>> stateMachines, BiConsumer<GroupId, Jangada<R>> settings)
            throws IOException;

    CompletableFuture<List<GroupId>> drain();

    void resume();

    boolean isDraining();

    HostStatus status();

    List<GroupId> groups();

    Optional<RaftNode<?>> node(GroupId group);

    boolean remove(GroupId group) throws IOException;

    void close();
}
