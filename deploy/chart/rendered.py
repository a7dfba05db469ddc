"""Checks the chart without a cluster: what it renders for each topology, and what it says of wrong values.

rendered.py CHART PROGRAM: prints a line a check that fails, and last `N passed, N failed`. PROGRAM may be empty.
"""

import hashlib
import json
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

import kubernetes_validate
import yaml
from cloudcoil.models.cert_manager import v1 as certificates
from cloudcoil.models.keda import v1alpha1 as keda
from cloudcoil.models.prometheus_operator import v1 as monitoring

VERSIONS = ["1.33", "1.34", "1.35"]
CUSTOM = {
    "Certificate": certificates.Certificate,
    "ScaledObject": keda.ScaledObject,
    "ServiceMonitor": monitoring.ServiceMonitor,
    "PrometheusRule": monitoring.PrometheusRule,
}
ROOT = Path(__file__).resolve().parents[2]
passed, failed = 0, 0


def check(good, what):
    global passed, failed
    if good:
        passed += 1
    else:
        failed += 1
        print(f"FAILED: {what}")


def helm(*arguments):
    done = subprocess.run(["helm", *arguments], capture_output=True, text=True, check=False)
    return done.returncode, done.stdout, done.stderr


def unknown(given, kept, path=""):
    """What a model did not keep of what it was given: fields that its schema lacks."""
    if isinstance(given, dict):
        for key, value in given.items():
            if not isinstance(kept, dict) or key not in kept:
                yield f"{path}.{key}"
            else:
                yield from unknown(value, kept[key], f"{path}.{key}")
    elif isinstance(given, list):
        for number, value in enumerate(given):
            yield from unknown(value, kept[number], f"{path}[{number}]")


def schema_problem(thing, version):
    kind = thing["kind"]
    if kind in CUSTOM:
        try:
            model = CUSTOM[kind].model_validate(thing)
        except ValueError as error:
            return str(error)
        kept = model.model_dump(by_alias=True, exclude_unset=True, mode="json")
        return ", ".join(unknown(thing, kept))
    if "strimzi" in thing["apiVersion"]:
        return ""  # no package registry has its schemas
    try:
        kubernetes_validate.validate(thing, version, strict=True)
    except kubernetes_validate.ValidationError as error:
        return f"{'.'.join(map(str, error.path))}: {error.message}"
    return ""


def pods(things):
    for thing in things:
        if thing["kind"] == "Pod":
            yield thing["metadata"]["name"], thing, thing["spec"]
        elif "template" in thing.get("spec", {}) and thing["kind"] in ("Deployment", "StatefulSet", "Job"):
            yield thing["metadata"]["name"], thing, thing["spec"]["template"]["spec"]
        elif thing["kind"] == "CronJob":
            yield thing["metadata"]["name"], thing, thing["spec"]["jobTemplate"]["spec"]["template"]["spec"]


def check_pods(where, things):
    """What Pod Security calls restricted, and what keeps calls up while pods come and go."""
    for name, thing, spec in pods(things):
        media = name.endswith(("-media", "-media-east"))
        at = f"{where}: {thing['kind']} {name}"
        check(spec["automountServiceAccountToken"] is False, f"{at} has a token of the cluster")
        check(spec["securityContext"]["runAsNonRoot"] and spec["securityContext"]["runAsUser"] > 0, f"{at} runs as root")
        check(spec["securityContext"]["seccompProfile"]["type"] == "RuntimeDefault", f"{at} has no seccomp profile")
        check(bool(spec.get("hostNetwork")) == media, f"{at} is on the wrong network")
        for container in spec["containers"] + spec.get("initContainers", []):
            own = container["securityContext"]
            check(own["readOnlyRootFilesystem"] and not own["allowPrivilegeEscalation"], f"{at} may change its image")
            check(own["capabilities"] == {"drop": ["ALL"]}, f"{at} has capabilities")
            check("memory" in container["resources"]["limits"], f"{at} has no limit of memory")
            if thing["kind"] in ("Deployment", "StatefulSet") and container in spec["containers"] and not name.endswith("-maintenance"):
                check("readinessProbe" in container and "livenessProbe" in container, f"{at} has no probes")
                drain = [arg for arg in container["args"] if "drain_ms_max" in arg]
                drain_ms = int(drain[0].split("=")[-1]) if drain else 8000
                check(spec["terminationGracePeriodSeconds"] * 1000 > drain_ms, f"{at} is killed before it has drained")


def allowed_calls():
    """The pairs of caller and called service in the table that the services enforce with certificates."""
    hosts = {"agent_state": "agent-state", "agreements": "billing", "audit": "directory"}
    table = (ROOT / "crates/host/src/callers.rs").read_text(encoding="utf-8").split("\n];")[0]
    for package, rows in re.findall(r'\("trunkline\.(\w+)\.v1\.\w+", &\[(.*?)(?=\n    \("trunkline|\Z)', table, re.DOTALL):
        for callers in re.findall(r"\(&\[([\w, ]+)\]", rows):
            for caller in callers.split(", "):
                for called in ["billing", "reporting", "channels", "dialler", "quality", "workforce"] if package == "stores" else [hosts.get(package, package)]:
                    yield caller.replace("AgentState", "agent-state").lower(), called


def check_policies(where, things):
    """The network policies let through every call that a service may make."""
    hosts = {service: name for name, spec in workloads(things).items() for service in services_of(spec["spec"])}
    for thing in (thing for thing in things if thing["kind"] == "NetworkPolicy"):
        component = thing["spec"]["podSelector"]["matchLabels"].get("app.kubernetes.io/component")
        for service in (service for service, host in hosts.items() if host == component):
            port = "grpc" if service == component else service
            peers = [peer for rule in thing["spec"]["ingress"] if rule["ports"] == [{"port": port}] for peer in rule["from"]]
            admitted = {name for peer in peers if "podSelector" in peer for name in peer["podSelector"]["matchExpressions"][0]["values"]}
            blocked = {hosts.get(caller, caller) for caller, called in allowed_calls() if called == service} - admitted
            if component == "back-office":
                blocked &= set(hosts.values())
            check(not blocked, f"{where}: the network policy of {service} blocks {sorted(blocked)}")


def workloads(things) -> dict[str, dict]:
    """The pod template of each Deployment and StatefulSet, by its component."""
    kept = (thing for thing in things if thing["kind"] in ("Deployment", "StatefulSet"))
    return {thing["metadata"]["labels"]["app.kubernetes.io/component"]: thing["spec"]["template"] for thing in kept}


def services_of(spec) -> list[str]:
    return [word for word in spec["containers"][0].get("args", [])[1:] if not word.startswith("-")]


def settings_of(things, spec) -> dict[str, str]:
    """The files of settings that a pod may mount, by their names: media has one for each machine."""
    files = next(thing["data"] for thing in things if thing["kind"] == "ConfigMap" and "trunkline.toml" in thing["data"])
    mounts = [mount for mount in spec["containers"][0].get("volumeMounts", []) if mount["mountPath"] == "/data/trunkline.toml"]
    names = [mount.get("subPath") or mount["subPathExpr"] for mount in mounts]
    if names == ["$(NODE_NAME).toml"]:
        names = [name for name in files if name != "trunkline.toml" and not name.startswith("of_")]
    return {name: files[name] for name in names}


def secret_folders(spec) -> set[str]:
    paths = (mount["mountPath"] for mount in spec["containers"][0].get("volumeMounts", []))
    return {path.removeprefix("/files/") for path in paths if path.startswith("/files/")}


def check_files(where, things):
    """A pod has exactly the Secrets that its settings name."""
    for name, _, spec in pods(things):
        for file, text in settings_of(things, spec).items():
            named = set(re.findall(r'"/files/([^/"]+)', text))
            check(named == secret_folders(spec), f"{where}: {file} names {sorted(named)}, and {name} mounts {sorted(secret_folders(spec))}")


def mounted(folder):
    """What Secrets put into the folders of a pod."""
    subprocess.run([ROOT / "deploy/certificates", folder, "tls", "media.trunkline.contact"], check=True)
    # The Secret of a user of Strimzi names the same two files otherwise.
    subprocess.run([ROOT / "deploy/certificates", folder, "kafka", "trunkline"], check=True)
    for kind in ("crt", "key"):
        Path(folder, f"kafka/tls.{kind}").rename(Path(folder, f"kafka/user.{kind}"))
    Path(folder, "kafka/password").write_text("secret", encoding="utf-8")
    subprocess.run([ROOT / "deploy/certificates", folder, "sip-tls", "sip.example.com"], check=True)


def give_files(folder, spec):
    """What the Secrets of one pod put into its folder /files. Each file could be the key of recordings."""
    for mount in spec["containers"][0]["volumeMounts"]:
        if mount["mountPath"].startswith("/files/"):
            place = Path(folder, mount["mountPath"][1:])
            place.mkdir(parents=True)
            for name in ("key", "secret", "password", "token", "master_keys", "access_key_id", "secret_access_key"):
                Path(place, name).write_text("0" * 64, encoding="utf-8")


def check_settings(where, things, program, folder):
    """The program itself takes every file of settings, with the arguments of each pod."""
    variables = {"POD_IP": "127.0.0.1", "POD_NAME": "", "ZONE": ""}
    # As the Secrets of kafka.clientSecret and archive.secret would.
    secrets = {"TRUNKLINE_LOG__CLIENT__sasl.username": "trunkline", "TRUNKLINE_LOG__CLIENT__sasl.password": "secret"}
    secrets |= {"TRUNKLINE_LOG__S3_access_key_id": "trunkline", "TRUNKLINE_LOG__S3_secret_access_key": "secret"}
    # As a role of the ServiceAccount would, for buckets without keys.
    secrets |= {"AWS_WEB_IDENTITY_TOKEN_FILE": f"{folder}/kafka/password", "AWS_ROLE_ARN": "arn:aws:iam::111122223333:role/trunkline"}
    for name, thing, spec in pods(things):
        arguments = spec["containers"][0].get("args", [])
        if arguments[:1] != ["serve"]:
            continue
        variables["POD_NAME"] = f"{name}-0"
        arguments = [re.sub(r"\$\((\w+)\)", lambda found: variables[found[1]], it) for it in arguments]
        # Port 0 and a broker that is none: settings are read before any socket opens, and then it waits.
        ports = r"(ops_listen|listen\.\w+|sip_listen|sip_tls\.listen|webrtc\.listen)=(.*):\d+$"
        arguments = [re.sub(ports, r"\1=127.0.0.1:0", it).replace("=/sip-tls/", f"={folder}/sip-tls/") for it in arguments]
        for file, text in settings_of(things, spec).items():
            text = text.replace('"/kafka/', f'"{folder}/kafka/').replace('"/tls"', f'"{folder}/tls"')
            with tempfile.TemporaryDirectory() as data:
                give_files(data, spec)
                text = text.replace('"/files/', f'"{data}/files/')
                Path(data, "trunkline.toml").write_text(text, encoding="utf-8")
                command = [program, *arguments, "--data", data, "--set=log.brokers=127.0.0.1:1"]
                command += ["--set=gateway.http_listen=127.0.0.1:0", "--set=log.answer_ms_max=100"]
                process = subprocess.Popen(
                    command, env=os.environ | secrets, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
                )
                said = ""
                # Refused settings end it; others make it say that it waits for its broker.
                for line in process.stdout:
                    said += line
                    if "waits for the event log" in line:
                        break
                process.kill()
                process.wait()
                check("waits for the event log" in said, f"{where}: {name} refuses {file}: {said.strip()}")


def check_topology(chart, values, program, *more):
    where = " ".join([values.name, *more])
    code, text, said = helm("template", "trunkline", chart, "-f", values, "--namespace", "contact", *more)
    check(code == 0, f"{where}: {said}")
    if code:
        return
    things = [thing for thing in yaml.safe_load_all(text) if thing]
    for version in VERSIONS:
        for thing in things:
            problem = schema_problem(thing, version)
            check(not problem, f"{where}: {thing['kind']} {thing['metadata']['name']} on {version}: {problem}")
    names = [(thing["kind"], thing["metadata"]["name"]) for thing in things]
    check(len(names) == len(set(names)), f"{where}: two objects have one name")
    check_pods(where, things)
    check_policies(where, things)
    check_files(where, things)
    if program:
        with tempfile.TemporaryDirectory() as folder:
            mounted(folder)
            check_settings(where, things, program, folder)


def check_wrong(chart):
    good = Path(chart, "ci", "one-node-values.yaml")
    for case in yaml.safe_load(Path(__file__).with_name("wrong-values.yaml").read_text(encoding="utf-8")):
        with tempfile.NamedTemporaryFile("w", suffix=".yaml") as file:
            json.dump(case["values"], file)
            file.flush()
            code, _, said = helm("template", case.get("release", "trunkline"), chart, "-f", good, "-f", file.name)
            check(code != 0 and case["says"] in said, f"{case['values']} should be refused with `{case['says']}`; helm said: {said.strip()}")


def check_proxies(chart: str) -> None:
    """An ingress without `proxies` still renders, with a warning."""
    values = ["-f", Path(chart, "ci", "one-node-values.yaml"), "--set", "gateway.ingress.enabled=true,gateway.ingress.host=a.example"]
    for more, warned in [([], True), (["--set", "settings.gateway.proxies={10.0.0.0/16}"], False)]:
        code, rendered, said = helm("template", "trunkline", chart, *values, *more)
        check(code == 0 and ("Set settings.gateway.proxies" in rendered) == warned, f"the warning about proxies with {more}: {said}")


def render(chart: str, values: str, *more: str) -> list[dict]:
    _, text, _ = helm("template", "trunkline", chart, "-f", Path(chart, "ci", values), *more)
    return [thing for thing in yaml.safe_load_all(text) if thing]


def check_jobs(chart: str) -> None:
    """An upgrade changes no Job that stays in the release: Kubernetes would refuse it."""
    for values, job in [("three-sites-values.yaml", "trunkline-topics-"), ("one-site-values.yaml", "trunkline-load-")]:
        names = [
            thing["metadata"]["name"]
            for tag in ("1", "2")
            for thing in render(chart, values, "--set-string", f"image.tag={tag}")
            if thing["kind"] == "Job" and thing["metadata"]["name"].startswith(job)
        ]
        check(len(set(names)) == 2, f"{values}: the Jobs of two images are called {names}")


def check_load(chart: str) -> None:
    """A load test scrapes every pod that serves metrics, at its port."""
    for change in ("media.ports.ops=7591", "backOffice.enabled=true", "quality.replicas=0"):
        things = render(chart, "one-site-values.yaml", "--set", change)
        generator = next(spec for name, _, spec in pods(things) if "trunkline-load" in name)["containers"][0]
        targets = next(it["value"] for it in generator["env"] if it["name"] == "TRUNKLINE_LOAD_METRICS")
        headless = {it["metadata"]["name"]: it["spec"]["selector"] for it in things if it["kind"] == "Service" and it["spec"].get("clusterIP") == "None"}
        scraped = {headless[host]["app.kubernetes.io/component"]: int(port) for host, port in (it.split(":") for it in targets.split(","))}
        ports = ((name, port) for name, pod in workloads(things).items() for port in pod["spec"]["containers"][0].get("ports", []))
        served = {name: port["containerPort"] for name, port in ports if port["name"] == "ops"}
        check(scraped == served, f"with {change}, a load test scrapes {scraped}, not {served}")


def check_restarts(chart: str) -> None:
    """A change replaces the pods of the services that read it, and no others."""
    before = workloads(render(chart, "one-site-values.yaml"))
    for change, expected in [
        ("cells=2", ""),
        ("routing.replicas=3", "gateway"),
        ("reporting.replicas=3", "gateway"),
        ("backup.schedule=@daily", ""),
        ("maintenance.enabled=true", ""),
        ("settings.gateway.passwords=false", "gateway"),
        ("settings.media.ring_ms=0", "media"),
        ("media.advertised.node1=203.0.113.99", "media turn"),
        ("settings.agent_state.log_keep=5", "agent-state"),
        ("channels.bucket=s3://other", "channels"),
        ("backup.bucket=s3://other", "channels dialler directory reporting"),
        ("settings.log.kept_ms=0", " ".join(sorted(set(before) - {"turn"}))),
        ("turn.userQuota=5", "turn"),
    ]:
        after = workloads(render(chart, "one-site-values.yaml", "--set", change))
        restarted = " ".join(sorted(name for name in before if before[name] != after[name]))
        check(restarted == expected, f"{change} restarts `{restarted}`, not `{expected}`")


def check_upgrade(chart: str) -> None:
    """Each step of an upgrade replaces its own services, and the last leaves what a plain install has."""
    for values, steps in [
        ("one-site-values.yaml", ["gateway turn", "reporting routing", "billing", "dialler quality workforce", "media", "channels directory", "agent-state"]),
        ("small-values.yaml", ["gateway", "routing", "", "", "media", "back-office", "agent-state"]),
    ]:
        before = workloads(render(chart, values, "--set", "image.tag=old"))
        for step, expected in enumerate(steps, 1):
            after = workloads(render(chart, values, "--set", f"image.tag=new,upgrade.from=old,upgrade.step={step}"))
            replaced = " ".join(sorted(name for name in before if before[name] != after[name]))
            check(replaced == expected, f"{values}: step {step} replaces `{replaced}`, not `{expected}`")
            before = after
        check(before == workloads(render(chart, values, "--set", "image.tag=new")), f"{values}: the last step leaves an earlier pod")


def check_keys(chart: str) -> None:
    """Which pods have the master key, and the credentials of each store."""
    found = {name: secret_folders(pod["spec"]) for name, pod in workloads(render(chart, "small-values.yaml", "--set", "backOffice.enabled=false")).items()}
    for folder, expected in [
        ("master_key", "agent-state channels dialler media quality reporting"),
        ("messages", "channels"),
        ("recordings_key", "media"),
        ("backup_bucket", "channels dialler directory reporting"),
    ]:
        holders = " ".join(sorted(name for name, folders in found.items() if folder in folders))
        check(holders == expected, f"{folder} is in `{holders}`, not in `{expected}`")


def check_stopped(chart: str) -> None:
    """During a restore nothing but the maintenance pod runs, and nothing starts a pod."""
    for values in ("one-site-values.yaml", "three-sites-values.yaml", "small-values.yaml"):
        things = render(chart, values, "--set", "maintenance.stopServices=true,load.enabled=false,speech.enabled=true,quality.replicas=1")
        running = [thing["metadata"]["name"] for _, thing, _ in pods(things) if thing["kind"] != "Pod" and thing["spec"].get("replicas") != 0]
        scalers = [thing["kind"] for thing in things if thing["kind"] in ("HorizontalPodAutoscaler", "ScaledObject")]
        check(running + scalers == ["trunkline-maintenance"], f"{values}: with the services stopped there are {running + scalers}")


def check_options(chart: str) -> None:
    """The options of a pod are added to the chart's own, and cannot replace its selector or its placement."""
    things = render(chart, "one-site-values.yaml", "-f", Path(__file__).with_name("options-values.yaml"))
    for name, _, spec in pods(things):
        check(spec["priorityClassName"] == ("calls" if name.endswith("-media") else "office"), f"{name} has the wrong priority class")
    media = workloads(things)["media"]
    labels, spec = media["metadata"]["labels"], media["spec"]
    check((labels["app.kubernetes.io/component"], labels["team"]) == ("media", "voice"), f"media has the labels {labels}")
    check(set(media["metadata"]["annotations"]) == {"checksum/settings", "linkerd.io/inject"}, "media lacks an annotation")
    check({"authorities", "spare"} <= {volume["name"] for volume in spec["volumes"]}, "media lacks a volume")
    required = "requiredDuringSchedulingIgnoredDuringExecution"
    terms = spec["affinity"]["nodeAffinity"][required]["nodeSelectorTerms"]
    check([sorted(term) for term in terms] == [["matchExpressions", "matchFields"]] * 3, f"media runs on {terms}")
    check(len(spec["affinity"]["podAntiAffinity"][required]) == 2, "media lacks a rule of anti-affinity")


def check_sites(chart: str) -> None:
    """Media nodes in different zones take over each other's calls unless zones are sites."""
    for values, sites in [("one-site-values.yaml", False), ("three-sites-values.yaml", True)]:
        check(("media.site=" in json.dumps(render(chart, values))) == sites, f"{values}: zones should be sites: {sites}")


def check_pools(chart: str, program: str) -> None:
    """A pool has its own pods, cells and DNS name, and is scraped once. Adding it restarts no other pod."""
    values, pool = "one-node-values.yaml", "cells=4,media.pools.east.cells={2,3},media.pools.east.replicas=3"
    check_topology(chart, Path(chart, "ci", values), program, "--set", f"{pool},media.cells={{0,1}}")
    before, after = (
        {(it["kind"], it["metadata"]["name"]): it.get("spec", {}) for it in render(chart, values, "--set", more)} for more in ("cells=4", pool)
    )
    check(before["StatefulSet", "trunkline-media"] == after["StatefulSet", "trunkline-media"], "a pool changes the other media nodes")
    nodes, service = after["StatefulSet", "trunkline-media-east"], after["Service", "trunkline-media-east"]
    arguments, labels = nodes["template"]["spec"]["containers"][0]["args"], nodes["template"]["metadata"]["labels"]
    check(nodes["replicas"] == 3 and "--set=media.cells=2,3" in arguments, f"the pool's nodes have {arguments}")
    check(service["selector"] == nodes["selector"]["matchLabels"] == labels and "east" in labels.values(), f"the pool's pods have {labels}")
    check("ops" not in [port["name"] for port in service["ports"]], "the pool's nodes are scraped twice")


def check_turn(chart: str) -> None:
    """coturn relays only to the media nodes' port for browsers, and only media has its secret."""
    values = "turn.mediaNetworks={10.1.77.9/20},media.ports.webrtc=7700,networkPolicy.enabled=false"
    things = render(chart, "one-site-values.yaml", "--set", values)
    networks = workloads(things)["turn"]["spec"]["containers"][0]["env"][0]["value"].split()
    nodes = [f"203.0.113.{it}-203.0.113.{it}" for it in (11, 12, 13)]
    for machine, expected in [
        ("10.2.0.1", ["10.1.64.0-10.1.79.255", *nodes]),
        ("10.1.70.0", ["10.1.64.0-10.1.69.255", "10.1.70.1-10.1.79.255", *nodes]),
        ("203.0.113.11", ["10.1.64.0-10.1.79.255", *nodes[1:]]),
    ]:
        peers = subprocess.check_output(["bash", Path(chart, "files/allowed-peers.sh"), machine, *networks], text=True).split()
        check(peers == [f"allowed-peer-ip={it}" for it in expected], f"on {machine} coturn has {peers}")
    egress = [thing["spec"]["egress"] for thing in things if thing["kind"] == "NetworkPolicy"]
    check(egress == [[{"ports": [{"port": 7700, "protocol": "UDP"}]}]], f"coturn may send to {egress}")
    holders = [name for name, _, spec in pods(things) if "turn_secret" in secret_folders(spec)]
    check(holders == ["trunkline-media"], f"the secret of coturn is in {holders}")


def check_speech(chart: str, program: str) -> None:
    """Only quality reaches the speech server, which has a thread for each whole core."""
    offline = "speech.release.url=,speech.model.claim=models,speech.model.file=base.bin"
    check_topology(chart, Path(chart, "ci/small-values.yaml"), program, "--set", f"speech.enabled=true,{offline}")
    own, other = "http://trunkline-speech:8178/v1/audio/transcriptions", "https://speech.example/v1"
    for values, change, caller, url, threads in [
        ("one-site-values.yaml", "networkPolicy.enabled=false", "quality", own, "2"),
        ("one-site-values.yaml", f"settings.quality.speech.url={other},speech.resources.limits.cpu=3500m", "quality", other, "3"),
        ("small-values.yaml", "settings.quality.speech.timeout_ms=1000,speech.resources.limits.cpu=8", "back-office", own, "8"),
        ("small-values.yaml", f"{offline},speech.resources.requests.cpu=500m", "back-office", own, "1"),
    ]:
        things = render(chart, values, "--set", f"speech.enabled=true,{change}")
        pod = workloads(things)
        (settings,) = settings_of(things, pod[caller]["spec"]).values()
        check(f'url = "{url}"' in settings, f"with {change}, {caller} does not post to {url}")
        arguments = pod["speech"]["spec"]["containers"][0]["args"]
        check(arguments[arguments.index("--threads") + 1] == threads, f"with {change}, the speech server has {arguments}")
        check(pod["speech"]["spec"]["serviceAccountName"] == "default", "the speech server has the role of the services")
        policy = next(it["spec"] for it in things if (it["kind"], it["metadata"]["name"]) == ("NetworkPolicy", "trunkline-speech"))
        admitted = [peer["podSelector"]["matchLabels"] for rule in policy["ingress"] for peer in rule["from"]]
        check(admitted == [pod[caller]["metadata"]["labels"]], f"with {change}, the speech server admits {admitted}")
        check(("Egress" in policy["policyTypes"]) == (offline in change), f"with {change}, its policy is for {policy['policyTypes']}")
    before, after = (workloads(render(chart, "one-site-values.yaml", "--set", it)) for it in ("speech=null", "speech.enabled=true"))
    changed = sorted(name for name in after if before.get(name) != after[name])
    check(changed == ["quality", "speech"], f"the speech server changes {changed}")
    check_speech_download(after["speech"]["spec"])


def check_speech_download(spec) -> None:
    """The init container unpacks the server where the pod starts it, and stops at a wrong checksum."""
    with tempfile.TemporaryDirectory() as folder:
        server, archive = Path(folder, "whisper-bin-ubuntu-x64/whisper-server"), Path(folder, "release.tar.gz")
        server.parent.mkdir()
        server.touch()
        subprocess.run(["tar", "-czf", archive, server.parent.name], cwd=folder, check=True)
        for checksum, good in [("0" * 64, False), (hashlib.sha256(archive.read_bytes()).hexdigest(), True)]:
            command = [*spec["initContainers"][0]["command"], "release", archive.as_uri(), checksum]
            done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
            unpacked = Path(folder, spec["containers"][0]["command"][0].removeprefix("/downloads/")).exists()
            check((done.returncode == 0) == unpacked == good, f"the download with the checksum {checksum}: {done.stderr}")


def check_alerts(chart: str) -> None:
    """Each alert has a test in which it fires, and an entry in the runbook."""
    rules = yaml.safe_load(Path(chart, "files/alerts.yaml").read_text(encoding="utf-8"))["groups"]
    tests = yaml.safe_load(Path(__file__).with_name("alerts-test.yaml").read_text(encoding="utf-8"))["tests"]
    fired = {case["alertname"] for test in tests for case in test.get("alert_rule_test", []) if case.get("exp_alerts")}
    samples = [case.get("exp_samples", []) for test in tests for case in test.get("promql_expr_test", [])]
    fired |= set(re.findall(r"Trunkline\w+", json.dumps(samples)))
    runbook = (ROOT / "docs/runbooks/alerts.md").read_text(encoding="utf-8")
    for alert in (rule["alert"] for group in rules for rule in group["rules"]):
        check(alert in fired, f"no test makes {alert} fire")
        check(f"\n### {alert}\n" in runbook, f"docs/runbooks/alerts.md has no entry for {alert}")


# Settings that the chart makes itself, of its other values or of where a pod runs.
OWN = """
log: kind cells segment_bytes archive s3_endpoint s3_region s3_access_key_id s3_secret_access_key brokers cluster topic_prefix client
process: ops_listen grpc_ip drain_ms_max
agent_state: cluster advertise peers site
channels: place s3_endpoint s3_region s3_access_key_id s3_secret_access_key
gateway: http_listen
media: site cells sip_listen advertised_ip rtp_ip trunks drain_ms
media.plane: port_min port_max prompt_dir music_dir
media.sip_tls: listen certificate key
media.webrtc: listen
"""
# Settings that no cluster on Kubernetes has, and why.
WITHOUT = {
    "process.clock_offset_ms": "it is for rehearsals",
    "media.ipv6": "the chart's addresses are IPv4",
    "media.webrtc.advertised": "each node has its own address, in media.advertised",
    "reporting.cells": "one pod reports all cells",
}


def check_reference(chart):
    """Every setting of the program can be set through the chart, or is made by it."""
    schema = json.loads(Path(chart, "values.schema.json").read_text(encoding="utf-8"))
    own = {f"{line.split(':')[0]}.{key}" for line in OWN.split("\n") if line for key in line.split(":")[1].split()}
    reference = (ROOT / "docs/reference.md").read_text(encoding="utf-8").split("## Settings")[1]
    count = 0
    for section, text in re.findall(r"^### `([a-z_.]+)`\n(.*?)(?=^### |\Z)", reference, re.MULTILINE | re.DOTALL):
        if section in ("listen", "endpoints", "tls", "key_store", "backup"):
            continue  # Whole sections that the chart makes.
        known = schema["properties"]["settings"]
        for name in section.split("."):
            known = known.get("properties", known.get("items", {}).get("properties", {})).get(name, {})
            if "$ref" in known:
                known = schema["definitions"][known["$ref"].split("/")[-1]]
        known = known.get("items", known).get("properties", {})
        for key in re.findall(r"^\| `([a-z0-9_]+)` \|", text, re.MULTILINE):
            count += 1
            ways = [key in known, f"{section}.{key}" in own, f"{section}.{key}" in WITHOUT]
            check(ways.count(True) == 1, f"{section}.{key} can be set in {ways.count(True)} ways: in `settings`, by the chart, or never")
    check(count > 100, f"the reference has only {count} settings")


def check_metrics(chart):
    """Alerts and boards ask for metrics that exist."""
    source = (ROOT / "crates/runtime/src/telemetry/names.rs").read_text(encoding="utf-8")
    known = {name.replace(".", "_") for name in re.findall(r'"(trunkline\.[a-z_.]+)" "', source)}
    for path in sorted(Path(chart, "files").rglob("*.*")):
        for metric in sorted(set(re.findall(r"trunkline_[a-z_]+", path.read_text(encoding="utf-8")))):
            plain = re.sub(r"(_total|_seconds_bucket|_seconds_sum|_seconds_count)$", "", metric)
            check(metric in known or plain in known, f"{path.name} asks for {metric}, which no process has")


def main(chart, program):
    topologies = sorted(Path(chart, "ci").glob("*.yaml"))
    for values in topologies:
        code, said, _ = helm("lint", "--strict", chart, "-f", values)
        check(code == 0, f"lint with {values.name}: {said}")
        check_topology(chart, values, program)
    secured = "tls.enabled=true,tls.issuer=a,networkPolicy.enabled=true,networkPolicy.nodeNetworks={10.0.0.0/8},maintenance.enabled=true"
    check_topology(chart, Path(chart, "ci/small-values.yaml"), "", "--set", secured)
    check_topology(chart, Path(chart, "ci/one-site-values.yaml"), "", "-f", str(Path(__file__).with_name("options-values.yaml")))
    check_wrong(chart)
    check_restarts(chart)
    check_upgrade(chart)
    check_keys(chart)
    check_stopped(chart)
    check_options(chart)
    check_proxies(chart)
    check_jobs(chart)
    check_load(chart)
    check_sites(chart)
    check_pools(chart, program)
    check_turn(chart)
    check_speech(chart, program)
    check_alerts(chart)
    check_reference(chart)
    check_metrics(chart)
    print(f"{passed} passed, {failed} failed")
    return failed > 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1], sys.argv[2]))
