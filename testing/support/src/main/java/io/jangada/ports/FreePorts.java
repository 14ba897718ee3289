package io.jangada.ports;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds free ports on the loopback address. */
public final class FreePorts {
    /** A UDP socket claims each port until the JVM ends, so that no other test, in any process, gets it too. */
    private static final List<DatagramSocket> CLAIMS = new ArrayList<>();

    private FreePorts() {}

    public static int next() {
        return takeRange(1);
    }

    /** Returns this many different ports. */
    public static List<Integer> take(int count) {
        return Stream.generate(FreePorts::next).limit(count).toList();
    }

    /** Returns this many different addresses as {@code host:port}. */
    public static List<String> addresses(int count) {
        return take(count).stream().map(port -> "127.0.0.1:" + port).toList();
    }

    /** Returns the first of this many consecutive ports, below those that the system gives to outgoing connections. */
    public static int takeRange(int count) {
        while (true) {
            int first = ThreadLocalRandom.current().nextInt(10_000, 32_768 - count);
            if (IntStream.range(first, first + count).allMatch(FreePorts::claim)) {
                return first;
            }
        }
    }

    private static synchronized boolean claim(int port) {
        try {
            CLAIMS.add(new DatagramSocket(port, InetAddress.getLoopbackAddress()));
            new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
            return true;
        } catch (BindException e) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
