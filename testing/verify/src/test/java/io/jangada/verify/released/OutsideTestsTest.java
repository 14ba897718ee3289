package io.jangada.verify.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.jangada.core.log.LongQueue;
import io.jangada.core.model.NodeId;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks which tests count as a contract with later releases. Surefire does not run the nested samples. */
final class OutsideTestsTest {
    @Test
    void aTestIsOutsideUnlessItReachesAnInternal() {
        JavaClasses classes = ArchConfiguration.withThreadLocalScope(configuration -> {
            configuration.setResolveMissingDependenciesFromClassPath(false);
            return new ClassFileImporter()
                    .importClasses(
                            Mixed.class, WithSetUp.class, Tools.class, Callback.class, NodeId.class, LongQueue.class);
        });
        Map<String, String> found = new TreeMap<>();
        new OutsideTests(classes, Set.of("io.jangada.core.model"), type -> type.getName()
                        .contains("$"))
                .internals()
                .forEach((test, used) -> found.put(test.replaceFirst(".*#", ""), used.orElse("outside")));
        String queue = LongQueue.class.getName();
        assertThat(found)
                .isEqualTo(Map.of(
                        "usesAnExport", "outside",
                        "usesAnInternalInALambda", queue,
                        "usesAnInternalThroughATool", queue,
                        "usesAnInternalThroughAnInterface", queue,
                        "usesAnInternalInItsSetUp", queue,
                        "listsMethods", "java.lang.Class.getMethods"));
    }

    static final class Mixed {
        @Test
        void usesAnExport() {
            assertThat(Tools.id()).isNotNull();
        }

        @Test
        void usesAnInternalInALambda() {
            assertThat(Tools.id()).matches(any -> new LongQueue().size() == 0);
        }

        @Test
        void usesAnInternalThroughATool() {
            assertThat(Tools.queue()).isNotNull();
        }

        @Test
        void usesAnInternalThroughAnInterface() {
            Supplier<Object> callback = new Callback();
            assertThat(callback.get()).isNotNull();
        }

        @Test
        void listsMethods() {
            assertThat(NodeId.class.getMethods()).isNotEmpty();
        }
    }

    static final class WithSetUp {
        @BeforeEach
        void setUp() {
            Tools.queue();
        }

        @Test
        void usesAnInternalInItsSetUp() {
            assertThat(Tools.id()).isNotNull();
        }
    }

    private static final class Tools {
        static NodeId id() {
            return NodeId.of(1);
        }

        static Object queue() {
            return new LongQueue();
        }
    }

    private static final class Callback implements Supplier<Object> {
        @Override
        public Object get() {
            return Tools.queue();
        }
    }
}
