/** The rules by which instances find, bootstrap and heal their group, from reports that they exchange by address. */
@NullMarked
package io.jangada.node.bootstrap;

import org.jspecify.annotations.NullMarked;
