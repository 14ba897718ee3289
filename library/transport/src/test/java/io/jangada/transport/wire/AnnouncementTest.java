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
    void thisReleaseAnnouncesItsNumberAfterTheWordsThatTheLastOneNeeds() {
        String text = WORDS + " release=8" + IDENTITIES;
        assertThat(Announcement.ofThisVersion(GROUPS).toText()).isEqualTo(text);
        assertThat(Announcement.ofText(text)).isEqualTo(new Announcement(8, GROUPS));
    }

    @Test
    void theLastReleaseIsRecognizedOnlyByAllItsWords() {
        assertThat(Announcement.ofText(WORDS + IDENTITIES)).isEqualTo(new Announcement(7, GROUPS));
        for (String word : WORDS.split(" ")) {
            assertThat(Announcement.ofText(WORDS.replace(word, "") + IDENTITIES).release())
                    .as("without " + word)
                    .isZero();
        }
    }

    @Test
    void aLaterReleaseNeedsNoWordsAndCanAddOthers() {
        assertThat(Announcement.ofText("release=9 later" + IDENTITIES)).isEqualTo(new Announcement(9, GROUPS));
    }
}
