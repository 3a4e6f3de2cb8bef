/**
 * Converts the stores of formats 1 to 7 to the current format (docs/spec/store-format.md#formats).
 *
 * <p>Only this package knows the former layouts of rows. The rest of the engine does not depend on
 * this package, and reports a row in a former layout as corrupt.
 */
package dev.pleach.replica.internal.upgrade;
