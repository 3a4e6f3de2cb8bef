/** Contains the store, the contents, the faults and the consistency checks of a simulated disk. */
package dev.pleach.simulator.internal.storage;
