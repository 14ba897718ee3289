package io.jangada.labs.trace;

import java.util.Comparator;
import java.util.List;

/**
 * A run with its events: the content of a trace page.
 *
 * @param scenario the name of the scenario
 * @param mode the kind of time, for example {@code virtual time}
 * @param seed the seed of all random numbers
 * @param servers the number of servers, from 1 to {@value #MAX_SERVERS}
 * @param outcome {@code passed}, or a sentence that describes the failure
 * @param events the events in order of time
 * @param dropped the number of events that are missing at the end because the recorder was full
 */
public record TraceRun(
        String scenario, String mode, long seed, int servers, String outcome, List<TraceEvent> events, long dropped) {
    /** The maximum number of columns on a page. */
    public static final int MAX_SERVERS = 32;

    public TraceRun {
        if (servers < 1 || servers > MAX_SERVERS) {
            throw new IllegalArgumentException(
                    "a page shows 1 to " + MAX_SERVERS + " servers side by side, not " + servers);
        }
        events = events.stream()
                .sorted(Comparator.comparingLong(TraceEvent::atNanos))
                .toList();
        for (TraceEvent event : events) {
            if (highestServer(event) >= servers) {
                throw new IllegalArgumentException(
                        "the run has " + servers + " servers, numbered from 0, but also this event: " + event);
            }
        }
    }

    private static int highestServer(TraceEvent event) {
        if (event instanceof TraceEvent.Sent sent) {
            return Math.max(sent.from(), sent.to());
        }
        if (event instanceof TraceEvent.Role role) {
            return role.server();
        }
        if (event instanceof TraceEvent.Progress progress) {
            return progress.server();
        }
        return event instanceof TraceEvent.Life life ? life.server() : -1;
    }
}
