/**
 * Implements sketches of sets of short items, from which the difference of two sets can be decoded.
 * A sketch is a rateless invertible Bloom lookup table (Yang, Gilad, Alizadeh: "Practical Rateless
 * Set Reconciliation", SIGCOMM 2024).
 *
 * <p>A set has an infinite sequence of coded symbols, and any prefix of that sequence is a {@link
 * dev.pleach.dag.sketch.internal.Sketch}. Subtracting two prefixes with the same length and key
 * leaves exactly the symmetric difference of the sets. {@link
 * dev.pleach.dag.sketch.internal.SketchDecoder} can decode the difference as soon as the prefix has
 * about 1.4 symbols per differing item, regardless of the size of the sets.
 */
package dev.pleach.dag.sketch.internal;
