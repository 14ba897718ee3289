package io.jangada.verify.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.verify.SourceTree;
import java.util.List;

/** The text below one heading of a page of the server, up to the next heading. */
record ManualSection(String text) {

    static ManualSection of(String page, String heading) {
        String[] parts = SourceTree.read(SourceTree.root().resolve("docs/server/" + page + ".md"))
                .split("(?m)^#+ " + heading + "\n", -1);
        assertThat(parts).as("the heading '%s' in %s", heading, page).hasSize(2);
        return new ManualSection(parts[1].split("(?m)^#+ ", -1)[0]);
    }

    /** Returns the lines that start with a prompt, with their continuation lines. */
    List<String> commands() {
        List<String> commands = joinLines(text)
                .lines()
                .map(String::strip)
                .filter(line -> line.startsWith("$ "))
                .map(line -> line.substring(2).replace("./jangada", "jangada"))
                .toList();
        assertThat(commands).as("the commands in%n%s", text).isNotEmpty();
        return commands;
    }

    /** Returns the first YAML block. */
    String yaml() {
        return text.split("```yaml\n", -1)[1].split("```", -1)[0];
    }

    static String joinLines(String text) {
        return text.replaceAll("\\\\\\R\\s*", "");
    }
}
