package io.jangada.core.harness;

import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipCodec;
import io.jangada.core.model.SnapshotMeta;

/** A state machine and the position, term and membership of the last entry that it has applied. */
final class AppliedState {
    private final TestStateMachine machine;
    private long index;
    private long term;
    private MembershipAt membership;

    AppliedState(TestStateMachine machine, MembershipAt membership) {
        this.machine = machine;
        this.membership = membership;
    }

    void apply(Entry entry) {
        if (entry.index() != index + 1) {
            throw new AssertionError("entry " + entry + " is applied after " + index);
        }
        index = entry.index();
        term = entry.term();
        if (entry.type() == EntryType.MEMBERSHIP) {
            membership = new MembershipAt(entry.index(), MembershipCodec.decode(entry.payload()));
        }
        machine.apply(entry);
    }

    void restore(SnapshotMeta snapshot, byte[] content) {
        machine.restore(content);
        index = snapshot.index();
        term = snapshot.term();
        membership = snapshot.membership();
    }

    void reset(MembershipAt first) {
        machine.restore(new byte[0]);
        index = 0;
        term = 0;
        membership = first;
    }

    TestStateMachine machine() {
        return machine;
    }

    long index() {
        return index;
    }

    long term() {
        return term;
    }

    MembershipAt membership() {
        return membership;
    }
}
