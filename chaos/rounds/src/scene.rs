//! The cluster for the rounds: its processes, the demo's operator, and eight agents at work.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use serde_json::json;
use trunkline_loadtest::plan::{AGENTS, OPERATOR_KEY};
use trunkline_loadtest::stage::{agent_does, phone, phone_at};
use trunkline_loadtest::withheld::{IdleTime, StallMonitor};
use trunkline_rig::http::{Rest, list, text};
use trunkline_rig::sipp::Sipp;
use trunkline_rig::{Cluster, ClusterGuard, Failure, Shape, Trunkline, clear, unix_ms, within};

use crate::faults::{Fault, FaultTarget, without_beginning};
use crate::judge::{self, Outcome, RoundRecord};
use crate::long_lived::LongLivedContacts;
use crate::wave::Wave;

/// The number of callers before the fault; twenty of them must be up when it strikes.
const CALLERS: usize = 26;
/// The interval between calls. All at once would overload a small machine by itself.
const APART: Duration = Duration::from_millis(220);
/// Maximum number of callers before the fault. A caller that is refused or leaves early is replaced, as real callers retry.
const CALLERS_MAX: usize = 56;
/// How long it may take until enough of them are up.
const BUSY_WITHIN: Duration = Duration::from_secs(40);
/// How many must be up, and how many of those talking.
const UP_MIN: usize = 20;
const TALKING_MIN: usize = 6;
/// Callers before the first round.
const WARM_UP_CALLERS: usize = 16;
/// Callers while the fault lasts, and as many after it is healed.
const LATE_CALLERS: usize = 4;
/// Callers while a site is away: one a second, at both sites in turns.
const CALLERS_OF_SITES: usize = 15;
/// Is at the second site, has every skill, and is kept out of the calls until the first site is hit. The callers stay long, so without
/// a free agent the wait for one would measure their calls and not the failover.
const SPARE_AGENT: &str = "agt_hugo";
/// How long the log retains archived records.
const KEPT_MS: u64 = 15_000;
/// After this many new records the states and the report store are copied beside the archive.
const SNAPSHOT_EVERY: u64 = 200;
/// How long the cluster may take to return to its idle state.
const SETTLED_WITHIN: Duration = Duration::from_secs(60);

/// A running cluster with agents at work.
pub struct Scene {
    pub cluster: ClusterGuard,
    /// The command line, on the cluster's directory.
    pub trunkline: Trunkline,
    pub operator: Rest,
    pub(crate) dir: PathBuf,
    /// Measures how long the test machine stalled the run.
    pub(crate) withheld: StallMonitor,
    phones: Vec<Sipp>,
    seed: u64,
    round: usize,
}

impl Scene {
    /// Creates a cluster in `dir`, emptied first, with the demo's operator, its phones registered and its agents ready. If
    /// `archived`, its logs drop records after some seconds.
    pub async fn open(
        dir: &Path,
        program: &Path,
        shape: Shape,
        archived: bool,
        seed: u64,
    ) -> Result<Self, Failure> {
        clear(dir)?;
        std::fs::create_dir_all(dir)?;
        let dir = dir.canonicalize()?;
        let cluster = Cluster::make(&dir.join("data"), program, shape).await?.hold();
        if archived {
            cluster.archive(KEPT_MS, Some(SNAPSHOT_EVERY))?;
        }
        let mut scene = Self {
            trunkline: cluster.trunkline(),
            operator: cluster.rest(OPERATOR_KEY),
            cluster,
            dir,
            withheld: StallMonitor::watch(),
            phones: Vec::new(),
            seed,
            round: 0,
        };
        scene.cluster.up().await?;
        scene.trunkline.demand(&["apply", "-f", "deploy/demo/operator.yaml", "--author", "chaos"]).await?;
        for agent in 0..AGENTS.len() {
            // Every call is answered after 300 ms and lasts until the caller hangs up.
            let (plan, server) = ("0;0;4\n", scene.cluster.sip_for(agent));
            let dir = scene.dir.join("phones");
            let phone = match shape.sites {
                // Each is at the site of its media node.
                true => phone_at(agent % 2, &dir, agent, plan, &server).await?,
                false => phone(&dir, agent, plan, &server).await?,
            };
            phone.coarsen_timers();
            scene.phones.push(phone);
        }
        for agent in AGENTS {
            agent_does(&scene.operator, agent.id, "signIn", json!({"siteId": ""})).await?;
            agent_does(&scene.operator, agent.id, "goReady", json!({})).await?;
        }
        eprintln!("chaos: cluster ready in {}, {} agents at work", scene.dir.display(), AGENTS.len());
        scene.warm_up().await?;
        Ok(scene)
    }

    /// Warm-up calls that are not checked: the brokers JIT-compile their hot paths, and doing that all at once would be a fault
    /// of its own.
    async fn warm_up(&self) -> Result<(), Failure> {
        let mut wave = Wave::new(self, 0, self.seed);
        wave.place(WARM_UP_CALLERS, Duration::from_millis(250));
        wave.ended().await?;
        self.settled().await
    }

    /// Runs one wave of calls with one fault, and returns the result.
    ///
    /// # Errors
    /// When the round cannot be carried through: there is no process to hit, or one does not come back.
    pub async fn round(&mut self, fault: &'static Fault) -> Result<Outcome, Failure> {
        self.round += 1;
        let began = Instant::now();
        eprintln!("chaos: round {}: {}: {}", self.round, fault.name, fault.what);
        let mut alive = None;
        if fault.whom == FaultTarget::Everybody {
            alive = Some(LongLivedContacts::begin(&self.cluster, &self.trunkline).await?);
            without_beginning(&self.cluster).await?;
        }
        if fault.needs_sites() {
            agent_does(&self.operator, SPARE_AGENT, "goNotReady", json!({"reason": "training"})).await?;
        }
        let before = judge::before(self).await?;
        let mut wave = Wave::new(self, self.round, self.seed);
        let idle = IdleTime::watch();
        wave.place(CALLERS, APART);
        let (up_count, talking_count, not_busy) = self.until_busy(&mut wave).await;
        let idle_before = idle.percent();
        let victims = fault.whom.find(&self.cluster).await?;
        let named: Vec<String> = victims.iter().map(|victim| victim.name().to_owned()).collect();
        let hit_at = unix_ms();
        fault.deed.inflict(&self.cluster, &victims, &self.phone_ports()).await?;
        eprintln!("chaos: {} calls up, {talking_count} talking; hit {}", up_count, named.join(", "));
        match fault.needs_sites() {
            true => wave.place(CALLERS_OF_SITES, Duration::from_secs(1)),
            false => wave.place(LATE_CALLERS, Duration::from_millis(400)),
        }
        let over = tokio::time::sleep(fault.lasts());
        if fault.needs_sites() {
            agent_does(&self.operator, SPARE_AGENT, "goReady", json!({})).await?;
        }
        over.await;
        let healed_at = unix_ms();
        let mut troubles = fault.deed.unnoticed(&self.cluster, &victims).await;
        fault.deed.heal(&self.cluster, &victims).await?;
        if let Err(failure) = self.cluster.ready().await {
            troubles.push(failure.to_string());
        }
        wave.place(LATE_CALLERS, Duration::from_millis(400));
        let calls = wave.ended().await?;
        let idle_percent = idle.percent().min(idle_before);
        if let Err(failure) = self.settled().await {
            troubles.push(failure.to_string());
        }
        if let Some(alive) = alive {
            troubles.extend(alive.end(&self.operator).await);
        }
        let told = RoundRecord {
            fault,
            named,
            hit_at,
            healed_at,
            up_count,
            talking_count,
            not_busy,
            idle_percent,
            calls,
            troubles,
        };
        judge::judge(self, &before, told, began).await
    }

    /// The ports at which the phones of each site take calls.
    fn phone_ports(&self) -> Vec<Vec<u16>> {
        let at = |site: usize| self.phones.iter().skip(site).step_by(2).map(|phone| phone.port).collect();
        vec![at(0), at(1)]
    }

    /// Waits until enough calls are up; returns how many are up, how many are talking, and what lacks if the wait ran out.
    async fn until_busy(&self, wave: &mut Wave) -> (usize, usize, Option<String>) {
        let mut counts = (0, 0);
        let busy = within(BUSY_WITHIN, "a busy cluster", async || {
            let agents = self.operator.get("/v1/agents").await.unwrap_or_default();
            let talking =
                list(&agents, "agents").iter().filter(|it| text(it, "activity").ends_with("TALKING"));
            let (up, talking) = (wave.up_count(), talking.count());
            counts = (up, talking);
            if up >= UP_MIN && talking >= TALKING_MIN {
                return Ok(());
            }
            let gone = CALLERS.saturating_sub(wave.present_count());
            wave.place(gone.min(CALLERS_MAX.saturating_sub(wave.placed_count())), APART);
            Err(format!("{up} of {} calls are up and {talking} talk", wave.placed_count()))
        })
        .await;
        (counts.0, counts.1, busy.err().map(|it| it.to_string()))
    }

    /// Waits until every agent is free again.
    async fn settled(&self) -> Result<(), Failure> {
        within(SETTLED_WITHIN, "readiness of every agent", async || {
            let listed = self.operator.get("/v1/agents").await?;
            let agents = list(&listed, "agents");
            let busy = agents.iter().filter(|it| text(it, "activity") != "AGENT_ACTIVITY_READY");
            let busy: Vec<_> =
                busy.map(|it| format!("{} is {}", text(it, "agent_id"), text(it, "activity"))).collect();
            if busy.is_empty() && agents.len() == AGENTS.len() {
                return Ok(());
            }
            Err(Failure::new(format!("{} agents are there; {}", agents.len(), busy.join(", "))))
        })
        .await
    }

    /// Shuts the cluster down gracefully, unless `keep` is set.
    ///
    /// # Errors
    /// When something does not end.
    pub async fn close(self, keep: bool) -> Result<(), Failure> {
        if !keep {
            return self.cluster.down().await;
        }
        let dir = self.cluster.dir.display();
        eprintln!("chaos: still up; `trunkline-loadtest down --dir {dir}` ends it");
        self.cluster.leave();
        Ok(())
    }
}
