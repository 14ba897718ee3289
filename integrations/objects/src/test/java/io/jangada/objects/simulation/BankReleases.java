package io.jangada.objects.simulation;

import io.jangada.objects.Table;
import io.jangada.objects.TableIndex;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Two releases of the state. The second widens two numbers, adds a table and a field to each class, and lacks the
 * indexes.
 */
final class BankReleases {
    /** Starts the keys of a view that only the second release knows. */
    static final String ADDED = "added ";

    private BankReleases() {}

    interface Account {
        long cents();
    }

    /** The operations that {@link BankProgram} needs. {@link BankModel} specifies them. */
    interface Ledger {
        boolean isSecond();

        Map<Long, BankProgram.Receipt> journal();

        Map<Integer, ? extends Account> accounts();

        Map<Integer, BankServices.Audit> audits();

        Map<Integer, Boolean> items();

        /** Returns whether lookups in the indexes equal scans of their tables. */
        default boolean indexesAgree() {
            return true;
        }

        /** Returns whether a scan finds two cards with one value of the unique index. */
        default boolean hasDuplicate() {
            return false;
        }

        long nextPosition();

        /** Changes a row in place, and returns the balance. */
        long add(int account, int cents);

        /** The first release changes the row in place, and the second one replaces it. */
        void putCard(int account, long token);

        void removeCard(int account);

        void setText(String text);

        /** Returns all data except the journal. */
        Map<String, Long> view();
    }

    /** The tables of {@link BankServices}. */
    abstract static class Services implements Ledger {
        final Map<Integer, BankServices.Audit> audits = new Table<>();
        final Map<Integer, Boolean> items = new Table<>();

        @Override
        public Map<Integer, BankServices.Audit> audits() {
            return audits;
        }

        @Override
        public Map<Integer, Boolean> items() {
            return items;
        }
    }

    static final class First {
        private First() {}

        static final class Balance implements Account {
            int cents;

            long group() {
                return Math.floorMod(cents, 3);
            }

            @Override
            public long cents() {
                return cents;
            }
        }

        static final class Card {
            long token;

            long pin() {
                return pinOf(token);
            }
        }

        static final class Bank extends Services {
            final Map<Long, BankProgram.Receipt> journal = new Table<>();
            final Table<Integer, First.Balance> accounts = new Table<>();
            final Table<Integer, First.Card> cards = new Table<>();
            final TableIndex<Long, Integer, First.Balance> byGroup = accounts.index(First.Balance::group);
            final TableIndex<Long, Integer, First.Card> byPin = cards.unique(First.Card::pin);
            int position;
            String text = "";

            @Override
            public boolean indexesAgree() {
                return agree(byGroup, accounts, First.Balance::group) && agree(byPin, cards, First.Card::pin);
            }

            @Override
            public boolean hasDuplicate() {
                return cards.values().stream().map(First.Card::pin).distinct().count() < cards.size();
            }

            @Override
            public boolean isSecond() {
                return false;
            }

            @Override
            public Map<Long, BankProgram.Receipt> journal() {
                return journal;
            }

            @Override
            public Map<Integer, First.Balance> accounts() {
                return accounts;
            }

            @Override
            public long nextPosition() {
                return ++position;
            }

            @Override
            public long add(int account, int cents) {
                return accounts.computeIfAbsent(account, any -> new First.Balance()).cents += cents;
            }

            @Override
            public void putCard(int account, long token) {
                cards.computeIfAbsent(account, any -> new First.Card()).token = token;
            }

            @Override
            public void removeCard(int account) {
                cards.remove(account);
            }

            @Override
            public void setText(String value) {
                text = value;
            }

            @Override
            public Map<String, Long> view() {
                Map<String, Long> view = commonView(position, text, accounts);
                cards.forEach((key, card) -> view.put("card " + key, card.token));
                return withoutZeros(view);
            }
        }
    }

    static final class Second {
        private Second() {}

        static final class Balance implements Account {
            long bookings;
            long cents;

            @Override
            public long cents() {
                return cents;
            }
        }

        record Card(long token, long code) {}

        static final class Bank extends Services {
            final Map<Long, BankProgram.Receipt> journal = new Table<>();
            final Map<Integer, Second.Balance> accounts = new Table<>();
            final Map<Integer, Second.Card> cards = new Table<>();
            final Map<Integer, Long> tags = new Table<>();
            long position;
            long lastTag = 1;
            String text = "";

            Bank() {
                tags.put(0, 1L);
            }

            @Override
            public boolean isSecond() {
                return true;
            }

            @Override
            public Map<Long, BankProgram.Receipt> journal() {
                return journal;
            }

            @Override
            public Map<Integer, Second.Balance> accounts() {
                return accounts;
            }

            @Override
            public long nextPosition() {
                return ++position;
            }

            @Override
            public long add(int account, int cents) {
                Second.Balance balance = accounts.computeIfAbsent(account, any -> new Second.Balance());
                balance.bookings++;
                return balance.cents += cents;
            }

            @Override
            public void putCard(int account, long token) {
                cards.put(account, new Second.Card(token, -token));
            }

            @Override
            public void removeCard(int account) {
                cards.remove(account);
            }

            @Override
            public void setText(String value) {
                text = value;
            }

            void moveTag(int from, int to, long token) {
                tags.remove(from);
                tags.put(to, token);
                lastTag = token;
            }

            @Override
            public Map<String, Long> view() {
                Map<String, Long> view = commonView(position, text, accounts);
                accounts.forEach((key, balance) -> view.put(ADDED + "bookings " + key, balance.bookings));
                cards.forEach((key, card) -> {
                    view.put("card " + key, card.token);
                    view.put(ADDED + "code " + key, card.code);
                });
                tags.forEach((key, token) -> view.put(ADDED + "tag " + key, token));
                view.put(ADDED + "last tag", lastTag);
                return withoutZeros(view);
            }
        }
    }

    /** Returns the value of a card in the unique index. */
    static long pinOf(long token) {
        return token * token % 37;
    }

    /** The lookups come first, because an index treats the rows that its call has read differently. */
    private static <V> boolean agree(
            TableIndex<Long, Integer, V> index, Map<Integer, V> rows, Function<V, Long> value) {
        int count = index.count(1L);
        List<Integer> found = index.range(null, null).map(Map.Entry::getKey).toList();
        List<Integer> scanned = rows.keySet().stream()
                .sorted(Comparator.comparing(key -> value.apply(rows.get(key))))
                .toList();
        return found.equals(scanned)
                && count
                        == rows.values().stream()
                                .filter(row -> value.apply(row) == 1)
                                .count();
    }

    private static Map<String, Long> commonView(long position, String text, Map<Integer, ? extends Account> accounts) {
        Map<String, Long> view = new TreeMap<>();
        view.put(BankModel.POSITION, position);
        view.put("text", (long) text.length());
        accounts.forEach((key, account) -> view.put("cents " + key, account.cents()));
        return view;
    }

    static Map<String, Long> withoutZeros(Map<String, Long> view) {
        view.values().removeIf(value -> value == 0);
        return view;
    }
}
