package io.jangada.transport.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.GroupId;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The texts here are part of the wire format. */
class AnnouncementTest {
    private static final Map<GroupId, Long> GROUPS = Map.of(GroupId.FIRST, 0x7fL, new GroupId(26), -1L);

    private static final String WORDS =
            "groups witnesses restores batches replicas applied histories digests ordered extensible";
    private static final String IDENTITIES = " 1=7f 1a=ffffffffffffffff";

    @Test
    void thisReleaseAnnouncesItsNumber() {
        String text = "release=9" + IDENTITIES;
        assertThat(Announcement.ofThisVersion(GROUPS).toText()).isEqualTo(text);
        assertThat(Announcement.ofText(text)).isEqualTo(new Announcement(9, GROUPS));
    }

    @Test
    void onlyTheNumberCounts() {
        assertThat(Announcement.ofText(WORDS + " release=8" + IDENTITIES)).isEqualTo(new Announcement(8, GROUPS));
        assertThat(Announcement.ofText(WORDS + IDENTITIES).release()).isZero();
    }

    @Test
    void aLaterReleaseCanAddWords() {
        assertThat(Announcement.ofText("release=10 later" + IDENTITIES)).isEqualTo(new Announcement(10, GROUPS));
    }
}
