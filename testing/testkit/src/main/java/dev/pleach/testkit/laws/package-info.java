/**
 * Provides abstract test classes for the laws that a replicated data type must satisfy. The author
 * of a type writes a three-line subclass, and jqwik runs the laws.
 */
package dev.pleach.testkit.laws;
