//! A cluster on this machine, with a directory that records how to restart it.
//!
//! Its processes outlive the program that started them, unless that holds them ([`Cluster::hold`]).
//!
//! ```text
//! DIR/rig.json           the processes, and how each is started
//! DIR/trunkline.log      where all services are in one process: its log, beside its data
//!
//! DIR/trunkline.toml     a process a service: what all of them have in common
//! DIR/endpoints.json     where the cluster answers, for `trunkline … --data DIR`
//! DIR/kafka/N/           a broker
//! DIR/archive/           old records, after `Cluster::archive`
//! DIR/<process>/         its data directory, with `trunkline.log`, `pid`, and `endpoints.json` while it runs
//! ```

use std::collections::BTreeMap;
use std::ops::Deref;
use std::path::{Path, PathBuf};

use rustix::process::Signal;
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::http::Rest;
use crate::{Broker, Brokers, Failure, Place, Process, State, Trunkline, caught_up, layout, secure, until};

/// The name of the file that describes a cluster.
const FILE: &str = "rig.json";

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Shape {
    /// Voters of agent-state.
    pub voters: usize,
    /// Brokers of Kafka: 1 or 3. With none the log is embedded, and all services are in one process.
    pub brokers: usize,
    pub media: usize,
    /// Owners of routing, all but one of which stand by.
    pub routing: usize,
    /// Whether brokers ask for passwords, and services for certificates.
    #[serde(default)]
    pub secure: bool,
    /// Whether the processes and brokers are at three sites ([`SITES`](crate::SITES)).
    #[serde(default)]
    pub sites: bool,
}

impl Shape {
    /// All services in one process, over an embedded log.
    pub const ONE_PROCESS: Self =
        Self { voters: 1, brokers: 0, media: 1, routing: 1, secure: false, sites: false };
}

impl Default for Shape {
    /// One process per service, with one broker.
    fn default() -> Self {
        Self { voters: 3, brokers: 1, media: 2, routing: 2, secure: false, sites: false }
    }
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Cluster {
    /// Its directory, absolute.
    pub dir: PathBuf,
    /// The `trunkline` program.
    pub program: PathBuf,
    /// How many processes of each kind there are.
    pub shape: Shape,
    /// In start order: dependencies first.
    pub processes: Vec<Process>,
    pub brokers: Brokers,
}

/// A guard that kills its cluster when it is dropped.
#[derive(Debug)]
pub struct ClusterGuard {
    cluster: Cluster,
    left: bool,
}

/// Empties the directory that holds a cluster in `data`, for another one.
///
/// # Errors
/// When a process of that cluster runs: without its directory it could not be found again.
pub fn clear(dir: &Path) -> Result<(), Failure> {
    if let Ok(cluster) = Cluster::open(&dir.join("data"))
        && let Some((process, pid)) = cluster.processes.iter().find_map(|it| Some((&it.name, it.pid()?)))
    {
        let (dir, data) = (dir.display(), dir.join("data"));
        return Err(Failure::new(format!(
            "{dir} is in use: {process} of its cluster runs as process {pid}; `trunkline-loadtest down --dir {}` ends it",
            data.display()
        )));
    }
    if dir.exists() {
        std::fs::remove_dir_all(dir)?;
    }
    Ok(())
}

impl Cluster {
    /// Creates a cluster in an empty directory: starts the brokers, creates the topics and records the process layout. Starts no
    /// Trunkline process yet.
    ///
    /// # Errors
    /// When the directory holds a cluster, a broker does not come up, or the topics cannot be made.
    pub async fn make(dir: &Path, program: &Path, shape: Shape) -> Result<Self, Failure> {
        std::fs::create_dir_all(dir)?;
        let (dir, program) = (dir.canonicalize()?, program.canonicalize()?);
        if dir.join(FILE).exists() {
            return Err(Failure::new(format!("{} holds a cluster already", dir.display())));
        }
        let cluster = if shape.brokers == 0 {
            layout::one_process(dir, program)?
        } else {
            let kafka = dir.join("kafka");
            let brokers = match shape.secure {
                true => Brokers::secure(&kafka, shape.brokers).await?,
                false if shape.sites => Brokers::at_sites(&kafka).await?,
                false => Brokers::up(&kafka, shape.brokers).await?,
            };
            let cluster = layout::process_a_service(dir, program, shape, brokers)?;
            cluster.make_topics().await?;
            cluster
        };
        cluster.save()?;
        Ok(cluster)
    }

    fn save(&self) -> Result<(), Failure> {
        Ok(std::fs::write(self.dir.join(FILE), serde_json::to_string_pretty(self).map_err(Failure::new)?)?)
    }

    /// Adds another process of a service that is found by its lease. It is not started.
    pub fn add_standby(&mut self, service: &str) -> Result<(), Failure> {
        let name = format!("{service}-{}", self.of(service).count() + 1);
        let mut process = Process::new(&name, service, &self.dir.join(&name), "127.0.0.1")?;
        process.config = Some(self.dir.join("trunkline.toml"));
        self.processes.push(process);
        self.save()
    }

    /// Gives processes that start from now on a key store in the folder `keys`, and a message store in `messages`.
    pub fn add_stores(&self) -> Result<(), Failure> {
        let [keys, messages, master_key, config] =
            ["keys", "messages", "master.keys", "trunkline.toml"].map(|name| self.dir.join(name));
        std::fs::create_dir(&keys)?;
        std::fs::create_dir(&messages)?;
        std::fs::write(&master_key, "5a".repeat(32))?;
        let (keys, messages, master_key) = (keys.display(), messages.display(), master_key.display());
        let sections = format!(
            "\n[key_store]\nplace = \"file://{keys}\"\nmaster_key_file = \"{master_key}\"\n\n[channels]\nplace = \"file://{messages}\"\n"
        );
        Ok(std::fs::write(&config, std::fs::read_to_string(&config)? + &sections)?)
    }

    /// Creates a cluster of only agent-state voters in an empty directory, one per place and all with these settings. Starts
    /// them and waits until they are ready.
    pub async fn voters(
        dir: &Path,
        program: &Path,
        places: Vec<Place>,
        settings: &[&str],
    ) -> Result<ClusterGuard, Failure> {
        std::fs::create_dir_all(dir)?;
        let held = layout::voters(dir.canonicalize()?, &program.canonicalize()?, places, settings)?.hold();
        for process in &held.processes {
            process.start(&held.program)?;
        }
        held.ready().await?;
        Ok(held)
    }

    /// The cluster that was made in a directory.
    ///
    /// # Errors
    /// When there is none.
    pub fn open(dir: &Path) -> Result<Self, Failure> {
        let path = dir.join(FILE);
        let text = std::fs::read_to_string(&path)
            .map_err(|error| Failure::new(format!("{} holds no cluster: {error}", dir.display())))?;
        serde_json::from_str(&text)
            .map_err(|error| Failure::new(format!("could not read {}: {error}", path.display())))
    }

    /// Returns a guard that ends the cluster with this program, also on failure.
    pub fn hold(self) -> ClusterGuard {
        ClusterGuard { cluster: self, left: false }
    }

    /// The `trunkline` command line for its directory.
    pub fn trunkline(&self) -> Trunkline {
        Trunkline { program: self.program.clone(), data: self.dir.clone() }
    }

    /// Makes processes that start from now on archive old records in this directory; the log retains them for `kept_ms` after
    /// that. `snapshot_every` is the number of new records between snapshots; `None` for the default.
    pub fn archive(&self, kept_ms: u64, snapshot_every: Option<u64>) -> Result<(), Failure> {
        let (archive, config) = (self.dir.join("archive"), self.dir.join("trunkline.toml"));
        std::fs::create_dir(&archive)?;
        let settings = std::fs::read_to_string(&config)?;
        let mut section = format!("[log]\narchive = \"file://{}\"\nkept_ms = {kept_ms}\n", archive.display());
        if let Some(count) = snapshot_every {
            section = format!(
                "[reporting]\ncopy_every_count = {count}\n\n{section}snapshot_every_count = {count}\n"
            );
        }
        Ok(std::fs::write(config, settings.replacen("[log]\n", &section, 1))?)
    }

    /// Starts whatever does not run, brokers included, and waits until everything is ready.
    pub async fn up(&self) -> Result<(), Failure> {
        self.up_within(crate::PATIENCE).await
    }

    /// As [`Self::up`], for processes that have a long history to read before they are ready.
    pub async fn up_within(&self, limit: std::time::Duration) -> Result<(), Failure> {
        Brokers::up(&self.brokers.dir, self.shape.brokers).await?;
        for process in self.processes.iter().filter(|process| process.pid().is_none()) {
            process.start(&self.program)?;
        }
        for process in &self.processes {
            process.ready_within(limit).await?;
        }
        self.announce()
    }

    /// Waits until every process is ready.
    ///
    /// # Errors
    /// When one ends, or is not ready in time.
    pub async fn ready(&self) -> Result<(), Failure> {
        for process in &self.processes {
            process.ready().await?;
        }
        Ok(())
    }

    /// Drains and stops every process, dependencies last; then stops the brokers.
    ///
    /// # Errors
    /// When a process exited with an error, or had to be killed after a timeout. All processes have ended in any case.
    pub async fn down(&self) -> Result<(), Failure> {
        let mut failures = Vec::new();
        for process in self.processes.iter().rev() {
            failures.extend(process.stop().await.err().map(|failure| failure.to_string()));
        }
        let _ = std::fs::remove_file(self.dir.join("endpoints.json"));
        self.brokers.down().await?;
        if failures.is_empty() { Ok(()) } else { Err(Failure::new(failures.join("; "))) }
    }

    /// As [`caught_up()`], of this cluster.
    pub async fn caught_up(&self, operator: &Rest) -> Result<[String; 2], Failure> {
        let billing = self.of("billing").next().ok_or_else(|| Failure::new("no process runs billing"))?;
        caught_up(&self.trunkline(), operator, billing).await
    }

    /// Resolves when one of its processes exits by itself; the failure names it and gives its last log line.
    pub async fn ended(&self) -> Failure {
        loop {
            if let Some(process) = self.processes.iter().find(|process| process.pid().is_none()) {
                return process.ended();
            }
            tokio::time::sleep(std::time::Duration::from_millis(500)).await;
        }
    }

    /// A process by name.
    ///
    /// # Errors
    /// When there is none of that name.
    pub fn process(&self, name: &str) -> Result<&Process, Failure> {
        self.processes.iter().find(|process| process.name == name).ok_or_else(|| {
            let names: Vec<_> = self.processes.iter().map(|process| process.name.as_str()).collect();
            Failure::new(format!("there is no process {name}; there are {}", names.join(", ")))
        })
    }

    pub fn of<'a>(&'a self, service: &'a str) -> impl Iterator<Item = &'a Process> {
        self.processes.iter().filter(move |process| process.runs(service))
    }

    pub fn grpc(&self, service: &str) -> Vec<String> {
        self.of(service).map(|process| process.grpc.clone()).collect()
    }

    /// The HTTP address of the REST API and the portal.
    pub fn http(&self) -> String {
        self.of("gateway").map(|process| process.http.clone()).next().unwrap_or_default()
    }

    /// Where each media node listens for SIP, over UDP and TCP.
    pub fn sip(&self) -> Vec<String> {
        self.of("media").map(|process| process.sip.clone()).collect()
    }

    /// The SIP address for the nth caller or phone; the media nodes alternate.
    pub fn sip_for(&self, nth: usize) -> String {
        let nodes = self.sip();
        nodes.get(nth % nodes.len().max(1)).cloned().unwrap_or_default()
    }

    /// A REST client of the gateway with this API key.
    pub fn rest(&self, key: &str) -> Rest {
        Rest::new(&self.http(), key)
    }

    /// The voter that reports itself as the leader of agent-state; `None` while none does.
    pub async fn leader(&self) -> Option<&Process> {
        self.leader_but(None).await
    }

    /// As [`Cluster::leader`], without asking one of them: a stopped voter does not answer.
    pub async fn leader_but(&self, but: Option<&Process>) -> Option<&Process> {
        for process in self.of("agent-state").filter(|it| but.is_none_or(|but| but.name != it.name)) {
            if process.metric("trunkline_agent_state_raft_leads").await == Some(1.0) {
                return Some(process);
            }
        }
        None
    }

    /// The routing process that owns the cell; `None` while none does.
    pub async fn routing_owner(&self) -> Option<&Process> {
        for process in self.of("routing") {
            match process.state().await {
                State::Ready { remarks }
                    if !remarks.iter().any(|(_, words)| words.starts_with("stands by")) =>
                {
                    return Some(process);
                }
                _ => {}
            }
        }
        None
    }

    /// One line per process: name, process id, state, addresses and log file.
    pub async fn status(&self) -> Vec<[String; 5]> {
        let id = |pid: Option<i32>| pid.map(|pid| pid.to_string()).unwrap_or_default();
        let mut rows = Vec::new();
        for broker in &self.brokers.brokers {
            let (pid, log) = (broker.pid(), broker.dir.join("start.log"));
            let state = if pid.is_some() { "runs" } else { "down" };
            let log = log.display().to_string();
            rows.push([broker.name.clone(), id(pid), state.to_owned(), broker.address.clone(), log]);
        }
        for process in &self.processes {
            let (state, log) = (process.state().await.to_string(), process.log().display().to_string());
            rows.push([process.name.clone(), id(process.pid()), state, process.addresses(), log]);
        }
        rows
    }

    /// Writes the cluster's addresses for the command line. A process that runs all services does so itself.
    fn announce(&self) -> Result<(), Failure> {
        if self.shape.brokers == 0 {
            return Ok(());
        }
        let mut grpc = BTreeMap::new();
        for process in &self.processes {
            grpc.entry(&process.service).or_insert(&process.grpc);
        }
        let line = json!({
            "ready": true, "http": self.http(), "sip": self.sip().first(), "ops": "", "grpc": grpc, "pid": 0,
        });
        Ok(std::fs::write(self.dir.join("endpoints.json"), line.to_string())?)
    }

    async fn make_topics(&self) -> Result<(), Failure> {
        let replicas = self.shape.brokers.to_string();
        let trunkline = self.trunkline();
        // A broker that has just come up may not know of the others yet.
        let config = self.dir.join(if self.shape.secure { secure::ADMIN } else { "trunkline.toml" });
        let config = config.display().to_string();
        let command = ["topics", "create", "--replicas", &replicas, "--config", &config];
        until("topics", async || trunkline.demand(&command).await).await?;
        Ok(())
    }
}

impl ClusterGuard {
    /// Lets it run on when this program ends.
    pub fn leave(mut self) {
        self.left = true;
    }
}

impl Deref for ClusterGuard {
    type Target = Cluster;

    fn deref(&self) -> &Cluster {
        &self.cluster
    }
}

impl Drop for ClusterGuard {
    fn drop(&mut self) {
        if self.left {
            return;
        }
        for process in &self.processes {
            // Signals all processes before waiting for any. An error means that the process is not running.
            let _ = process.signal(Signal::KILL);
        }
        self.processes.iter().for_each(Process::kill_now);
        self.brokers.brokers.iter().for_each(Broker::kill);
    }
}
