/**
 * Tests a state machine on real nodes in one JVM. Start with {@link io.jangada.testkit.cluster.TestCluster}.
 *
 * <p>The nodes use simulated disks and a network without ports, so a test can cut power and links at any time.
 */
@NullMarked
package io.jangada.testkit.cluster;

import org.jspecify.annotations.NullMarked;
