package io.jangada.examples;

import io.jangada.Jangada;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Scanner;

/** A replicated counter. Arguments: the number of this node, then the addresses of all nodes. Type numbers to add. */
public final class Counter implements StateMachine<Long> {
    private long sum;

    @Override // Every node applies the same commands in the same order, so all sums are equal.
    public Long apply(long index, long term, byte[] command) {
        sum += ByteBuffer.wrap(command).getLong();
        return sum;
    }

    public static void main(String[] args) throws Exception {
        int self = Integer.parseInt(args[0]);
        Jangada<Long> builder = Jangada.builder(new Counter())
                .directory(Path.of("counter-" + self))
                .requestTimeout(Duration.ofMinutes(1)); // Time to start the other nodes.
        for (int id = 1; id < args.length; id++) {
            builder = id == self ? builder.self(id, args[id]) : builder.peer(id, args[id]);
        }
        try (RaftNode<Long> node = builder.start();
                Scanner in = new Scanner(System.in, StandardCharsets.UTF_8)) {
            while (in.hasNextLong()) {
                byte[] command = ByteBuffer.allocate(8).putLong(in.nextLong()).array();
                System.out.println(node.propose(command).get()); // Waits until a majority has stored the command.
            }
        }
    }
}
