/**
 * A replicated document database. Start with {@link Pleach}, {@link Database}, {@link Collection}
 * and {@link Document}.
 *
 * <ul>
 *   <li>Queries: {@link Filter}, {@link Sort}, {@link Find}, {@link Aggregation}, {@link Index}
 *   <li>Writes: {@link Update}, {@link WriteModel}, {@link Transaction}, {@link UndoManager}
 *   <li>Java objects as documents: {@link TypedCollection}, {@link Mapping}
 *   <li>Change notifications: {@link Watch}, {@link ChangeEvent}, {@link ResultListener}
 *   <li>Sharing: {@link Invite}, {@link Members}, {@link WriteRule}, {@link MessageTopic}
 * </ul>
 *
 * <p>The packages below {@code internal} contain the implementation, and are not part of the API.
 */
package dev.pleach.docdb;
