/**
 * Provides the contract test suites for the ports. An implementor extends a suite, implements the
 * method that opens the adapter, and runs the suite with JUnit. Each test checks one sentence of a
 * rule in docs/spec/ports.md, and its failure message starts with the number of the rule and that
 * sentence.
 */
package dev.pleach.testkit.tck;
