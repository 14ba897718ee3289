package io.jangada.bench.parts;

import io.jangada.api.GroupId;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.Message;
import io.jangada.core.model.Entry;
import io.jangada.transport.PeerFrames;
import java.io.IOException;
import java.util.List;
import java.util.stream.LongStream;
import org.openjdk.jmh.annotations.Benchmark;

/** Encodes and decodes an append message. */
public class CodecBenchmark extends PartBenchmark {
    private final GroupId group = new GroupId(1);
    private final List<Entry> entries = LongStream.rangeClosed(1, BATCH)
            .mapToObj(index -> Entry.command(index, 1, new byte[BYTES]))
            .toList();
    private final Message message = new AppendRequest(LEADER, FOLLOWER, 1, 0, 0, entries, 0);
    private final byte[] frame = PeerFrames.encode(group, message);

    @Benchmark
    public byte[] encode() {
        return PeerFrames.encode(group, message);
    }

    @Benchmark
    public Message decode() throws IOException {
        return PeerFrames.decode(LEADER, FOLLOWER, frame);
    }
}
