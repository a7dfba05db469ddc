//! The faults by name, and how each strikes a running cluster.

use std::time::Duration;

use rdkafka::ClientConfig;
use rdkafka::consumer::{BaseConsumer, Consumer};
use rdkafka::error::KafkaError;
use rustix::process::Signal;
use trunkline_rig::{Broker, Cluster, Failure, PartitionDirection, Process, State, join_sites, until};

use crate::length::Length;
use crate::raft::netns;

/// How long a killed process stays down: long enough for leases and elections to move on.
const DEAD: Duration = Duration::from_secs(4);
const PAUSED: Duration = Duration::from_secs(10);

/// How long a machine stays away. By then everything works without it.
const VANISHED: Duration = Duration::from_secs(15);

/// How long a site stays away: longer than the other one may take to answer new calls.
const SITE_AWAY: Duration = Duration::from_secs(16);

/// The setting that starts a process with its clock an hour ahead.
const AN_HOUR_AHEAD: &str = "process.clock_offset_ms=3600000";
/// How long that clock lasts.
const WRONG: Duration = Duration::from_secs(8);

pub struct Fault {
    pub name: &'static str,
    pub what: &'static str,
    pub length: Length,
    pub whom: FaultTarget,
    pub deed: FaultAction,
}

/// The processes that a fault hits, resolved when it strikes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FaultTarget {
    /// No process: the baseline of a round.
    Nobody,
    /// The first media node.
    Media,
    RoutingOwner,
    RoutingStandby,
    Leader,
    Follower,
    /// The only process of a service.
    Only(&'static str),
    /// All that take no part in a call: directory, billing, reporting, gateway.
    BackOffice,
    /// Every process but the brokers, after the beginning of the log has moved to the archive.
    Everybody,
    BrokerLeader,
    AllBrokers,
    /// Everything at the first of two sites with calls: a media node, an owner of routing, two of five voters, a broker.
    Site,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FaultAction {
    Nothing,
    /// kill -9; started again after a while.
    Kill,
    /// SIGSTOP; SIGCONT after ten seconds.
    Pause,
    /// kill -9, its databases and snapshots deleted, started again.
    Forget,
    /// kill -9, started with a clock that is an hour ahead; later started again with the right one.
    WrongClock,
    /// Nothing passes between its site and the others. Callers still reach it.
    CutOff,
    /// The others get nothing from its site, which still gets their packets.
    CutOffOneWay,
    /// SIGSTOP, and its packets are dropped in both directions, as if its machine had gone; started again after a while.
    Vanish,
}

macro_rules! faults {
    ($($name:literal, $what:literal, $length:ident, $whom:expr, $deed:expr;)*) => {
        /// All of them, in the order of a whole run.
        pub const FAULTS: &[Fault] =
            &[$(Fault { name: $name, what: $what, length: Length::$length, whom: $whom, deed: $deed }),*];
    };
}
faults!(
    "nothing", "nothing happens: what a round costs by itself", Long, FaultTarget::Nobody, FaultAction::Nothing;
    "kill-routing-owner", "kill -9 the owner of the cell; the standby takes over", Extended, FaultTarget::RoutingOwner, FaultAction::Kill;
    "kill-routing-standby", "kill -9 the standby", Long, FaultTarget::RoutingStandby, FaultAction::Kill;
    "kill-agent-state-leader", "kill -9 the voter that leads", Extended, FaultTarget::Leader, FaultAction::Kill;
    "kill-agent-state-follower", "kill -9 a voter that follows", Long, FaultTarget::Follower, FaultAction::Kill;
    "kill-media", "kill -9 a media node; sipp takes no re-INVITE, so its calls end; the other node's go on", Short, FaultTarget::Media, FaultAction::Kill;
    "kill-directory", "kill -9 directory", Long, FaultTarget::Only("directory"), FaultAction::Kill;
    "kill-billing", "kill -9 billing", Long, FaultTarget::Only("billing"), FaultAction::Kill;
    "kill-reporting", "kill -9 reporting", Long, FaultTarget::Only("reporting"), FaultAction::Kill;
    "kill-gateway", "kill -9 the gateway", Long, FaultTarget::Only("gateway"), FaultAction::Kill;
    "kill-back-office", "kill -9 directory, billing, reporting and gateway at once", Long, FaultTarget::BackOffice, FaultAction::Kill;
    "kill-broker-leader", "kill -9 the broker that leads the contacts log", Long, FaultTarget::BrokerLeader, FaultAction::Kill;
    "kill-all-brokers", "kill -9 every broker: the log is away", Long, FaultTarget::AllBrokers, FaultAction::Kill;
    "pause-routing-owner", "SIGSTOP the owner of the cell for 10 s; woken, it has no effect", Long, FaultTarget::RoutingOwner, FaultAction::Pause;
    "pause-routing-standby", "SIGSTOP the standby for 10 s", Long, FaultTarget::RoutingStandby, FaultAction::Pause;
    "pause-agent-state-leader", "SIGSTOP the voter that leads for 10 s", Long, FaultTarget::Leader, FaultAction::Pause;
    "pause-agent-state-follower", "SIGSTOP a voter that follows for 10 s", Long, FaultTarget::Follower, FaultAction::Pause;
    "pause-media", "SIGSTOP a media node for 10 s: its lease lapses, its calls end as lost", Long, FaultTarget::Media, FaultAction::Pause;
    "pause-back-office", "SIGSTOP directory, billing, reporting and gateway for 10 s", Long, FaultTarget::BackOffice, FaultAction::Pause;
    "pause-broker-leader", "SIGSTOP the broker that leads the contacts log for 10 s", Long, FaultTarget::BrokerLeader, FaultAction::Pause;
    "pause-all-brokers", "SIGSTOP every broker for 10 s: the log stands still", Extended, FaultTarget::AllBrokers, FaultAction::Pause;
    "vanish-broker-leader", "the machine of the broker that leads the contacts log vanishes: no connection is answered or closed", Long, FaultTarget::BrokerLeader, FaultAction::Vanish;
    "lose-site", "kill -9 everything at one of two sites with calls; the other one goes on without a person", Long, FaultTarget::Site, FaultAction::Kill;
    "cut-off-site", "nothing passes between a site and the others: it keeps its calls and refuses new ones", Long, FaultTarget::Site, FaultAction::CutOff;
    "cut-off-site-one-way", "the other sites get nothing from a site that still gets their packets", Long, FaultTarget::Site, FaultAction::CutOffOneWay;
    "clock-media", "a media node begins again with a clock an hour ahead: it takes no calls and says why", Long, FaultTarget::Media, FaultAction::WrongClock;
    "clock-agent-state-leader", "the voter that leads begins again with a clock an hour ahead: it does not lead", Long, FaultTarget::Leader, FaultAction::WrongClock;
    "forget-reporting", "reporting loses its databases", Long, FaultTarget::Only("reporting"), FaultAction::Forget;
    "forget-everything", "the log has lost its beginning, and every process ends and loses its databases", Extended, FaultTarget::Everybody, FaultAction::Forget;
    "forget-agent-state-follower", "a voter loses its databases and snapshots", Long, FaultTarget::Follower, FaultAction::Forget;
);

pub enum Victim<'a> {
    Process(&'a Process),
    Broker(&'a Broker),
}

impl Victim<'_> {
    pub fn name(&self) -> &str {
        match self {
            Self::Process(process) => &process.name,
            Self::Broker(broker) => &broker.name,
        }
    }

    async fn signal(&self, signal: Signal) -> Result<(), Failure> {
        match self {
            Self::Process(process) if signal == Signal::KILL => process.kill().await,
            Self::Process(process) => process.signal(signal),
            Self::Broker(broker) => broker.signal(signal).await,
        }
    }
}

impl FaultTarget {
    /// Finds them.
    ///
    /// # Errors
    /// When there is none, for longer than an election may take.
    pub async fn find<'a>(self, cluster: &'a Cluster) -> Result<Vec<Victim<'a>>, Failure> {
        let one = |name: &str| cluster.process(name).map(|process| vec![Victim::Process(process)]);
        Ok(match self {
            Self::Nobody => Vec::new(),
            Self::Media => one("media-1")?,
            Self::Only(service) => one(service)?,
            Self::BackOffice => {
                let names = ["directory", "billing", "reporting", "gateway"];
                names
                    .into_iter()
                    .map(|name| cluster.process(name).map(Victim::Process))
                    .collect::<Result<_, _>>()?
            }
            Self::Everybody => cluster.processes.iter().map(Victim::Process).collect(),
            Self::Site => {
                let here = cluster.processes.iter().filter(|it| it.site == Some(0)).map(Victim::Process);
                here.chain(cluster.brokers.brokers.first().map(Victim::Broker)).collect()
            }
            Self::AllBrokers => cluster.brokers.brokers.iter().map(Victim::Broker).collect(),
            Self::BrokerLeader => vec![Victim::Broker(broker_leader(cluster)?)],
            Self::RoutingOwner => {
                vec![Victim::Process(
                    found(async || cluster.routing_owner().await, "an owner of routing").await?,
                )]
            }
            Self::RoutingStandby => {
                let owner = found(async || cluster.routing_owner().await, "an owner of routing").await?;
                other(cluster, "routing", owner)?
            }
            Self::Leader => vec![Victim::Process(
                found(async || cluster.leader().await, "a leader of agent-state").await?,
            )],
            Self::Follower => {
                let leader = found(async || cluster.leader().await, "a leader of agent-state").await?;
                other(cluster, "agent-state", leader)?
            }
        })
    }
}

fn other<'a>(cluster: &'a Cluster, service: &'a str, than: &Process) -> Result<Vec<Victim<'a>>, Failure> {
    let other = cluster.of(service).find(|process| process.name != than.name);
    let other = other.ok_or_else(|| Failure::new(format!("there is one {service} only")))?;
    Ok(vec![Victim::Process(other)])
}

async fn found<'a>(
    mut look: impl AsyncFnMut() -> Option<&'a Process>,
    what: &str,
) -> Result<&'a Process, Failure> {
    until(what, async || look().await.ok_or("no process says that it is")).await
}

fn client(cluster: &Cluster) -> Result<BaseConsumer, KafkaError> {
    ClientConfig::new().set("bootstrap.servers", cluster.brokers.addresses()).create()
}

/// Waits until the brokers no longer have the beginning of the logs that every process folds.
///
/// # Errors
/// When the brokers do not delete it in time.
pub async fn without_beginning(cluster: &Cluster) -> Result<(), Failure> {
    until("logs without their beginning", async || {
        let client = client(cluster).map_err(Failure::new)?;
        for log in ["directory", "contacts", "routing", "agents", "billing"] {
            let (first, _) = client
                .fetch_watermarks(&format!("trunkline.{log}"), 0, Duration::from_secs(10))
                .map_err(Failure::new)?;
            if first == 0 {
                return Err(Failure::new(format!("the {log} log has its beginning")));
            }
        }
        Ok(())
    })
    .await
}

/// The broker that leads partition 0 of the contacts log, as the brokers say.
fn broker_leader(cluster: &Cluster) -> Result<&Broker, Failure> {
    let failed =
        |what: String| Failure::new(format!("could not ask the brokers which of them leads: {what}"));
    let client = client(cluster).map_err(|error| failed(error.to_string()))?;
    let there = client
        .fetch_metadata(Some("trunkline.contacts"), Duration::from_secs(10))
        .map_err(|error| failed(error.to_string()))?;
    let leader = there.topics().first().and_then(|topic| topic.partitions().first()).map(|it| it.leader());
    let name = format!("kafka-{}", leader.unwrap_or(-1));
    cluster.brokers.broker(&name)
}

impl Fault {
    pub fn needs_namespaces(&self) -> bool {
        self.deed == FaultAction::Vanish || self.needs_sites()
    }

    /// Whether the cluster must be at three sites.
    pub fn needs_sites(&self) -> bool {
        self.whom == FaultTarget::Site
    }

    pub fn lasts(&self) -> Duration {
        if self.needs_sites() { SITE_AWAY } else { self.deed.lasts() }
    }
}

impl FaultAction {
    /// Injects the fault into the victims. `phones` has the ports of the agents' phones at each site.
    pub async fn inflict(
        self,
        cluster: &Cluster,
        victims: &[Victim<'_>],
        phones: &[Vec<u16>],
    ) -> Result<(), Failure> {
        let signal = match self {
            Self::Nothing => return Ok(()),
            Self::CutOff => return cluster.cut_off(0, PartitionDirection::Both, phones),
            Self::CutOffOneWay => return cluster.cut_off(0, PartitionDirection::Out, phones),
            Self::Kill | Self::Forget | Self::WrongClock => Signal::KILL,
            Self::Pause | Self::Vanish => Signal::STOP,
        };
        for victim in victims {
            victim.signal(signal).await?;
            if let (Self::Vanish, Victim::Broker(broker)) = (self, victim) {
                netns::drop_packets(&broker.ports()?)?;
            }
            if let (Self::WrongClock, Victim::Process(process)) = (self, victim) {
                process.start_with(&[AN_HOUR_AHEAD], &cluster.program)?;
            }
        }
        Ok(())
    }

    /// The symptoms that should be visible during the fault and are not.
    pub async fn unnoticed(self, cluster: &Cluster, victims: &[Victim<'_>]) -> Vec<String> {
        let mut silent = Vec::new();
        if self == Self::Vanish {
            for process in &cluster.processes {
                if let state @ (State::NotReady { .. } | State::Silent) = process.state().await {
                    silent.push(format!("{} does not go on without the machine: {state}", process.name));
                }
            }
        }
        for victim in victims {
            if let (Self::WrongClock, Victim::Process(process)) = (self, victim) {
                let state = process.state().await;
                let told = matches!(&state, State::NotReady { reasons }
                    if reasons.iter().any(|(_, words)| words.contains("ahead of")));
                if !told {
                    silent.push(format!("{} does not say that its clock is wrong: {state}", process.name));
                }
            }
        }
        silent
    }

    fn lasts(self) -> Duration {
        match self {
            Self::CutOff | Self::CutOffOneWay => SITE_AWAY,
            Self::Nothing => Duration::from_secs(1),
            Self::Kill | Self::Forget => DEAD,
            Self::WrongClock => WRONG,
            Self::Pause => PAUSED,
            Self::Vanish => VANISHED,
        }
    }

    /// Repairs the fault.
    ///
    /// # Errors
    /// When a process does not come back.
    pub async fn heal(self, cluster: &Cluster, victims: &[Victim<'_>]) -> Result<(), Failure> {
        match self {
            Self::Nothing => {}
            Self::CutOff | Self::CutOffOneWay => join_sites()?,
            Self::Pause => {
                for victim in victims {
                    victim.signal(Signal::CONT).await?;
                }
            }
            Self::Forget => {
                for victim in victims {
                    if let Victim::Process(process) = victim {
                        forget(process)?;
                    }
                }
                cluster.up().await?;
            }
            Self::WrongClock => {
                for victim in victims {
                    victim.signal(Signal::KILL).await?;
                }
                cluster.up().await?;
            }
            Self::Kill => cluster.up().await?,
            Self::Vanish => {
                for victim in victims {
                    victim.signal(Signal::KILL).await?;
                }
                netns::pass_packets()?;
                cluster.up().await?;
            }
        }
        Ok(())
    }
}

/// Deletes what can be built again: the databases and snapshots of a process, never its log or its identity.
fn forget(process: &Process) -> Result<(), Failure> {
    let places: &[&str] = match process.service.as_str() {
        "reporting" => &["reporting"],
        "agent-state" => &["agent-state/state", "agent-state/snapshots"],
        _ => &[],
    };
    for place in places {
        let path = process.data.join(place);
        if path.is_dir() {
            std::fs::remove_dir_all(&path)?;
        } else {
            return Err(Failure::new(format!("there is no {} to forget", path.display())));
        }
    }
    Ok(())
}
