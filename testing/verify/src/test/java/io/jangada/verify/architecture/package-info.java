/**
 * Tests of the architecture: allowed dependencies, order of packages, and size of classes. Planted violations show that
 * each ArchUnit rule works.
 */
@NullMarked
package io.jangada.verify.architecture;

import org.jspecify.annotations.NullMarked;
