package io.jangada.server.config;

/** The rule for the names of members. */
public final class MemberName {
    /** The rule, for messages. */
    public static final String RULE = "1 to 255 letters, digits, '.', '_' or '-'";

    private MemberName() {}

    /** Returns whether a member can have this name. Every DNS name is valid. */
    public static boolean isValid(String name) {
        return name.matches("[A-Za-z0-9._-]{1,255}");
    }
}
