# shellcheck shell=bash
# `./dev bench NAME`: builds and runs one benchmark. Sourced by ./dev, whose functions it uses.

# The program alone: to install the package would start its daemon.
need_etcd() {
    local dir
    command -v etcd >/dev/null && return
    dir=$(realpath -m "$(target)")/etcd
    if [[ ! -x $dir/usr/bin/etcd ]]; then
        command -v apt-get >/dev/null || stop "missing: etcd; this is no Debian, install it by its own means"
        say "fetching etcd"
        mkdir -p "$dir"
        (cd "$dir" && { apt-get download -qq etcd-server >/dev/null 2>&1 || { as_root apt-get update -qq && apt-get download -qq etcd-server; }; } &&
            dpkg-deb -x etcd-server_*.deb .) || stop "could not fetch etcd-server; see above"
    fi
    PATH=$dir/usr/bin:$PATH
}

# The program beside its libraries, not installed: its package would start a daemon.
need_rtpengine() {
    local dir libraries
    dir=$(realpath -m "$(target)")/rtpengine
    rtpengine=$dir/run
    [[ ! -x $rtpengine ]] || return 0
    command -v apt-get >/dev/null || stop "rtpengine comes from a Debian package; this is no Debian"
    say "fetching rtpengine"
    mkdir -p "$dir/packages/partial"
    as_root apt-get install -y -qq --no-install-recommends --download-only -o Dir::Cache::archives="$dir/packages" rtpengine-daemon >/dev/null ||
        stop "could not fetch rtpengine-daemon; see above"
    for package in "$dir"/packages/*.deb; do dpkg-deb -x "$package" "$dir"; done
    rm -r "$dir/packages"
    libraries=$(find "$dir/usr/lib" "$dir/lib" -name '*.so.*' -printf '%h\n' | sort -u | paste -sd:)
    printf '#!/bin/sh\nLD_LIBRARY_PATH=%q exec %q "$@"\n' "$libraries" "$dir/usr/bin/rtpengine" >"$rtpengine"
    chmod +x "$rtpengine"
}

need_ortools() {
    local dir
    dir=$(realpath -m "$(target)")/ortools
    python=$dir/bin/python
    need_venv
    [[ -x $python ]] || python3 -m venv "$dir"
    "$python" -m pip install --quiet --disable-pip-version-check --only-binary :all: ortools==9.15.6755 ||
        stop "could not install OR-Tools; see above"
}

# The last command of every bench is an `exec`, so its exit code is that of ./dev.
bench() {
    (($#)) || misused
    local name=$1 data=${TRUNKLINE_DATA:-../shared/data} brokers calls python release wrapper=() product=(-p trunkline)
    release=$(target)/release
    shift
    case $name in
    log)
        if [[ $* == '--log kafka' ]]; then
            brokers=$(./dev kafka up)
            set -- "$@" --brokers "$brokers"
        fi ;;
    call | assign | cells | pools | configuration)
        need_calls
        need_kafka
        # The broker is on the path of each call, so it runs as on a machine of its own: at normal priority and with its JIT compiler.
        export KAFKA_NICE=${KAFKA_NICE:-0} KAFKA_HEAP_OPTS=${KAFKA_HEAP_OPTS:--Xms1g -Xmx1g -Xmn800m}
        export KAFKA_JVM_PERFORMANCE_OPTS=${KAFKA_JVM_PERFORMANCE_OPTS:--XX:+UseSerialGC}
        # A dozen processes share the processors: with one worker each they wake each other half as often.
        export TOKIO_WORKER_THREADS=${TOKIO_WORKER_THREADS:-1} ;;
    asterisk)
        need_calls
        need_asterisk
        # Asterisk's DNS resolver binds every address, so the bench gets a network that has only loopback.
        wrapper=(unshare --map-root-user --net sh -c 'ip link set lo up && exec "$@"' -)
        "${wrapper[@]}" true || stop "could not make a network namespace for Asterisk; see above"
        set -- --root "$TRUNKLINE_ASTERISK" "$@" ;;
    backup) need_command rsync rsync ;;
    leads) need_command sqlite3 sqlite3 ;;
    raft | desks) need_etcd ;;
    start) need_kafka ;;
    rtp)
        need_rtpengine
        set -- --rtpengine "$rtpengine" "$@" ;;
    webrtc | campaign) need_calls ;;
    roster)
        need_ortools
        product=()
        set -- --data "$data/shift-scheduling" --python "$python" "$@" ;;
    pacing)
        calls=$data/outbound-calls/bank_marketing_calls.csv
        [[ ! -f $calls ]] || set -- "$@" --talk-times "$calls" ;;
    agents | bots | chat | floor | fold | rate | reports | routing | transcripts) ;;
    *) misused ;;
    esac
    need_cargo
    say "building for release"
    cargo build --locked --release "${product[@]}" -p trunkline-bench --features trunkline-bench/program
    # Each browser, visitor and call has sockets.
    ulimit -n "$(ulimit -Hn)"
    case $name in
    floor) exec services/gateway/web/check --bench "$release/trunkline" ;;
    routing) exec "$release/trunkline-bench-routing" "$@" ;;
    *) exec "${wrapper[@]}" "$release/trunkline-bench" --dir "$(target)/bench-$name" "$name" "$@" ;;
    esac
}
