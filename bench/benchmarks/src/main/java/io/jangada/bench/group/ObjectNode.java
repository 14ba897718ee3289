package io.jangada.bench.group;

import io.jangada.bench.measure.BenchedNode;
import io.jangada.bench.measure.FreePorts;
import io.jangada.bench.measure.Load;
import io.jangada.bench.measure.NodeProgram;
import io.jangada.cli.load.ClosedLoop;
import io.jangada.node.SnapshotPolicy;
import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.Replicated;
import io.jangada.objects.Table;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/** A member of a replicated bank. It uses only calls of the last release, so that it can measure that one too. */
final class ObjectNode implements BenchedNode {
    private static final int ROWS_PER_COMMAND = 1_000;

    static final class Bank {
        final Map<Long, Account> accounts = new Table<>();
        final Map<Long, String> documents = new Table<>();
    }

    static final class Account {
        long cents;
    }

    record Transfer(long from, long to, long cents) implements Command<Bank, Long> {
        static Transfer among(long rows) {
            ThreadLocalRandom random = ThreadLocalRandom.current();
            return new Transfer(random.nextLong(rows), random.nextLong(rows), random.nextLong(1, 10_000));
        }

        @Override
        public Long applyTo(Bank bank, CommandContext context) {
            Objects.requireNonNull(bank.accounts.get(from)).cents -= cents;
            return Objects.requireNonNull(bank.accounts.get(to)).cents += cents;
        }
    }

    /** Adds the accounts from {@code first} up to {@code end}, each with a document of this length unless it is 0. */
    record Fill(long first, long end, int characters) implements Command<Bank, Boolean> {
        @Override
        public Boolean applyTo(Bank bank, CommandContext context) {
            for (long key = first; key < end; key++) {
                bank.accounts.put(key, new Account());
                if (characters > 0) {
                    bank.documents.put(key, "x".repeat(characters));
                }
            }
            return true;
        }
    }

    private final Replicated<Bank> object;
    private final String clientAddress = "127.0.0.1:" + FreePorts.take(1).getFirst();
    private int rows;

    private ObjectNode(int self, Path folder, List<Integer> ports) throws IOException {
        Replicated.Builder<Bank> usual = Replicated.transactional(Bank::new);
        Replicated.Builder<Bank> builder = Boolean.getBoolean(JangadaNode.SECRET) ? usual : usual.insecure();
        if (Boolean.getBoolean(JangadaNode.LONG_LOG)) {
            builder.node(node -> node.snapshots(SnapshotPolicy.ON_REQUEST));
        }
        object = builder.commands(Transfer.class, Fill.class)
                .directory(folder)
                .options(options -> options.withMaxInFlight(ObjectCosts.CLIENTS))
                .node(node -> JangadaNode.withPeers(node.self(self, JangadaNode.address(ports, self)), self, ports))
                .serve(clientAddress)
                .start();
    }

    public static void main(String[] args) throws Exception {
        NodeProgram.run(args, ObjectNode::new);
    }

    @Override
    public boolean leads() {
        return object.node().status().raft().leads();
    }

    @Override
    public CompletableFuture<?> propose(byte[] command) {
        return object.execute(Transfer.among(rows));
    }

    @Override
    public CompletableFuture<?> read() {
        long key = ThreadLocalRandom.current().nextLong(rows);
        return object.read(bank -> Objects.requireNonNull(bank.accounts.get(key)).cents);
    }

    @Override
    public String state() {
        return object.read(bank -> bank.accounts.entrySet().stream()
                        .limit(ROWS_PER_COMMAND)
                        .mapToLong(row -> row.getKey() * row.getValue().cents)
                        .sum())
                .join()
                .toString();
    }

    @Override
    public String control(String request, String argument) throws InterruptedException {
        return switch (request) {
            case "fill" -> {
                String[] parts = argument.split(" ", -1);
                yield fill(Long.parseLong(parts[0]), Integer.parseInt(parts[1]));
            }
            case "rows" -> {
                rows = object.read(bank -> bank.accounts.size()).join();
                yield Integer.toString(rows);
            }
            case "address" -> clientAddress;
            case "reads" -> Load.of(argument).run(_ -> read()).toString();
            case "snapshot" -> duringSnapshot(Load.of(argument)).toString();
            default -> BenchedNode.super.control(request, argument);
        };
    }

    private String fill(long count, int characters) {
        for (long first = 0; first < count; first += ROWS_PER_COMMAND) {
            object.execute(new Fill(first, Math.min(count, first + ROWS_PER_COMMAND), characters))
                    .join();
        }
        return "filled";
    }

    /** Executes a load until this node has taken a snapshot. */
    private Load.Result duringSnapshot(Load load) throws InterruptedException {
        ClosedLoop loop = load.start(this::propose);
        object.node().takeSnapshot().join();
        return Load.Result.of(loop.stop());
    }

    @Override
    public void close() {
        object.close();
    }
}
