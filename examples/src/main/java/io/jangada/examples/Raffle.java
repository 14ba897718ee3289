package io.jangada.examples;

import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.Replicated;
import io.jangada.objects.Table;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** A raffle with sealed commands, a scheduled random draw, and a listener on each member. */
public final class Raffle {
    final Map<String, Boolean> entrants = new Table<>();
    final Map<Integer, String> winners = new Table<>();
    private Instant closes = Instant.MAX;

    /** All commands. */
    public sealed interface Action<R> extends Command<Raffle, R> {}

    /** Adds an entrant, and returns the closing time. The first entrant opens a round with this duration. */
    public record Enter(String name, Duration round) implements Action<Instant> {
        @Override
        public Instant applyTo(Raffle raffle, CommandContext context) {
            if (raffle.entrants.isEmpty()) {
                raffle.closes = context.now().plus(round);
                context.schedule("draw", raffle.closes, new Draw());
            }
            if (raffle.entrants.put(name, true) != null) {
                throw new IllegalStateException(name + " has already entered");
            }
            return raffle.closes;
        }
    }

    /** Ends the round, and returns its winner. The leader runs it at the closing time, unless a caller is earlier. */
    public record Draw() implements Action<String> {
        @Override
        public String applyTo(Raffle raffle, CommandContext context) {
            List<String> names = List.copyOf(raffle.entrants.keySet());
            if (names.isEmpty()) {
                throw new IllegalStateException("The raffle has no entrants");
            }
            // The log stores the winner, so the command can use any source of random numbers.
            String winner = names.get(new SecureRandom().nextInt(names.size()));
            raffle.winners.put(raffle.winners.size() + 1, winner);
            raffle.entrants.clear();
            context.cancel("draw");
            return winner;
        }
    }

    /** Returns the builder of a member that passes the number and the winner of each round to a display. */
    public static Replicated.Builder<Raffle> builder(BiConsumer<Integer, @Nullable String> display) {
        return Replicated.transactional(Raffle::new)
                .commands(Action.class)
                .onRowChange(raffle -> raffle.winners, display);
    }
}
