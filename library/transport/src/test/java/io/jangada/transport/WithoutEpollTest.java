package io.jangada.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Netty looks for epoll once in each process, so each case has its own process. */
@Timeout(120)
@Tag("process")
class WithoutEpollTest {
    @ParameterizedTest
    @CsvSource({"netty-transport-native-epoll, cannot load its native library", "epoll-4, io/netty/channel/epoll"})
    void theLogSaysWhyTheTransportUsesTheSocketsOfJava(String missingJars, String reason) throws Exception {
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> !entry.contains(missingJars))
                .collect(Collectors.joining(File.pathSeparator));
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process process = new ProcessBuilder(java, "-XX:TieredStopAtLevel=1", "-cp", classPath, Program.class.getName())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        assertThat(output.lines().filter(line -> line.startsWith("INFO") && line.contains("instead of epoll")))
                .as(output)
                .singleElement()
                .asString()
                .contains(reason);
    }

    /** Starts a transport, and prints its log. */
    static final class Program {
        private Program() {}

        public static void main(String[] args) throws IOException {
            LogCapture log = new LogCapture();
            log.start();
            TcpTransport.start(Net.config(Net.N1, Net.freeAddresses(Net.N1))).close();
            log.lines().forEach(System.out::println);
        }
    }
}
