package io.jangada.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.objects.Releases.Second;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** Stored bytes, and releases that do not fit them. */
@Deprecated
final class ObjectFormatTest {
    private static final String SCHEMA = """
            Order.at: Instant
            Order.code: long
            Order.order: int
            Order.speed: Speed
            Place.order: int
            Place.speed: Speed
            Shop.orders: List<Order>
            Speed.SLOW
            class Order
            class Place
            class Shop
            command Place
            event Order
            state Shop""";
    private static final String PLACE = "1C[\"Place\",{\"order\":7,\"speed\":\"SLOW\"}]";
    private static final String ORDER =
            "{\"at\":\"1970-01-01T00:00:00Z\",\"code\":-9041136658968994691,\"order\":7,\"speed\":\"SLOW\"}";

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    private static <S> ObjectMachine<S> replay(Replicated.Builder<S> release) {
        ObjectMachine<S> machine = new ObjectMachine<>(release.model());
        machine.apply(1, 1, bytes("1S" + SCHEMA));
        assertThat(machine.apply(2, 1, bytes(PLACE))).isEqualTo(bytes("1R0"));
        return machine;
    }

    private static String snapshotOf(ObjectMachine<?> machine) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        var snapshot = machine.snapshot().orElseThrow();
        assertThat(snapshot.isFrozen()).isTrue();
        snapshot.writeTo(out);
        return out.toString(StandardCharsets.ISO_8859_1);
    }

    private static String block(String text) {
        return "\0\0\0" + (char) text.length() + text;
    }

    @Test
    void bothReleasesWriteTheDocumentedBytes() throws IOException {
        String one = "\0\0\0\0\0\0\0\1";
        long cubes = ("[\"Order\"," + ORDER + "]")
                .chars()
                .mapToLong(each -> (long) each * each * each)
                .sum();
        String checksum = new String(ByteBuffer.allocate(8).putLong(cubes).array(), StandardCharsets.ISO_8859_1);
        String expected =
                "JOBJ1" + block(SCHEMA) + one + checksum + "\0\0\0\1" + one + block("[\"Order\"," + ORDER + "]")
                        + "\0\0\0\0\0\0\4\0" + block("command Place") + block("{\"orders\":[\"LIST\"," + ORDER + "]}");
        assertThat(Releases.first().model().enableCommand()).isEqualTo(bytes("1S" + SCHEMA));
        assertThat(Releases.second().encode(new Second.Buy(7, Second.Speed.SLOW, null)))
                .isEqualTo(bytes(PLACE));
        assertThat(snapshotOf(replay(Releases.first()))).isEqualTo(expected);
        assertThat(snapshotOf(replay(Releases.second()))).isEqualTo(expected);
    }

    @Test
    void anEarlierReleaseStopsAndNamesWhatItLacks() throws IOException {
        ObjectMachine<?> newer = replay(Releases.second());
        ObjectMachine<?> older = replay(Releases.first());
        newer.apply(3, 1, newer.model.enableCommand());
        ByteArrayInputStream snapshot = new ByteArrayInputStream(bytes(snapshotOf(newer)));
        assertThatThrownBy(() -> older.apply(3, 1, newer.model.enableCommand())).hasMessageContaining("command Gift");
        assertThatThrownBy(() -> older.restore(3, 1, snapshot)).hasMessageContaining("Shop.recent");
    }
}
