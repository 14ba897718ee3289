package io.jangada.cli.bench;

/**
 * The watches of a measurement.
 *
 * @param watchers the number of watches of the key that is updated
 * @param idle the number of further watches, each of another key without changes
 * @param connections the number of connections, among which the calls are distributed
 * @param watchesPerStream the number of watches in each call
 */
public record WatchPlan(int watchers, int idle, int connections, int watchesPerStream) {}
