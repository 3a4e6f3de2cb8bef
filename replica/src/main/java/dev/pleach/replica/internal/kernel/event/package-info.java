/** Defines the internal events of a replica by subject, and dispatches them in a fixed order. */
package dev.pleach.replica.internal.kernel.event;
