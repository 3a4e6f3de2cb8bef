import org.jspecify.annotations.NullMarked;

/** Imports and exports documents as CSV and JSON files. */
@NullMarked
module dev.pleach.files {
  requires static transitive org.jspecify;
  requires transitive dev.pleach.docdb;
  requires com.fasterxml.jackson.core;
  requires com.fasterxml.jackson.databind;
  requires com.fasterxml.jackson.dataformat.csv;

  exports dev.pleach.files;
}
