package app;

import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.Replicated;
import io.jangada.objects.Table;
import java.util.List;
import java.util.Map;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** An application gets a replicated object from the starter, with the Jackson that its Spring Boot selects. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
public class BootObject {
    record Notes(Map<Integer, String> lines) {}

    record Add(String line) implements Command<Notes, List<String>> {
        @Override
        public List<String> applyTo(Notes notes, CommandContext context) {
            notes.lines.put(notes.lines.size(), line);
            return List.copyOf(notes.lines.values());
        }
    }

    record Editor(Replicated<Notes> notes) {}

    @Bean
    Replicated.Builder<Notes> notes() {
        return Replicated.transactional(() -> new Notes(new Table<>())).commands(Add.class);
    }

    @Bean
    Editor editor(Replicated<Notes> replicated) {
        return new Editor(replicated);
    }

    public static void main(String[] args) throws Exception {
        String members = "--jangada-group.members=" + Checks.freeAddress();
        for (String expected : List.of("[a]", "[a, a]")) {
            try (var application = SpringApplication.run(
                    BootObject.class, members, "--jangada.directory=notes", "--spring.main.web-application-type=none")) {
                Checks.contains(application.getBean(Editor.class).notes.execute(new Add("a")).get(), expected);
                application.getBean("jangadaHealthIndicator");
            }
        }
    }
}
