# Finds Java and prepares its options. The start scripts include this file.
# shellcheck shell=bash

fail() {
  printf 'jangada: %s\n' "$*" >&2
  exit 2
}

# Sets 'java', 'java_release', 'java_version' and the first 'options'. The argument is the folder of an included Java.
find_java() {
  local home
  if [ -x "${1:-}/bin/java" ] && [ -n "${1:-}" ]; then
    java=$1/bin/java
  elif [ -n "${JAVA_HOME:-}" ] && [ -x "$JAVA_HOME/bin/java" ]; then
    java=$JAVA_HOME/bin/java
  else
    java=$(command -v java) || fail "Cannot find Java. Install Java 25 or newer, or set JAVA_HOME."
  fi
  home=$(readlink -f "$java" 2>/dev/null) || home=$java
  home=${home%/*}/..
  # The file 'release' saves a start of Java. It is missing if 'java' only starts the real program, as on macOS.
  if [ -r "$home/release" ]; then
    java_release=$(<"$home/release")
  else
    java_release=$("$java" -version 2>&1) || fail "Cannot run $java: $java_release"
  fi
  [[ $java_release =~ (JAVA_VERSION=|version\ )\"([0-9]+) ]] && java_version=${BASH_REMATCH[2]} || java_version=0
  [ "$java_version" -ge 25 ] ||
    fail "$java is Java $java_version, but Jangada needs 25 or newer. Set JAVA_HOME to such a Java."
  options=(--enable-native-access=ALL-UNNAMED)
  read_user_options
  add_defaults --sun-misc-unsafe-memory-access=allow
}

# Without a locale, as in most containers, Java uses ASCII and would damage arguments, paths and output.
use_utf8() {
  local utf8
  case $(locale charmap 2>/dev/null || printf '%s' "${LC_ALL:-${LC_CTYPE:-${LANG:-C}}}") in
    ANSI_X3.4-1968 | US-ASCII | 646 | C | POSIX)
      for utf8 in C.UTF-8 en_US.UTF-8; do
        if [ "$(env LC_ALL="$utf8" locale charmap 2>/dev/null || printf UTF-8)" = UTF-8 ]; then
          export LC_ALL=$utf8
          break
        fi
      done
      ;;
  esac
}

# Sets 'chosen' to the options in the arguments, in the variables of Java, and in the files that these options name.
read_user_options() {
  local word words
  chosen=" ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} $* ${_JAVA_OPTIONS:-} "
  read -rd '' -a words <<<"$chosen" || true
  for word in ${words[@]+"${words[@]}"}; do
    case $word in
      @*) chosen+="$(sed 's/#.*//' "${word#@}" 2>/dev/null || true) " ;;
      -XX:VMOptionsFile=*) chosen+="$(cat "${word#*=}" 2>/dev/null || true) " ;;
    esac
  done
}

# Adds each of these options unless the user has chosen a value for it.
add_defaults() {
  local option name
  for option; do
    case $option in
      -Xmx*) name='-Xmx|MaxHeapSize=|M(ax|in)RAM' ;;
      -Xms*) name='-Xms|(Initial|Min)HeapSize=|InitialRAM|M(ax|in)RAM' ;;
      # Java rejects two garbage collectors.
      -XX:+Use*GC) name="[+]Use(Serial|G1|Parallel|Z|Shenandoah|Epsilon)GC|-${option#-XX:+}" ;;
      -XX:*) name=${option#-XX:} && name=${name#[+-]} && name="[:+-]${name%%=*}[=[:space:]]" ;;
      *) name=${option%%[:=]*} ;;
    esac
    [[ $chosen =~ $name ]] || options+=("$option")
  done
}

# Adds the options for a process that is busy for a long time.
tune_compiler() {
  # With less inlining, the optimizing compiler needs a third of the CPU time after a start.
  add_defaults -XX:FreqInlineSize=60 -XX:InlineSmallCode=600 -XX:MaxInlineLevel=6
  # By default, a method stays in slow code that collects profiles for its first 5,000 calls, and longer while the
  # compiler is busy. For a single client, that is most of the first minute.
  add_defaults -XX:Tier4InvocationThreshold=500 -XX:Tier4MinInvocationThreshold=250 -XX:Tier4CompileThreshold=3000
  add_defaults -XX:Tier3InvokeNotifyFreqLog=8 -XX:Tier4LoadFeedback=20
}

use_huge_pages() {
  if grep -qsF '[madvise]' /sys/kernel/mm/transparent_hugepage/enabled; then
    add_defaults -XX:+UseTransparentHugePages
    # The same for the buffers and caches of the store, which malloc provides. A later setting of the user wins.
    export GLIBC_TUNABLES=glibc.malloc.hugetlb=1${GLIBC_TUNABLES:+:$GLIBC_TUNABLES}
  fi
}
