/** Tests groups that start from a backup. */
@NullMarked
package io.jangada.seeded;

import org.jspecify.annotations.NullMarked;
