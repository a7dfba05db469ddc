# Sourced: the chart on a real cluster, under calls.

. deploy/chart/cluster.sh
. deploy/kafka-local/kafka.sh

namespace=trunkline-check
passed=0 failed=0
# The processes of servers that run beside the cluster.
servers=()
one_of_each=agentState.replicas=1,media.replicas=1,routing.replicas=1,gateway.replicas=1

ok() { passed=$((passed + 1)) && printf 'ok      %4d s  %s\n' "$SECONDS" "$1"; }
bad() { failed=$((failed + 1)) && printf 'FAILED  %4d s  %s\n' "$SECONDS" "$1"; }
# Runs a step; what it prints is shown only when it fails.
step() {
    local what=$1 said
    shift
    if said=$("$@" 2>&1); then ok "$what"; else bad "$what: $said"; return 1; fi
}
# Tries a command until it works, for so many seconds.
within() {
    local until=$((SECONDS + $1))
    shift
    until "$@"; do ((SECONDS < until)) || return 1; sleep 0.5; done
}

clean_up() {
    ((${#servers[@]} == 0)) || kill "${servers[@]}" 2>/dev/null
    rm -f "$calls/go" && touch "$calls/abort" && wait
    [[ ! -d $kafka_dir ]] || kafka_down "$kafka_dir"
    if cluster_is_ours; then cluster_down; else kube delete namespace "$namespace" --wait=false >/dev/null 2>&1 || true; fi
    rm -rf "$kafka_dir"
}

# An image of the program, under two names: an upgrade from one to the other. TRUNKLINE_BEFORE names the program to upgrade from.
load_images() {
    local program=$1 archive=$PWD/.cache/chart-image
    if [[ -z ${TRUNKLINE_BEFORE:-} ]]; then
        deploy/image/build --program "$program" --tag trunkline:check-2 --also trunkline:check-1 --out "$archive.tar" && cluster_image "$archive.tar"
    else
        deploy/image/build --program "$program" --tag trunkline:check-2 --out "$archive-2.tar" && cluster_image "$archive-2.tar" &&
            deploy/image/build --program "$TRUNKLINE_BEFORE" --tag trunkline:check-1 --out "$archive-1.tar" && cluster_image "$archive-1.tar"
    fi
}

chart() {
    inside helm "$1" trunkline helm/trunkline --namespace "$namespace" -f deploy/chart/install-values.yaml --set "kafka.brokers=$(kafka_address "$kafka_dir/1")" \
        --wait --timeout 15m "${@:2}"
}

# The Secrets that the values name: how to sign in at Kafka, and a certificate for each service.
secrets() {
    local service tls=$kafka_dir/services
    inside kubectl create namespace "$namespace" &&
        kube create secret generic kafka --from-literal=sasl.username=admin --from-literal=sasl.password=admin &&
        kube create secret generic kafka-files --from-file="$kafka_dir/tls/ca.crt" &&
        kube create secret generic carriers --from-literal=trk_carrier=hush &&
        deploy/certificates "$tls" sip-tls sip.example.com && kube create secret generic sip-tls --from-file="$tls/sip-tls" || return
    for service in agent-state billing channels dialler directory gateway media quality reporting routing workforce; do
        deploy/certificates "$tls" "$service" "$service.trunkline.$namespace" &&
            kube create secret generic "trunkline-$service-tls" --from-file="$tls/$service" || return
    done
}

# The address of every machine, each with something behind it.
machines() { kube get nodes -o 'jsonpath={range .items[*]}{.status.addresses[?(@.type=="InternalIP")].address}{"\n"}{end}' | sed "s|\$|$1|"; }

# Kubernetes itself says whether pods are as restricted as can be: all of them, when media is not on the host network.
restricted() {
    local said space=trunkline-restricted-$1
    inside kubectl create namespace "$space" && inside kubectl label namespace "$space" pod-security.kubernetes.io/warn=restricted &&
        said=$(inside helm template trunkline helm/trunkline -f helm/trunkline/ci/one-node-values.yaml --set "media.hostNetwork=$1" |
            inside kubectl apply --namespace "$space" --dry-run=server -f - 2>&1) || { echo "$said"; return 1; }
    inside kubectl delete namespace "$space" --wait=false
    [[ $(grep -c 'would violate PodSecurity' <<<"$said") == "$2" ]] || { echo "$said"; return 1; }
}

# Of two pods that ask a routing process, the one that is none of ours is not heard.
stranger() {
    local ask=(--image trunkline:check-1 --restart Never --command -- timeout 20 bash -c 'exec 3<>/dev/tcp/trunkline-routing/7500')
    kube run known --labels app.kubernetes.io/name=trunkline,app.kubernetes.io/instance=trunkline,app.kubernetes.io/component=test "${ask[@]}"
    kube run stranger "${ask[@]}"
    kube wait pod known --for 'jsonpath={.status.phase}=Succeeded' --timeout 300s && kube wait pod stranger --for 'jsonpath={.status.phase}=Failed' --timeout 300s &&
        kube delete pod known stranger
}

# A carrier that calls over TLS finds the certificate that it knows.
sip_tls() {
    local machine
    machine=$(kube get pod trunkline-media-0 -o 'jsonpath={.status.hostIP}') &&
        inside openssl s_client -brief -CAfile "$kafka_dir/services/ca.crt" -verify_return_error -verify_hostname sip.example.com \
            -connect "$machine:5061" </dev/null
}

define() { kube exec -i deploy/trunkline-directory -- trunkline apply -f /dev/stdin --author check <deploy/demo/operator.yaml; }

begin_calls() {
    local addresses
    mapfile -t addresses < <(machines :5060)
    rm -rf "$calls" && mkdir -p "$calls" && touch "$calls/calls"
    inside python3 deploy/chart/calls.py "$calls" "$host" "$namespace" "${addresses[@]}" >"$calls/output.txt" 2>&1 &
    player=$!
    within 900 calls_ready_or_over
    [[ -e $calls/ready ]] || { cat "$calls/output.txt"; return 1; }
}

calls_ready_or_over() { [[ -e $calls/ready ]] || ! kill -0 "$player" 2>/dev/null; }
count_calls() { wc -l <"$calls/calls"; }
more_calls() { (($(count_calls) >= $1)); }

# Does something while calls come and go, and says what became of them. A call may be lost only on the machine in $cut.
under_calls() {
    local what=$1 before said seconds lost count moved
    shift
    before=$(count_calls)
    touch "$calls/go"
    within 600 more_calls $((before + 3)) || { bad "$what: no calls: $(tail -n 3 "$calls/calls")"; return 1; }
    seconds=$SECONDS
    said=$("$@" 2>&1) || { bad "$what: $said"; rm -f "$calls/go"; within 900 test -e "$calls/quiet"; return 1; }
    seconds=$((SECONDS - seconds))
    within 600 more_calls $(($(count_calls) + 3)) || bad "$what: no calls afterwards"
    rm "$calls/go"
    within 900 test -e "$calls/quiet" || bad "$what: calls that do not end"
    tail -n "+$((before + 1))" "$calls/calls" >"$calls/now"
    count=$(wc -l <"$calls/now")
    moved=$(jq -s 'map(select(.tried | length > 1)) | length' "$calls/now")
    lost=$(jq -c --arg cut "${cut:-none}" 'select((.over | not) and (.tried[-1] | startswith($cut) | not))' "$calls/now")
    what+=" in $seconds s: $count calls, $moved of them not taken by the first node asked"
    [[ -z ${cut:-} ]] || what+=", $(jq -s 'map(select(.over | not)) | length' "$calls/now") lost with their machine"
    if [[ -z $lost ]]; then ok "$what"; else bad "$what; lost: $lost"; return 1; fi
}

# The pod that leads agent-state.
leader() { raft '.leader | split(".")[0]'; }

settled() { kube wait pods --for condition=Ready --selector "app.kubernetes.io/instance=trunkline,app.kubernetes.io/component notin (load, test, topics)" --timeout 900s; }

drain() {
    inside kubectl drain "$1" --ignore-daemonsets --delete-emptydir-data --timeout 900s &&
        inside kubectl uncordon "$1" && settled
}

kill_pods() { kube delete pod --grace-period=0 --force "$(leader)" trunkline-routing-0 trunkline-billing-0 --ignore-not-found && settled; }

# A machine whose power fails: what runs on it ends with it, and nobody is told.
power_cut() {
    kill -9 "$(<"$cluster_dir/run/$1/pid")"
    # Callers and agents go on with the others before anybody does anything.
    within 600 more_calls $(($(count_calls) + 8)) && cluster_up 3 && settled
}

# A voter's volume is deleted: it comes back with an empty one, and takes the place of the replica that was lost.
lose_volume() {
    local pod=trunkline-agent-state-1 old
    old=$(raft '.voters[] | select(.address | startswith("'$pod'.")) | .node_id')
    kube delete pvc "data-$pod" --wait=false && kube delete pod "$pod" && within 600 take_place "$pod" "$old" && settled && within 300 voters_agree
}
take_place() {
    kube exec -i deploy/trunkline-gateway -- trunkline raft add "$1.trunkline-agent-state:7500" --replace "$2" --key-file /dev/stdin <<<demo-operator-key
}
raft() { kube exec deploy/trunkline-gateway -- trunkline raft status --json 2>/dev/null | jq -r "$1"; }
voters_agree() { [[ $(raft '[.voters[] | select(.voting)] | length') == 3 && $(raft '.differences | length') == 0 ]]; }

# What is in the logs is what the callers saw, and keeps every promise.
check_logs() {
    local answered completed lost ends
    step "every promise holds over the logs" kube exec deploy/trunkline-gateway -- trunkline verify || true
    answered=$(jq -s 'map(select(.over)) | length' "$calls/calls")
    ends=$(kube exec deploy/trunkline-gateway -- trunkline tail contacts --name ContactEnded --json)
    completed=$(jq -s 'map(select(tostring | contains("completed"))) | length' <<<"$ends")
    # A machine that is lost may take the last word of a call with it, which another node then ends.
    lost=$(jq -s 'map(select(tostring | contains("media lost"))) | length' <<<"$ends")
    if ((completed <= answered && answered <= completed + lost)); then ok "$answered calls talked to an agent"; else
        bad "callers saw $answered calls end well, the log has $completed, and: $(jq -c 'select(tostring | contains("completed") | not)' <<<"$ends" | head -n 5)"
    fi
}

# The commands that ask other services, in a pod whose certificate and network policy reach all of them.
commands() {
    local words
    for words in 'report cmp_aurora' 'invoice cmp_aurora' 'margin cmp_aurora' 'queues --once' 'agents --once' sites 'get --key-file /dev/stdin'; do
        # shellcheck disable=SC2086 # a command with its arguments
        kube exec -i deploy/trunkline-gateway -- trunkline $words <<<demo-operator-key >/dev/null || return
    done
    kube exec -i deploy/trunkline-gateway -- env TRUNKLINE_KEY=demo-operator-key trunkline apply -f /dev/stdin <deploy/demo/operator.yaml
}

# Runs the chart's load Job; its log is kept.
load_job() {
    kube create secret generic load --from-literal=key=demo-operator-key && chart upgrade --reuse-values --set load.run=check &&
        within 900 load_ended && kube logs --selector app.kubernetes.io/component=load --tail -1 >"$calls/load.json" || return
    tail -n 1 "$calls/load.json" | jq -e .passed || { tail -n 2 "$calls/load.json" | cut -c -2000; return 1; }
}
load_ended() { [[ $(kube get pods --selector app.kubernetes.io/component=load -o 'jsonpath={.items[*].status.phase}') =~ ^(Succeeded|Failed)$ ]]; }

# The machines share one machine's processors, so silences are not judged closely.
chaos_round() {
    inside "${TRUNKLINE_ROUNDS:-${CARGO_TARGET_DIR:-target}/debug/trunkline-rounds}" kube "$@" --namespace "$namespace" --silence-ms-max 10000 |
        tee "$calls/rounds.txt"
}

# What people wrote stays: volumes, and what is in Kafka. So does the pod of a test that failed, for its log.
uninstall() {
    kube delete pod trunkline-test --ignore-not-found &&
        inside helm uninstall trunkline --namespace "$namespace" --wait --timeout 10m && within 600 nothing_left
}
nothing_left() { [[ -z $(kube get all,configmaps,poddisruptionbudgets,networkpolicies --selector app.kubernetes.io/instance=trunkline -o name) ]]; }

# A step without which the rest makes no sense.
must() { step "$@" || finish; }
finish() {
    printf '%d passed, %d failed\n' "$passed" "$failed"
    exit $((failed > 0))
}

prepare() {
    must "a cluster of $1 machines" cluster_up "$1"
    # A cluster for people has more than one server of names. With one, no pod finds another while its machine is down.
    ! cluster_is_ours || inside kubectl --namespace kube-system scale deployment coredns --replicas "$1" >/dev/null
    must "the image on every machine" load_images "$2"
    kafka_beside >/dev/null || stop "Kafka does not come up beside the cluster"
    ok "Kafka at $host"
    must "secrets" secrets
}

short() {
    prepare 1 "$1"
    must "install" chart install --set image.tag=check-1 --set "$one_of_each"
    step "SIP over TLS" sip_tls
    must "a document" define
    must "phones and agents" begin_calls
    under_calls "calls" true
    touch "$calls/stop"
    check_logs
    step "uninstall" uninstall
}

upgrade_in_steps() {
    local nth
    for nth in 1 2 3 4 5 6 7; do
        chart upgrade --set "image.tag=check-2,upgrade.from=check-1,upgrade.step=$nth" || return
    done
}

# What happens to the cluster while calls come and go, in the order of a whole run.
happenings=(upgrade drain kill power volume load)
happens() {
    local machine
    case $1 in
    upgrade)
        under_calls "upgrade" upgrade_in_steps
        under_calls "and back" inside helm rollback trunkline 1 --namespace "$namespace" --wait --timeout 15m ;;
    drain)
        machine=$(kube get pod trunkline-media-0 -o 'jsonpath={.spec.nodeName}')
        under_calls "machine drained" drain "$machine" ;;
    kill) under_calls "pods killed: leader of agent-state, routing, billing" kill_pods ;;
    power)
        cluster_is_ours || return 0
        machine=$(kube get pod trunkline-media-0 -o 'jsonpath={.spec.nodeName}')
        cut=$(kube get pod trunkline-media-0 -o 'jsonpath={.status.hostIP}') under_calls "power cut" power_cut "$machine" ;;
    volume) under_calls "a voter's volume deleted" lose_volume ;;
    esac
}

# All of these, or those that are named.
long() {
    local program=$1 what
    shift
    (($#)) || set -- "${happenings[@]}"
    prepare 3 "$program"
    must "install" chart install --set image.tag=check-1
    step "pods are restricted, but for media on the host network" restricted true 1
    step "and all of them when it is not" restricted false 0
    step "SIP over TLS" sip_tls
    must "a document" define
    step "helm test" inside helm test trunkline --namespace "$namespace"
    ! cluster_is_ours || step "a stranger's pod does not reach routing" stranger
    step "commands in the gateway's pod" commands
    must "phones and agents" begin_calls
    for what in "$@"; do happens "$what"; done
    touch "$calls/stop"
    check_logs
    # After the recount, which knows only sipp's calls.
    if [[ " $* " == *' load '* ]]; then
        step "the load Job" load_job && step "a chaos round" chaos_round kill-routing-owner
    fi
    step "uninstall" uninstall
}

# `short`, `drill`, or `long` with what shall happen.
install() {
    local program=${TRUNKLINE_PROGRAM:-${CARGO_TARGET_DIR:-target}/debug/trunkline}
    cluster_can || { say "no cluster: neither KUBECONFIG nor TRUNKLINE_KUBE is set; nothing is installed"; finish; }
    [[ -x $program ]] || stop "no $program: build it, or name one in TRUNKLINE_PROGRAM"
    need_packages sip-tester jq iproute2
    kafka_java_ready
    kafka_jars >/dev/null
    SECONDS=0
    calls=$PWD/.cache/chart-calls
    mkdir -p "$calls"
    trap clean_up EXIT
    # From here on a step that fails is counted, and ends nothing.
    set +e
    "$1" "$program" "${@:2}"
    finish
}
