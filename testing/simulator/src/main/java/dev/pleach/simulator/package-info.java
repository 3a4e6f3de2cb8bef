/**
 * Simulates an entire network deterministically in one thread from one seed. The package provides
 * virtual time, seeded randomness, a network and a disk with fault injection, and checkers that are
 * independent of the code under test.
 *
 * <p>The simulated code sees only the ports of {@code dev.pleach.port} and nothing else of this
 * package. Any engine can therefore be simulated through a {@link
 * dev.pleach.simulator.SimulatedEngine}.
 *
 * <p>The classes form four groups: the simulated environment ({@code Simulated*}, {@code Timeline},
 * {@code Trace}); cases that measure sync cost ({@code *Case}, {@code *Runs}, {@code
 * SyncMeasurement}); peers that lie, stall or flood ({@code Hostile*}, {@code Flood*}); and
 * checkers ({@code DiskChecker}, {@code WireMeter}).
 */
@NullMarked
package dev.pleach.simulator;

import org.jspecify.annotations.NullMarked;
