/**
 * Provides conflict-free replicated data types (CRDTs) whose ops are stored in a graph of blocks.
 * The classes form these groups:
 *
 * <ul>
 *   <li>Documents: {@link DocumentCrdt}, {@link DocumentState}, {@link DocumentSnapshot}.
 *   <li>Editing: {@link DocumentEditor} converts the edits of an application to ops. {@code
 *       BlockDraft} collects the ops of one block, and {@code Draft} is the state of the document
 *       after these ops.
 *   <li>Block content: {@link Payload}, {@link Op}, {@link OpKind}.
 *   <li>The event graph: {@link Events}, {@link EventGraph}.
 *   <li>Custom types: {@link DataType}, {@link Crdt}, {@link JoinCrdt}.
 * </ul>
 *
 * <p>Under {@code internal}, the package {@code container} merges maps, lists, texts and the other
 * types, {@code sequence} determines the order of the elements of lists and texts, {@code graph}
 * answers queries about the causal order of ops, and {@code payload} encodes and decodes bytes.
 */
package dev.pleach.crdt;
