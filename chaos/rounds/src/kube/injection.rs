//! The faults that kubectl can inflict on a release.

use std::path::PathBuf;
use std::time::Duration;

use trunkline_rig::Failure;

use super::release::{Pod, Release, items, text};
use crate::faults::{FAULTS, Fault, FaultAction, FaultTarget};

/// How long a process is paused, as in the local rounds.
const PAUSE_SECONDS: u32 = 10;
const MANIFEST_STAYS: Duration = Duration::from_secs(40);

pub enum Injection {
    Signal(&'static Fault),
    RestartAll,
    /// The release's pods are evicted from the machine of a media node.
    DrainNode,
    /// A manifest, such as a Chaos Mesh experiment, is applied and deleted again.
    Manifest(PathBuf),
}

impl Injection {
    /// All but manifests. Brokers and sites are outside a release, and a volume or a clock cannot be changed by a signal.
    pub fn all() -> impl Iterator<Item = Self> {
        use FaultTarget::{AllBrokers, BrokerLeader, Everybody, Site};
        let possible = |it: &&Fault| {
            matches!(it.deed, FaultAction::Nothing | FaultAction::Kill | FaultAction::Pause)
                && !matches!(it.whom, AllBrokers | BrokerLeader | Everybody | Site)
        };
        FAULTS.iter().filter(possible).map(Self::Signal).chain([Self::RestartAll, Self::DrainNode])
    }

    pub fn name(&self) -> String {
        match self {
            Self::Signal(fault) => fault.name.to_owned(),
            Self::RestartAll => "restart-all".to_owned(),
            Self::DrainNode => "drain-node".to_owned(),
            Self::Manifest(path) => path.file_stem().unwrap_or_default().to_string_lossy().into_owned(),
        }
    }

    /// Whether it stops a media node without a drain, and so may harm the calls that are up.
    pub fn hits_media(&self) -> bool {
        match self {
            Self::Signal(fault) => fault.whom == FaultTarget::Media,
            Self::RestartAll | Self::DrainNode => false,
            Self::Manifest(_) => self.name().contains("media"),
        }
    }

    /// The pods to hit, or why the release does not allow this round.
    pub async fn targets(&self, release: &Release, pods: &[Pod]) -> Result<Vec<Pod>, Failure> {
        let of =
            |service: &str| -> Vec<Pod> { pods.iter().filter(|it| it.service == service).cloned().collect() };
        let first = |service: &str| -> Vec<Pod> { of(service).into_iter().take(1).collect() };
        let whom = match self {
            Self::Signal(fault) if fault.whom != FaultTarget::Nobody => fault.whom,
            Self::DrainNode => return Ok(first("media")),
            _ => return Ok(Vec::new()),
        };
        let targets: Vec<Pod> = match whom {
            FaultTarget::Media => first("media"),
            FaultTarget::Only(service) => first(service),
            FaultTarget::BackOffice => {
                ["directory", "billing", "reporting", "gateway"].into_iter().flat_map(of).collect()
            }
            FaultTarget::Leader | FaultTarget::Follower => {
                let leader = text(&release.trunkline(&["raft", "status"]).await?["leader"]);
                let wanted =
                    |it: &Pod| leader.starts_with(&format!("{}.", it.name)) == (whom == FaultTarget::Leader);
                of("agent-state").into_iter().find(wanted).into_iter().collect()
            }
            FaultTarget::RoutingOwner | FaultTarget::RoutingStandby => {
                let leases = release.trunkline(&["raft", "leases"]).await?;
                let lease = items(&leases["leases"]).find(|it| it["resource"] == "routing/0");
                let holder = lease.map(|it| text(&it["holder"])).unwrap_or_default();
                let mut found = Vec::new();
                for pod in of("routing") {
                    let node_id =
                        release.kubectl(&["exec", &pod.name, "--", "cat", "/data/node_id"], "").await?;
                    if found.is_empty()
                        && holder.contains(node_id.trim()) == (whom == FaultTarget::RoutingOwner)
                    {
                        found.push(pod);
                    }
                }
                found
            }
            _ => Vec::new(),
        };
        if targets.is_empty() {
            return Err(Failure::new(format!("the release has no pod for the round {}", self.name())));
        }
        if !targets.iter().all(|it| it.takes_signals) {
            return Err(Failure::new(format!(
                "the round {} needs a release with chaos.enabled",
                self.name()
            )));
        }
        Ok(targets)
    }

    /// Inflicts the fault, and returns when it has taken effect and is over.
    pub async fn inflict(&self, release: &Release, targets: &[Pod]) -> Result<(), Failure> {
        match self {
            Self::Signal(fault) => {
                let signals = targets.iter().map(|pod| signal(release, pod, fault.deed));
                futures::future::try_join_all(signals).await?;
            }
            Self::RestartAll => {
                release
                    .kubectl(
                        &[
                            "rollout",
                            "restart",
                            "deployments,statefulsets",
                            "--selector",
                            &release.services(),
                        ],
                        "",
                    )
                    .await?;
            }
            Self::DrainNode => {
                let selector = format!("--pod-selector={}", release.services());
                for pod in targets {
                    release.kubectl(&["drain", &pod.node, &selector, "--delete-emptydir-data"], "").await?;
                }
            }
            Self::Manifest(path) => {
                release.kubectl(&["create", &format!("--filename={}", path.display())], "").await?;
                tokio::time::sleep(MANIFEST_STAYS).await;
            }
        }
        Ok(())
    }

    /// Undoes what Kubernetes does not undo by itself. It is called after a failure and after Ctrl-C too.
    pub async fn heal(&self, release: &Release, targets: &[Pod]) -> Result<(), Failure> {
        match (self, targets) {
            (Self::DrainNode, [pod]) => release.kubectl(&["uncordon", &pod.node], "").await.map(drop),
            (Self::Manifest(path), _) => {
                let file = format!("--filename={}", path.display());
                release.kubectl(&["delete", &file, "--ignore-not-found"], "").await.map(drop)
            }
            _ => Ok(()),
        }
    }
}

async fn signal(release: &Release, pod: &Pod, action: FaultAction) -> Result<(), Failure> {
    let pid =
        release.json(&["exec", &pod.name, "--", "cat", "/data/endpoints.json"]).await?["pid"].to_string();
    if action == FaultAction::Pause {
        // One command, so that the process goes on even if this program is ended meanwhile.
        let script = format!("kill -STOP {pid} && sleep {PAUSE_SECONDS} && kill -CONT {pid}");
        return release.kubectl(&["exec", &pod.name, "--", "sh", "-c", &script], "").await.map(drop);
    }
    // The shell may end with its container, so the restart count shows the effect and the exit code does not.
    release.output(&["exec", &pod.name, "--", "sh", "-c", &format!("kill -KILL {pid}")], "").await?;
    let restarted = async || {
        let pods = release.pods().await?;
        match pods.iter().any(|it| it.name == pod.name && it.restart_count > pod.restart_count) {
            true => Ok(()),
            false => Err(Failure::new(format!("{} was not restarted", pod.name))),
        }
    };
    release.until(restarted).await
}
