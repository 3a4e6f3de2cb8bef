import org.jspecify.annotations.NullMarked;

/** Delivers acknowledged messages between peers that are rarely online (2/MVDS). */
@NullMarked
module dev.pleach.mvds {
  requires static transitive org.jspecify;
  requires transitive dev.pleach.dag;
  requires transitive dev.pleach.port;
  requires org.slf4j;

  exports dev.pleach.mvds;
}
