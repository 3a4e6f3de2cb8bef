/** Adds SQLite's native libraries for Android, and R8 rules, to the artifact {@code pleach}. */
module dev.pleach.android {
  requires transitive dev.pleach;
}
