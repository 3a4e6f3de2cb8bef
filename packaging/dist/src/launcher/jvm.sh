# shellcheck shell=sh disable=SC2154
# Starts the JVM of the pleach command, both in a source tree and in an installation. The launcher
# that sources this file must set these variables:
#   java     the JVM
#   jar      the program
#   lib      the folder of its libraries
#   caches   the folder for the startup cache; need not exist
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

# Prints the option that puts the signed BouncyCastle jar on the boot class path. There the jar is
# not verified at each start, and its classes can be cached like all others.
boot_class_path() { printf %s -Xbootclasspath/a: "$lib"/bcprov-*.jar; }

# Sets "cache" to the folder of the startup cache for the present jars, and succeeds if that cache
# exists. JDK 25.0.3 runs the old classes of a cache after a jar has changed (JDK-8377932). The
# folder is therefore named after the paths and sizes of the jars, and no jar may have been written
# since. The check uses the time of the last status change, because tar and cp -p keep the other time.
find_cache() {
  [ -d "$caches" ] || return
  checksum=$(LC_ALL=C wc -c "$jar" "$lib"/*.jar | cksum) && cache=$caches/${checksum%% *} &&
    changed=$(find "$jar" "$lib" -cnewer "$cache/stamp") && [ -z "$changed" ]
} 2>/dev/null

# Replaces the startup cache. The training run does not get the user's environment, which may name
# data, nodes and passwords. Its folder gets the final name even after a failure, so that the next
# start does not train again.
write_cache() (
  umask 022
  new=$caches/new-$$
  rm -rf "$caches" && mkdir -p "$new" && touch "$new/stamp" || exit
  if find_cache; then exit; fi # Another process was faster.
  status=0
  env -i PATH="$PATH" LC_ALL="${LC_ALL:-${LC_CTYPE:-${LANG:-}}}" "$java" "$(boot_class_path)" \
    -XX:+UseCompactObjectHeaders -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$jar" \
    dev.pleach.node.internal.process.TrainingRun "$new" </dev/null >"$new/log" 2>&1 || status=$?
  rm -rf "$new/work" && mv "$new" "$cache" && exit $status
) 2>/dev/null

# Replaces this process with the pleach command, which gets the given arguments.
exec_pleach() {
  subcommand=${1:-}
  # The serial collector and a small heap let the heap grow with the live data, not with the
  # machine's memory. The JVM rejects a second collector, conflicting sizes and a second cache, so
  # the user's options take precedence, including options that may be in a file.
  collector=-XX:+UseSerialGC heap=-Xms32m aot=node.aot
  if [ "$subcommand" = client ]; then aot=client.aot; fi
  set -f
  for word in ${PLEACH_OPTS:-} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}; do
    case $word in
      *@* | *-XX:VMOptionsFile* | *-XX:Flags*) collector='' heap='' aot='' ;;
      *-XX:?Use*GC*) collector='' ;;
      *-Xm[nsx]* | *HeapSize* | *NewSize* | *RAM*) heap='' ;;
      *-Xshare* | *-XX:*Shared* | *-XX:*Archive* | *-XX:*ClassList* | *-XX:*AOT*) aot='' ;;
    esac
  done
  # shellcheck disable=SC2086 # PLEACH_OPTS is a list of words
  set -- ${PLEACH_OPTS:-} -jar "$jar" "$@"
  set +f
  # Most processes are short-lived. A node that ingests 10,000 documents spends more time on
  # optimising its code than the optimised code saves. Only commands that compute for minutes use
  # the optimising compiler.
  case $subcommand in
    demo | import | replay | simulate | verify) ;;
    *) set -- -XX:TieredStopAtLevel=1 ${collector:+"$collector"} ${heap:+"$heap"} "$@" ;;
  esac
  if find_cache; then
    # The JVM ignores a cache of another JDK, and would report that on the standard output.
    if [ -f "$cache/$aot" ]; then set -- -XX:AOTCache="$cache/$aot" '-Xlog:aot*=off,cds*=off' "$@"; fi
    if [ -d "$cache/native" ]; then
      set -- -Djava.library.path="$cache/native${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}" "$@"
    fi
  fi
  # Without this limit, glibc retains freed memory for each thread.
  export MALLOC_ARENA_MAX="${MALLOC_ARENA_MAX:-2}"
  exec "$java" "$(boot_class_path)" -XX:+UseCompactObjectHeaders "$@"
}
