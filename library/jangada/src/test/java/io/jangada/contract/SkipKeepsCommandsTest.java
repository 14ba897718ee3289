package io.jangada.contract;

import static io.jangada.rig.Outcomes.until;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.StateMachine;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(120)
class SkipKeepsCommandsTest {
    private static final List<Integer> ALL = List.of(1, 2, 3);
    private static final String REFUSAL = "cannot skip the command";

    @RegisterExtension
    final ReadyGroup group = new ReadyGroup();

    private final AtomicReferenceArray<String> states = new AtomicReferenceArray<>(5);

    /** Starts a member that concatenates its commands, and runs the action before the command "!". */
    private void restart(int member, Runnable atCommand, String setting) throws IOException {
        group.stop(member);
        states.set(member, "");
        StateMachine<String> machine = (index, term, bytes) -> {
            String command = new String(bytes, UTF_8);
            if (command.equals("!")) {
                atCommand.run();
            }
            return states.accumulateAndGet(member, command, String::concat);
        };
        group.restart(member, machine, setting);
    }

    private void restart(List<Integer> members, boolean fails, String setting) throws IOException {
        members.forEach(group::stop);
        for (int member : members) {
            restart(member, () -> assertThat(fails).isFalse(), setting);
        }
    }

    private String errorOf(int member) {
        until(() -> group.node(member).status().failure() != null);
        return group.node(member)
                .readBarrier()
                .handle((done, failure) -> String.valueOf(failure))
                .join();
    }

    private static String settingIn(String error) {
        return error.replaceFirst("(?s).*-Djangada.skipEntries=([\\w,-]+).*", "$1");
    }

    private void sendBadCommand() {
        group.node(1).readBarrier().join();
        group.node(1).propose("!".getBytes(UTF_8));
    }

    /** Lets members 1 and 2 acknowledge the command, and member 3 fail at it. Returns its error. */
    private String failOnlyTheThird() throws Exception {
        restart(List.of(1, 2), false, "");
        assertThat(group.send(1, "!")).isEqualTo("!");
        restart(List.of(3), true, "");
        return errorOf(3);
    }

    private void requireCommandStays(int waiting) throws Exception {
        until(() -> !group.linesOf(waiting, REFUSAL).isEmpty()
                || group.node(waiting).status().ready());
        assertThat(group.node(waiting).status().ready()).isFalse();
        restart(ALL, false, "");
        assertThat(group.send(waiting, "a")).isEqualTo("!a");
    }

    @Test
    void aRestartOfAllMembersWithTheCodeOfOneKeepsTheCommand() throws Exception {
        restart(ALL, false, settingIn(failOnlyTheThird()));
        requireCommandStays(3);
    }

    @Test
    void theFirstAdviceIsARestartOfTheFailedNode() throws Exception {
        assertThat(failOnlyTheThird()).containsSubsequence("First restart only this node", "skipEntries=");
        restart(List.of(3), false, "");
        assertThat(group.send(3, "a")).isEqualTo("!a");
    }

    @Test
    void aFailedMajorityCannotSkipWhatAStoppedMemberHasAcknowledged() throws Exception {
        String setting = settingIn(failOnlyTheThird());
        restart(List.of(2), true, "");
        restart(List.of(3), true, "");
        errorOf(2);
        group.stopAll();
        restart(List.of(2, 3), false, setting);
        requireCommandStays(3);
    }

    @Test
    void aFailureCountsOnlyUntilTheMemberAppliesTheCommand() throws Exception {
        String setting = settingIn(failOnlyTheThird());
        restart(List.of(3), false, "");
        assertThat(group.send(3, "a")).isEqualTo("!a");
        for (int member : List.of(1, 2)) {
            restart(List.of(member), true, "");
            errorOf(member);
        }
        restart(ALL, false, setting);

        // A member tries the command while a majority waits before it. So the last one can keep waiting.
        until(() -> ALL.stream().anyMatch(member -> states.get(member).endsWith("a")));
        restart(ALL, false, "");
        assertThat(group.send(3, "b")).isEqualTo("!ab");
    }

    @Test
    void oneRestartSkipsACommandThatStopsAllMembers() throws Exception {
        restart(ALL, true, "");
        for (int member : ALL) {
            until(() -> group.node(member).status().ready());
        }
        sendBadCommand();
        for (int member : ALL) {
            errorOf(member);
        }
        String setting = settingIn(errorOf(2));
        for (String expected : List.of("a", "aa")) {
            restart(ALL, true, setting);
            assertThat(group.send(3, "a")).isEqualTo(expected);
        }
    }

    /** Lets members 1 and 2 fail while member 3 is down, and restarts them with the setting, which it returns. */
    private String failWithoutTheThird() throws Exception {
        restart(List.of(1, 2), true, "");
        sendBadCommand();
        errorOf(2);
        String setting = settingIn(errorOf(1));
        restart(List.of(1, 2), true, setting);
        return setting;
    }

    @Test
    void aMemberThatHasMissedTheCommandTriesItFirst() throws Exception {
        String setting = failWithoutTheThird();
        restart(List.of(3), true, setting);
        restart(List.of(3), true, settingIn(errorOf(3)));
        assertThat(group.send(3, "a")).isEqualTo("a");
    }

    @Test
    void theGroupDoesNotSkipWhatAReplacedMemberHasAcknowledged() throws Exception {
        restart(List.of(1, 2), true, "");
        restart(List.of(3), false, "");
        group.node(3).readBarrier().join();
        group.node(3).propose("!".getBytes(UTF_8));
        String setting = settingIn(errorOf(1));
        restart(List.of(1), true, setting);
        errorOf(2);
        restart(List.of(2), true, setting);
        until(() -> "!".equals(states.get(3)));
        group.stop(3);
        restart(List.of(4), true, setting);
        MembershipStep replacement =
                new MembershipStep.Replace(group.id(4), group.info(group.id(4).value()), group.id(3));
        group.node(1).changeMembership(MembershipChange.of(replacement), Duration.ofMinutes(1));
        restart(List.of(4), true, settingIn(errorOf(4)));
        assertThat(group.awaitLine(4, REFUSAL)).contains(group.id(3) + "] have not proven", "run code that applies it");
        restart(List.of(1, 2, 4), false, "");
        assertThat(group.send(4, "a")).isEqualTo("!a");
    }

    @Test
    void noErrorOffersToSkipACommandThatAnEarlierRunMayHaveAcknowledged() throws Exception {
        restart(ALL, false, "");
        for (int member : ALL) {
            group.send(member, "!");
        }
        for (int start = 0; start < 2; start++) {
            restart(List.of(1), true, "");
            assertThat(errorOf(1)).contains("acknowledged").doesNotContain("skipEntries=");
        }
        restart(List.of(1), false, "");
        assertThat(group.send(1, "a")).isEqualTo("!!!a");
    }

    @Test
    void aCommandThatBlocksIsRecordedAsFailedUntilItReturns() throws Exception {
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        restart(List.of(1, 2), false, "");
        restart(3, released::join, "");
        group.send(1, "!");
        group.awaitLine(3, "skipEntries=");
        until(() -> group.hasFile(3, "FAILED-"));
        released.complete(true);
        assertThat(group.send(3, "a")).isEqualTo("!a");
        assertThat(group.hasFile(3, "FAILED-")).isFalse();
    }
}
