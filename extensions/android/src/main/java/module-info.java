import org.jspecify.annotations.NullMarked;

/** Adds SQLite's native libraries for Android, and R8 rules, to the artifact {@code pleach}. */
@NullMarked
module dev.pleach.android {
  requires static transitive org.jspecify;
  requires transitive dev.pleach;
}
