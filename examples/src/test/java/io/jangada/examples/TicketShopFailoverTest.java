package io.jangada.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.backup.scheduled.ScheduledBackups;
import io.jangada.examples.TicketShop.Answer;
import io.jangada.ports.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the shop as three processes, and kills its leaders while buyers compete for the same seats. */
@Tag("process")
final class TicketShopFailoverTest {
    private static final int KILLS = 2;
    private static final int SEATS_PER_KILL = 60;
    private static final int BUYERS_PER_SEAT = 3;

    private final List<Integer> ports = FreePorts.take(3);
    private final HttpClient http = HttpClient.newHttpClient();
    private final ExecutorService buyers = Executors.newFixedThreadPool(24);

    private record Purchase(int seat, String buyer, Answer answer) {}

    @AfterEach
    void stopBuyers() {
        buyers.shutdownNow();
        http.shutdownNow();
    }

    @Test
    void eachSeatIsSoldOnceWhileLeadersAreKilled(@TempDir Path folder) throws Exception {
        List<String> admins = FreePorts.addresses(3);
        try (ExampleGroup group = new ExampleGroup(
                TicketShop.class, folder, id -> List.of(admins.get(id - 1), String.valueOf(ports.get(id - 1))))) {
            for (int id = 1; id <= 3; id++) {
                group.nextLine(id, "first line");
            }
            assertThat(call("PUT", "/seats").status()).isEqualTo(200);
            checkBadInput();

            List<Purchase> purchases = new ArrayList<>();
            for (int round = 0; round < KILLS; round++) {
                purchases.addAll(buyDuringAKill(group, round * SEATS_PER_KILL + 1));
            }

            checkSales(purchases);
            String backups = folder.resolve("shop-backups").toString();
            while (ScheduledBackups.list(backups).isEmpty()) {
                Thread.sleep(50);
            }
        }
    }

    private void checkBadInput() throws InterruptedException {
        assertThat(buy("x", "ana@example.com").status()).isEqualTo(400);
        assertThat(buy("99999999999", "ana@example.com").status()).isEqualTo(400);
        assertThat(buy("501", "ana@example.com").status()).isEqualTo(404);
        assertThat(buy("502", "ana@example.com").status()).isEqualTo(422);
        assertThat(buy("1", "<b>ana</b>").status()).isEqualTo(400);
        assertThat(call("POST", "/sales/1", "Buyer", "ana@example.com").text()).contains("Idempotency-Key");
        assertThat(call("GET", "/sales/1").status()).isEqualTo(404);
    }

    private List<Purchase> buyDuringAKill(ExampleGroup group, int firstSeat) throws Exception {
        int leader = leader();
        CountDownLatch underLoad = new CountDownLatch(SEATS_PER_KILL);
        List<Future<Purchase>> open = new ArrayList<>();
        for (int i = 0; i < SEATS_PER_KILL * BUYERS_PER_SEAT; i++) {
            int seat = firstSeat + i / BUYERS_PER_SEAT;
            String buyer = "buyer" + firstSeat + "." + i + "@example.com";
            open.add(buyers.submit(() -> {
                Answer answer = buy(String.valueOf(seat), buyer);
                underLoad.countDown();
                return new Purchase(seat, buyer, answer);
            }));
        }
        underLoad.await();
        group.kill(leader);
        group.restart(leader);
        List<Purchase> purchases = new ArrayList<>();
        for (Future<Purchase> purchase : open) {
            purchases.add(purchase.get());
        }
        group.nextLine(leader, "first line");
        return purchases;
    }

    private void checkSales(List<Purchase> purchases) throws Exception {
        assertThat(purchases).allMatch(it -> List.of(201, 409).contains(it.answer.status()));
        List<Purchase> sales =
                purchases.stream().filter(it -> it.answer.status() == 201).toList();
        // A seat without an acknowledged buyer would mean that a retry has hidden a sale from its buyer.
        List<Integer> seats =
                IntStream.rangeClosed(1, KILLS * SEATS_PER_KILL).boxed().toList();
        assertThat(sales).extracting(Purchase::seat).as("the sold seats").isEqualTo(seats);
        for (Purchase sale : sales) {
            Answer found = call("GET", "/tickets/" + sale.answer.text());
            assertThat(found).isEqualTo(new Answer(200, "Seat " + sale.seat));
            assertThat(buy(String.valueOf(sale.seat), sale.buyer)).isEqualTo(sale.answer);
        }
        assertThat(call("GET", "/seats").text()).hasLineCount(500 - seats.size());
    }

    private int leader() throws IOException, InterruptedException {
        for (int id = 1; ; id = id % 3 + 1) {
            if (send(id, "GET", "/metrics").text().contains("shop_leader 1")) {
                return id;
            }
            Thread.sleep(20);
        }
    }

    /** All buyers use the same key, which must not give one of them the ticket of another. */
    private Answer buy(String seat, String buyer) throws InterruptedException {
        return call("POST", "/sales/" + seat, "Buyer", buyer, "Idempotency-Key", "1");
    }

    /** Repeats a request on random members until it has a final answer, as a client of the shop must. */
    private Answer call(String method, String path, String... headers) throws InterruptedException {
        while (true) {
            try {
                Answer answer = send(ThreadLocalRandom.current().nextInt(1, 4), method, path, headers);
                if (answer.status() != 503 && answer.status() != 504) {
                    return answer;
                }
            } catch (IOException e) {
                // The member was killed, so the outcome is unknown.
            }
            Thread.sleep(20);
        }
    }

    private Answer send(int id, String method, String path, String... headers)
            throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + ports.get(id - 1) + path);
        HttpRequest.Builder request = HttpRequest.newBuilder(uri)
                .method(method, HttpRequest.BodyPublishers.noBody())
                .timeout(Duration.ofMinutes(1));
        if (headers.length > 0) {
            request.headers(headers);
        }
        HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        return new Answer(response.statusCode(), response.body().strip());
    }
}
