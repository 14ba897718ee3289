/**
 * Tests of the promises of the manual, with a class for each page. Later releases run them unchanged, so they use only
 * exported packages, and assert only what a page says.
 */
@NullMarked
package io.jangada.contract;

import org.jspecify.annotations.NullMarked;
