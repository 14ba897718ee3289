package io.jangada.labs;

import java.util.function.Function;

/**
 * A scenario of the labs. The same code runs in virtual and in real time.
 *
 * @param name the unique name, as in the course without its prefix and suffix, for example {@code BasicAgree}
 * @param title the title that the course prints, for example {@code basic agreement}
 * @param servers the number of servers
 * @param text runs the scenario and returns its figures; throws a {@link LabFailure} if a check fails
 */
public record Scenario(
        LabPart part, String name, String title, int servers, Function<LabCluster.Setting, Outcome> text) {

    /**
     * The figures of a run, as in the report line of the course.
     *
     * @param rpcs the number of calls, including lost ones
     * @param bytes the total size of all requests and of the replies that have arrived
     * @param agreements the number of agreed commands or client operations
     */
    public record Outcome(long rpcs, long bytes, long agreements) {}
}
