package app;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.jangada.api.error.RaftException;
import io.jangada.coordination.Coordination;
import io.jangada.coordination.Election;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** The application of {@link Deployment}. All instances append their ids and the starts of their job to two files. */
@EnableAutoConfiguration
@EnableScheduling
@RestController
public class Shop {
    private final Coordination coordination;

    Shop(Coordination coordination) {
        this.coordination = coordination;
    }

    public static void main(String[] args) {
        SpringApplication.run(Shop.class, args);
    }

    /** A lock of the operating system detects a second run. It ends with its process, also after kill -9. */
    @Bean
    Election job() {
        return coordination.runOnOne("job", token -> {
            try (FileOutputStream guard = new FileOutputStream("job.lock")) {
                append("jobs", guard.getChannel().tryLock() == null ? -1 : token);
                Thread.sleep(Long.MAX_VALUE);
            }
        });
    }

    @Scheduled(fixedDelay = 50)
    void takeId() throws IOException {
        try {
            append("ids", coordination.counter("ids").addAndGet(1));
        } catch (RaftException e) {
            System.out.println("no id: " + e.getMessage());
        }
    }

    @GetMapping("/voters")
    String voters() {
        return coordination
                .node()
                .map(node -> node.status().raft().currentMembership())
                .map(group -> group.voters().size() + " of " + group.members().size())
                .orElse("client");
    }

    private static void append(String file, long value) throws IOException {
        Files.writeString(Path.of(file), value + " " + ProcessHandle.current().pid() + "\n", CREATE, APPEND);
    }
}
