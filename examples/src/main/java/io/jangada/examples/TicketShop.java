package io.jangada.examples;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.jangada.MemberList;
import io.jangada.admin.AdminServer;
import io.jangada.api.error.RaftException;
import io.jangada.backup.scheduled.ScheduledBackups;
import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.KeyReusedException;
import io.jangada.objects.Replicated;
import io.jangada.objects.RowJob;
import io.jangada.objects.Table;
import io.jangada.objects.TableIndex;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A ticket shop. Arguments: own address, all addresses with commas, admin address, HTTP port, optional secret file. */
public final class TicketShop {
    final Table<Integer, Seat> seats = new Table<>();
    final TableIndex<String, Integer, Seat> byBuyer = seats.index(seat -> seat.buyer == null ? null : seat.buyer.text);
    final TableIndex<String, Integer, Seat> byTicket = seats.unique(seat -> seat.ticket);

    /** A seat is free without a buyer, held with a buyer, and sold with a ticket. */
    static final class Seat {
        long cents = 5_000;
        private @Nullable Email buyer;
        private @Nullable String ticket;
    }

    /** A value type, which is stored as a plain string. */
    record Email(String text) {
        Email {
            text = checked("email address in the header Buyer", text, "[\\w.+-]{1,64}@[\\w.-]{1,100}")
                    .toLowerCase(Locale.ROOT);
        }
    }

    /** An HTTP response. Commands return refusals too, so that a repeated request gets the same answer. */
    record Answer(int status, String text) {}

    /** Creates the missing seats, and starts the daily price rise. A repetition changes nothing. */
    record Open() implements Command<TicketShop, Answer> {
        @Override
        public Answer applyTo(TicketShop shop, CommandContext context) {
            for (int number = 1; number <= 500; number++) {
                shop.seats.putIfAbsent(number, new Seat());
            }
            context.every("prices", Duration.ofDays(1), new RaisePrices(100));
            return new Answer(200, "The shop has " + shop.seats.size() + " seats");
        }
    }

    /** Buys a seat, or holds it for ten minutes. */
    record Take(int number, Email buyer, boolean buy) implements Command<TicketShop, Answer> {
        @Override
        public Answer applyTo(TicketShop shop, CommandContext context) {
            Seat seat = shop.seats.get(number);
            if (seat == null) {
                return new Answer(404, "Seat " + number + " does not exist. GET /seats lists the free seats");
            } else if (seat.ticket != null) {
                return new Answer(409, "Seat " + number + " is sold. Choose another seat");
            } else if (seat.buyer != null && !(buy && seat.buyer.equals(buyer))) {
                return new Answer(409, "Seat " + number + " is already held. Only its holder can buy it");
            } else if (seat.buyer == null && shop.byBuyer.count(buyer.text) >= 4) {
                return new Answer(409, "You already have 4 seats, which is the limit");
            }
            seat.buyer = buyer;
            if (buy) {
                context.cancel("hold " + number);
                seat.ticket = UUID.randomUUID().toString();
                return new Answer(201, seat.ticket);
            }
            Instant end = context.now().plus(Duration.ofMinutes(10));
            context.schedule("hold " + number, end, new Release(number));
            return new Answer(201, "Seat " + number + " is held until " + end);
        }
    }

    /** Ends a hold, and returns whether the seat is free. */
    record Release(int number) implements Command<TicketShop, Boolean> {
        @Override
        public Boolean applyTo(TicketShop shop, CommandContext context) {
            Seat seat = shop.seats.get(number);
            if (seat == null || seat.ticket != null) {
                return false;
            }
            seat.buyer = null;
            return true;
        }
    }

    /** Raises the price of each free seat exactly once, in small transactions. */
    record RaisePrices(long cents) implements RowJob<TicketShop, Integer, Seat> {
        @Override
        public Map<Integer, Seat> rows(TicketShop shop) {
            return shop.seats;
        }

        @Override
        public void visit(TicketShop shop, Integer number, Seat seat, CommandContext context) {
            seat.cents += seat.buyer == null ? cents : 0;
        }
    }

    Answer freeSeats() {
        var free = seats.entrySet().stream().filter(row -> row.getValue().buyer == null);
        var lines = free.map(row -> row.getKey() + " " + row.getValue().cents);
        return new Answer(200, lines.collect(Collectors.joining("\n")));
    }

    Answer findTicket(String ticket) {
        Map.Entry<Integer, Seat> row = byTicket.get(ticket);
        return row == null ? new Answer(404, "This ticket does not exist") : new Answer(200, "Seat " + row.getKey());
    }

    static Replicated.Builder<TicketShop> builder() {
        return Replicated.transactional(TicketShop::new)
                .commands(Open.class, Take.class, Release.class, RaisePrices.class)
                .value(Email.class, Email::text, Email::new);
    }

    /** The HTTP interface of one member. */
    private record Api(Replicated<TicketShop> shop, ScheduledBackups backups) {
        void handle(HttpExchange request) throws IOException {
            try (request) {
                Answer answer = answer(request);
                byte[] body = (answer.text + "\n").getBytes(StandardCharsets.UTF_8);
                request.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
                request.sendResponseHeaders(answer.status, body.length);
                request.getResponseBody().write(body);
            }
        }

        Answer answer(HttpExchange request) {
            String[] path = request.getRequestURI().getPath().split("/", 3);
            try {
                return switch (request.getRequestMethod() + " /" + path[1] + (path.length > 2 ? "/*" : "")) {
                    case "PUT /seats" -> shop.execute(new Open()).join();
                    case "GET /seats" -> shop.read(TicketShop::freeSeats).join();
                    case "POST /holds/*" -> take(request, path[2], false);
                    case "POST /sales/*" -> take(request, path[2], true);
                    case "GET /tickets/*" -> ticket(checked("ticket", path[2], "[0-9a-f-]{36}"));
                    case "GET /metrics" -> metrics();
                    default -> new Answer(404, "Use GET /seats, POST /holds/N, POST /sales/N or GET /tickets/CODE");
                };
            } catch (IllegalArgumentException e) {
                return new Answer(400, String.valueOf(e.getMessage()));
            } catch (CompletionException e) {
                if (e.getCause() instanceof KeyReusedException) {
                    return new Answer(422, "You have used this key for another request. Use a new one");
                }
                System.err.println("A request has failed: " + e.getCause());
                if (e.getCause() instanceof RaftException failure) {
                    return failure.hadNoEffect()
                            ? new Answer(503, "The shop is unavailable. Repeat the request with the same key")
                            : new Answer(504, "The outcome is unknown. Repeat the request with the same key");
                }
                return new Answer(500, "The request has failed. The log of the shop has the cause");
            }
        }

        Answer take(HttpExchange request, String seat, boolean buy) {
            var headers = request.getRequestHeaders();
            int number = Integer.parseInt(checked("seat number", seat, "\\d{1,9}"));
            Email buyer = new Email(String.valueOf(headers.getFirst("Buyer")));
            String key = checked("header Idempotency-Key", headers.getFirst("Idempotency-Key"), "[!-~]{1,64}");
            // All callers share one set of keys, so the prefix limits a key to its buyer.
            return shop.execute(buyer.text + " " + key, new Take(number, buyer, buy))
                    .join();
        }

        Answer ticket(String code) {
            return shop.read(state -> state.findTicket(code)).join();
        }

        Answer metrics() {
            var stats = shop.stats();
            Instant lastBackup = backups.lastSuccess().orElse(Instant.EPOCH);
            List<String> lines = List.of(
                    "shop_leader " + (shop.node().status().raft().leads() ? 1 : 0),
                    "shop_state_bytes " + stats.bytes(),
                    "shop_state_max_bytes " + stats.maxBytes(),
                    "shop_overdue_commands " + stats.overdueCommands(),
                    "shop_last_backup_seconds " + lastBackup.getEpochSecond());
            return new Answer(200, String.join("\n", lines));
        }
    }

    private static String checked(String name, @Nullable String value, String pattern) {
        if (value == null || !value.matches(pattern)) {
            throw new IllegalArgumentException("The " + name + " is missing or invalid. It must match " + pattern);
        }
        return value;
    }

    public static void main(String[] args) throws Exception {
        if (args.length < 4 || args.length > 5) {
            throw new IllegalArgumentException("Pass these arguments: ADDRESS MEMBERS ADMIN HTTP_PORT [SECRET_FILE]");
        }
        Replicated.Builder<TicketShop> builder = builder()
                .members(MemberList.of(List.of(args[1].split(","))).self(args[0]))
                .directory(Path.of("shop-" + args[0].replace(':', '-')));
        if (args.length == 5) {
            builder.secret(Path.of(args[4])); // Without a secret, only loopback addresses are accepted.
        }
        try (var shop = builder.start();
                var admin = AdminServer.forNode(shop.node()).start(args[2]);
                var backups = ScheduledBackups.start(shop.node(), "shop-backups", Duration.ofHours(1), 48)) {
            // The shop trusts the header Buyer, so it listens on loopback, for a proxy that authenticates the buyers.
            var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(args[3]));
            HttpServer http = HttpServer.create(address, 1_024);
            http.createContext("/", new Api(shop, backups)::handle);
            http.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
            http.start();
            System.out.println("The shop listens on " + http.getAddress() + ", the admin port on " + admin.address());
            Thread.currentThread().join();
        }
    }
}
