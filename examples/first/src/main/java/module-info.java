/**
 * Needed only for programs on the module path. Without this file, the program runs on the class
 * path.
 */
module first {
  requires dev.pleach;
  requires dev.pleach.inspector;
}
