package io.jangada.objects.simulation;

import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.RowJob;
import io.jangada.objects.simulation.BankReleases.Ledger;
import java.time.Duration;
import java.util.Map;

/** The commands with keys, the repeating command and the job. Each effect appends a row to the audit table. */
final class BankServices {
    static final int ITEMS = 12;
    static final int PERIOD_MILLIS = 900;
    static final String REPETITION = "tick";

    private BankServices() {}

    enum Kind {
        OPEN,
        PAY,
        TICK,
        START,
        VISIT,
        FINISH
    }

    /**
     * One effect.
     *
     * @param subject the key of a payment, or the name of a job
     * @param number the amount of a payment, or the key of a visited item
     */
    record Audit(Kind kind, String subject, int number, long token, long millis) {}

    /** Adds the even items, and starts the repetition. A second call must keep its times. */
    record Open() implements Command<Ledger, Audit> {
        @Override
        public Audit applyTo(Ledger bank, CommandContext context) {
            for (int item = 0; item < ITEMS && bank.audits().isEmpty(); item += 2) {
                bank.items().put(item, true);
            }
            context.every(REPETITION, Duration.ofMillis(PERIOD_MILLIS), new Tick());
            return audit(bank, context, Kind.OPEN, "", 0);
        }
    }

    /** Adds or removes the item that its token selects. */
    record Pay(String key, int cents) implements Command<Ledger, Audit> {
        @Override
        public Audit applyTo(Ledger bank, CommandContext context) {
            Audit audit = audit(bank, context, Kind.PAY, key, cents);
            bank.items().compute(itemOf(audit), (item, row) -> row == null ? true : null);
            return audit;
        }
    }

    record Tick() implements Command<Ledger, Audit> {
        @Override
        public Audit applyTo(Ledger bank, CommandContext context) {
            return audit(bank, context, Kind.TICK, "", 0);
        }
    }

    record Start(String name) implements Command<Ledger, Audit> {
        @Override
        public Audit applyTo(Ledger bank, CommandContext context) {
            context.forEachRow(name, new Count(name));
            return audit(bank, context, Kind.START, name, 0);
        }
    }

    record Count(String name) implements RowJob<Ledger, Integer, Boolean> {
        @Override
        public Map<Integer, Boolean> rows(Ledger bank) {
            return bank.items();
        }

        @Override
        public void visit(Ledger bank, Integer item, Boolean row, CommandContext context) {
            audit(bank, context, Kind.VISIT, name, item);
        }

        @Override
        public void finish(Ledger bank, CommandContext context) {
            audit(bank, context, Kind.FINISH, name, 0);
        }
    }

    static int itemOf(Audit payment) {
        return (int) (payment.token % ITEMS);
    }

    private static Audit audit(Ledger bank, CommandContext context, Kind kind, String subject, int number) {
        long token = ((BankProgram.Outside) context.random()).serve(kind);
        Audit audit = new Audit(kind, subject, number, token, context.now().toEpochMilli());
        bank.audits().put(bank.audits().size(), audit);
        return audit;
    }
}
