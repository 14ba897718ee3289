package io.jangada.cli;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The parameters and options that select a key or a range of keys, as in etcdctl. */
final class KeyOptions {
    @Parameters(index = "0", paramLabel = "KEY", description = "The key, or the first key of a range.")
    private ByteString key = ByteString.EMPTY;

    @Parameters(index = "1", paramLabel = "RANGE_END", arity = "0..1", description = "The end of the range, exclusive.")
    private @Nullable ByteString rangeEnd;

    @Mixin
    private RangeOptions range = new RangeOptions();

    /** Returns the first key. */
    ByteString begin() {
        return range.begin(key);
    }

    /** Returns the end of the range, exclusive, or an empty string for a single key. */
    ByteString end() {
        return range.end(key, rangeEnd);
    }
}
