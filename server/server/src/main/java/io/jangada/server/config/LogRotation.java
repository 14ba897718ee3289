package io.jangada.server.config;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import java.io.IOException;
import java.io.StringReader;
import java.util.Locale;

/**
 * The limits for the rotation of a log file.
 *
 * @param maxBytes the size at which the file becomes a backup
 * @param maxBackups the number of backups that are kept; 0 for all
 * @param maxDays the age at which backups are deleted; 0 for no limit
 * @param compress whether backups are compressed with gzip
 * @param localTime whether the names of backups contain the local time instead of UTC
 */
public record LogRotation(long maxBytes, int maxBackups, int maxDays, boolean compress, boolean localTime) {
    static final LogRotation DEFAULT = new LogRotation(100L << 20, 0, 0, false, false);

    /**
     * Parses the value of {@code log-rotation-config-json}. As in etcd, the case of the keys makes no difference.
     *
     * @throws IllegalArgumentException if the text is not a JSON object, or has an unknown key or a wrong value
     */
    static LogRotation parse(String json) {
        long mebibytes = 0;
        int backups = 0;
        int days = 0;
        boolean compress = false;
        boolean localTime = false;
        try (JsonReader in = new JsonReader(new StringReader(json))) {
            in.setStrictness(Strictness.STRICT);
            in.beginObject();
            while (in.hasNext()) {
                String key = in.nextName();
                // Etcd replaces the file name by that in log-outputs.
                if (in.peek() == JsonToken.NULL || key.equalsIgnoreCase("filename")) {
                    in.skipValue();
                    continue;
                }
                switch (key.toLowerCase(Locale.ROOT)) {
                    case "maxsize" -> mebibytes = count(in, key);
                    case "maxbackups" -> backups = count(in, key);
                    case "maxage" -> days = count(in, key);
                    case "compress" -> compress = isTrue(in, key);
                    case "localtime" -> localTime = isTrue(in, key);
                    default ->
                        throw new IllegalArgumentException("the key '" + key
                                + "' is unknown. Use maxsize, maxbackups, maxage, compress and localtime");
                }
            }
            in.endObject();
            if (in.peek() != JsonToken.END_DOCUMENT) {
                throw new IOException("text follows the object");
            }
        } catch (IOException | IllegalStateException e) {
            throw new IllegalArgumentException("it must be a JSON object, such as {\"maxsize\": 100}", e);
        }
        return new LogRotation(mebibytes == 0 ? DEFAULT.maxBytes : mebibytes << 20, backups, days, compress, localTime);
    }

    private static int count(JsonReader in, String key) throws IOException {
        String text = in.peek() == JsonToken.NUMBER ? in.nextString() : "";
        if (!text.matches("\\d{1,9}")) {
            throw new IllegalArgumentException(key + " must be a whole number from 0 to 999999999, without quotes");
        }
        return Integer.parseInt(text);
    }

    private static boolean isTrue(JsonReader in, String key) throws IOException {
        if (in.peek() != JsonToken.BOOLEAN) {
            throw new IllegalArgumentException(key + " must be true or false, without quotes");
        }
        return in.nextBoolean();
    }
}
