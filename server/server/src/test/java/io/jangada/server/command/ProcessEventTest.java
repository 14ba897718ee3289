package io.jangada.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** A parent process reads the events that a server prints, and ignores other lines. */
class ProcessEventTest {

    @Test
    void eventsAreReadAsPrinted() {
        for (ProcessEvent event :
                List.of(new ProcessEvent.Serving(), new ProcessEvent.Leader("n2", 7), new ProcessEvent.Leader("", 8))) {
            assertThat(ProcessEvent.parse(event.line())).contains(event);
        }
    }

    @Test
    void otherLinesAreIgnored() {
        for (String line : List.of("", "leader", "leader x n1", "serving now", "leader 99999999999999999999 n1")) {
            assertThat(ProcessEvent.parse(line)).isEmpty();
        }
    }
}
