/**
 * Contains RE2/J, moved to another package and otherwise unchanged. The jar of RE2/J has no module
 * descriptor, so {@code jlink} refuses every program that depends on that jar. This module is not
 * part of Pleach's API.
 */
module dev.pleach.re2j {
  exports dev.pleach.re2j to
      dev.pleach.docdb;
}
