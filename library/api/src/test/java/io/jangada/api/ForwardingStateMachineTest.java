package io.jangada.api;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.model.Membership;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ForwardingStateMachineTest {
    /** Values that no default implementation returns. */
    private static final Map<Class<?>, Object> SAMPLES = Map.ofEntries(
            Map.entry(long.class, 77L),
            Map.entry(int.class, 7),
            Map.entry(boolean.class, true),
            Map.entry(byte[].class, new byte[1]),
            Map.entry(Membership.class, Membership.NONE),
            Map.entry(InputStream.class, InputStream.nullInputStream()),
            Map.entry(List.class, List.of()),
            Map.entry(Optional.class, Optional.of(StateSnapshot.of(new byte[0]))));

    private final List<Method> calls = new ArrayList<>();
    private final List<Object> arguments = new ArrayList<>();
    private final StateMachine<?> wrapped = (StateMachine<?>) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {StateMachine.class}, (proxy, method, given) -> {
                calls.add(method);
                arguments.addAll(given == null ? List.of() : List.of(given));
                return SAMPLES.get(method.getReturnType());
            });
    private final StateMachine<String> wrapper = new ForwardingStateMachine<>(wrapped) {
        @Override
        public String apply(long index, long term, byte[] command) {
            return "";
        }
    };

    static Stream<Method> forwardedMethods() throws NoSuchMethodException {
        List<Method> others = List.of(
                StateMachine.class.getMethod("apply", long.class, long.class, byte[].class),
                StateMachine.class.getMethod("batchApplied", long.class));
        return Stream.of(StateMachine.class.getMethods()).filter(method -> !others.contains(method));
    }

    @ParameterizedTest
    @MethodSource("forwardedMethods")
    void forwardsTheArgumentsAndTheResult(Method method) throws ReflectiveOperationException {
        List<Object> given = new ArrayList<>();
        for (Class<?> type : method.getParameterTypes()) {
            given.add(type == long.class ? Long.valueOf(given.size() + 1L) : requireNonNull(SAMPLES.get(type)));
        }

        assertThat(method.invoke(wrapper, given.toArray())).isEqualTo(SAMPLES.get(method.getReturnType()));
        assertThat(calls).containsExactly(method);
        assertThat(arguments).isEqualTo(given);
    }

    @Test
    void aBatchWithoutATermHasTermZero() {
        wrapper.batchApplied(5);

        assertThat(calls).extracting(Method::getName).containsExactly("batchApplied");
        assertThat(arguments).containsExactly(5L, 0L);
    }
}
