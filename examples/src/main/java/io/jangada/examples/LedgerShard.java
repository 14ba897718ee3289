package io.jangada.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.rocksdb.RocksBatch;
import io.jangada.rocksdb.RocksLogic;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * The accounts after one name, up to and including another one, the <i>end</i>. For later names, a shard answers "moved
 * END". The key "" has the end. In a shard that has not been split, it is in the key "~", which follows all names.
 */
final class LedgerShard implements RocksLogic<String> {
    /** "split NAME freeze" makes NAME the end, and returns the keys after it. "split NAME drop" then deletes them. */
    @Override
    public String apply(byte[] command, RocksBatch data) {
        String[] words = new String(command, UTF_8).split(" ", 3);
        String end = Objects.requireNonNullElse(data.get(data.get("") == null ? "~" : ""), "~");
        if (!String.join(" ", words).matches("(?s)add .*|split .* (freeze|drop)")) {
            throw new IllegalArgumentException("Unknown command. Upgrade this host"); // A later version may execute it.
        } else if (!Ledger.isValid(words) || words[1].compareTo(end) > 0) {
            return Ledger.isValid(words) ? "moved " + end : Ledger.INVALID;
        } else if (words[0].equals("add")) {
            return Ledger.add(words[1], words[2], data);
        } else if (!words[1].equals(end) && data.get("") != null && data.get("~") != null) {
            return "refused: first repeat the split after " + end;
        } else if (!words[1].equals(end)) {
            data.put("~", end);
            data.put("", words[1]);
        } else if (words[2].equals("drop") && data.get("") != null) {
            data.scan(end + " ", Integer.MAX_VALUE).keySet().forEach(data::delete);
        }
        // If this shard has not been split, an earlier one has finished this split.
        Map<String, String> part = data.scan(words[1] + " ", data.get("") == null ? 0 : Integer.MAX_VALUE);
        return part.entrySet().stream().map(String::valueOf).collect(Collectors.joining("\n"));
    }
}
