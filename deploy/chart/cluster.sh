# Sourced: the Kubernetes cluster that the chart is installed on, and Kafka beside it.
#
# It is the one that KUBECONFIG names; then TRUNKLINE_KUBE_IMAGE is a command that gives its machines an image, as
# `kind load image-archive`, and this machine must reach theirs. Or it is made by the program that TRUNKLINE_KUBE names:
#   PROGRAM up DIR [MACHINES]     makes a cluster in a folder, or starts what of it does not run
#   PROGRAM image DIR ARCHIVE     gives its machines an image
#   PROGRAM run DIR COMMAND...    runs a command that reaches its machines, with kubectl's settings
#   PROGRAM down DIR              stops it and deletes its data
# and DIR/run/MACHINE/pid is the process that ends with all that runs on a machine, as in a power cut.

# On a disk of memory where there is room: images are loaded in a third of the time.
cluster_dir=$PWD/.cache/kube
(($(df -k --output=avail /dev/shm 2>/dev/null | tail -n 1) < 6000000)) || cluster_dir=/dev/shm/trunkline-kube
kafka_dir=$PWD/.cache/chart-kafka

cluster_can() { [[ -n ${TRUNKLINE_KUBE:-} || -n ${KUBECONFIG:-} ]]; }
cluster_is_ours() { [[ -n ${TRUNKLINE_KUBE:-} ]]; }

cluster_up() { ! cluster_is_ours || "$TRUNKLINE_KUBE" up "$cluster_dir" "$@" >/dev/null; }
cluster_down() { ! cluster_is_ours || "$TRUNKLINE_KUBE" down "$cluster_dir"; }
inside() { if cluster_is_ours; then "$TRUNKLINE_KUBE" run "$cluster_dir" "$@"; else "$@"; fi; }
kube() { inside kubectl --namespace "$namespace" "$@"; }
cluster_image() {
    # shellcheck disable=SC2086 # a command with its arguments
    if cluster_is_ours; then "$TRUNKLINE_KUBE" image "$cluster_dir" "$1"; else ${TRUNKLINE_KUBE_IMAGE:?names the command that loads an image} "$1"; fi
}

# What `deploy/kafka-local/kafka.sh` wants of the script that sources it.
need_command() { command -v "$1" >/dev/null || need_packages "${@:2}"; }

# One broker that pods reach: on the address by which this machine speaks to theirs. Its clients sign in.
kafka_beside() {
    local machine
    machine=$(kube get nodes -o 'jsonpath={.items[0].status.addresses[?(@.type=="InternalIP")].address}')
    host=$(inside ip -o route get "$machine" | sed 's/.* src \([^ ]*\).*/\1/')
    rm -rf "$kafka_dir"
    mkdir -p "$kafka_dir"
    kafka_make "$kafka_dir" 1 19092 "$(kafka_jars)" secure
    sed -i "s/127\.0\.0\.1/$host/g" "$kafka_dir/1/server.properties"
    kafka_certificate "$kafka_dir/tls" "$host"
    cp -a "$kafka_dir/1/data" "$kafka_dir/1/formatted"
    kafka_started
}

# The stopped broker starts again as a new one, at the same address.
kafka_emptied() { rm -rf "$kafka_dir/1/data" && cp -a "$kafka_dir/1/formatted" "$kafka_dir/1/data" && kafka_started; }

kafka_started() {
    # Beside compilers it may take longer than one call waits; the next one waits on.
    within 600 inside env KAFKA_NICE=0 bash -c '. deploy/chart/tools.sh; . deploy/kafka-local/kafka.sh; kafka_up "$0" 1 ""' "$kafka_dir"
}
