package io.jangada.kv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KeyIndexTest {
    /** The keys consist of 00 and FF, so that many are equal or differ only in their length or after many bytes. */
    @Test
    void keysAreSortedStablyWheneverReadersAskForRuns() {
        for (long seed = 0; seed < 50; seed++) {
            Random random = new Random(seed);
            KeyIndex index = new KeyIndex();
            List<byte[]> keys = new ArrayList<>();
            int shared = random.nextInt(12);
            for (int address = 0; address < 300; address++) {
                byte[] key = new byte[shared + random.nextInt(14)];
                for (int at = shared; at < key.length; at++) {
                    key[at] = (byte) (random.nextInt(5) == 0 ? 0xFF : 0);
                }
                keys.add(key);
                index.add(key, address);
                if (random.nextInt(20) == 0) {
                    assertThat(index.runs()).hasSizeLessThanOrEqualTo(5);
                    assertThat(index.find(key, Integer.MAX_VALUE)).isEqualTo(address);
                }
            }
            SortedRun run = index.sortAll();
            Comparator<Integer> byKey = Comparator.comparing(keys::get, Arrays::compareUnsigned);
            assertThat(IntStream.range(0, run.size()).mapToObj(run::addressAt).toList())
                    .as("seed %d", seed)
                    .isEqualTo(IntStream.range(0, keys.size())
                            .boxed()
                            .sorted(byKey)
                            .toList());
        }
    }

    /** Each pass of the sort separates only the shortest keys from the others. */
    @Test
    void keysThatArePrefixesOfEachOtherAreSortedByLength() {
        List<Integer> lengths =
                new ArrayList<>(IntStream.range(0, 3_000).boxed().toList());
        Collections.shuffle(lengths, new Random(1));
        KeyIndex index = new KeyIndex();
        for (int address = 0; address < lengths.size(); address++) {
            index.add(new byte[lengths.get(address)], address);
        }

        SortedRun run = index.sortAll();

        assertThat(IntStream.range(0, run.size()).map(position -> run.keyAt(position).length))
                .isSorted()
                .doesNotHaveDuplicates()
                .hasSameSizeAs(lengths);
    }
}
