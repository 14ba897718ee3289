package io.jangada.testkit.explore;

import io.jangada.core.model.MembershipAt;
import io.jangada.testkit.check.SafetyViolation;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/** The steps of the {@link Checkers}, as a function of numbers. They run once for each state and list of facts. */
final class CheckerSteps {
    private static final int NO_FACTS = 0;

    private final StateCodec states = new StateCodec();
    private final List<MembershipAt> memberships = new ArrayList<>();
    private final StateCodec factCodec = new StateCodec();
    private final List<List<Checkers.Fact>> facts = new ArrayList<>();
    private final BitSet withResults = new BitSet();
    private final StepCache cache = new StepCache();
    private final List<Finding> findings = new ArrayList<>();
    private Checkers loaded;
    private int loadedState;

    /** Gives these checkers the state 0. */
    CheckerSteps(Checkers first) {
        loaded = first;
        loadedState = save();
        numberOf(List.of());
    }

    int numberOf(List<Checkers.Fact> list) {
        int number = factCodec.numberOf(list);
        if (number == facts.size()) {
            facts.add(list);
            withResults.set(number, list.stream().anyMatch(Checkers::isResult));
        }
        return number;
    }

    /** Returns whether a client learns one of these facts. */
    boolean hasResult(int list) {
        return withResults.get(list);
    }

    /** Returns the state after these facts; a negative number if they break a rule. */
    int step(int state, int list) {
        if (list == NO_FACTS) {
            return state;
        }
        int next = cache.get(state, list);
        if (next == StepCache.UNKNOWN) {
            next = run(state, list);
            cache.put(state, list, next);
        }
        return next;
    }

    private int run(int state, int list) {
        if (loadedState != state) {
            loaded = states.copy(state, Checkers.class);
        }
        SafetyViolation violation = loaded.report(facts.get(list));
        if (violation != null) {
            findings.add(Finding.of(violation));
        }
        loadedState = violation == null ? save() : -findings.size();
        return loadedState;
    }

    private int save() {
        int state = states.numberOf(loaded);
        if (state == memberships.size()) {
            memberships.add(loaded.membership());
        }
        return state;
    }

    Finding findingOf(int state) {
        return findings.get(-1 - state);
    }

    /** Returns the latest committed membership in a state. */
    MembershipAt membership(int state) {
        return memberships.get(state);
    }

    int states() {
        return states.size();
    }

    int runs() {
        return cache.size();
    }
}
