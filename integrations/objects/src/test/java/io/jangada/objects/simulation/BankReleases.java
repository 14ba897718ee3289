package io.jangada.objects.simulation;

import io.jangada.objects.Table;
import java.util.Map;
import java.util.TreeMap;

/** Two releases of the state. The second widens two numbers, and adds a table and a field to each class. */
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

    static final class First {
        private First() {}

        static final class Balance implements Account {
            int cents;

            @Override
            public long cents() {
                return cents;
            }
        }

        static final class Card {
            long token;
        }

        static final class Bank implements Ledger {
            final Map<Long, BankProgram.Receipt> journal = new Table<>();
            final Map<Integer, First.Balance> accounts = new Table<>();
            final Map<Integer, First.Card> cards = new Table<>();
            int position;
            String text = "";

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

        static final class Bank implements Ledger {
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
