# shellcheck shell=sh disable=SC2154
# How the JVM of the pleach command is started, in a source tree and where it is installed. The
# launcher that reads this file has set:
#   java     the JVM
#   jar      the program
#   lib      the folder of its libraries
#   archive  the classes of a node as the JVM lays them out in memory; need not exist
#   native   a folder with RocksDB's library; need not exist
# The container image has a plain sh and no other tool.

# Java reads arguments and writes names of files in the encoding of the locale. Cron, systemd,
# containers and plain ssh have none, and letters would be lost.
charmap() { LC_ALL=${1:-${LC_ALL:-}} locale charmap 2>/dev/null || true; }
if [ "$(charmap)" != UTF-8 ]; then
  for name in C.UTF-8 en_US.UTF-8; do
    if [ "$(charmap "$name")" = UTF-8 ]; then
      export LC_ALL="$name"
      break
    fi
  done
fi

# Becomes a JVM with these arguments. On the boot class path the signed jar of BouncyCastle is not
# checked at each start, and its classes can be kept like the others.
exec_java() {
  for signed in "$lib"/bcprov-*.jar; do
    if [ -f "$signed" ]; then set -- -Xbootclasspath/a:"$signed" "$@"; fi
  done
  exec "$java" "$@"
}

# Writes the archive, of the classes that the given file lists. It gets its name when it is whole
# and on the disk.
keep_classes() {
  rm -f "$archive" "$archive.new" &&
    (exec_java -Xlog:disable -Xshare:dump -XX:SharedClassListFile="$1" \
      -XX:SharedArchiveFile="$archive.new" -cp "$jar") >/dev/null 2>&1 &&
    { sync "$archive.new" 2>/dev/null || true; } && mv -f "$archive.new" "$archive"
}

# Becomes the pleach command with these arguments.
exec_pleach() {
  subcommand=${1:-}
  set -f
  # shellcheck disable=SC2086 # PLEACH_OPTS is a list of words
  set -- ${PLEACH_OPTS:-} -jar "$jar" "$@"
  set +f
  # Most processes are young: a node that takes in 10,000 documents spends more time on optimising
  # its code than the optimised code saves. What computes for minutes gets the whole compiler.
  case $subcommand in
    demo | import | replay | simulate | verify) ;;
    *)
      # A heap that grows with what is kept, not with the machine. The JVM refuses a second collector
      # and sizes that disagree, so these give way to the user's, also to those that a file may hold.
      given="${PLEACH_OPTS:-} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}"
      collector=-XX:+UseSerialGC
      heap=-Xms32m
      set -f
      for word in $given; do
        case $word in
          *@* | *-XX:VMOptionsFile* | *-XX:Flags*) collector='' heap='' ;;
          *-XX:?Use*GC*) collector='' ;;
          *-Xm[nsx]* | *HeapSize* | *NewSize* | *RAM*) heap='' ;;
        esac
      done
      set +f
      set -- -XX:TieredStopAtLevel=1 ${collector:+"$collector"} ${heap:+"$heap"} "$@"
      ;;
  esac
  # The JVM refuses the classes of jars that have changed since, and does without its own then too.
  if [ -f "$archive" ] && [ -z "$(find "$jar" "$lib" -newer "$archive" -print 2>/dev/null)" ]; then
    set -- -XX:SharedArchiveFile="$archive" '-Xlog:cds*=off' "$@"
  fi
  if [ -d "$native" ]; then
    set -- -Djava.library.path="$native${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}" "$@"
  fi
  # glibc keeps freed memory for each thread otherwise.
  export MALLOC_ARENA_MAX="${MALLOC_ARENA_MAX:-2}"
  exec_java "$@"
}
