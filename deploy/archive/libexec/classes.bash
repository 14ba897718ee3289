# The class archive, from which a server starts faster. The launcher includes this file after java.bash.
# shellcheck shell=bash disable=SC2154

# Sets 'archive', and the 'archive_options' with which a server uses it. It is valid for one Java and one build.
find_archive() {
  # An ahead-of-time cache has linked classes and profiles. It stays valid if the whole installation moves.
  archive=$(cksum <<<"$java_release")
  archive=${server_jar%/*}/classes-${archive%% *}.aot
  archive_options=()
  # Java rejects an ahead-of-time cache together with another choice of the user.
  if has_archive && ! [[ $chosen =~ -Xshare|-XX:(AOT|Shared|ArchiveClasses|DumpLoaded) ]]; then
    # If the archive does not fit, for example because of other options, Java starts without it and without a warning.
    archive_options=("-XX:AOTCache=$archive" '-Xlog:cds*=off' '-Xlog:aot*=off' "-Djangada.rocksdb.folder=$archive.lib")
  fi
}

# Java crashes with an archive that is too short. In an unpacked installation, all files have the same time.
has_archive() {
  [ -r "$archive" ] && [ -r "$archive.size" ] && [ "$(wc -c <"$archive")" = "$(cat "$archive.size")" ] &&
    ! [ "$server_jar" -nt "$archive" ]
}

# Returns whether a server can start from this archive.
archive_fits() {
  [ -s "$1" ] && "$java" ${options[@]+"${options[@]}"} -Xmx512m -XX:+UseG1GC -XX:AOTMode=on "-XX:AOTCache=$1" \
    -cp "$server_jar" io.jangada.server.command.ServerMain --version >/dev/null 2>&1
}

# Runs a cluster briefly, and stores the classes that it has loaded, and the unpacked library of RocksDB.
make_archive() {
  local work
  work=$(mktemp -d "$archive.XXXXXX") || return 0
  if (
    cd "$work"
    mkdir lib
    # Only the optimizing compiler causes profiles.
    tune_compiler
    # Useful profiles need a long run, which would delay each build of the source tree.
    [[ $server_jar != */java/jangada-server.jar ]] || options+=(-Djangada.training.updates=200)
    # Cached machine code crashes Java on a processor that lacks an instruction of this one. Images and archives move.
    options+=(-XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching)
    "$java" "${options[@]}" -Xmx512m -XX:+UseG1GC -XX:AOTCacheOutput=new -Djangada.rocksdb.folder=lib \
      -cp "$server_jar" io.jangada.server.command.TrainingRun data
  ) >"$archive.log" 2>&1 </dev/null && archive_fits "$work/new"; then
    wc -c <"$work/new" >"$work/size"
    chmod -R a+rX,go-w "$work"/{new,size,lib}
    rm -rf "$archive.lib"
    mv -f "$work/lib" "$archive.lib"
    mv -f "$work/size" "$archive.size"
    mv -f "$work/new" "$archive"
  fi
  rm -rf "$work"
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
  # The jars of another version can be older than the archive.
  if ! { has_archive && archive_fits "$archive"; }; then
    [ -w "${archive%/*}" ] || fail "Cannot create the class archive: ${archive%/*} is read-only. Run this as its owner."
    rm -f "$archive"
    make_archive
  fi
  # The failed build of an image keeps no files, so the message includes the log.
  [ -s "$archive" ] || fail "Cannot create the class archive $archive. Java has printed:"$'\n'"$(cat "$archive.log")"
  printf '%s\n' "$archive"
}
