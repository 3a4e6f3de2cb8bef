/**
 * The API of Pleach, a peer-to-peer document database with MongoDB-style queries and updates. Each
 * node reads and writes a local copy of the data, even while offline. Concurrent changes are merged
 * automatically when nodes sync.
 *
 * <p>Start with {@link Pleach}, which opens a node. A node has {@linkplain Database databases}, a
 * database has {@linkplain Collection collections}, and a collection has {@linkplain Document
 * documents}.
 *
 * <ul>
 *   <li>Queries: {@link Filter}, {@link Sort}, {@link Find}, {@link Aggregation}, {@link Index}
 *   <li>Writes: {@link Update}, {@link WriteModel}, {@link Transaction}, {@link UndoManager}
 *   <li>Java objects as documents: {@link TypedCollection}, {@link Mapping}
 *   <li>Change notifications: {@link Watch}, {@link ChangeEvent}, {@link ResultListener}
 *   <li>Large binary content: {@link Attachments}
 *   <li>Sharing: {@link Invite}, {@link Members}, {@link WriteRule}, {@link MessageTopic}
 * </ul>
 *
 * <p>The documentation of this package uses these terms:
 *
 * <ul>
 *   <li>A <em>commit</em> is an entry in the history of a document. It is stored as a block, and is
 *       identified by its content hash (CID).
 *   <li>Two changes are <em>concurrent</em> if neither author had received the other change.
 *   <li>A change is <em>durable</em> once it is persisted in the local store.
 *   <li>A <em>path</em> is a dotted field name, such as {@code address.city} or {@code items.0}.
 *   <li>A <em>public</em> database is accessible to anyone who knows its address. A
 *       <em>private</em> database is accessible only to its members.
 *   <li>The <em>engine thread</em> merges and syncs the data of a node, and must never be blocked.
 *       The <em>listener thread</em> calls the listeners of the application.
 * </ul>
 *
 * <p>The packages below {@code internal} contain the implementation, and are not part of the API.
 */
package dev.pleach.docdb;
