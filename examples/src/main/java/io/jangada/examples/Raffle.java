package io.jangada.examples;

import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.Replicated;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A raffle with a closing time. It has sealed commands, exceptions, and a draw that is equal on all members. */
public final class Raffle {
    private static final Duration ROUND = Duration.ofSeconds(30);

    final List<String> entrants = new ArrayList<>();
    private Instant closes = Instant.MAX;

    /** All commands. */
    public sealed interface Action<R> extends Command<Raffle, R> {}

    /** Adds an entrant, and returns the closing time. The first entrant opens a round. */
    public record Enter(String name) implements Action<Instant> {
        @Override
        public Instant applyTo(Raffle raffle, CommandContext context) {
            if (raffle.entrants.contains(name)) {
                throw new IllegalStateException(name + " has already entered");
            } else if (raffle.entrants.isEmpty()) {
                raffle.closes = context.now().plus(ROUND);
            }
            raffle.entrants.add(name);
            return raffle.closes;
        }
    }

    /** Ends the round and returns its winner, if the closing time has passed. */
    public record Draw() implements Action<Optional<String>> {
        @Override
        public Optional<String> applyTo(Raffle raffle, CommandContext context) {
            if (raffle.entrants.isEmpty() || context.now().isBefore(raffle.closes)) {
                return Optional.empty();
            }
            String winner = raffle.entrants.get(context.random().nextInt(raffle.entrants.size()));
            raffle.entrants.clear();
            return Optional.of(winner);
        }
    }

    /** Returns a builder for members and tests. */
    public static Replicated.Builder<Raffle> builder() {
        return Replicated.builder(Raffle::new).commands(Action.class);
    }
}
