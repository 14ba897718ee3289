/**
 * Tests of the labs: known mistakes of students are added to copies of our code, and the scenarios must detect them.
 */
@NullMarked
package io.jangada.labs.defects;

import org.jspecify.annotations.NullMarked;
