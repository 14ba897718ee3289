# shellcheck shell=bash
# The functions that .ci/run and .ci/release share: they install tools, run stages and print the summary.

step() { printf '\n== %s\n' "$*"; }

as_root() {
    if [ "$(id -u)" -eq 0 ]; then "$@"; elif command -v sudo > /dev/null; then sudo "$@"; else return 1; fi
}

# Installs each Debian package whose command is missing. The arguments have the form COMMAND=PACKAGE.
install_debian() {
    local pair package missing=()
    for pair; do
        package=${pair#*=}
        case $package in
            python3-*) /usr/bin/python3 -c "import ${pair%=*}" 2> /dev/null ;;
            *) command -v "${pair%=*}" > /dev/null ;;
        esac || missing+=("$package")
    done
    [ "${#missing[@]}" -gt 0 ] || return 0
    echo "installing: ${missing[*]}"
    as_root env DEBIAN_FRONTEND=noninteractive apt-get -qq update || echo "no package lists; trying with what is there"
    for package in "${missing[@]}"; do
        as_root env DEBIAN_FRONTEND=noninteractive apt-get -qq install -y --no-install-recommends "$package" > /dev/null \
            || echo "could not install $package: the tests that need it are skipped"
        # Debian starts the services that it installs, and etcd takes the port that ./jangada dev uses.
        if [[ $package =~ ^(etcd-server|prometheus|nginx-light)$ ]]; then
            as_root service "${package%-*}" stop > /dev/null 2>&1 || true
        fi
    done
}

# Puts a program that Debian lacks on the search path. The arguments are COMMAND, and PACKAGE and VERSION in conda-forge.
install_conda() {
    local folder=${XDG_CACHE_HOME:-$HOME/.cache}/jangada/$2-$3
    PATH=$PATH:$folder/bin
    command -v "$1" > /dev/null || micromamba create -q -y -p "$folder" -c conda-forge "$2=$3" \
        || echo "could not install $1, which needs micromamba: the tests that need it are skipped"
}

install_test_tools() {
    install_debian openssl=openssl etcd=etcd-server etcdctl=etcd-client \
        ip=iproute2 strace=strace etcd3=python3-etcd3 etcd3gw=python3-etcd3gw age=age zstd=zstd chromium=chromium
    install_conda minio minio-server 2025.01.20.14.49.07
    install_conda rclone rclone 1.73.3
    mvn -version || { echo "Cannot run Maven. Install JDK 25 and Maven 3.10."; exit 1; }
}

logs=$(mktemp -d)
log=$logs/stage
summary=()
trap 'print_summary; rm -rf "$logs"' EXIT

print_summary() {
    if [ -s "$logs/classes" ]; then
        step "the 20 slowest test classes"
        LC_ALL=C sort -rn "$logs/classes" | awk 'NR <= 20 { printf "%6d s  %s\n", $1, $2 }'
    fi
    step summary
    printf '%s\n' "${summary[@]}"
}

# Runs the command after the title, and adds its times and the totals of its Maven tests to the summary.
stage() {
    local title=$1 status=0 TIMEFORMAT='%0R %0U %0S' wall user system
    shift
    step "$title"
    # The report of 'time' goes to the file, and the errors of the command stay on standard error.
    { time "$@" 2>&3 | tee "$log" || status=$?; } 3>&2 2> "$logs/times"
    read -r wall user system < "$logs/times"
    sed -n 's/.*Tests run: .*Time elapsed: \([0-9.]*\) s.* -- in /\1 /p' "$log" >> "$logs/classes"
    # Only the total of a module ends with the number of skipped tests.
    summary+=("$title: $(awk -F '[:,]' '/Tests run: .*Skipped: [0-9]+$/ { run += $2; failed += $4 + $6; skipped += $8 }
        END { if (run) printf "%d tests, %d failed, %d skipped, ", run, failed, skipped }' "$log"
        )$wall s, $((user + system)) s of CPU time, exit code $status")
    return "$status"
}
