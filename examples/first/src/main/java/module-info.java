/** Only for programs on the module path; without this file, all runs on the class path. */
module first {
  requires dev.pleach;
}
