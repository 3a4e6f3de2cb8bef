/** Generates the document histories and collections that the simulated cases synchronize. */
package dev.pleach.simulator.internal.workload;
