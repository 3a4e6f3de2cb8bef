/**
 * Tests an application on simulated devices. Start with {@link dev.pleach.test.TestNetwork}; the
 * guide is docs/how-to/testing.md.
 */
@NullMarked
package dev.pleach.test;

import org.jspecify.annotations.NullMarked;
