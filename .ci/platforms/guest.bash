# shellcheck shell=bash
# A Debian guest under QEMU's software emulation, with one processor and no network.
# The scripts beside this file include it, put files into the folder $job, and call run_guest.

fail() { echo "FAILED: $*" >&2; exit 1; }

for tool in mmdebstrap qemu-system-x86_64 qemu-img nbdkit mke2fs; do
    command -v "$tool" > /dev/null \
        || fail "$tool is missing. Install mmdebstrap, qemu-system-x86, qemu-utils, nbdkit and e2fsprogs."
done
built=$PWD/deploy/target
[ -d "$built/jangada" ] || fail "$built has no archives. Run 'mvn package' first."

cache=${XDG_CACHE_HOME:-$HOME/.cache}/jangada
work=$(mktemp -d)
job=$work/job
processes=()
trap 'power_off; rm -rf "$work"' EXIT
mkdir -p "$cache" "$job"

power_off() {
    [ "${#processes[@]}" -eq 0 ] || { kill -9 "${processes[@]}"; wait "${processes[@]}"; } 2> /dev/null || true
    processes=()
}

build_image() {
    # Debian 13 has Java 25. Its kernel scans NVMe disks in parallel, which changes their names between boots.
    local sources packages=linux-image-cloud-amd64/bookworm,systemd-sysv,udev,dbus,zstd,e2fsprogs,xfsprogs,procps
    packages+=,iproute2,curl,python3,eatmydata,openjdk-25-jre-headless,etcd-client,podman,crun
    [ "$(id -u)" -eq 0 ] || fail "Only root can build the image of the guest. Run this as root."
    # shellcheck disable=SC2016
    mapfile -t sources < <(apt-get indextargets --format 'deb $(REPO_URI) trixie main' 'Label: Debian' | sort -u)
    [ "${#sources[@]}" -gt 0 ] || fail "apt knows no mirror of Debian. Run 'apt-get update' on Debian 12."
    sources+=("${sources[@]/trixie/bookworm}")
    rm -rf --one-file-system "$image/root"
    mmdebstrap --variant=apt --include="$packages" --dpkgopt=force-unsafe-io trixie "$image/root" "${sources[@]}" \
        > "$image/build.log" 2>&1 || fail "Cannot build the guest: $(tail "$image/build.log")"
    (
        cd "$image/root"
        echo guest > etc/hostname
        echo '127.0.0.1 localhost guest' > etc/hosts
        : > etc/resolv.conf
        : > etc/apt/sources.list
        rm -f etc/systemd/system/*.wants/{podman*,*.timer,e2scrub*}
        mkdir -p job
        printf '%s\n' '#!/bin/sh' '[ $$ != 1 ] || mount -t devtmpfs dev /dev' \
            'mount -r -t ext4 /dev/nvme0n2 /job && exec bash /job/start.guest' > start-job
        chmod +x start-job
        printf '%s\n' '[Service]' 'ExecStart=/start-job' > etc/systemd/system/job.service
        ln -sf ../job.service etc/systemd/system/multi-user.target.wants/
    )
    mke2fs -q -F -t ext4 -E lazy_itable_init=0 -d "$image/root" "$image/new.img" 8G > /dev/null
    mv "$image/new.img" "$image/root.img"
}

image=$cache/guest-$(declare -f build_image | cksum | cut -d ' ' -f 1)
mkdir -p "$image"
{ flock 9 && if [ ! -f "$image/root.img" ]; then build_image; fi; } 9> "$image/lock"

# Serves a disk that loses all writes since its last flush when its process is killed. Killing only QEMU would keep
# them, in the file cache of this machine.
start_disk() {
    rm -f "$1".{socket,pid}
    truncate -s 2G "$1"
    TMPDIR=$work nbdkit -f --exit-with-parent -U "$1.socket" -P "$1.pid" --filter=cache file "$1" cache=writeback \
        cache-min-block-size=4096 2> "$1.log" &
    processes+=($!)
    until [ -s "$1.pid" ]; do
        kill -0 $! || fail "nbdkit: $(cat "$1.log")"
        sleep 0.1
    done
}

power_on() {
    local drive number=0 drives=()
    # With fixed addresses (norandmaps), QEMU can reuse the code that it has translated.
    local kernel=("init=$1" root=/dev/nvme0n1 rootfstype=ext4 rootwait rw console=ttyS0 quiet panic=-1 no_timer_check
        tsc=reliable norandmaps mitigations=off cryptomgr.notests init_on_alloc=0 fsck.mode=skip
        transparent_hugepage=never systemd.mask={getty.target,systemd-{udev-trigger,logind}.service})
    cp "$work/output" "$work/earlier.img"
    truncate -s %4096 "$work/earlier.img"
    start_disk "$work/first"
    start_disk "$work/second"
    # The kernel has a built-in driver for NVMe, so it needs no initial RAM disk.
    for drive in "qcow2,cache=unsafe,file=$work/root.img" raw,file="$work"/{job,earlier}.img \
        raw,file=nbd:unix:"$work"/{first,second}.socket; do
        number=$((number + 1))
        drives+=(-drive "if=none,id=d$number,format=$drive" -device "nvme-ns,drive=d$number,shared=off")
    done
    # With -icount, the clock of a busy guest counts instructions, so the load of this machine causes no timeouts.
    qemu-system-x86_64 -accel tcg -icount shift=2 -cpu Westmere,+rdrand -m 2G -nodefaults -nic none -display none \
        -no-reboot -kernel "$image"/root/boot/vmlinuz-* -append "${kernel[*]}" -device nvme,serial=1 "${drives[@]}" \
        -serial "file:$work/console" -serial stdio > "$work/serial" < /dev/null &
    processes=($! "${processes[@]}")
}

# Runs a script as root after each boot until it exits, and prints its output. start.guest describes its environment.
# Usage: run_guest SCRIPT [INIT]. Without INIT, the guest starts no services.
run_guest() {
    local line last=@reboot end
    cp "$1" "$job/script"
    cp .ci/platforms/start.guest "$job"
    mke2fs -q -t ext4 -O ^has_journal -d "$job" "$work/job.img" 2G > /dev/null
    qemu-img create -q -f qcow2 -F raw -b "$image/root.img" "$work/root.img"
    mkfifo "$work/serial"
    echo > "$work/output"
    while [ "$last" = @reboot ] || [ "$last" = @cut ]; do
        last='' end=$((SECONDS + 3600))
        power_on "${2:-/start-job}"
        while ((SECONDS < end)) && IFS= read -r -t $((end - SECONDS + 1)) line; do
            printf '%s\n' "$line" >&3
            case $line in
                @reboot) last=$line ;;
                @cut | '@exit '*) last=$line && power_off ;;
                @* | '') ;;
                *) printf '%s\n' "$line" ;;
            esac
        done < "$work/serial" 3>> "$work/output"
        power_off
    done
    [ -n "$last" ] || fail "The guest has crashed or hangs. Its console: $(tail -n 20 "$work/console")"
    return "${last#@exit }"
}
