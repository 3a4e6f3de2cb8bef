/**
 * Provides wrappers for ports. Some wrappers throw {@link java.lang.AssertionError} when a caller
 * violates the contract of the port, and others inject failures at chosen points.
 */
package dev.pleach.testkit.asserting;
