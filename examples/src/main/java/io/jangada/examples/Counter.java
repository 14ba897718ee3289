package io.jangada.examples;

import io.jangada.Jangada;
import io.jangada.MemberList;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Scanner;

/** A replicated counter. Arguments: this node's address, then all addresses with commas. Type numbers to add. */
public final class Counter implements StateMachine<Long> {
    private long sum;

    @Override // Every node applies the same commands in the same order, so all sums are equal.
    public Long apply(long index, long term, byte[] command) {
        sum += ByteBuffer.wrap(command).getLong();
        return sum;
    }

    public static void main(String[] args) throws Exception {
        String name = args[0].replace(':', '-');
        Jangada<Long> builder = Jangada.builder(new Counter())
                .members(MemberList.of(List.of(args[1].split(","))).self(args[0]))
                .directory(Path.of("counter-" + name))
                .requestTimeout(Duration.ofMinutes(1)); // Time to start the other nodes.
        try (RaftNode<Long> node = builder.start();
                Scanner in = new Scanner(System.in, StandardCharsets.UTF_8)) {
            while (in.hasNextLong()) {
                byte[] command = ByteBuffer.allocate(8).putLong(in.nextLong()).array();
                System.out.println(node.propose(command).get()); // Waits until a majority has stored the command.
            }
        }
    }
}
