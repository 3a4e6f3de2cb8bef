/** Tracks the lifetime of simulated processes, schedules their tasks and records traces. */
package dev.pleach.simulator.internal.runtime;
