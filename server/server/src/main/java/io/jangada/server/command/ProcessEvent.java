package io.jangada.server.command;

import java.util.Optional;

/** An event that a server process reports to its parent process, as one line of text on standard output. */
public sealed interface ProcessEvent {

    /** Returns the line for this event. */
    String line();

    /** Returns the event of a line, or empty if the line is other text. */
    static Optional<ProcessEvent> parse(String line) {
        String[] words = line.split(" ", -1);
        if (words.length == 1 && words[0].equals("serving")) {
            return Optional.of(new Serving());
        }
        if (words.length == 3 && words[0].equals("leader") && words[1].matches("[0-9]{1,18}")) {
            return Optional.of(new Leader(words[2], Long.parseLong(words[1])));
        }
        return Optional.empty();
    }

    /** The server accepts reads and writes. */
    record Serving() implements ProcessEvent {
        @Override
        public String line() {
            return "serving";
        }
    }

    /** The leader of a term. The name is empty if there is no leader. */
    record Leader(String name, long term) implements ProcessEvent {
        @Override
        public String line() {
            return "leader " + term + " " + name;
        }
    }
}
