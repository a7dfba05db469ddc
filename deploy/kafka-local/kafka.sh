# Sourced by `dev`: Apache Kafka of one or three brokers on loopback, without containers.
#
# A cluster is a directory: one broker a subdirectory, with its file of settings, its data, its log and the id of its
# process. `up` makes and starts what is missing, so that it also brings back a broker that died; ports stay the same.

kafka_usage() {
    cat <<'TEXT'
./dev kafka up [--brokers 1|3] [--dir DIR] [--port P]   starts what does not run; prints HOST:PORT,… of the brokers when they serve
               [--sites]                                each of three new brokers runs in a group of its own, 7001 to 7003
               [--secure]                               a new cluster asks its clients to sign in; DIR/clients has their settings
./dev kafka down [--dir DIR]                            stops them; the data stays
./dev kafka status [--dir DIR]                          a line a broker; the exit code is 0 when all of them run
DIR is data/kafka unless named. Ports are free ones unless --port is given: then P, P+1, … and P+10, P+11, … for the controllers.
TEXT
}

# Jars in the cache, put there once, by whoever comes first.
kafka_jars() {
    local pom=deploy/kafka-local/pom.xml
    local jars=$PWD/.cache/kafka/$(cksum <"$pom" | cut -d ' ' -f 1)
    if [[ ! -f $jars/complete ]]; then
        need_command mvn maven
        mkdir -p "$jars"
        (
            flock 9
            [[ ! -f $jars/complete ]] || exit 0
            say "fetching Apache Kafka from Maven Central"
            mvn -q -B -f "$pom" dependency:copy-dependencies -DoutputDirectory="$jars" >&2 || exit
            touch "$jars/complete"
        ) 9>"$jars.lock" || stop "could not fetch Apache Kafka; see above"
    fi
    printf '%s' "$jars"
}

kafka_java_ready() {
    local version
    if ! command -v java >/dev/null; then
        need_packages default-jre-headless
    fi
    version=$(java -version 2>&1 | sed -n '1s/[^"]*"\([0-9]*\).*/\1/p')
    ((${version:-0} >= 17)) || stop "java is version ${version:-unknown}; Apache Kafka 4 needs 17 or later"
}

kafka_port_taken() { (exec 3<>"/dev/tcp/127.0.0.1/$1") 2>/dev/null; }

# Ports nobody listens on, below those the system gives to clients.
kafka_free_port() {
    local port
    while :; do
        port=$((20000 + RANDOM % 12000))
        kafka_port_taken "$port" || break
    done
    printf '%s' "$port"
}

# The process of a broker, when it is one: ids are used again.
kafka_pid() {
    local pid
    pid=$(cat "$1/pid" 2>/dev/null) || return 1
    # Its redirection fails, with words of the shell, when there is no such process.
    { tr '\0' ' ' <"/proc/$pid/cmdline"; } 2>/dev/null | grep -qF "$1/server.properties" || return 1
    printf '%s' "$pid"
}

# The nodes of a cluster that was made, in order.
kafka_nodes() {
    local node
    for node in "$1"/[0-9]; do [[ ! -f $node/server.properties ]] || printf '%s\n' "$node"; done
}

# The last of the addresses that a broker tells: that of clients.
kafka_address() { sed -n 's|^advertised.listeners=.*://||p' "$1/server.properties"; }

# The certificate of a secure cluster's brokers, for this address.
kafka_certificate() {
    deploy/certificates "$1" broker localhost "$2" && cat "$1/broker/tls.key" "$1/broker/tls.crt" >"$1/broker/both.pem" ||
        stop "could not make certificates; see above"
}

# What a broker has besides, that knows its clients: by password (PLAIN, SCRAM-SHA-512) or token (OAUTHBEARER, unsigned) at one port,
# by certificate at another. Brokers talk to each other and to the administrator at the open port.
kafka_secure() {
    local dir=$1 node=$2 passwords=$3 certificates=$4 tls=$1/tls module=org.apache.kafka.common.security
    [[ -d $tls ]] || kafka_certificate "$tls" 127.0.0.1
    sed -i "s|^listeners=.*|&,CERTIFICATES://127.0.0.1:$certificates,PASSWORDS://127.0.0.1:$passwords|
        s|^advertised.listeners=.*|&,CERTIFICATES://127.0.0.1:$certificates,PASSWORDS://127.0.0.1:$passwords|
        s|^listener.security.protocol.map=.*|&,CERTIFICATES:SSL,PASSWORDS:SASL_SSL|" "$dir/$node/server.properties.new"
    cat >>"$dir/$node/server.properties.new" <<TEXT
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:ANONYMOUS;User:admin
ssl.keystore.type=PEM
ssl.keystore.location=$tls/broker/both.pem
ssl.truststore.type=PEM
ssl.truststore.location=$tls/ca.crt
ssl.principal.mapping.rules=RULE:^CN=(.*)\$/\$1/
listener.name.certificates.ssl.client.auth=required
listener.name.passwords.sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512,OAUTHBEARER
listener.name.passwords.plain.sasl.jaas.config=$module.plain.PlainLoginModule required user_trunkline="trunkline" user_admin="admin";
listener.name.passwords.scram-sha-512.sasl.jaas.config=$module.scram.ScramLoginModule required;
listener.name.passwords.oauthbearer.sasl.jaas.config=$module.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="broker";
TEXT
}

# The least rights with which a cluster runs, and a file of settings for each way to sign in.
kafka_clients() {
    local dir=$1 jars=$2 open name settings mechanism
    [[ -d $dir/tls && ! -d $dir/clients ]] || return 0
    open=$(sed -n 's|^advertised.listeners=PLAINTEXT://\([^,]*\),.*|\1|p' "$dir/1/server.properties")
    java -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "$jars/*" org.apache.kafka.tools.AclCommand --bootstrap-server "$open" --add \
        --allow-principal User:trunkline --operation Describe --operation Read --operation Write --topic '*' >"$dir/rights.log" 2>&1 ||
        stop "could not give clients their rights; see $dir/rights.log"
    deploy/certificates "$dir/tls" trunkline trunkline || stop "could not make certificates; see above"
    mkdir "$dir/clients.new"
    for name in trunkline admin; do
        printf '%s' "$name" >"$dir/clients.new/$name.password"
    done
    # Unsigned, and valid until 2100: {"alg":"none"} and {"sub":"trunkline","iat":0,"exp":4102444800}.
    printf 'eyJhbGciOiJub25lIn0.eyJzdWIiOiJ0cnVua2xpbmUiLCJpYXQiOjAsImV4cCI6NDEwMjQ0NDgwMH0.' >"$dir/clients.new/token"
    for mechanism in PLAIN SCRAM-SHA-512 OAUTHBEARER certificate; do
        settings="\"ssl.ca.location\" = \"$dir/tls/ca.crt\""$'\n'
        case $mechanism in
        certificate)
            settings+="\"security.protocol\" = \"SSL\""$'\n'
            settings+="\"ssl.certificate.location\" = \"$dir/tls/trunkline/tls.crt\""$'\n'"\"ssl.key.location\" = \"$dir/tls/trunkline/tls.key\"" ;;
        OAUTHBEARER) settings+="\"sasl.oauthbearer.token.file\" = \"$dir/clients/token\"" ;;
        *) settings+="\"sasl.username\" = \"trunkline\""$'\n'"\"sasl.password\" = {file = \"$dir/clients/trunkline.password\"}" ;;
        esac
        [[ $mechanism == certificate ]] || settings+=$'\n'"\"security.protocol\" = \"SASL_SSL\""$'\n'"\"sasl.mechanism\" = \"$mechanism\""
        printf '[log.client]\n%s\n' "$settings" >"$dir/clients.new/$mechanism.toml"
    done
    mv "$dir/clients.new" "$dir/clients"
}

# Settings and an empty store for every node.
kafka_make() {
    local dir=$1 brokers=$2 first=$3 jars=$4 secure=${5:-} sites=${6:-} node voters='' clients=() controllers=() cluster replicas min_in_sync user users=()
    for ((node = 1; node <= brokers; node++)); do
        if [[ -n $first ]]; then
            clients[node]=$((first + node - 1)) controllers[node]=$((first + node + 9))
        else
            clients[node]=$(kafka_free_port) controllers[node]=$(kafka_free_port)
        fi
        voters+="${voters:+,}$node@127.0.0.1:${controllers[node]}"
    done
    replicas=$brokers min_in_sync=$((brokers / 2 + 1))
    # Any 16 bytes do; in the alphabet of a URL, as Kafka writes them.
    cluster=$(head -c 16 /dev/urandom | base64 | tr '+/' 'ab' | tr -d '=')
    for ((node = 1; node <= brokers; node++)); do
        mkdir -p "$dir/$node"
        cat >"$dir/$node/server.properties.new" <<TEXT
process.roles=broker,controller
node.id=$node
broker.rack=site-$node
controller.quorum.voters=$voters
listeners=PLAINTEXT://127.0.0.1:${clients[node]},CONTROLLER://127.0.0.1:${controllers[node]}
advertised.listeners=PLAINTEXT://127.0.0.1:${clients[node]}
controller.listener.names=CONTROLLER
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT
log.dirs=$dir/$node/data
auto.create.topics.enable=false
unclean.leader.election.enable=false
num.partitions=1
default.replication.factor=$replicas
min.insync.replicas=$min_in_sync
offsets.topic.replication.factor=$replicas
offsets.topic.num.partitions=1
transaction.state.log.replication.factor=$replicas
transaction.state.log.min.isr=$min_in_sync
transaction.state.log.num.partitions=1
num.network.threads=2
num.io.threads=4
log.cleaner.dedupe.buffer.size=4194304
log.index.size.max.bytes=1048576
# A dead leader is noticed in seconds: the defaults take 12 s, these 4 s to 5 s.
broker.session.timeout.ms=2500
broker.heartbeat.interval.ms=500
controller.quorum.fetch.timeout.ms=1000
controller.quorum.election.timeout.ms=500
controller.quorum.election.backoff.max.ms=500
controller.quorum.request.timeout.ms=1000
TEXT
        if [[ -n $secure ]]; then
            kafka_secure "$dir" "$node" "$(kafka_free_port)" "$(kafka_free_port)"
            users=()
            for user in trunkline admin; do users+=(--add-scram "SCRAM-SHA-512=[name=$user,password=$user]"); done
        fi
        java -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dlog4j2.configurationFile="$PWD/deploy/kafka-local/log4j2.properties" \
            -cp "$jars/*" kafka.tools.StorageTool format -t "$cluster" -c "$dir/$node/server.properties.new" "${users[@]}" >"$dir/$node/format.log" 2>&1 ||
            stop "could not format the store of broker $node: $(tail -n 3 "$dir/$node/format.log" | tr '\n' ' ')(all of it: $dir/$node/format.log)"
        [[ -z $sites ]] || echo $((7000 + node)) >"$dir/$node/group"
        mv "$dir/$node/server.properties.new" "$dir/$node/server.properties"
    done
}

# Starts a node that does not run; it is ready when its log says so behind this start.
kafka_start() {
    local node=$1 jars=$2 enter=()
    # Where the kernel groups processes by session, `nice` counts only within a session (sched(7)).
    # shellcheck disable=SC2016 # The inner shell expands them.
    local lower_session='{ echo "$0" >/proc/self/autogroup; } 2>/dev/null; exec "$@"'
    : >"$node/start.log"
    [[ ! -f $node/group ]] || enter=(setpriv "--regid=$(cat "$node/group")" --keep-groups)
    # Beside calls on the same machine a broker's start must not take their audio's turn; to compile what it does often a second time
    # would take a third of a core for minutes. Each time its young generation is full it stands still for some 50 ms. Who measures has it
    # otherwise, by the names that Kafka's own scripts have for it, and KAFKA_NICE.
    # shellcheck disable=SC2086 # several words
    setsid sh -c "$lower_session" "${KAFKA_NICE:-5}" nice -n "${KAFKA_NICE:-5}" "${enter[@]}" java ${KAFKA_HEAP_OPTS:--Xmx320m -Xms256m -Xmn160m} ${KAFKA_JVM_PERFORMANCE_OPTS:--XX:+UseSerialGC -XX:TieredStopAtLevel=1} -Dlog4j2.configurationFile="$PWD/deploy/kafka-local/log4j2.properties" \
        -cp "$jars/*" kafka.Kafka "$node/server.properties" >"$node/start.log" 2>&1 </dev/null &
    echo $! >"$node/pid"
}

kafka_wait() {
    local node=$1 deadline=$((SECONDS + 240))
    until grep -q 'Kafka Server started' "$node/start.log"; do
        kill -0 "$(cat "$node/pid")" 2>/dev/null || stop "broker ${node##*/} ended; see $node/start.log"
        ((SECONDS < deadline)) || stop "broker ${node##*/} does not serve after 240 s; see $node/start.log"
        sleep 0.1
    done
}

kafka_up() {
    local dir=$1 brokers=$2 port=$3 secure=${4:-} sites=${5:-} jars node nodes addresses=()
    kafka_java_ready
    jars=$(kafka_jars)
    mapfile -t nodes < <(kafka_nodes "$dir")
    if ((${#nodes[@]} == 0)); then
        kafka_make "$dir" "${brokers:-1}" "$port" "$jars" "$secure" "$sites"
        mapfile -t nodes < <(kafka_nodes "$dir")
    elif [[ -n $brokers ]] && ((brokers != ${#nodes[@]})); then
        stop "$dir holds a cluster of ${#nodes[@]}; name another directory, or remove it"
    fi
    for node in "${nodes[@]}"; do
        kafka_pid "$node" >/dev/null || kafka_start "$node" "$jars"
    done
    for node in "${nodes[@]}"; do
        kafka_wait "$node"
        addresses+=("$(kafka_address "$node")")
    done
    kafka_clients "$dir" "$jars"
    (IFS=, && printf '%s\n' "${addresses[*]}")
}

kafka_down() {
    local node pid pids=() deadline=$((SECONDS + 20))
    while read -r node; do
        pid=$(kafka_pid "$node") && kill "$pid" && pids+=("$pid")
    done < <(kafka_nodes "$1")
    for pid in "${pids[@]}"; do
        # The last of three cannot hand its partitions to anyone and would wait for long.
        while kill -0 "$pid" 2>/dev/null; do
            ((SECONDS < deadline)) || { kill -9 "$pid" 2>/dev/null || true; }
            sleep 0.1
        done
    done
}

kafka_status() {
    local node pid all=0
    [[ -n $(kafka_nodes "$1") ]] || { printf 'no cluster in %s\n' "$1" && return 3; }
    while read -r node; do
        if pid=$(kafka_pid "$node"); then
            printf 'broker %s at %s runs as process %s; its log is %s\n' "${node##*/}" "$(kafka_address "$node")" "$pid" "$node/start.log"
        else
            printf 'broker %s at %s is down\n' "${node##*/}" "$(kafka_address "$node")" && all=3
        fi
    done < <(kafka_nodes "$1")
    return $all
}

kafka() {
    local what=${1:-} dir=data/kafka brokers='' port='' secure='' sites=''
    (($# == 0)) || shift
    while (($#)); do
        [[ $1 != --secure ]] || { secure=yes && shift && continue; }
        [[ $1 != --sites ]] || { sites=yes && shift && continue; }
        [[ $# -ge 2 ]] || { kafka_usage >&2; exit 64; }
        case $1 in
        --brokers) [[ $2 == [13] ]] && brokers=$2 || { kafka_usage >&2; exit 64; } ;;
        --dir) dir=$2 ;;
        --port) [[ $2 =~ ^[0-9]{4,5}$ ]] && port=$2 || { kafka_usage >&2; exit 64; } ;;
        *) kafka_usage >&2; exit 64 ;;
        esac
        shift 2
    done
    [[ $dir == /* ]] || dir=$PWD/$dir
    case $what in
    up) mkdir -p "$dir" && kafka_up "$dir" "$brokers" "$port" "$secure" "$sites" ;;
    down) kafka_down "$dir" ;;
    status) kafka_status "$dir" ;;
    *) kafka_usage >&2; exit 64 ;;
    esac
}
