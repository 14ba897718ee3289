/**
 * Runs the text scenarios of {@code src/test/resources/scenarios}: several real cores, their disks, clocks and network,
 * driven by commands in a file.
 *
 * <p>The tests of the testkit compile a copy of this package for the explorer. So it has no tests.
 */
@NullMarked
package io.jangada.core.scenario;

import org.jspecify.annotations.NullMarked;
