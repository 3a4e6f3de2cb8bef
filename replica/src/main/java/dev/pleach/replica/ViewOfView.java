package dev.pleach.replica;

/**
 * A {@link ViewFunction} whose rows follow from those of another view as well, as an index follows
 * from a table. If that view is open and has caught up, a new one is filled from its rows, and no
 * document is merged for it.
 */
public interface ViewOfView extends ViewFunction {
  /** Returns the name of a view of the same scope, in which each document has one row at most. */
  String source();

  /**
   * Gives the rows that {@link #derive} would give of the row's document; one without a row there
   * has none here. Called on the engine's lane.
   *
   * @return false, before any row is given, if the row does not say enough: the document is merged
   *     then, as it is if this throws
   */
  boolean deriveFrom(ViewRow source, Rows rows);
}
