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

# run_release PACKAGE ARGUMENT…
run_release() {
    say "building for release"
    cargo build --locked --release -p trunkline -p trunkline-loadtest -p "$1"
    exec "$(target)/release/$1" "${@:2}"
}

bench() {
    (($#)) || misused
    need_cargo
    local dir brokers
    dir=$(target)/bench-$1
    case $* in
    'log --log kafka')
        brokers=$(./dev kafka up)
        run_release trunkline-loadtest bench "$@" --brokers "$brokers" ;;
    call | assign | cells*)
        need_calls
        need_kafka
        # The broker is on the path of each call, so it runs as on a machine of its own: at normal priority and with its JIT compiler.
        export KAFKA_NICE=${KAFKA_NICE:-0} KAFKA_HEAP_OPTS=${KAFKA_HEAP_OPTS:--Xms1g -Xmx1g -Xmn800m}
        export KAFKA_JVM_PERFORMANCE_OPTS=${KAFKA_JVM_PERFORMANCE_OPTS:--XX:+UseSerialGC}
        # A dozen processes share the processors: with one worker each they wake each other half as often.
        export TOKIO_WORKER_THREADS=${TOKIO_WORKER_THREADS:-1}
        run_release trunkline-loadtest bench "$1" --dir "$dir" "${@:2}" ;;
    raft)
        need_etcd
        run_release trunkline-loadtest bench raft --dir "$dir" ;;
    esac
    case $1 in
    start)
        need_kafka
        run_release trunkline-loadtest bench start --dir "$dir" "${@:2}" ;;
    agents) run_release trunkline-loadtest bench agents --dir "$dir" "${@:2}" ;;
    rtp)
        need_rtpengine
        run_release trunkline-bench-rtp --rtpengine "$rtpengine" "${@:2}" ;;
    webrtc)
        need_calls
        # Each browser has a socket.
        ulimit -n "$(ulimit -Hn)"
        run_release trunkline-loadtest bench webrtc --dir "$dir" "${@:2}" ;;
    campaign)
        need_calls
        run_release trunkline-loadtest bench campaign --dir "$dir" "${@:2}" ;;
    chat)
        # Each visitor has a socket.
        ulimit -n "$(ulimit -Hn)"
        run_release trunkline-loadtest bench chat --dir "$dir" "${@:2}" ;;
    floor)
        say "building for release"
        cargo build --locked --release -p trunkline
        exec services/gateway/web/check --bench "$(target)/release/trunkline" ;;
    roster)
        exec cargo run --locked --release -p trunkline-bench-roster -- --data "${TRUNKLINE_DATA:-../shared/data}/shift-scheduling" "${@:2}" ;;
    pacing)
        local calls=${TRUNKLINE_DATA:-../shared/data}/outbound-calls/bank_marketing_calls.csv
        [[ ! -f $calls ]] || set -- "$@" --talk-times "$calls"
        exec cargo run --locked --release -p trunkline-bench-pacing -- "${@:2}" ;;
    transcripts) exec cargo run --locked --release -p trunkline-bench-transcripts -- "${@:2}" ;;
    routing) run_release trunkline-bench-routing "${@:2}" ;;
    reports | fold) run_release trunkline-bench-reports --dir "$dir" "$@" ;;
    rate) run_release trunkline-bench-rating --dir "$dir" "${@:2}" ;;
    *) run_release trunkline-loadtest bench "$@" ;;
    esac
}
