# shellcheck shell=bash
# Finds or installs the programs that ./dev needs. None is compiled, and no toolchain is downloaded. Sourced by ./dev.

as_root() { if ((EUID == 0)); then "$@"; else sudo -n "$@"; fi; }

# Installs Debian packages when it may; else says the exact line and stops.
need_packages() {
    local missing=() package
    for package in "$@"; do
        dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null | grep -qx installed || missing+=("$package")
    done
    ((${#missing[@]})) || return 0
    command -v apt-get >/dev/null || stop "missing: ${missing[*]} (Debian packages); this is no Debian, install them by its own means"
    if ((EUID != 0)) && ! { command -v sudo && sudo -n true; } >/dev/null 2>&1; then
        stop "missing: ${missing[*]}. Run: sudo apt-get update && sudo apt-get install -y --no-install-recommends ${missing[*]}"
    fi
    say "installing ${missing[*]}"
    local install=(env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${missing[@]}")
    as_root "${install[@]}" >/dev/null 2>&1 || {
        as_root apt-get update -qq && as_root "${install[@]}" >/dev/null
    } || stop "could not install ${missing[*]}; see above"
}

# A command may be there without its Debian package: node by hand, say.
need_command() { command -v "$1" >/dev/null || need_packages "${@:2}"; }

need_cargo() {
    # shellcheck source=/dev/null
    command -v cargo >/dev/null || [[ ! -f "$HOME/.cargo/env" ]] || . "$HOME/.cargo/env"
    command -v cargo >/dev/null ||
        stop "missing: cargo. Run: curl --proto '=https' --tlsv1.2 -sSf https://sh.rustup.rs | sh -s -- -y, then open a new shell"
    need_command cc gcc libc6-dev
    need_command make make
    # For libopus.
    need_command cmake cmake
    # For connections to Kafka.
    pkg-config --exists openssl 2>/dev/null || need_packages pkg-config libssl-dev
}

# Of the sound packages, the second has the prompts, the first only the name `en` for their directory.
need_calls() { need_packages curl espeak-ng sip-tester asterisk-core-sounds-en asterisk-core-sounds-en-wav asterisk-moh-opsound-wav; }

# need_server PACKAGE UNIT PROGRAM. Tests start the server themselves. The package would also start one for the whole network.
need_server() {
    [[ ! -x $3 ]] || return 0
    need_packages "$1"
    [[ ! -d /run/systemd/system ]] || as_root systemctl disable --now "$2" >/dev/null 2>&1 || say "could not stop the system's $2"
}

debian_keys=/usr/share/keyrings/debian-archive-keyring.gpg
is_debian() { command -v apt-get >/dev/null && [[ -f $debian_keys ]]; }

# Debian 12 has no Asterisk. So that of Debian unstable is unpacked with all that it depends on, and runs on its own C
# library. Nothing is installed, and the machine's package lists stay as they are. TRUNKLINE_ASTERISK names its folder.
need_asterisk() {
    local dir apt package libraries mirror
    dir=$(realpath -m "$(target)")/asterisk
    export TRUNKLINE_ASTERISK=$dir
    # For the network namespace in which it runs.
    need_command ip iproute2
    [[ ! -x $dir/run ]] || return 0
    is_debian || stop "Asterisk comes from a Debian package; this is no Debian"
    say "fetching Asterisk from Debian unstable"
    mkdir -p "$dir"/apt/{lists,archives}/partial
    # shellcheck disable=SC2016 # The field is apt's.
    mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Origin: Debian' 'Label: Debian' | sed -n 1p)
    [[ -n $mirror ]] || stop "apt knows no Debian mirror; run: apt-get update"
    echo "deb [signed-by=$debian_keys] $mirror unstable main" >"$dir/apt/sources.list"
    : >"$dir/apt/status"
    apt=(apt-get -qq -o Dir::Etc::sourcelist="$dir/apt/sources.list" -o Dir::Etc::sourceparts=- -o Dir::State="$dir/apt"
        -o Dir::State::status="$dir/apt/status" -o Dir::Cache="$dir/apt")
    { "${apt[@]}" update && "${apt[@]}" install -y --no-install-recommends --download-only asterisk; } >/dev/null ||
        stop "could not fetch asterisk from Debian unstable; see above"
    for package in "$dir"/apt/archives/*.deb; do dpkg-deb -x "$package" "$dir"; done
    rm -r "$dir/apt"
    libraries=$(find "$dir/usr/lib" -name '*.so.*' -printf '%h\n' | sort -u | paste -sd:)
    printf '#!/bin/sh\nexec %q --library-path %q %q "$@"\n' \
        "$(find "$dir/usr/lib" -name 'ld-linux*' -type f -print -quit)" "$libraries" "$dir/usr/sbin/asterisk" >"$dir/run"
    chmod +x "$dir/run"
}

need_venv() { python3 -c 'import ensurepip' 2>/dev/null || need_packages python3-venv; }

# Debian has no package of cargo-deny, so it comes from the PATH or from conda-forge.
has_cargo_deny() {
    local place
    place=$(realpath -m "$(target)/cargo-deny")
    PATH=$PATH:$place/bin
    command -v cargo-deny >/dev/null && return 0
    command -v micromamba >/dev/null && rm -rf "$place" && micromamba create --quiet --yes --prefix "$place" --channel conda-forge cargo-deny
}

# Debian 12 has Node.js 18, so its package is of no use.
need_node() {
    local version=0
    ! command -v npm >/dev/null || version=$(node -p 'parseInt(process.versions.node)')
    ((version >= 26)) || stop "missing: Node.js 26 or newer, with npm; see https://nodejs.org/en/download"
}

need_buf() {
    need_node
    cmp -s proto/package-lock.json proto/node_modules/.installed ||
        (cd proto && npm ci --silent && cp package-lock.json node_modules/.installed) || stop "could not install buf (npm ci in proto/)"
}

# Fetches what the brokers need now, with words, rather than in the middle of a run.
need_kafka() { (. deploy/kafka-local/kafka.sh && kafka_java_ready && kafka_jars >/dev/null); }
