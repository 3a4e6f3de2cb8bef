/**
 * The replication engine, which stores documents, merges their changes and syncs them with peers.
 * Start with {@link Replica}.
 *
 * <p>All work of a replica runs on one serial executor, the <i>engine thread</i>. Results complete
 * and most listeners are called on the engine thread, so callbacks must not block. Documents belong
 * to <i>scopes</i>: a scope is a set of documents with the same readers, such as a collection. A
 * <i>private database</i>, called "closed" in method names, restricts its scopes to the members in
 * its member log.
 *
 * <h2>Public classes by topic</h2>
 *
 * <ul>
 *   <li><b>Opening a replica:</b> {@link Replica}, {@link ReplicaPorts}, {@link ReplicaOptions},
 *       {@link ReplicaClosedException}
 *   <li><b>Scopes:</b> {@link ScopeMembership}, {@link UnknownScopeException}
 *   <li><b>Editing documents:</b> {@link DocumentEdit}, {@link EditResult}, {@link DocumentHandle},
 *       {@link Transaction}
 *   <li><b>Observing changes:</b> {@link DocumentListener}, {@link DocumentChange}, {@link
 *       ChangeCause}, {@link Subscription}, {@link Changes}, {@link Position}
 *   <li><b>Materialized views:</b> {@link View}, {@link ViewFunction}, {@link ViewOfView}, {@link
 *       ViewRow}
 *   <li><b>Syncing with peers:</b> {@link Replicator}, {@link Direction}, {@link Admission}
 *   <li><b>Syncing with all peers in a topic:</b> {@link ReplicationPool}, {@link PoolOptions},
 *       {@link PoolListener}, {@link PoolStatus}, {@link PoolPeer}, {@link PoolCancelledException}
 *   <li><b>Syncing through remote storage:</b> {@link StorageSync}, {@link StorageStatus}, {@link
 *       StorageFinding}
 *   <li><b>Application messages:</b> {@link SealedBroadcaster}
 *   <li><b>Access control:</b> {@link CollectionRules}, {@link NotAllowedException}
 *   <li><b>Erasure:</b> {@link Erasures}, {@link LostEdits}
 *   <li><b>Attachments:</b> {@link ChunkSet}, {@link RoomUsage}, {@link ChunkUnavailableException}
 *   <li><b>Status and diagnostics:</b> {@link ReplicaStatus}, {@link PeerStatus}, {@link
 *       ReplicaRoots}, {@link Problem}, {@link Offender}, {@link Conviction}, {@link
 *       DamagedDocument}
 *   <li><b>Backups:</b> {@link TransferProgress}
 * </ul>
 *
 * <h2>Implementation</h2>
 *
 * <p>The package {@code internal} has the operations for the other modules of Pleach. Neither that
 * package nor its subpackages are part of the API. docs/ARCHITECTURE.md describes each subpackage.
 *
 * <ul>
 *   <li>{@code kernel} stores, commits, validates and syncs blocks.
 *   <li>{@code feature} has one package for each feature above the kernel, such as attachments or
 *       erasure.
 *   <li>{@code state} and {@code diagnosis} report whether the device is saved and complete.
 *   <li>{@code engine} creates and connects the components, and joins and leaves scopes.
 * </ul>
 *
 * @serial exclude
 */
package dev.pleach.replica;
