/**
 * The test harness of the core: real cores with simulated disks, snapshots, clocks and networks. The tests of the
 * protocol, the random runs and the text scenarios all use it.
 *
 * <p>The tests of the testkit compile a copy of this package for the explorer. So it has no tests.
 */
@NullMarked
package io.jangada.core.harness;

import org.jspecify.annotations.NullMarked;
