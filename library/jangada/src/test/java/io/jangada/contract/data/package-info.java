/** Tests snapshots, conversions, restores and recoveries through the exported packages. */
@NullMarked
package io.jangada.contract.data;

import org.jspecify.annotations.NullMarked;
