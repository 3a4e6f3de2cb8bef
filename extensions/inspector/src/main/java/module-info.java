import org.jspecify.annotations.NullMarked;

/**
 * Serves a web page that shows the data of a running application. Start with {@link
 * dev.pleach.inspector.Inspector}.
 */
@NullMarked
@SuppressWarnings("module") // the node is compiled later
module dev.pleach.inspector {
  requires static transitive org.jspecify;
  requires transitive dev.pleach.docdb;
  requires dev.pleach.files;
  requires com.fasterxml.jackson.core;
  requires com.fasterxml.jackson.databind;
  requires com.google.common;
  requires jdk.httpserver;
  requires org.slf4j;

  exports dev.pleach.inspector;
  exports dev.pleach.inspector.internal.http to
      dev.pleach.node;
  exports dev.pleach.inspector.internal.text to
      dev.pleach.node;
}
