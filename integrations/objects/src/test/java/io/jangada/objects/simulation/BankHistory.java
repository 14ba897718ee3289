package io.jangada.objects.simulation;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.error.CommandRejectedException;
import io.jangada.api.error.RaftException;
import io.jangada.objects.CommandFailedException;
import io.jangada.objects.Replicated;
import io.jangada.objects.simulation.BankModel.View;
import io.jangada.objects.simulation.BankProgram.Attempt;
import io.jangada.objects.simulation.BankProgram.Ending;
import io.jangada.objects.simulation.BankProgram.Notice;
import io.jangada.objects.simulation.BankProgram.Order;
import io.jangada.objects.simulation.BankProgram.Receipt;
import io.jangada.testkit.check.Digest;
import io.jangada.testkit.history.CheckResult;
import io.jangada.testkit.history.LinearizabilityChecker;
import io.jangada.testkit.history.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Records what the code of a user can observe, and compares it with the final journal and the {@link BankModel}. */
final class BankHistory {
    private static final BankModel MODEL = new BankModel();

    /** The faults and situations that have occurred. */
    final Set<String> seen = new TreeSet<>();

    /** Futures and listeners would swallow an exception. */
    final List<String> violations = new ArrayList<>();

    /** For each leadership in the order of their starts, whether its member still acts as the leader. */
    final List<BooleanSupplier> leaderships = new ArrayList<>();

    /** The term of the latest leadership. */
    long latestTerm;

    /** The tokens of the runs after which a fault has hit their leader at once. */
    final Map<Long, TransactionRun.Fault> endangered = new HashMap<>();

    /** The tokens of the runs that have waited for such a fault. */
    final Set<Long> blocked = new HashSet<>();

    /** The orders with a run that has ended with a duplicate in the unique index. */
    final Set<Long> duplicates = new HashSet<>();

    /** The balances that listeners for rows have seen. */
    final Set<Map.Entry<String, Long>> staleRows = new HashSet<>();

    private final List<Attempt> attempts = new ArrayList<>();
    private final List<Operation<Optional<Order>, Object>> operations = new ArrayList<>();
    private final Map<Long, Long> invoked = new HashMap<>();
    private final Map<Long, Object> callers = new HashMap<>();
    private final Map<Long, Receipt> results = new LinkedHashMap<>();
    private final Set<Long> withoutEffect = new HashSet<>();
    private final List<View> staleViews = new ArrayList<>();
    private final TreeMap<Long, Notice> events = new TreeMap<>();
    private final Map<Long, Notice> dropped = new HashMap<>();
    private long clock;

    void require(boolean holds, Object violation) {
        if (!holds) {
            violations.add(violation.toString());
        }
    }

    private Stream<Attempt> attemptsOf(Order order) {
        return attempts.stream().filter(each -> each.order().id() == order.id());
    }

    private Attempt attempt(long token) {
        return attempts.get((int) token - 1);
    }

    Attempt begin(Order order, Ending ending) {
        seen.add(ending.name());
        if (attemptsOf(order).anyMatch(earlier -> earlier.ending().canCommit() != ending.canCommit())) {
            seen.add("runs with different endings");
        }
        attempts.add(new Attempt(attempts.size() + 1, order, ending));
        if (order.ending() == Ending.ENDS_JVM && attemptsOf(order).count() > 2) {
            violations.add("a third JVM ends with " + order);
        }
        return attempt(attempts.size());
    }

    /** Records a call. If its caller is null, it can take effect after later calls. */
    void called(@Nullable Object caller, Order order, CompletableFuture<Receipt> result) {
        if (caller != null) {
            callers.put(order.id(), caller);
        }
        // The latest leadership lasts until the next one starts, because a caller cannot notice its end earlier.
        long endedBefore = leaderships.subList(0, leaderships.size() - 1).stream()
                .filter(leads -> !leads.getAsBoolean())
                .count();
        // A member with another term can hand the command to a leader that has ended, or that never starts its work.
        boolean mayUseOtherLeader = caller instanceof BankProcess member
                && member.replica.node().status().raft().term() != latestTerm;
        long start = ++clock;
        invoked.put(order.id(), start);
        result.whenComplete((receipt, failure) -> {
            if (failure == null) {
                results.put(order.id(), receipt);
                operations.add(new Operation<>(0, start, ++clock, Optional.of(order), receipt));
            } else {
                seen.add(failure.getClass().getSimpleName());
                failed(order, start, failure);
                if (order.ending() == Ending.ENDS_JVM && attemptsOf(order).count() == 2) {
                    seen.add("caller survives two JVMs");
                }
                if (String.valueOf(failure.getMessage()).contains("Two leaders have stopped")) {
                    blamed(order, leaderships.size() - 1 - endedBefore + (mayUseOtherLeader ? 1 : 0));
                }
            }
        });
    }

    private void blamed(Order order, long endedLeaderships) {
        // A member cannot know which leader had the earlier attempt of a remote client, so it counts that as one.
        int needed = callers.get(order.id()) instanceof BankClient ? 1 : 2;
        require(endedLeaderships >= needed, order + " is rejected after " + endedLeaderships + " leaderships");
    }

    private void failed(Order order, long start, Throwable failure) {
        String message = String.valueOf(failure.getMessage());
        if (failure instanceof CommandFailedException thrown && message.matches("\\d+ \\d+")) {
            Attempt attempt = attempt(Long.parseLong(message.substring(0, message.indexOf(' '))));
            require(
                    attempt.order().equals(order) && thrown.is(Error.class) == (attempt.ending() != Ending.THROWS),
                    order + " has the exception of " + attempt);
            Object output = new BankModel.Thrown(Long.parseLong(message.substring(message.indexOf(' ') + 1)));
            operations.add(new Operation<>(0, start, ++clock, Optional.of(order), output));
        } else if (failure instanceof CommandRejectedException) {
            String reason = reasonOf(order, message);
            require(reason != null, order + " is rejected without a reason: " + failure);
            seen.add("rejected: " + reason);
        } else if (!(failure instanceof RaftException known)) {
            violations.add(order + " ends with " + failure);
        } else if (!known.hadNoEffect()) {
            // Results stay for ten minutes, which is longer than a run.
            require(!message.contains("is lost"), order + " ends with " + failure);
            return;
        }
        withoutEffect.add(order.id());
    }

    private @Nullable String reasonOf(Order order, String message) {
        List<Ending> endings = attemptsOf(order).map(Attempt::ending).toList();
        if (message.contains("Two leaders have stopped")) {
            return "two leaders";
        } else if (message.contains("has not returned")) {
            // A fault can keep an endangered run open, and a pause of its process then exceeds the limit.
            boolean isEndangered = attemptsOf(order).anyMatch(each -> blocked.contains(each.token()));
            return endings.contains(Ending.HANGS) || endings.contains(Ending.SLOW) || isEndangered ? "time" : null;
        } else if (message.contains("do not fit")) {
            return endings.contains(Ending.TOO_LARGE) ? "size" : null;
        } else if (message.contains("is unique")) {
            return duplicates.contains(order.id()) ? "duplicate" : null;
        } else if (message.contains("String")) {
            return endings.contains(Ending.UNSTORABLE) ? "unstorable" : null;
        }
        return order.tags() && message.contains("Tag") ? "unknown command" : null;
    }

    void read(boolean linearizable, CompletableFuture<View> result) {
        long start = ++clock;
        result.whenComplete((view, failure) -> {
            if (failure != null) {
                require(failure instanceof RaftException && !(failure instanceof CommandRejectedException), failure);
                seen.add(
                        String.valueOf(failure.getMessage()).contains("has not returned")
                                ? "query hangs"
                                : "read fails");
            } else if (linearizable) {
                operations.add(new Operation<>(0, start, ++clock, Optional.empty(), view));
            } else {
                sawStale(view);
            }
        });
    }

    /** Records data that must be committed, but can be old. */
    void sawStale(View view) {
        staleViews.add(view);
    }

    void delivered(long id, Notice notice) {
        Notice earlier = events.putIfAbsent(id, notice);
        seen.add(earlier == null ? "event" : "repeated event");
        // A previous leader can still deliver an event that was dropped.
        boolean mayBeLate = dropped.containsKey(id);
        if (earlier == null ? events.lastKey() != id && !mayBeLate : !earlier.equals(notice)) {
            violations.add("wrong id or order of event " + id + ": " + notice);
        }
    }

    void dropping(Replicated.PendingEvent event) {
        long token = numberIn(event.json(), "token");
        dropped.put(
                event.id(),
                event.type().equals("Tagged")
                        ? new BankProgram.Tagged(token)
                        : new BankProgram.Booked(token, (int) numberIn(event.json(), "part")));
    }

    private static long numberIn(String json, String field) {
        return Long.parseLong(json.replaceFirst(".*\"" + field + "\":(\\d+).*", "$1"));
    }

    /** Returns the state at each position of a journal. Fails unless the model accepts the journal. */
    List<Map<String, Long>> replay(List<Receipt> journal) {
        List<Map<String, Long>> states = new ArrayList<>(List.of(MODEL.initial()));
        Set<Long> orders = new HashSet<>();
        Map<Object, Long> latestCalls = new HashMap<>();
        for (Receipt receipt : journal) {
            Attempt attempt = attempt(receipt.token());
            Map<String, Long> before = states.get(states.size() - 1);
            Map<String, Long> after = MODEL.step(before, Optional.of(attempt.order()), receipt);
            if (!attempt.ending().canCommit()
                    || withoutEffect.contains(attempt.order().id())) {
                throw new AssertionError("a failed command has taken effect: " + attempt);
            } else if (!orders.add(attempt.order().id())) {
                throw new AssertionError("a command has taken effect twice: " + attempt);
            } else if (after == null) {
                throw new AssertionError(attempt + " cannot give " + receipt + " in " + before);
            }
            long id = attempt.order().id();
            Object caller = callers.get(id);
            if (caller != null && latestCalls.merge(caller, id, Math::max) != id) {
                throw new AssertionError("a command has taken effect after a later call of its member: " + attempt);
            }
            states.add(after);
        }
        return states;
    }

    /** Checks all observations, after the last command and event. */
    void check(List<Receipt> journal) {
        assertThat(violations).isEmpty();
        List<Map<String, Long>> states = replay(journal);
        assertThat(journal).as("the journal has each result").containsAll(results.values());
        List<Notice> emitted = new ArrayList<>();
        for (Receipt receipt : journal) {
            Order order = attempt(receipt.token()).order();
            emitted.addAll(BankProgram.noticesOf(order, receipt.token()));
            if (!results.containsKey(order.id())) {
                long start = order.id() < 0 ? 0 : requireNonNull(invoked.get(order.id()));
                operations.add(new Operation<>(0, start, clock + 1, Optional.of(order), receipt));
                seen.add(order.id() < 0 ? "timer" : "effect without a result");
            }
            note(order, receipt, states.get((int) receipt.position() - 1));
        }
        events.putAll(dropped);
        assertThat(events.values()).as("the events").containsExactlyElementsOf(emitted);
        for (View view : staleViews) {
            int position = (int) BankModel.valueOf(view.values(), BankModel.POSITION);
            if (position >= states.size() || !view.equals(View.of(view.second(), states.get(position)))) {
                throw new AssertionError("a member has shown data that was never committed: " + view);
            }
        }
        states.forEach(state -> staleRows.removeIf(row -> BankModel.valueOf(state, row.getKey()) == row.getValue()));
        assertThat(staleRows).as("the rows that were never committed").isEmpty();
        journal.forEach(receipt -> endangered.remove(receipt.token()));
        endangered.values().forEach(fault -> seen.add("outcome lost in " + fault));
        CheckResult result = new LinearizabilityChecker<>(MODEL).check(operations);
        assertThat(result.linearizable()).as("%s", result.explanation()).isTrue();
    }

    /** Returns the names of the scheduled commands that always throw an exception. */
    List<String> throwingTimers(List<Receipt> journal) {
        return journal.stream()
                .filter(each -> attempt(each.token()).order().use() == BankProgram.TimerUse.SCHEDULE_THROWING)
                .map(each -> "throwing " + each.token())
                .toList();
    }

    private void note(Order order, Receipt receipt, Map<String, Long> before) {
        if (receipt.cancelled()) {
            seen.add("cancelled timer");
        }
        if (!receipt.second() && before.containsKey(BankReleases.ADDED + "code " + order.to())) {
            seen.add("rollback with added fields");
        }
        if (order.id() < 0 && attemptsOf(order).anyMatch(each -> each.ending() == Ending.THROWS)) {
            seen.add("timer after an exception");
        }
        if (attemptsOf(order).filter(each -> each.ending().canCommit()).count() > 1) {
            seen.add("runs with different results");
        }
    }

    long digest() {
        return Digest.of(List.of(attempts, operations, staleViews, events).toString());
    }
}
