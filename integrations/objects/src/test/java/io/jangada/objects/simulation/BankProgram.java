package io.jangada.objects.simulation;

import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.simulation.BankReleases.Ledger;
import java.util.List;
import java.util.Random;

/** The commands and events of the simulation. Each run of a command has its own token, on which its effects depend. */
final class BankProgram {
    static final int ACCOUNTS = 4;
    static final int TIMERS = 3;

    /** The size of the largest log entry. */
    static final int ENTRY_BYTES = 12_288;

    private BankProgram() {}

    /** How a run of a command ends, after it has made all its changes. */
    enum Ending {
        RETURNS,
        SLOW,
        THROWS,
        THROWS_ERROR,
        HANGS,
        ENDS_JVM,
        UNSTORABLE,
        TOO_LARGE,
        /** Each run draws one of the other endings. */
        VARIES;

        boolean canCommit() {
            return this == RETURNS || this == SLOW;
        }
    }

    enum TimerUse {
        NONE,
        SCHEDULE,
        CANCEL,
        SCHEDULE_THROWING
    }

    /**
     * The arguments of a command.
     *
     * @param id positive for a call. A scheduled command has the negated token of the run that has scheduled it
     * @param tags whether it needs the second release
     */
    record Order(long id, boolean tags, Ending ending, int from, int to, TimerUse use, int timer, int delayMillis) {
        Command<Ledger, Receipt> command() {
            return tags ? new Tag(this) : new Book(this);
        }
    }

    /** The result of a command, and its row in the journal. */
    record Receipt(long position, long token, boolean second, long millis, long balance, boolean cancelled) {}

    /** One run of a command. */
    record Attempt(long token, Order order, Ending ending) {}

    interface Notice {}

    record Booked(long token, int part) implements Notice {}

    record Oversized(String text) implements Notice {}

    /** Only the second release knows this event. */
    record Tagged(long token) implements Notice {}

    /** The world outside a command. It is the generator of the context, so that commands need no static variable. */
    abstract static class Outside extends Random {
        private static final long serialVersionUID = 1L;

        abstract Attempt begin(Order order);

        /** Checks the copy of the state, and blocks or ends the process if the ending demands it. */
        abstract void end(Attempt attempt, Ledger bank);

        /** Returns the token for an effect of {@link BankServices}. It can block, or throw an exception. */
        abstract long serve(BankServices.Kind kind);
    }

    record Book(Order order) implements Command<Ledger, Receipt> {
        @Override
        public Receipt applyTo(Ledger bank, CommandContext context) {
            return run(order, bank, context);
        }
    }

    /** Only the second release knows this command. */
    record Tag(Order order) implements Command<Ledger, Receipt> {
        @Override
        public Receipt applyTo(Ledger bank, CommandContext context) {
            return run(order, bank, context);
        }
    }

    static int centsOf(long token) {
        return (int) (token * 37 % 101);
    }

    /** Some outcomes are large, so that a busy leader rejects them and accepts the next one. */
    static int textLengthOf(long token) {
        return token % 7 == 0 ? ENTRY_BYTES / 2 : 0;
    }

    static boolean removesCard(long token) {
        return token % 5 == 0;
    }

    static List<Notice> noticesOf(Order order, long token) {
        return order.tags
                ? List.of(new Tagged(token))
                : List.<Notice>of(new Booked(token, 1), new Booked(token, 2)).subList(0, (int) (token % 3));
    }

    private static Receipt run(Order order, Ledger bank, CommandContext context) {
        Outside outside = (Outside) context.random();
        Attempt attempt = outside.begin(order);
        long token = attempt.token;
        bank.add(order.from, -centsOf(token));
        long balance = bank.add(order.to, centsOf(token));
        if (removesCard(token)) {
            bank.removeCard(order.to);
        } else {
            bank.putCard(order.to, token);
        }
        bank.setText("x".repeat(textLengthOf(token)));
        if (order.tags) {
            ((BankReleases.Second.Bank) bank).moveTag(order.from, order.to, token);
        }
        noticesOf(order, token).forEach(context::emit);
        boolean cancelled = order.use == TimerUse.CANCEL && context.cancel("timer " + order.timer);
        if (order.use == TimerUse.SCHEDULE || order.use == TimerUse.SCHEDULE_THROWING) {
            schedule(order, token, bank.isSecond(), context);
        }
        Receipt receipt = new Receipt(
                bank.nextPosition(), token, bank.isSecond(), context.now().toEpochMilli(), balance, cancelled);
        bank.journal().put(receipt.position, receipt);
        outside.end(attempt, bank);
        switch (attempt.ending) {
            case THROWS -> throw new IllegalStateException(token + " " + previousToken(bank));
            case THROWS_ERROR -> throw new StackOverflowError(token + " " + previousToken(bank));
            case UNSTORABLE -> context.emit("No listener has this class");
            case TOO_LARGE -> context.emit(new Oversized("x".repeat(ENTRY_BYTES)));
            default -> {}
        }
        return receipt;
    }

    /** Identifies the state on which a run has started. */
    private static long previousToken(Ledger bank) {
        Receipt previous = bank.journal().get(bank.journal().size() - 1L);
        return previous == null ? 0 : previous.token;
    }

    private static void schedule(Order order, long token, boolean second, CommandContext context) {
        boolean throwing = order.use == TimerUse.SCHEDULE_THROWING;
        Order later = new Order(
                -token,
                second && token % 3 == 0,
                throwing ? Ending.THROWS : Ending.VARIES,
                order.to,
                order.from,
                !throwing && order.id > 0 && token % 4 == 0 ? TimerUse.SCHEDULE : TimerUse.NONE,
                order.timer,
                order.delayMillis);
        // A command that always throws must stay, so no other one may replace it.
        String name = throwing ? "throwing " + token : "timer " + order.timer;
        context.schedule(name, context.now().plusMillis(order.delayMillis), later.command());
    }
}
