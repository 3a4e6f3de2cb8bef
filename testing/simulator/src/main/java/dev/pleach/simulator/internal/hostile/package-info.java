/** Sends invalid or excessive traffic to simulated peers. */
package dev.pleach.simulator.internal.hostile;
