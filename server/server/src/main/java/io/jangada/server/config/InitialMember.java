package io.jangada.server.config;

/** One of the first members of a cluster, as configured. */
public record InitialMember(String name, HttpUrl peerUrl) {}
