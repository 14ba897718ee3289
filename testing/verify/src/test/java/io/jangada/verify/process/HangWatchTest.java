package io.jangada.verify.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.verify.SourceTree;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Checks that no test of any module can hang. */
final class HangWatchTest {
    @Test
    void eachModuleWithTestsHasTheWatch() {
        assertThat(System.getProperty("jangada.test.limit")).isNotNull();
        assertThat(SourceTree.files("pom.xml"))
                .filteredOn(pom -> Files.isDirectory(pom.resolveSibling("src/test/java")))
                .isNotEmpty()
                .allSatisfy(pom -> assertThat(SourceTree.read(pom)).contains("<artifactId>jangada-test-support<"));
    }

    @Test
    @Tag("process")
    void aHangingConstructorEndsTheRunWithTheOpenTestsAndTheThreads() {
        List<String> command = List.of(
                ServerCommand.java(),
                ServerCommand.SHORT_RUN,
                "-Djangada.test.limit=PT1S",
                "-cp",
                System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                Hanging.class.getName());
        ChildProcess.Finished run = ChildProcess.run(command, Path.of("").toAbsolutePath(), "", Duration.ofMinutes(2));
        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.output()).contains("A test hangs", "[engine:junit-jupiter]", "main: ");
    }

    /** Surefire does not run nested classes. */
    static final class Hanging {
        final Object never = new CompletableFuture<>().join();

        @Test
        void hasItsValue() {
            assertThat(never).isNotNull();
        }

        public static void main(String[] args) {
            LauncherFactory.create()
                    .execute(LauncherDiscoveryRequestBuilder.request()
                            .selectors(DiscoverySelectors.selectClass(Hanging.class))
                            .build());
        }
    }
}
