# The class archives, from which servers and commands start faster. The launcher includes this file after java.bash.
# Java loads all classes of an archive at its start, so commands have a smaller one of their own.
# shellcheck shell=bash disable=SC2154

# With stored profiles, Java otherwise waits 100 or 250 times as long to optimize a method that the training hardly ran.
profile_options=(-XX:+UnlockDiagnosticVMOptions -XX:Tier0ProfileDelayFactor=1 -XX:Tier2ProfileDelayFactor=1)

# Sets 'archive', and the 'archive_options' with which Java uses it. It is valid for one Java and one build.
# The argument is 'server' or 'client'.
find_archive() {
  # An ahead-of-time cache has linked classes and profiles. It stays valid if the whole installation moves.
  archive=$(cksum <<<"$java_release")
  archive=${server_jar%/*}/classes-${archive%% *}
  if [ "$1" = server ]; then
    archive+=.aot archive_jar=$server_jar
  else
    archive+=.client.aot archive_jar=$jar
  fi
  archive_options=()
  # Java rejects an ahead-of-time cache together with another choice of the user.
  if has_archive && ! [[ $chosen =~ -Xshare|-XX:(AOT|Shared|ArchiveClasses|DumpLoaded) ]]; then
    # If the archive does not fit, for example because of other options, Java starts without it and without a warning.
    archive_options=("-XX:AOTCache=$archive" '-Xlog:cds*=off' '-Xlog:aot*=off')
    [ "$1" != server ] || archive_options+=("-Djangada.rocksdb.folder=$archive.lib" "${profile_options[@]}")
  fi
}

# Java crashes with an archive that is too short. In an unpacked installation, all files have the same time.
has_archive() {
  [ -r "$archive" ] && [ -r "$archive.size" ] && [ "$(wc -c <"$archive")" = "$(<"$archive.size")" ] &&
    ! [ "$archive_jar" -nt "$archive" ]
}

# Returns whether Java can start from the archive in the second argument. The first is 'server' or 'client'.
archive_fits() {
  local program=(-XX:+UseG1GC io.jangada.server.command.ServerMain)
  [ "$1" = server ] || program=(-XX:+UseSerialGC io.jangada.cli.Main get)
  [ -s "$2" ] && "$java" ${options[@]+"${options[@]}"} -Xmx512m -XX:AOTMode=on "-XX:AOTCache=$2" \
    -cp "$archive_jar" "${program[@]}" --version >/dev/null 2>&1
}

# Runs a cluster briefly, and unpacks the library of RocksDB.
train_server() {
  mkdir lib
  # Only the optimizing compiler causes profiles.
  tune_compiler
  # A Java that rejects these options gets no archive, and so still starts servers.
  options+=("${profile_options[@]}")
  # Useful profiles need a long run, which would delay each build of the source tree.
  [[ $server_jar != */java/jangada-server.jar ]] || options+=(-Djangada.training.updates=200)
  "$java" "${options[@]}" -Xmx512m -XX:+UseG1GC -Djangada.rocksdb.folder=lib \
    -cp "$archive_jar" io.jangada.server.command.TrainingRun data
}

# Runs the common commands against a temporary server.
train_client() {
  # The user and the certificates in these variables belong to another cluster.
  unset "${!JANGADA_@}"
  # With profiles, each start would compile methods that a short command hardly uses.
  options+=(-XX:-AOTRecordTraining)
  JANGADA_JAVA_OPTS='-XX:+UseSerialGC -XX:TieredStopAtLevel=1' \
    "$java" "${options[@]}" -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
    -cp "$archive_jar" io.jangada.cli.ClientTraining data
}

# Stores the classes that the training for 'server' or 'client' loads.
make_archive() {
  local work
  work=$(mktemp -d "$archive.XXXXXX") || return 0
  if (
    cd "$work"
    # Cached machine code crashes Java on a processor that lacks an instruction of this one. Images and archives move.
    options+=(-XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -XX:AOTCacheOutput=new)
    "train_$1"
  ) >"$archive.log" 2>&1 </dev/null && archive_fits "$1" "$work/new"; then
    wc -c <"$work/new" >"$work/size"
    chmod -R a+rX,go-w "$work"/*
    rm -rf "$archive.lib"
    [ ! -d "$work/lib" ] || mv -f "$work/lib" "$archive.lib"
    mv -f "$work/size" "$archive.size"
    mv -f "$work/new" "$archive"
  fi
  rm -rf "$work"
}

# Creates the archive for 'server' or 'client', unless it exists and fits.
update_archive() {
  find_archive "$1"
  # The jars of another version can be older than the archive.
  if ! { has_archive && archive_fits "$1" "$archive"; }; then
    [ -w "${archive%/*}" ] || fail "Cannot create the class archive: ${archive%/*} is read-only. Run this as its owner."
    rm -f "$archive"
    make_archive "$1"
  fi
  # The failed build of an image keeps no files, so the message includes the log.
  [ -s "$archive" ] || fail "Cannot create the class archive $archive. Java has printed:"$'\n'"$(cat "$archive.log")"
}

class_archive() {
  if [ $# -gt 0 ]; then
    printf '%s\n' 'Usage: jangada class-archive' \
      'Creates the archive of classes from which servers start faster, and prints its path.'
    [ "$1" = --help ] || [ "$1" = -h ] || fail "class-archive takes no arguments, but got '$1'."
    return
  fi
  unset NOTIFY_SOCKET JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
  if [ -w "${archive%/*}" ] && command -v flock >/dev/null; then
    exec 8>"$archive.lock"
    flock 8
  fi
  # Both trainings run at the same time. If both fail, the cause is printed once.
  local server problem failed=
  update_archive server &
  server=$!
  problem=$(update_archive client 2>&1) || failed=yes
  wait "$server" || exit
  [ -z "$failed" ] || fail "${problem#jangada: }"
  printf '%s\n' "$archive"
}
