package io.jangada.objects.contract;

import static io.jangada.objects.contract.ObjectInstances.add;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.error.CommandRejectedException;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.Replicated;
import io.jangada.objects.StoredName;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The promises of {@code docs/library/objects/deprecated-mode.md}. Stored names let two releases share a JVM. */
@Timeout(180)
@Deprecated
final class EvolutionContractTest {
    static final class Bank {
        long cents;
    }

    record Book(long cents) implements Command<Bank, Long> {
        @Override
        public Long applyTo(Bank bank, CommandContext context) {
            return bank.cents += cents;
        }
    }

    /** Release 2 renames a field, and adds one. */
    @StoredName("Bank")
    static final class NextBank {
        @StoredName("cents")
        long balance;

        int limit = 100;
    }

    @StoredName("Book")
    record Booking(long cents, Optional<String> note) implements Command<NextBank, Long> {
        @Override
        public Long applyTo(NextBank bank, CommandContext context) {
            return bank.balance += cents;
        }
    }

    record Close() implements Command<NextBank, Integer> {
        @Override
        public Integer applyTo(NextBank bank, CommandContext context) {
            return bank.limit;
        }
    }

    @RegisterExtension
    final ObjectInstances instances = new ObjectInstances();

    private Replicated<Bank> first(int member) throws IOException {
        return instances.start(member, Replicated.builder(Bank::new).commands(Book.class));
    }

    private Replicated<NextBank> second(int member) throws IOException {
        return instances.start(member, Replicated.builder(NextBank::new).commands(Booking.class, Close.class));
    }

    /** Returns the result of the new command, as soon as the group has enabled it. */
    private static int closeWhenEnabled(Replicated<NextBank> member) throws Exception {
        while (true) {
            try {
                return member.execute(new Close()).get();
            } catch (ExecutionException e) {
                assertThat(e).hasCauseInstanceOf(CommandRejectedException.class);
                Thread.sleep(20);
            }
        }
    }

    @Test
    void additionsAreRejectedUntilAllMembersHaveThemAndARollbackWorksUntilThen() throws Exception {
        try (Replicated<Bank> old = first(1)) {
            try (Replicated<Bank> other = first(2)) {
                add(old, new MembershipStep.AddLearner(NodeId.of(2), instances.info(2)));
                assertThat(other.execute(new Book(1)).get()).isEqualTo(1);
            }
            try (Replicated<NextBank> upgraded = second(2)) {
                assertThat(upgraded.execute(new Booking(2, Optional.empty())).get())
                        .isEqualTo(3);
                for (var tooNew :
                        List.of(upgraded.execute(new Close()), upgraded.execute(new Booking(4, Optional.of("tea"))))) {
                    assertThatThrownBy(tooNew::get).hasCauseInstanceOf(CommandRejectedException.class);
                }
                assertThat(old.read(bank -> bank.cents).get()).isEqualTo(3);
            }
            try (Replicated<Bank> rolledBack = first(2)) {
                assertThat(rolledBack.execute(new Book(4)).get()).isEqualTo(7);
            }
        }
        try (Replicated<NextBank> other = second(2);
                Replicated<NextBank> last = second(1)) {
            assertThat(closeWhenEnabled(other)).isEqualTo(100);
            assertThat(last.execute(new Booking(8, Optional.of("tea"))).get()).isEqualTo(15);
        }
    }

    @Test
    void anOldReleaseStopsAfterTheAdditionsAndLeavesTheDataIntact() throws Exception {
        try (Replicated<Bank> member = first(1)) {
            member.execute(new Book(5)).get();
        }
        try (Replicated<NextBank> member = second(1)) {
            assertThat(closeWhenEnabled(member)).isEqualTo(100);
        }
        assertThatThrownBy(() -> {
                    try (Replicated<Bank> member = first(1)) {
                        member.node().readBarrier().get();
                    }
                })
                .hasStackTraceContaining("Close");
        try (Replicated<NextBank> member = second(1)) {
            assertThat(member.read(bank -> bank.balance).get()).isEqualTo(5);
        }
    }
}
