/**
 * Merges ops into state. Each container type has a mutable {@code Container}, such as {@code
 * MapContainer}, which produces an immutable {@code Node} as its snapshot.
 */
package dev.pleach.crdt.internal.container;
