# shellcheck shell=sh disable=SC2154
# Starts the JVM of the pleach command, both in a source tree and in an installation. The launcher
# that sources this file must set these variables:
#   java     the JVM
#   jar      the program
#   lib      the folder of its libraries
#   archive  the class data sharing archive of a node; need not exist
#   native   a folder with RocksDB's library; need not exist
# The launcher may also set client_archive, which replaces the archive for "pleach client".
# The container image has only a plain sh, and no other tools.

# Java decodes arguments and encodes file names in the encoding of the locale. Cron, systemd,
# containers and plain ssh set no locale, so non-ASCII characters would be lost.
charmap() { LC_ALL=${1:-${LC_ALL:-}} locale charmap 2>/dev/null || true; }
if [ "$(charmap)" != UTF-8 ]; then
  for name in C.UTF-8 en_US.UTF-8; do
    if [ "$(charmap "$name")" = UTF-8 ]; then
      export LC_ALL="$name"
      break
    fi
  done
fi

# Replaces this process with a JVM that gets the given arguments. On the boot class path, the signed
# BouncyCastle jar is not verified at each start, and its classes can be archived like all others.
exec_java() {
  for signed in "$lib"/bcprov-*.jar; do
    if [ -f "$signed" ]; then set -- -Xbootclasspath/a:"$signed" "$@"; fi
  done
  exec "$java" "$@"
}

# Writes the class data sharing archive for the classes that the first argument lists. A second
# argument replaces the default path. The archive gets its final name only when it is complete and
# on disk.
write_class_archive() {
  output=${2:-$archive}
  rm -f "$output" "$output.new" &&
    (exec_java -Xlog:disable -Xshare:dump -XX:SharedClassListFile="$1" \
      -XX:SharedArchiveFile="$output.new" -cp "$jar") >/dev/null 2>&1 &&
    { sync "$output.new" 2>/dev/null || true; } && mv -f "$output.new" "$output"
}

# Replaces this process with the pleach command, which gets the given arguments.
exec_pleach() {
  subcommand=${1:-}
  set -f
  # shellcheck disable=SC2086 # PLEACH_OPTS is a list of words
  set -- ${PLEACH_OPTS:-} -jar "$jar" "$@"
  set +f
  # Most processes are short-lived. A node that ingests 10,000 documents spends more time on
  # optimising its code than the optimised code saves. Only commands that compute for minutes use
  # the optimising compiler.
  case $subcommand in
    demo | import | replay | simulate | verify) ;;
    *)
      # Lets the heap grow with the live data, not with the machine's memory. The JVM rejects a
      # second collector and conflicting sizes, so the user's options take precedence over these
      # defaults, including options that may be in a file.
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
  if [ "$subcommand" = client ] && [ -f "${client_archive:-}" ]; then archive=$client_archive; fi
  # The JVM rejects the archive if a jar has changed since, and then does not use its default
  # archive either.
  if [ -f "$archive" ] && [ -z "$(find "$jar" "$lib" -newer "$archive" -print 2>/dev/null)" ]; then
    set -- -XX:SharedArchiveFile="$archive" '-Xlog:cds*=off' "$@"
  fi
  if [ -d "$native" ]; then
    set -- -Djava.library.path="$native${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}" "$@"
  fi
  # Without this limit, glibc retains freed memory for each thread.
  export MALLOC_ARENA_MAX="${MALLOC_ARENA_MAX:-2}"
  exec_java "$@"
}
