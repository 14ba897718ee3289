package io.jangada.transport.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.GroupId;
import io.jangada.core.model.PeerFeature;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The texts here are part of the wire format. */
class AnnouncementTest {
    private static final Map<GroupId, Long> GROUPS = Map.of(GroupId.FIRST, 0x7fL, new GroupId(26), -1L);

    @Test
    void thisVersionAnnouncesAllFeatures() {
        String text = "groups witnesses restores batches replicas applied histories digests ordered extensible"
                + " 1=7f 1a=ffffffffffffffff";
        assertThat(Announcement.ofThisVersion(GROUPS).toText()).isEqualTo(text);
        assertThat(Announcement.ofText(text)).isEqualTo(Announcement.ofThisVersion(GROUPS));
    }

    @Test
    void theReleasedVersionsAnnounceFewerFeatures() {
        assertThat(Announcement.ofText("")).isEqualTo(Announcement.NONE);
        assertThat(Announcement.ofText("groups witnesses 1=7f 1a=ffffffffffffffff"))
                .isEqualTo(new Announcement(Set.of(PeerFeature.GROUP_IDENTITY, PeerFeature.WITNESSES), false, GROUPS));
        assertThat(Announcement.ofText("groups witnesses restores batches replicas 1=7f 1a=ffffffffffffffff"))
                .isEqualTo(new Announcement(
                        EnumSet.range(PeerFeature.GROUP_IDENTITY, PeerFeature.REPLICAS), false, GROUPS));
    }

    @Test
    void theWordsOfLaterVersionsAreIgnored() {
        assertThat(Announcement.ofText(
                        "groups witnesses restores batches replicas applied histories digests ordered extensible later"
                                + " 1=7f 1a=ffffffffffffffff"))
                .isEqualTo(Announcement.ofThisVersion(GROUPS));
    }
}
