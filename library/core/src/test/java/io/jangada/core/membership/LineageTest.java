package io.jangada.core.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.internal.ReplicaIncarnation;
import io.jangada.core.message.HistoryNotice.Stage;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LineageTest {
    /** Each digit is the incarnation of one voter; {@code r} stands for a returned replica. */
    private static MembershipAt members(long index, long identity, String folders) {
        TreeMap<NodeId, MemberInfo> info = new TreeMap<>();
        for (int i = 0; i < folders.length(); i++) {
            long folder = folders.charAt(i) == 'r' ? ReplicaIncarnation.of(1, 1) : folders.charAt(i) - '0';
            info.put(NodeId.of(i + 1L), MemberInfo.at("a").withIncarnation(folder));
        }
        return new MembershipAt(
                index,
                new Membership(List.copyOf(info.keySet()), List.of(), List.of(), new TreeMap<>(), info, identity));
    }

    /** Reads the stage, the index, the identity and the incarnations. */
    private static Lineage lineage(String text) {
        String[] words = text.split(" ", -1);
        return new Lineage(
                Stage.valueOf(words[0]), members(Long.parseLong(words[1]), Long.parseLong(words[2]), words[3]));
    }

    /** The identity 7 becomes 268435463 with a recovery, and 0 becomes 268435456. */
    @ParameterizedTest
    @CsvSource({
        "an empty log, EMPTY 0 7 123, IDENTIFIED 1 7 123, UNKNOWN",
        "no evidence, STARTED 0 0 000, IDENTIFIED 1 7 123, UNKNOWN",
        "a minority is no evidence, STARTED 1 0 100, STARTED 1 0 023, UNKNOWN",
        "overlapping majorities, STARTED 1 0 120, STARTED 1 0 023, SAME",
        "a later identity, STARTED 1 0 120, IDENTIFIED 5 7 123, SAME",
        "a replaced uncommitted identity, STARTED 4 8 123, IDENTIFIED 5 7 123, SAME",
        "an id with a new folder, IDENTIFIED 1 7 123, IDENTIFIED 9 7 124, SAME",
        "a returned replica, STARTED 1 0 123, STARTED 9 0 12r, SAME",
        "one backup, SEEDED 0 7 000, SEEDED 2 7 120, SAME",
        "two starts from one backup, SEEDED 2 7 120, SEEDED 2 7 450, OTHER",
        "two backups, SEEDED 0 7 000, SEEDED 0 8 000, OTHER",
        "a backup on one side, SEEDED 0 7 000, STARTED 0 0 000, OTHER",
        "two identities, IDENTIFIED 1 7 123, IDENTIFIED 9 8 1, OTHER",
        "a recovery, IDENTIFIED 1 7 123, IDENTIFIED 9 268435463 1, SUCCESSOR",
        "an uncommitted recovery, IDENTIFIED 1 7 123, STARTED 9 268435463 1, SAME",
        "a recovery of a group without identity, STARTED 1 0 120, IDENTIFIED 9 268435456 4, SUCCESSOR",
        "a recovery without common folders, STARTED 1 0 023, IDENTIFIED 9 268435456 1, SUCCESSOR",
        "a recovery and no evidence, STARTED 0 0 000, IDENTIFIED 9 268435456 1, UNKNOWN",
        "two first entries, STARTED 1 7 12, STARTED 1 8 123, OTHER",
        "an erased first member, STARTED 1 0 120, STARTED 1 0 420, OTHER",
        "no common folder, IDENTIFIED 1 7 1, STARTED 1 0 023, OTHER"
    })
    void bothLogsFindTheSameRelation(String name, String one, String other, GroupRelation expected) {
        assertThat(lineage(one).relationTo(lineage(other))).as(name).isEqualTo(expected);
        assertThat(lineage(other).relationTo(lineage(one))).as(name).isEqualTo(reverse(expected));
    }

    @ParameterizedTest
    @CsvSource({
        "equal identities, 7, 0, SAME",
        "no identities, 0, 0, SAME",
        "one identity, 0, 7, UNKNOWN",
        "neighbors, 7, 1, OTHER",
        "half a step, 7, 0x8000000, OTHER",
        "the shortest distance, 7, 0x8000001, SUCCESSOR",
        "a recovery, 7, 0x10000000, SUCCESSOR",
        "a recovery of a group without identity, 0, 0x10000000, SUCCESSOR",
        "32 recoveries, 7, 0x200000000, SUCCESSOR",
        "a longer distance, 7, 0x200000001, OTHER",
        "an overflow, 0x7fffffffffffffff, 0x10000000, SUCCESSOR",
        "no identity is never a successor, -0x10000000, 0x10000000, UNKNOWN"
    })
    void theDistanceOfTwoIdentitiesShowsTheirRelation(String name, long own, long distance, GroupRelation expected) {
        assertThat(GroupRelation.between(own, own + distance)).as(name).isEqualTo(expected);
        assertThat(GroupRelation.between(own + distance, own)).as(name).isEqualTo(reverse(expected));
    }

    @ParameterizedTest
    @CsvSource({
        "SAME, false, true, false",
        "PREDECESSOR, true, true, true",
        "SUCCESSOR, true, true, true",
        "OTHER, false, false, true",
        "UNKNOWN, false, false, false"
    })
    void aRecoveredGroupIsRelatedButSeparate(
            GroupRelation relation, boolean recovery, boolean related, boolean separate) {
        assertThat(List.of(relation.isRecovery(), relation.isRelated(), relation.isSeparate()))
                .containsExactly(recovery, related, separate);
    }

    private static GroupRelation reverse(GroupRelation relation) {
        return relation == GroupRelation.SUCCESSOR ? GroupRelation.PREDECESSOR : relation;
    }

    @Test
    void anIdentityCountsWhenItIsCommitted() {
        MembershipLog log = new MembershipLog(members(0, 0, "000"), List.of());
        assertThat(Lineage.of(log::at, 0, 0, 0).stage()).isEqualTo(Stage.EMPTY);
        log.append(members(2, 7, "123"));
        assertThat(Lineage.of(log::at, 0, 1, 2).stage()).isEqualTo(Stage.STARTED);
        assertThat(Lineage.of(log::at, 1, 2, 2).stage()).isEqualTo(Stage.IDENTIFIED);
        log.append(members(3, 7, "12"));
        assertThat(Lineage.of(log::at, 0, 0, 3).stage()).isEqualTo(Stage.IDENTIFIED);
        log.resetTo(members(0, 7, "000"));
        assertThat(Lineage.of(log::at, 1, 1, 1).stage()).isEqualTo(Stage.SEEDED);
    }

    @ParameterizedTest
    @CsvSource({"12, 453, true", "12, 450, false", "12, 456, false", "123, 453, false"})
    void onlyTheAddedFolderPrecedesItsAddition(String own, String other, boolean expected) {
        assertThat(lineage("IDENTIFIED 1 7 " + own)
                        .precedesAddition(NodeId.of(3), 3, lineage("IDENTIFIED 9 8 " + other)))
                .isEqualTo(expected);
    }

    @Test
    void aReturnedReplicaAcceptsItsGroupWhileItsLogNamesOnlyTheEarlierReplica() {
        NodeId self = NodeId.of(6);
        long returned = ReplicaIncarnation.of(77, 1);
        LongFunction<Lineage> naming = incarnation -> new Lineage(
                Stage.STARTED,
                new MembershipAt(1, Membership.ofVoters(Map.of(self, new MemberInfo("", 0, incarnation)))));

        assertThat(naming.apply(77).precedesAddition(self, returned, naming.apply(returned)))
                .isTrue();
        assertThat(naming.apply(77).precedesAddition(self, returned, naming.apply(77)))
                .isFalse();
        assertThat(naming.apply(returned).precedesAddition(self, returned, naming.apply(returned)))
                .isFalse();
    }
}
