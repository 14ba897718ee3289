/** The Raft interface of the MIT labs, with their network and clock, implemented by the production node. */
@NullMarked
package io.jangada.testkit.lab;

import org.jspecify.annotations.NullMarked;
