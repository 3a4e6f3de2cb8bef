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
 *   <li><b>Syncing with peers:</b> {@link Replicator}, {@link Direction}, {@link Admission}, {@link
 *       Quota}
 *   <li><b>Syncing with all peers in a topic:</b> {@link ReplicationPool}, {@link PoolOptions},
 *       {@link PoolListener}, {@link PoolStatus}, {@link PoolPeer}, {@link PoolCancelledException}
 *   <li><b>Syncing through remote storage:</b> {@link StorageSync}, {@link StorageStatus}, {@link
 *       StorageFinding}
 *   <li><b>Application messages:</b> {@link SealedBroadcaster}
 *   <li><b>Members and access control:</b> {@link MembersHandle}, {@link MemberRule}, {@link
 *       ReadAccess}, {@link NotAllowedException}
 *   <li><b>Erasure and history purging:</b> {@link Erasures}, {@link LostEdits}
 *   <li><b>Chunks of large data:</b> {@link Chunks}, {@link ChunkSet}, {@link ChunkSets}, {@link
 *       ChunkHold}, {@link RoomUsage}, {@link ChunkUnavailableException}
 *   <li><b>Status and diagnostics:</b> {@link ReplicaStatus}, {@link PeerStatus}, {@link
 *       ReplicaRoots}, {@link Problem}, {@link Offender}, {@link Conviction}, {@link
 *       DamagedDocument}
 *   <li><b>Export and import:</b> {@link Archives}, {@link StoreExport}, {@link StoreImport},
 *       {@link TransferProgress}
 *   <li><b>Tools for a store without a running replica:</b> {@link StoreCheck} and the deprecated
 *       {@code StoredProofs}
 * </ul>
 *
 * <h2>Implementation</h2>
 *
 * <p>The packages below {@code internal} are not part of the API. The main ones are:
 *
 * <ul>
 *   <li>{@code engine} connects the components, joins and leaves scopes, and serves reads.
 *   <li>{@code commit} signs, writes, merges and publishes blocks.
 *   <li>{@code ingest} validates the blocks that untrusted peers send.
 *   <li>{@code peers} accepts connections and runs their sync sessions.
 *   <li>{@code dial} dials peers by address, and {@code pool} connects to the peers of a topic.
 *   <li>{@code scheduling} runs the engine thread and shares its time among peers.
 *   <li>{@code erasure} removes documents and scopes from the store.
 *   <li>{@code purge} removes former values from the histories of documents.
 *   <li>{@code chunk} stores and transfers chunks, and {@code attachment} garbage-collects them.
 *   <li>{@code scope} presents the joined scopes to sync sessions.
 *   <li>{@code store} maintains the index rows of blocks and tracks corruption.
 *   <li>{@code event} defines the internal events, and the order in which components receive them.
 *   <li>{@code view} maintains the views, and {@code feed} the change feeds.
 *   <li>{@code archive} reads and writes archives.
 *   <li>{@code legacy} applies the history generations that earlier releases write.
 *   <li>{@code migration} upgrades stores of earlier formats.
 * </ul>
 */
package dev.pleach.replica;
