package io.jangada.testkit.net;

/** The direction of bytes on a proxied connection. The client is the side that opened it. */
public enum Direction {
    CLIENT_TO_SERVER,
    SERVER_TO_CLIENT
}
