package dev.pleach.simulator;

import dev.pleach.dag.Digest;
import java.time.Duration;

/**
 * The outcome of a simulation in which no checker detected a violation.
 *
 * @param options the options of the simulation
 * @param traceHash a hash of every byte sent ({@link SimulatedNetwork#traceHash})
 * @param stateRoot the state root on which all peers converged
 * @param simulated the virtual time from start to end
 * @param settled the virtual time from the last fault until all peers converged
 * @param acknowledged the number of acknowledged items, all of which every peer stores
 * @param traffic the total traffic
 * @param faults all injected faults
 * @param duplicates the number of items that peers received although they already had them, counted
 *     since each peer last started
 * @param events the number of events that ran
 */
public record SimulationResult(
    SimulationOptions options,
    Digest traceHash,
    String stateRoot,
    Duration simulated,
    Duration settled,
    long acknowledged,
    Traffic traffic,
    Faults faults,
    long duplicates,
    long events) {}
