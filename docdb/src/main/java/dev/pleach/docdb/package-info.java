/**
 * A replicated document database. Its classes stand in groups:
 *
 * <ul>
 *   <li>what programs call: {@link Pleach}, {@link Database}, {@link Collection}, {@link Document}
 *   <li>queries: {@link Filter}, {@code FilterParser}, {@code Condition}, {@link Sort}, {@code
 *       Find}, {@code Projection}
 *   <li>updates: {@link Update}; {@code UpdateParser}, whose table names all operators; {@code
 *       UpdateOperators}, {@code ListOperators} and {@code TreeOperators}, which do them through a
 *       {@code UpdateTarget}
 *   <li>objects of a program's classes: {@link TypedCollection}, {@link Mapping}, {@code
 *       ObjectWrites}, {@code ObjectType}, {@code ObjectReader}
 *   <li>writing and reading: {@code Writer}, {@code Query}, {@code CollectionScope}, {@code
 *       DocumentHistory}
 *   <li>live queries: {@link Watch}, {@code Watcher}, {@link ChangeEvent}
 *   <li>which collections there are: {@code Catalogue}, {@code Records}
 * </ul>
 *
 * <p>What needs none of these has a package below {@code internal}, promised to nobody:
 *
 * <ul>
 *   <li>{@code value}: types that JSON has not, the order of values, their JSON, paths to them
 *   <li>{@code text}: the patterns of {@code $regex}
 *   <li>{@code schema}: JSON Schema
 *   <li>{@code attachment}: how attachments lie in chunks, and their streams
 *   <li>{@code lane}: the engine's thread, and how others wait for it
 * </ul>
 */
package dev.pleach.docdb;
