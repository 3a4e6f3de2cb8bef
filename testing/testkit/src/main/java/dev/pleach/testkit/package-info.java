/**
 * Provides contract test suites for ports, property tests for data types, jqwik generators, and
 * port wrappers that detect contract violations.
 */
package dev.pleach.testkit;
