# shellcheck shell=bash
# `./dev test [--extended | --long [--small]] [STEP…]`: runs the steps and ends with a table. Sourced by ./dev, whose functions it uses.

all_steps=(format build scripts dependencies tests schemas portal chart browser bot smoke chaos package install)
chosen=()
# The one package whose Rust tests run; empty for all.
package=
# Each check belongs to one of the lengths short, extended and long. No pause, date or chance can fail a short one.
# These are the lengths that run.
lengths=short
# Rows of the table, reasons of skipped tests, names of failed ones, and the sums of the last line.
rows=() skips=() failures=() passed=0 failed=0 skipped=0
row_format='%-16s %7s %7s %8s %8s %10s  %s'
# The folder with each step's output, and its exit code, seconds and processor time.
results=

runs() { [[ " $lengths " == *" $1 "* ]]; }
# --long --small runs only what --long adds.
small() { [[ $lengths == long ]]; }

# wanted STEP LENGTH…: whether the step is named, or no step is named and one of its lengths runs.
wanted() {
    if ((${#chosen[@]} > 0)); then
        [[ " ${chosen[*]} " == *" $1 "* ]] && return 0
        return 1
    fi
    local length
    for length in "${@:2}"; do
        ! runs "$length" || return 0
    done
    return 1
}

# A subshell, so that the processor time is the step's own.
timed() (
    name=$1 began=$SECONDS code=0
    shift
    "$@" || code=$?
    read -ra stat <"/proc/$BASHPID/stat"
    echo "$code $((SECONDS - began)) $(((stat[15] + stat[16]) / $(getconf CLK_TCK)))" >"$results/$name.result"
)

# step NAME COUNTER COMMAND…
step() {
    printf '\n== %s\n' "$1"
    timed "$1" "${@:3}" 2>&1 | tee "$results/$1"
    count "$1" "$2"
}

# Runs a step that mostly waits beside others; `collect` shows its output and counts it.
beside() { timed "$@" >"$results/$1" 2>&1; }
collect() {
    printf '\n== %s\n' "$1"
    cat "$results/$1"
    count "$1" "$2"
}

count() {
    local good bad left code seconds processor verdict=ok repeats
    read -r good bad left < <("$2" "$results/$1")
    read -r code seconds processor <"$results/$1.result"
    ((code == 0)) || verdict=FAILED
    # A step that fails without naming a test is one failure.
    if ((code != 0 && bad == 0)); then
        bad=1
        [[ $2 != one_test ]] || good=0
    fi
    ((bad == 0)) || mapfile -t -O "${#failures[@]}" failures < <(failed_tests "$1")
    repeats=$(sed -n 's/^{"chaos":.*"repeats":\([0-9]*\).*/\1/p' "$results/$1")
    ((${repeats:-0} == 0)) || verdict+=", $repeats repeated"
    add_row "$1" "$good" "$bad" "$left" "$seconds" "$processor" "$verdict"
}

# Prints "STEP: TEST" for each test that nextest, cargo, vitest, Playwright, the smoke run or a chaos round reports as failed, or else the step.
failed_tests() {
    awk -v step="$1" 'function name(test) { if (!seen[test]++) print step ": " test; found = 1 }
        /^ *(FAIL( \+ LEAK)?|TIMEOUT|ABORT|SIG[A-Z]+) +\[/ { name($NF) }
        /^test [^ ]+ \.\.\. FAILED$/ { name($2) }
        /^ *FAIL +src\// { sub(/^ *FAIL +/, ""); name($0) }
        /^ +[0-9]+\) \[[a-z]+\] / { sub(/^ +[0-9]+\) /, ""); sub(/( |─)+$/, ""); name($0) }
        /^smoke: .* failed: expected/ { sub(/^smoke: /, ""); sub(/ failed: expected.*/, ""); name($0) }
        step != "browser" && /^[a-z-]+ +[0-9]+ +[0-9]+ .* FAILED/ { name($1) }
        END { if (!found) print step }' "$results/$1"
}

add_row() {
    passed=$((passed + $2)) failed=$((failed + $3)) skipped=$((skipped + $4))
    # shellcheck disable=SC2059 # The head of the table has the same format.
    rows+=("$(printf "$row_format" "$@")")
}

skip_step() {
    add_row "$1" 0 0 1 - - skipped
    skips+=("$1: $2")
}

# Counters: each prints how many tests of a step's output passed, failed and were skipped. Linters have no tests.
no_tests() { echo 0 0 0; }
one_test() { echo 1 0 0; }
rust_tests() {
    # Nextest's summary comes last and replaces the results that it quotes from failed tests.
    awk -v skipped="$rust_skipped" '/^test result:/ { good += $4; bad += $6 }
        $1 == "Summary" { sub(/.*\] */, ""); good = $4; bad = $1 - $4 }
        END { print good + 0, bad + 0, skipped }' "$1"
}
closing_line() { awk '/^[0-9]+ passed, [0-9]+ failed$/ { good = $1; bad = $3 } END { print good + 0, bad + 0, 0 }' "$1"; }
playwright_tests() {
    awk '$1 ~ /^[0-9]+$/ { sum[$2] = $1 } END { print sum["passed"] + 0, sum["failed"] + sum["did"], sum["skipped"] + 0 }' "$1"
}
vitest_tests() {
    awk '$1 == "Tests" { for (i = 3; i <= NF; i++) sum[$i] = $(i - 1) } END { print sum["passed"] + 0, sum["failed"] + 0, sum["skipped"] + 0 }' "$1"
}

# Prints the reason and the name of each Rust test with `#[ignore = "reason"]`.
ignored_tests() {
    # shellcheck disable=SC2016 # The fields are awk's.
    git ls-files -z '*.rs' | xargs -0 awk -F '"' '/^ *#\[ignore = / { reason = $2 }
        reason && match($0, /fn [a-z0-9_]+/) { print reason "\t" substr($0, RSTART + 3, RLENGTH - 3); reason = "" }'
}

can_mount() { unshare "$@" mount -t tmpfs tmpfs "$results" 2>/dev/null; }

# Debian has no package of Mailpit, so it comes from the PATH or from conda-forge. The continuous build never skips its tests.
has_mailpit() { [[ -n ${CI:-} ]] || command -v mailpit >/dev/null || command -v micromamba >/dev/null; }

# Debian 12 has no package of whisper.cpp, llama.cpp, Vault or MinIO either.
has_micromamba() { command -v micromamba >/dev/null; }

# Asterisk comes from Debian, and its tests make a network namespace for it.
has_asterisk() { is_debian && unshare --map-root-user --net true 2>/dev/null; }

# Whether the need that a test names is met. The step installs and starts everything that is not listed here.
met() {
    case $1 in
    'needs the outside data'*) [[ -d $TRUNKLINE_DATA ]] ;;
    'needs --long'*) runs long ;;
    'needs TRUNKLINE_INBOX_PEERS') has_mailpit ;;
    'needs TRUNKLINE_WHISPER' | 'needs TRUNKLINE_LLAMA' | 'needs TRUNKLINE_VAULT' | 'needs TRUNKLINE_MINIO') has_micromamba ;;
    'needs TRUNKLINE_ASTERISK'*) has_asterisk ;;
    'needs root') [[ $(id -u) == 0 ]] ;;
    'needs a mount namespace') can_mount -m || can_mount -r -m ;;
    *) [[ $1 == needs* ]] ;;
    esac
}

# Prints the name of each function in a `proptest!` block.
properties() {
    # shellcheck disable=SC2016 # The fields are awk's.
    git ls-files -z '*.rs' | xargs -0 awk '/^ *proptest! \{/ { last = $0; sub(/proptest.*/, "}", last) }
        $0 == last { last = "" }
        last && match($0, /fn [a-z0-9_]+/) { print "::" substr($0, RSTART + 3, RLENGTH - 3) }'
}

# Cargo repeats the warnings of what it need not build again.
build_all() {
    [[ -n ${RUSTC_WORKSPACE_WRAPPER:-} ]] || { say "missing: clippy. Run: rustup component add clippy" && return 1; }
    # The targets of `cargo test`. With --all-targets, proto/build and its dependencies would be compiled a second time.
    cargo build --locked --workspace --bins --tests --examples 2>&1 | tee "$results/cargo" || return
    ! grep -q '^warning' "$results/cargo" || { say "there are warnings" && return 1; }
}

lint_scripts() {
    local linters python=(chaos/rounds/peers loadtest/bench/src/roster/week services/quality/tests/peers examples/voice-bot)
    linters=$(target)/python-linters
    shellcheck --external-sources dev .ci/run scripts/*.sh crates/invoices/tests/validators/ready chaos/rounds/peers/{ready,release} \
        crates/connectors/tests/peers/ready crates/keys/tests/peers/ready crates/places/tests/peers/ready \
        services/media/tests/peers/ready services/quality/tests/peers/{,llama/}ready examples/voice-bot/tests/ready helm/trunkline/files/*.sh || return
    [[ -d $linters ]] || python3 -m venv "$linters" || return
    "$linters/bin/pip" install --quiet --disable-pip-version-check --only-binary :all: ruff==0.17.9 mypy==2.5.0 || return
    "$linters/bin/ruff" check --no-cache "${python[@]}" || return
    # pjsua2 has no type annotations, and the libraries of the model converters and of the example bot are not installed here.
    "$linters/bin/mypy" --cache-dir /dev/null --strict --ignore-missing-imports --allow-subclassing-any "${python[@]}"
}
lint_schemas() { (cd proto && npm run --silent lint && npm run --silent breaking); }

# cargo-deny's checks that need no database of advisories. The continuous build never skips them.
run_dependencies() {
    if has_cargo_deny || [[ -n ${CI:-} ]]; then
        step 'dependencies' no_tests cargo-deny --locked check bans licenses sources
    else
        skip_step 'dependencies' 'needs cargo-deny, or micromamba to fetch it'
    fi
}

# The arguments are those of a test program, which nextest takes too.
# Most tests wait more than they compute, so nextest runs three for each processor. `cargo test` runs one program at a time.
test_rust() {
    if cargo nextest --version >/dev/null 2>&1; then
        local profile=default
        ! runs long || profile=long
        # With --package, cargo would choose other features of the dependencies, and build them again.
        cargo nextest run --locked --workspace ${package:+--filterset "package(=$package)"} --profile "$profile" --test-threads "$((3 * $(nproc)))" -- "$@"
    else
        say "cargo-nextest is not installed; with it this step is faster"
        cargo test --locked "${package:+--package=}${package:---workspace}" --no-fail-fast -- "$@"
    fi
}

# The broker that tests find through TRUNKLINE_KAFKA; tests that break brokers have their own.
test_broker() { ./dev kafka "$1" --dir "$(target)/test-kafka"; }

need_inbox_peers() {
    has_mailpit || return 0
    need_server dovecot-imapd dovecot /usr/lib/dovecot/imap
    TRUNKLINE_INBOX_PEERS=$(crates/connectors/tests/peers/ready) || stop "no servers for the tests of inboxes"
    export TRUNKLINE_INBOX_PEERS
}

start_peers() {
    need_venv
    need_node
    TRUNKLINE_PEERS=$(crates/exports/tests/peers/ready) || stop "no servers for the tests of deliveries"
    TRUNKLINE_PROVIDER=$(services/gateway/tests/peers/ready) || stop "no identity provider for the tests"
    TRUNKLINE_WEBHOOK_LIBRARY=$(crates/webhooks/tests/peers/ready) || stop "no library for the tests of webhooks"
    export TRUNKLINE_WEBHOOK_LIBRARY
    TRUNKLINE_INVOICE_VALIDATORS=$(crates/invoices/tests/validators/ready) || stop "no validators for the tests of invoices"
    TRUNKLINE_PIPER=$(services/media/tests/peers/ready) || stop "no Piper for the test of text-to-speech"
    need_inbox_peers
    if has_micromamba; then
        TRUNKLINE_WHISPER=$(services/quality/tests/peers/ready) || stop "no speech-to-text server for the test of transcripts"
        TRUNKLINE_LLAMA=$(services/quality/tests/peers/llama/ready) || stop "no language model for the test of drafts"
        TRUNKLINE_VAULT=$(crates/keys/tests/peers/ready) || stop "no Vault for the test of the transit engine"
        TRUNKLINE_MINIO=$(crates/places/tests/peers/ready) || stop "no MinIO for the tests of buckets"
        export TRUNKLINE_WHISPER TRUNKLINE_LLAMA TRUNKLINE_VAULT TRUNKLINE_MINIO
    fi
    if has_asterisk; then need_asterisk; fi
    TRUNKLINE_KAFKA=$(test_broker up | tail -n 1) || stop "no broker for the tests"
    export TRUNKLINE_PEERS TRUNKLINE_PIPER TRUNKLINE_PROVIDER TRUNKLINE_INVOICE_VALIDATORS TRUNKLINE_KAFKA
}

rust_skipped=0
# The tests with `#[ignore]` whose need is met.
run_ignored_tests() {
    local reason name arguments=(--ignored)
    while IFS=$'\t' read -r reason name; do
        if small; then
            [[ $reason != 'needs --long'* ]] || arguments+=("$name")
        elif ! met "$reason"; then
            arguments+=(--skip "$name")
            # The body of a child process is no test.
            [[ $reason == needs* ]] || continue
            rust_skipped=$((rust_skipped + 1))
            skips+=("$name: $reason")
        fi
    done < <(ignored_tests)
    start_peers
    step 'tests with needs' rust_tests test_rust "${arguments[@]}"
    test_broker down
}

with_fresh_seed() {
    local seed=${PROPTEST_RNG_SEED:-$SRANDOM}
    echo "properties: PROPTEST_RNG_SEED=$seed"
    PROPTEST_RNG_SEED=$seed "$@"
}
with_fixed_seed() { PROPTEST_RNG_SEED=${PROPTEST_RNG_SEED:-1} "$@"; }

# Each Rust test is in one of three sets: marked `#[ignore]`, else matched by .config/extended-tests, else neither.
run_tests() {
    local extended names pattern others=()
    need_command openssl openssl
    need_command python3 python3
    mapfile -t extended < <(grep -v -e '^#' -e '^$' .config/extended-tests)
    for pattern in "${extended[@]}"; do others+=(--skip "$pattern"); done
    if runs short; then step 'tests' rust_tests with_fixed_seed test_rust "${others[@]}"; fi
    if runs extended; then
        mapfile -t names < <(properties)
        step 'properties' rust_tests with_fresh_seed test_rust "${names[@]}"
        step 'real-time tests' rust_tests test_rust "${extended[@]}"
    fi
    if runs extended || runs long; then run_ignored_tests; fi
}

run_browser() {
    local part=("$lengths")
    ! runs long || part=()
    need_command chromium chromium
    need_node
    if runs extended || runs long; then need_inbox_peers; fi
    step 'browser' playwright_tests services/gateway/web/check --demo "$(target)/debug/trunkline-loadtest" "${part[@]}"
    runs extended || return 0
    if unshare --map-root-user --net true 2>/dev/null; then
        need_packages firefox-esr iproute2 openssl pulseaudio socat
        need_server coturn coturn /usr/bin/turnserver
        step 'turn and firefox' playwright_tests services/gateway/web/check --network "$(target)/debug/trunkline"
    else
        skip_step 'turn and firefox' 'needs a network namespace'
    fi
}

run_bot() {
    has_micromamba || { skip_step 'example bot' 'needs micromamba, to install whisper.cpp' && return; }
    local python whisper piper
    need_venv
    python=$(examples/voice-bot/tests/ready) || stop "no Pipecat for the example bot"
    whisper=$(services/quality/tests/peers/ready) || stop "no speech-to-text server for the example bot"
    piper=$(services/media/tests/peers/ready) || stop "no Piper for the example bot"
    step 'example bot' closing_line "$python" -B examples/voice-bot/tests/calls.py "$(target)/debug/trunkline" "$whisper" "$piper" "$(target)/example-bot"
}

# One smoke run; its output is kept for the comparison.
smoke() { "$(target)/debug/trunkline-loadtest" smoke --dir "$(target)/smoke-$1" --log "$@" | tee "$(target)/smoke-$1.out"; }
compare() { "$(target)/debug/trunkline-loadtest" compare "$(target)/smoke-embedded.out" "$(target)/smoke-kafka.out"; }

run_smoke() {
    step 'smoke' one_test smoke embedded
    runs extended || return 0
    step 'smoke on kafka' one_test smoke kafka --secure
    step 'same outcomes' one_test compare
}

rounds() { "$(target)/debug/trunkline-rounds" run "$@" --dir "$(target)/chaos"; }

# Installed before the first step, so that a missing package does not end the run after hours.
need_long_chaos() {
    need_packages faketime iproute2 e2fsprogs nftables python3-venv
    TRUNKLINE_PJSUA=$(chaos/rounds/peers/ready) || stop "no pjsua for the round real-phones"
    TRUNKLINE_EARLIER=$(chaos/rounds/peers/release cfe5f6fc) || stop "no earlier release for the round upgrade"
    export TRUNKLINE_PJSUA TRUNKLINE_EARLIER
    need_command chromium chromium
    need_node
    [[ -d services/gateway/web/node_modules ]] || (cd services/gateway/web && npm ci --silent) || stop "no Playwright for the round real-phones"
}

run_chaos() {
    local sets=(short)
    ! runs extended || sets+=(extended)
    runs long || { step 'chaos' closing_line rounds "${sets[@]}" && return; }
    local times=() kill_count=1000
    ! small || times=(--times 2) kill_count=5
    step 'chaos' closing_line rounds all "${times[@]}"
    # `all` leaves out what needs network namespaces or a small disk of its own.
    step 'cut off' closing_line rounds raft-partition raft-lose-site raft-fill-disk vanish-broker-leader lose-site cut-off-site cut-off-site-one-way "${times[@]}"
    step 'real phones' closing_line rounds real-phones
    step 'upgrade' closing_line rounds upgrade
    step 'full disk' closing_line rounds fill-disk
    step 'thousand kills' closing_line rounds raft-kill-leader --times "$kill_count"
}

run_package() {
    if ((EUID == 0)) && can_mount -m; then
        # A debug program is large, and the usual compression would take minutes.
        DPKG_DEB_COMPRESSOR_LEVEL=0 step 'package' closing_line deploy/package/build --check --program "$(target)/debug/trunkline" --out "$(target)/package-check"
    else
        skip_step 'package' 'needs root and a mount namespace, to install on a bare Debian'
    fi
}

run_steps() {
    local name
    if wanted chaos long && runs long; then need_long_chaos; fi
    if wanted format short; then step 'format' no_tests cargo fmt --all -- --check; fi
    if [[ $lengths != short ]] || wanted chaos; then need_kafka; fi
    lint_while_building
    for name in build tests chart browser bot smoke chaos package; do
        wanted "$name" short extended long || continue
        need_calls
        step 'build' no_tests build_all
        break
    done
    if wanted scripts short; then
        need_command shellcheck shellcheck
        need_venv
        step 'scripts' no_tests lint_scripts
    fi
    if wanted dependencies short; then run_dependencies; fi
    if wanted schemas short; then need_buf; fi
    {
        if wanted schemas short; then beside 'schemas' lint_schemas; fi
        if wanted portal short; then beside 'portal' services/gateway/web/check; fi
        if wanted chart short; then beside 'chart' deploy/chart/check; fi
    } &
    local background=$!
    if wanted tests short extended long; then run_tests; fi
    wait "$background"
    if wanted schemas short; then collect 'schemas' no_tests; fi
    if wanted portal short; then collect 'portal' vitest_tests; fi
    if wanted chart short; then collect 'chart' one_test; fi
    # These follow each other: smoke runs and chaos compare times, some of them to milliseconds.
    if wanted browser short extended; then run_browser; fi
    if wanted bot extended; then run_bot; fi
    if wanted smoke extended; then run_smoke; fi
    if wanted chaos extended long; then run_chaos; fi
    if wanted package long; then run_package; fi
    wanted install extended || return 0
    if [[ -n ${TRUNKLINE_KUBE:-} ]]; then
        step 'install' closing_line deploy/chart/check --install short
    else
        skip_step 'install' 'needs TRUNKLINE_KUBE, a command that makes a Kubernetes cluster (deploy/chart/cluster.sh)'
    fi
}

check_all() {
    local word flags=
    for word in "$@"; do
        if [[ $word == --* ]]; then
            flags+=" $word"
        elif [[ " ${all_steps[*]} " == *" $word "* ]]; then
            chosen+=("$word")
        elif [[ $# == 1 && -f services/$word/Cargo.toml ]]; then
            chosen=(tests) package=$(sed -n 's/^name = "\(.*\)"$/\1/p;T;q' "services/$word/Cargo.toml")
        else
            say "there is no step $word; the steps are: ${all_steps[*]}. The name of a service stands alone" && exit 64
        fi
    done
    case $flags in
    '') ;;
    ' --extended') lengths=extended ;;
    ' --long --small' | ' --small --long') lengths=long ;;
    ' --long')
        lengths='short extended long'
        # The tests read the variables: more seeds, histories, kills and calls, and more cases of each property.
        export TRUNKLINE_LONG=1 PROPTEST_CASES=4000 ;;
    *) misused ;;
    esac
    need_cargo
    export TRUNKLINE_DATA=${TRUNKLINE_DATA:-$(cd .. && pwd)/shared/data}
    results=$(mktemp -d)
    run_steps
    rm -rf "$results"
    ((${#skips[@]} == 0)) || { echo && printf 'skipped %s\n' "${skips[@]}"; }
    ((${#failures[@]} == 0)) || { echo && printf 'FAILED %s\n' "${failures[@]}"; }
    # shellcheck disable=SC2059 # The rows have the same format.
    printf "\n$row_format\n" step passed failed skipped seconds processor verdict
    printf '%s\n' "${rows[@]}"
    printf '%d passed, %d failed, %d skipped\n' "$passed" "$failed" "$skipped"
    ((failed == 0))
}
