/** Provides virtual time for unit tests of code that uses a scheduler. */
package dev.pleach.testkit.time;
