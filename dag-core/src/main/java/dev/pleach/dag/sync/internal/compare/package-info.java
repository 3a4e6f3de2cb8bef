/** Determines which documents of a scope differ between two peers, by using lists and sketches. */
package dev.pleach.dag.sync.internal.compare;
