package io.jangada.kv.auth;

/**
 * The record of a logout.
 *
 * @param user the {@linkplain User#number number} of the token's user
 * @param expiresAt a time at which the token has certainly expired, in seconds since 1970
 */
public record EndedToken(long user, long expiresAt) {}
