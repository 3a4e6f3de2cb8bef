/** Measures the cost of synchronization and compares the cost with budgets. */
package dev.pleach.simulator.internal.measurement;
