package io.jangada.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.examples.TicketShop.Answer;
import io.jangada.examples.TicketShop.Email;
import io.jangada.examples.TicketShop.Open;
import io.jangada.examples.TicketShop.Take;
import io.jangada.objects.TestObject;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the rules of the shop without members, ports or waiting. */
final class TicketShopTest {
    private static final Email ANA = new Email("ana@example.com");
    private static final Email BO = new Email("bo@example.com");

    private final TestObject<TicketShop> shop = TestObject.of(TicketShop.builder());

    @BeforeEach
    void open() {
        shop.execute(new Open());
    }

    @Test
    void aSeatIsSoldOnce() {
        Answer sale = shop.execute("first", new Take(17, ANA, true));

        assertThat(sale.status()).isEqualTo(201);
        assertThat(shop.execute("first", new Take(17, ANA, true))).isEqualTo(sale);
        assertThat(buy(17, ANA)).isEqualTo(409);
        assertThat(buy(17, BO)).isEqualTo(409);
        assertThat(buy(501, BO)).isEqualTo(404);
        Answer found = shop.read(state -> state.findTicket(sale.text()));
        assertThat(found).isEqualTo(new Answer(200, "Seat 17"));
    }

    @Test
    void aHoldExpiresUnlessItsHolderBuys() {
        assertThat(hold(1, ANA)).isEqualTo(201);
        assertThat(hold(2, ANA)).isEqualTo(201);
        shop.advance(Duration.ofMinutes(9));
        assertThat(hold(1, ANA)).isEqualTo(409);
        assertThat(buy(1, BO)).isEqualTo(409);
        assertThat(buy(2, ANA)).isEqualTo(201);

        shop.advance(Duration.ofMinutes(1));

        assertThat(buy(1, BO)).isEqualTo(201);
        assertThat(buy(2, BO)).isEqualTo(409);
    }

    @Test
    void aBuyerGetsAtMostFourSeats() {
        for (int seat = 1; seat <= 4; seat++) {
            assertThat(hold(seat, ANA)).isEqualTo(201);
        }

        assertThat(buy(5, new Email("Ana@Example.com"))).isEqualTo(409);
        assertThat(buy(4, ANA)).isEqualTo(201);
    }

    @Test
    void onlyFreeSeatsBecomeMoreExpensiveEachDay() {
        buy(1, ANA);
        shop.advance(Duration.ofHours(36));
        shop.execute(new Open());
        shop.advance(Duration.ofHours(12));

        List<String> free = shop.read(TicketShop::freeSeats).text().lines().toList();
        assertThat(free).hasSize(499).allMatch(line -> line.endsWith(" 5200"));
        long paid = shop.read(state -> state.seats.sequencedValues().getFirst().cents);
        assertThat(paid).isEqualTo(5_000);
    }

    private int buy(int seat, Email buyer) {
        return shop.execute(new Take(seat, buyer, true)).status();
    }

    private int hold(int seat, Email buyer) {
        return shop.execute(new Take(seat, buyer, false)).status();
    }
}
