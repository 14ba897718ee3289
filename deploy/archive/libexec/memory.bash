# Divides the memory of a server. The launcher includes this file after java.bash. All sizes are in MiB.
# shellcheck shell=bash disable=SC2154

least_memory=256

# Prints a size such as 512m, 1.5g, 2Gi or 1000000 (bytes). Fails if the text is no size. A file from Windows adds a CR.
mebibytes() {
  [[ ${1%$'\r'} =~ ^([0-9]{1,18})((\.([0-9]{1,6}))?([kKmMgGtT])i?B?)?$ ]] || return 1
  local number=$((10#${BASH_REMATCH[1]})) digits=${BASH_REMATCH[4]}000000
  local millionths=$((10#${digits:0:6}))
  case ${BASH_REMATCH[5]} in
    '') echo $((number >> 20)) ;;
    [kK]) echo $((number >> 10)) ;;
    [mM]) echo "$number" ;;
    [gG]) echo $(((number << 10) + (millionths << 10) / 1000000)) ;;
    [tT]) echo $(((number << 20) + (millionths << 20) / 1000000)) ;;
  esac
}

# Prints the size in the user's last option that matches this pattern, or 0.
chosen_size() {
  local last=".*($1)([0-9]+[kKmMgGtT]?)"
  if [[ $chosen =~ $last ]]; then mebibytes "${BASH_REMATCH[2]}" || echo 0; else echo 0; fi
}

# Prints the memory limit of a container or a systemd unit, else half of the machine, which other programs share.
# The argument is the folder that contains 'proc' and 'sys'.
detect_memory() {
  local machine=0 limit name size controllers group top file
  if [ -r "$1/proc/meminfo" ]; then
    while read -r name size _; do
      [ "$name" != MemTotal: ] || { machine=$((size >> 10)) && break; }
    done <"$1/proc/meminfo"
  else
    machine=$(($(PATH=$PATH:/usr/sbin:/sbin sysctl -n hw.memsize 2>/dev/null || echo $((4 << 30))) >> 20))
  fi
  limit=$machine
  if [ -r "$1/proc/self/cgroup" ]; then
    while IFS=: read -r _ controllers group; do
      case ,$controllers, in
        ,,) top=$1/sys/fs/cgroup ;;
        *,memory,*) top=$1/sys/fs/cgroup/memory ;;
        *) continue ;;
      esac
      # The limits of all enclosing groups apply. In a container, the top folder can be the group itself.
      while :; do
        for file in "$top$group"/memory.{max,high,limit_in_bytes}; do
          if [ -r "$file" ] && read -r size <"$file" && [[ $size =~ ^[0-9]{1,18}$ ]] && ((size >> 20 < limit)); then
            limit=$((size >> 20))
          fi
        done
        [[ $group = */* ]] || break
        group=${group%/*}
      done
    done <"$1/proc/self/cgroup"
  fi
  echo $((limit < machine ? limit : machine / 2 < least_memory ? least_memory : machine / 2))
}

# Sets 'memory', and 'heap' and 'direct' as parts of it.
divide_memory() {
  local maximum initial
  if [ -z "${JANGADA_MEMORY:-}" ]; then
    memory=$(detect_memory '')
  elif ! memory=$(mebibytes "$JANGADA_MEMORY") || ((memory < least_memory)); then
    fail "Cannot use JANGADA_MEMORY=$JANGADA_MEMORY: it must be a size of at least ${least_memory}m, such as 4g."
  fi
  # Java needs 128 MiB for itself. The rest that is not heap is for direct memory, RocksDB and the collector.
  heap=$((memory < least_memory ? 64 : (memory - 128) / 2))
  # In a larger heap, references would need twice the space.
  heap=$((heap < 30720 ? heap : 30720))
  maximum=$(chosen_size '-Xmx|MaxHeapSize=')
  initial=$(chosen_size '-Xms|InitialHeapSize=|MinHeapSize=')
  # Java does not start if the initial heap exceeds the maximum.
  heap=$((initial >= heap ? initial + 1 : heap))
  # The budget for clients is nearly a third of the heap, but at most the direct memory.
  direct=$((maximum > heap ? maximum : heap))
  direct=$((direct < 512 ? direct / 2 : direct < 768 ? 256 : direct / 3))
  heap=$((maximum > 0 ? maximum : heap))
}

add_server_options() {
  divide_memory
  if ((memory < least_memory)); then
    printf 'jangada: The memory limit is %s MiB, but a server needs %s MiB. Raise the limit, or it may be killed.\n' \
      "$memory" "$least_memory" >&2
  fi
  add_defaults "-Xmx${heap}m" "-Xms$((heap < 48 ? heap : 48))m" "-XX:MaxDirectMemorySize=${direct}m"
  add_defaults -XX:+ExitOnOutOfMemoryError
  if ((heap < 128)); then
    # G1 and the optimizing compiler need too much memory of their own. Such a heap is collected quickly.
    add_defaults -XX:+UseSerialGC -XX:TieredStopAtLevel=1
  else
    # The serial collector stops a server for half a second with a million versions, which causes elections.
    add_defaults -XX:+UseG1GC -XX:MaxGCPauseMillis=50
    # Otherwise, new objects get most of the heap, and G1 enlarges it until collections take 1 % of the time.
    add_defaults -XX:MaxNewSize=64m -XX:GCTimeRatio=2
    # Otherwise, one pause cleans an eighth of the old objects, which takes half a second with ten million keys.
    add_defaults -XX:G1MixedGCCountTarget=40
    # G1 keeps its heap up to 60 % full. With the default of 45, it marks a growing store without a break.
    if ((java_version < 27)); then
      add_defaults -XX:InitiatingHeapOccupancyPercent=70
    elif [[ $chosen != *InitiatingHeapOccupancyPercent=* ]]; then
      # Java 27 has renamed the option, and warns of the old name.
      add_defaults -XX:G1IHOP=70
    fi
    # The server requests a collection after a burst, which must not stop it.
    add_defaults -XX:+ExplicitGCInvokesConcurrent
    tune_compiler
  fi
  # The malloc of glibc keeps the memory that RocksDB and the compiler have freed.
  if getconf GNU_LIBC_VERSION >/dev/null 2>&1; then add_defaults -XX:TrimNativeHeapInterval=3000; fi
  if ((memory < 1024)); then
    # Each thread and each arena of malloc keeps memory, and their numbers grow with the processors.
    (($(getconf _NPROCESSORS_ONLN 2>/dev/null || echo 0) <= 2)) || add_defaults -XX:ActiveProcessorCount=2
    export MALLOC_ARENA_MAX=${MALLOC_ARENA_MAX:-2}
  fi
}
