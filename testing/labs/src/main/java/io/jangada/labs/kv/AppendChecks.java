package io.jangada.labs.kv;

import io.jangada.labs.LabFailure;

/** Builds and checks the texts that clients append. */
final class AppendChecks {
    private AppendChecks() {}

    /** Returns a text for a client to append. The texts of a client are numbered from 0. */
    static String piece(int client, int number) {
        return "x " + client + " " + number + " y";
    }

    /**
     * Checks that the first {@code count} texts of this client are in {@code text}, once each and in order. Other texts
     * may be between them.
     */
    static void check(String text, int client, int count) {
        int last = -1;
        for (int number = 0; number < count; number++) {
            String piece = piece(client, number);
            int at = text.indexOf(piece);
            if (at < 0) {
                throw new LabFailure("\"" + piece + "\" is missing in \"" + text + "\"");
            }
            if (text.lastIndexOf(piece) != at) {
                throw new LabFailure("\"" + piece + "\" is there twice in \"" + text + "\"");
            }
            if (at <= last) {
                throw new LabFailure("\"" + piece + "\" is in the wrong place in \"" + text + "\"");
            }
            last = at;
        }
    }
}
