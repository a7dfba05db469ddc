# shellcheck shell=bash disable=SC2154 # install.sh and cluster.sh set the variables
# Sourced after install.sh: the loss of everything but the backup, and the restore by the commands of docs/operate/kubernetes.md.

storage_port=19000 carrier_port=19060
gateway=http://trunkline-gateway.contact.svc.cluster.local
company=/v1/companies/cmp_drill
campaign=$company/campaigns/cpg_drill

# As `must`, and shows what the step printed.
show() {
    local what=$1
    shift
    printf '\n== %s\n' "$what"
    if "$@" 2>&1; then ok "$what"; else bad "$what"; explain; finish; fi
}
explain() {
    kube get pods,jobs,pvc
    kube logs --selector app.kubernetes.io/instance=trunkline --prefix --tail 15 --ignore-errors --max-log-requests 20 | cut -c -400
}

# Runs a server in the cluster's network until the drill ends: beside LOG COMMAND...
beside() {
    "$TRUNKLINE_KUBE" run "$cluster_dir" "${@:2}" >"$desk/$1" 2>&1 </dev/null &
    servers+=($!)
}

fetch_storage() {
    say "fetching a storage service"
    python3 -m venv --clear "$tools/storage-python" && "$tools/storage-python/bin/pip" install --quiet --disable-pip-version-check -r "$requirements"
}
buckets() { inside "$tools/storage-python/bin/python" deploy/chart/buckets.py "$host" "$storage_port" "$@"; }

# A storage service, a carrier that answers every call, and the Secrets and values of the release.
surroundings() {
    local names=() service tls=$kafka_dir/services
    beside storage.txt "$tools/storage-python/bin/python" deploy/chart/buckets.py "$host" "$storage_port" serve stores backups
    beside carrier.txt sipp -sn uas -i "$host" -mi "$host" -p "$carrier_port" -cp 19061 -mp 19064 -rtp_echo -aa -nostdin
    for service in billing channels dialler directory quality reporting workforce; do names+=("$service.trunkline.$namespace"); done
    deploy/certificates "$tls" back-office "${names[@]}" &&
        kube create secret generic trunkline-back-office-tls --from-file="$tls/back-office" &&
        kube create secret generic bucket --from-literal=access_key_id=key --from-literal=secret_access_key=secret &&
        kube create secret generic master-key --from-literal=master_keys="$(openssl rand -hex 32)" &&
        kube create secret generic recordings-key --from-literal=key="$(openssl rand -hex 32)" &&
        sed "s|\"BROKERS|\"$(kafka_address "$kafka_dir/1")|; s|//STORAGE|//$host:$storage_port|" deploy/chart/drill-values.yaml >"$desk/northwind.yaml" &&
        ln -s "$PWD/helm" "$desk/helm" &&
        within 300 grep -qx ready "$desk/storage.txt"
}

# The demo's document, and a company with a chat inbox and a campaign.
document() {
    local line
    while IFS= read -r line; do
        printf '%s\n' "$line"
        case $line in
        operator:) cat <<TEXT ;;
  trunks: [{ id: trk_drill, address: "$host:$carrier_port" }]
  rule_sets: [{ id: rul_drill, purposes: [notice], limits: [{ count: attempts, per: person, most: 1, within: 24h }] }]
TEXT
        agents:) echo '  - { id: agt_iris, name: Iris, skills: [skl_chat], sip_user: "1009", sip_password: demo-1009, channels: [{ channel: chat, capacity: 2 }] }' ;;
        skills:) echo '  - { id: skl_chat, name: Chat }' ;;
        companies:) cat <<'TEXT' ;;
  - id: cmp_drill
    name: Drill GmbH
    service_level_threshold: 20s
    queues:
      - { id: que_drill-chat, name: Chat, channel: chat, required_skills: [skl_chat], offer_timeout: 120s, wrap_up: 1s }
      - { id: que_drill-notices, name: Notices, required_skills: [skl_german], offer_timeout: 5s }
    flows:
      - id: flw_drill
        music: macroform-cold_day
        queue: que_drill-notices
        steps: [{ name: ask, menu: { prompt: hello, wait: 1s, tries: 1 }, on: [{ is: 1, to: { queue: que_drill-notices } }], to: { end: vm-goodbye } }]
    numbers: [{ number: "+49 30 23125 400", flow: flw_drill }]
    inboxes: [{ id: inb_drill, name: App, queue: que_drill-chat, api: {} }]
    campaigns:
      - { id: cpg_drill, name: Notices, queue: que_drill-notices, purpose: notice, mode: agentless, flow: flw_drill, caller_id: "+493023125400", per_second: 1, lines: 2 }
    contracts: [{ id: ctr_drill, version: 1, unit: talk_time, price: 0.60 EUR per minute, first_increment: 1s, increment: 1s }]
TEXT
        esac
    done <deploy/demo/operator.yaml
}
define_drill() { document | kube exec -i sts/trunkline-back-office -- trunkline apply -f /dev/stdin --author drill | tail -n 1; }

# One request: rest PATH [BODY]. The answer is in $desk/answer.
rest() {
    inside curl --silent --show-error --fail-with-body --max-time 60 --noproxy '*' --output "$desk/answer" \
        --header 'Authorization: Bearer demo-operator-key' ${2:+--json "$2"} "$gateway$1" 2>"$desk/refusal"
}
# The same until it succeeds: a service may not have read the document yet.
ask() { within 300 rest "$@" || { echo "$1: $(cat "$desk/refusal" "$desk/answer")"; return 1; }; }
answer() { jq -r "$@" "$desk/answer"; }
tl() { kube exec deploy/trunkline-gateway -- env TRUNKLINE_KEY=demo-operator-key trunkline "$@"; }

# A customer writes, and an agent answers: chat ADDRESS TEXT. The thread's id is in $desk/ADDRESS.
chat() {
    local contact
    ask "$company/inboxes/inb_drill/messages" "$(jq -nc --arg address "$1" --arg text "$2" '{externalId: $address, $address, $text}')" || return
    answer .threadId >"$desk/$1"
    contact=$(answer .contactId)
    ask "/v1/contacts/$contact:take" '{"agentId": "agt_iris"}' &&
        ask "/v1/agents/agt_iris/contacts/$contact:reply" '{"commandId": "reply-'"$contact"'", "lastSeenNumber": 1, "text": "We will look into it"}' &&
        ask "/v1/contacts/$contact:complete" '{"agentId": "agt_iris", "lastSeenNumber": 2}' && texts "$1"
}
texts() { ask "$company/threads/$(<"$desk/$1")" && answer -c '[.messages[]?.content.text]'; }
chats() {
    ask /v1/agents/agt_iris:signIn '{}' && ask /v1/agents/agt_iris:goReady '{}' &&
        chat erika@example.com 'My lamp is broken' && chat otto@example.com 'Where is my parcel?'
}

# It stays started, so that the recovery has to pause it.
run_campaign() {
    ask "$campaign/leads" '{"leads": [{"values": {"id": "1", "phone": "+491713920010"}}, {"values": {"id": "2", "phone": "+491713920011"}}]}' &&
        ask "$campaign/switch" '{"running": true}' && within 300 both_answered && campaign_status
}
both_answered() { rest "$campaign/funnel" && [[ $(answer '.steps[] | select(.name == "reached") | .count') == 2 ]]; }
campaign_status() { ask "$campaign/status" && answer -c '.campaign.status | {running, constraint, detail}'; }

suspend_backups() { kube patch cronjob trunkline-backup --patch "{\"spec\": {\"suspend\": $1}}"; }
backup_jobs() { kube get jobs --selector app.kubernetes.io/component=backup -o name; }
backup_began() { [[ -n $(backup_jobs) ]]; }
job_ended() { [[ $(kube get "$1" -o 'jsonpath={.status.conditions[*].type}') =~ Complete|Failed ]]; }
job_passes() { within 900 job_ended "$1" && kube logs "$1" && kube wait "$1" --for condition=Complete --timeout 0; }
scheduled_backup() {
    local job
    suspend_backups false && within 180 backup_began && suspend_backups true || return
    for job in $(backup_jobs); do job_passes "$job" || return; done
}
verify_backup() { kube create job verify-1 --from=cronjob/trunkline-backup-verify && job_passes job/verify-1; }

erase() { within 120 tl erase cmp_drill erika@example.com --yes && within 120 erased; }
# A search finds nothing, and the thread has neither text nor address.
erased() {
    tl erase cmp_drill erika@example.com --json | jq -ce '{contactCount, threadCount} | select(map(values) == [])' &&
        texts erika@example.com && ! grep -q 'lamp\|erika' "$desk/answer"
}

opt_out() { ask "$company/do-not-call" '{"numbers": ["+491713920011"]}' && opted_out; }
opted_out() { ask "$company/do-not-call" && answer -ce '[.suppressions[]?.source] | select(length == 1)'; }

# The pods come back at once, with empty volumes, as they would.
lose_everything() {
    local volumes
    mapfile -t volumes < <(kube get pv -o name)
    kafka_down "$kafka_dir"
    kube delete pvc --all --wait=false && kube delete pods --selector app.kubernetes.io/instance=trunkline --grace-period=1 &&
        within 300 gone "${volumes[@]}" && buckets empty stores && kafka_emptied >/dev/null || return
    echo "objects left: $(buckets count stores) of the stores, $(buckets count backups) of the backups"
    [[ $(buckets count stores) == 0 ]]
}

# Channels has the old messages in memory, so the objects are counted, and a customer writes a new one.
write_again() { rest "$company/inboxes/inb_drill/messages" '{"externalId": "again", "address": "otto@example.com", "text": "Any news?"}'; }
lose_messages() {
    buckets count stores/messages/ >"$desk/message-count" && buckets empty stores/messages/ && ! write_again && answer -e 'select(.status == 503) | .detail'
}
messages_back() { buckets count stores/messages/ | diff - "$desk/message-count" && within 120 write_again && texts otto@example.com; }

gone() { [[ -z $(kube get "$@" --ignore-not-found -o name) ]]; }

# The commands under a heading of the manual, as they stand there.
runbook() {
    awk -v heading="$1" '/^#+ / && !code { here = ($0 == heading) } /^ *```/ { code = !code; next } here && code { sub(/^ +/, ""); print }' docs/operate/kubernetes.md
}
follow() {
    runbook "$1" >"$desk/runbook"
    [[ -s $desk/runbook ]] || { echo "the manual has no commands under $1"; return 1; }
    inside env --chdir "$desk" bash -ex runbook
}

readable() { texts otto@example.com && answer -e '[.messages[].content.text] == ["Where is my parcel?", "We will look into it"]' >/dev/null; }
paused() { campaign_status && answer -e '.campaign.status.detail == "recovery"' >/dev/null; }

drill() {
    local requirements=$PWD/crates/exports/tests/peers/requirements.txt
    # It deletes a namespace that the manual names.
    cluster_is_ours || stop "the drill needs a cluster of its own: set TRUNKLINE_KUBE"
    need_packages curl
    fetch_once "storage-$(cksum <"$requirements" | cut -d ' ' -f 1)" fetch_storage
    namespace=contact desk=$PWD/.cache/chart-drill
    rm -rf "$desk" && mkdir -p "$desk"
    prepare 1 "$1"
    show "a storage service and a carrier" surroundings
    show "install" inside helm install trunkline helm/trunkline --namespace contact -f "$desk/northwind.yaml" --wait --timeout 15m
    show "a document" define_drill
    show "two chats" chats
    show "a campaign" run_campaign
    must "phones and agents" begin_calls
    under_calls "calls" true || finish
    touch "$calls/stop"
    show "their SIP trace" tl sip-trace
    show "a scheduled backup" scheduled_backup
    show "its trial restore" verify_backup
    show "an erasure after the backup" erase
    show "a do-not-call entry after the backup" opt_out
    show "the loss of all volumes, Kafka and the bucket of the stores" lose_everything
    show "the restore, by the manual" follow '### Restore everything'
    show "the other customer's chat is readable" within 120 readable
    show "the erased person is still gone" within 120 erased
    show "the do-not-call entry is back" within 120 opted_out
    show "the campaign is paused" within 120 paused
    show "the loss of the messages alone" lose_messages
    show "the restore of one store, by the manual, while the services run" follow '### Restore one store'
    show "the messages are back, and the customer writes again" messages_back
    show "the erased person is still gone" within 120 erased
}
