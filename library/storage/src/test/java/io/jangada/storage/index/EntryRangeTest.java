package io.jangada.storage.index;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

final class EntryRangeTest {
    @Test
    void liveBytesFollowEachChange() {
        Random random = new Random(1);
        EntryRange range = new EntryRange(0, 0, true);
        for (int step = 0; step < 5_000; step++) {
            RecordPlace place = new RecordPlace(1 + step / 5, step, 1 + random.nextInt(900));
            long index = random.nextLong(range.baseIndex(), range.lastIndex() + 1);
            switch (range.isEmpty() ? -1 : random.nextInt(20)) {
                case 0 -> range.truncate(index);
                case 1 -> range.compact(index, 1);
                case 2 -> range.reset(index, 1);
                case 3 -> range.move(range.firstIndex(), 1, place);
                case 4 -> {
                    EntryRange next = new EntryRange(range.lastIndex(), 1, true);
                    next.append(place, 1, 2);
                    range.append(next);
                }
                default -> range.append(place, 1, 1 + random.nextInt(3));
            }
            if (random.nextBoolean()) {
                assertThat(range.liveBytes())
                        .isEqualTo(range.copyAfter(range.baseIndex()).liveBytes());
            }
        }
    }
}
