package io.jangada;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.core.model.NodeId;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The builder rejects an invalid argument in the call that sets it, not when the node starts. */
class BuilderArgumentsTest {

    private static Jangada<String> builder() {
        return Jangada.builder(new Lines());
    }

    private static List<Method> settings() {
        return Arrays.stream(Jangada.class.getMethods())
                .filter(method -> method.getDeclaringClass() == Jangada.class
                        && !Modifier.isStatic(method.getModifiers())
                        && method.getReturnType() == Jangada.class)
                .toList();
    }

    @Test
    void everySettingRejectsNull() {
        int tried = 0;
        for (Method setting : settings()) {
            Class<?>[] types = setting.getParameterTypes();
            if (types.length > 0 && !types[0].isPrimitive()) {
                tried++;
                Object[] arguments = new Object[types.length];
                assertThatThrownBy(() -> setting.invoke(builder(), arguments))
                        .as(setting.toString())
                        .isInstanceOf(InvocationTargetException.class)
                        .cause()
                        .isInstanceOf(NullPointerException.class)
                        .message()
                        .as(setting.toString())
                        .matches("[a-zA-Z]+");
            }
        }
        assertThat(tried).isGreaterThan(12);
    }

    @Test
    void theMessageNamesTheInvalidValue() {
        NodeId first = NodeId.of(1);
        assertThatThrownBy(() -> builder().self(first, "10.0.0.1")).hasMessageContaining("Write host:port");
        assertThatThrownBy(() -> builder().self(first, "http://10.0.0.1:7000")).hasMessageContaining("Write host:port");
        assertThatThrownBy(() -> builder().peer(first, "10.0.0.1:0")).hasMessageContaining("10.0.0.1:0");
        assertThatThrownBy(() -> builder().self(NodeId.NONE, "10.0.0.1:7000")).hasMessageContaining("NodeId.of");
        assertThatThrownBy(() -> builder().requestTimeout(Duration.ZERO)).hasMessageContaining("PT0S");
        assertThatThrownBy(() -> builder().retainedSnapshots(-1)).hasMessageContaining("-1");
        assertThatThrownBy(() -> builder().diskReserve(-1)).hasMessageContaining("-1");
    }
}
