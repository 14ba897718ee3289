# shellcheck shell=bash
# The parts that the scripts 'arm' and 'windows' share. They run in the root of a built source tree.
. .ci/tools.bash
cache=${XDG_CACHE_HOME:-$HOME/.cache}/jangada
version=$(sed -n 's/^version=//p' server/cli/target/maven-archiver/pom.properties)
work=$(mktemp -d) server=''
unset "${!JANGADA_@}"
trap 'end_processes; rm -rf "$work" "$log"' EXIT

fail() {
    tail -n 40 "$log"
    echo "FAILED: $*"
    exit 1
} >&2

# Ends a script whose tool no registry has. .ci/release reports the reason, and continues.
skip() {
    echo "skipped: $*"
    exit 77
}

# Installs Debian packages, and fails if a command is still missing. The arguments have the form COMMAND=PACKAGE.
require_debian() {
    local pair
    install_debian "$@"
    for pair; do command -v "${pair%=*}" > /dev/null || fail "Cannot find ${pair%=*}. Install ${pair#*=}."; done
}

# Repeats a command until it succeeds, as long as the process 'server' runs.
eventually() {
    local end=$((SECONDS + 900))
    until "$@" > /dev/null 2>&1; do
        ((SECONDS < end)) && kill -0 "$server" 2> /dev/null || "$@" || fail "$*"
        sleep 1
    done
}

require_debian etcdctl=etcd-client curl=curl python3=python3

# The first of 30 free ports.
port=$(python3 -c 'import socket, sys
for base in range(int(sys.argv[1]), 30000, 30):
    try:
        sockets = [socket.create_server(("127.0.0.1", base + i)) for i in range(30)]
    except OSError:
        continue
    print(base)
    break' "${PORTS:-24000}")
client=http://127.0.0.1:$port
server_flags=(--listen-client-urls "$client" --listen-peer-urls "http://127.0.0.1:$((port + 1))"
    --election-timeout 5000 --snapshot-count 10)

ctl() { ETCDCTL_API=3 etcdctl --endpoints "$client" --dial-timeout 2m --command-timeout 2m "$@"; }

await_health() { eventually curl -fs -m 60 "$client/health"; }

put_keys() { for key in {10..32}; do ctl put "key$key" "$key" > /dev/null || fail "put key$key"; done; }

check_keys() {
    local values
    values=$(ctl get --prefix key --print-value-only) || fail "get the keys"
    [ "$values" = "$(seq 10 32)" ] || fail "expected the values 10 to 32, but got: ${values//$'\n'/ }"
}
