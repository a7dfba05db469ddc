//! A cluster with two agents, a company that pays for their work time, and one that gets numbered invoices.

use std::path::{Path, PathBuf};
use std::time::Duration;

use serde_json::Value;
use tonic::Status;
use trunkline_agent_state_api::v1 as api;
use trunkline_loadtest::facts::History;
use trunkline_loadtest::plan::OPERATOR_KEY;
use trunkline_rig::http::{int, list};
use trunkline_rig::sipp::{Phone, Sipp};
use trunkline_rig::{
    CELL_OWNERS, Cluster, ClusterGuard, Failure, Process, Shape, State, Trunkline, caught_up, clear, unix_ms,
    until,
};
use trunkline_runtime::clock::Clock;
use trunkline_runtime::grpc::reason_of;
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime_host::agent_state_client::AgentStateClient;

use super::owners::SERVICES;
use crate::taking_over::party::Party;

pub const DOCUMENT: &str = r#"
operator:
  id: opr_rescue
  name: Rescue
  time_zone: Europe/Berlin
  sellers:
    - id: sel_rescue
      name: Rescue Service GmbH
      address: { street: Deichweg 1, postcode: 25761, city: Büsum, country: DE }
      vat_id: DE123456788
      account: { number: DE89 3704 0044 0532 0130 00 }
      number_prefix: RS-
skills: [{ id: skl_voice, name: Voice }]
companies:
  - id: cmp_calls
    name: Calls
    service_level_threshold: 20s
    queues:
      - { id: que_calls, name: Calls, required_skills: [skl_voice], offer_timeout: 15s, wrap_up: 0s, miss_count_max: 0, reoffer_after: 1s }
    flows:
      - { id: flw_calls, greeting_prompt: beep, music: macroform-cold_day, queue: que_calls }
    numbers: [{ number: "+49 30 23125 600", flow: flw_calls }]
    contracts: [{ id: ctr_calls, version: 1, unit: work_time, price: 0.60 EUR per minute, first_increment: 1s, increment: 1s }]
  - id: cmp_fees
    name: Fees
    service_level_threshold: 20s
    invoicing:
      seller: sel_rescue
      name: Fees AG
      address: { street: Markt 2, postcode: 25746, city: Heide, country: DE }
      language: en
      vat: 19 %
    contracts: [{ id: ctr_fees, version: 1, effective_from: 2026-01-01, fees: [{ name: line, price: 10.00 EUR }] }]
api_keys: [{ name: operator, key_sha256: 4a7c449d22a99026fac16a47621ff68792ff589f72334ea3950ce186a5615e9a }]
agents:
  - { id: agt_1, name: One, skills: [skl_voice], sip_user: "1", sip_password: rescue-1 }
  - { id: agt_2, name: Two, skills: [skl_voice], sip_user: "2", sip_password: rescue-2 }
"#;
/// The path of the company that takes the calls.
pub const COMPANY: &str = "/v1/companies/cmp_calls";
const DIALLED: &str = "+493023125600";
/// The command that issues the invoice of the first month, which may be cancelled and issued again.
pub const ISSUE: [&str; 4] = ["invoice", "issue", "cmp_fees", "2026-01"];
/// How long the log keeps archived records, and after how many records a snapshot is taken.
const KEPT_MS: u64 = 8_000;
const SNAPSHOT_EVERY: u64 = 20;
/// The script that starts a program on a file system of its own.
const ON_SMALL_DISK: &str = r#"mount -t tmpfs -o size=200m tmpfs "$SMALL_DISK" && exec "$0" "$@""#;

pub struct Stage {
    pub cluster: ClusterGuard,
    /// The command line, on the directory with the cluster's settings or its embedded log.
    pub trunkline: Trunkline,
    pub call_count: usize,
    /// The longest silence that [`Stage::still_talks`] found, in ms.
    pub silence_ms_max: i64,
    /// The number that the next calls come from.
    pub caller: &'static str,
    /// Answers the calls of the campaign. Only a stage [with stores](Stage::with_stores) has one.
    pub carrier: Option<Sipp>,
    /// Of the agents `agt_1`, `agt_2` and so on.
    pub phones: Vec<Party>,
}

/// [`DOCUMENT`] with a campaign through the carrier, an inbox, an evaluation form and a staff group.
pub fn document_with_back_office(carrier: &Sipp) -> String {
    let operator = format!(
        "  trunks: [{{ id: trk_carrier, address: '127.0.0.1:{}' }}]
  rule_sets: [{{ id: rul_any }}]
  staff_groups: [{{ id: stg_calls, name: Calls, queues: [que_calls] }}]
  sellers:
",
        carrier.port
    );
    let company = "      - { id: que_chat, name: Chat, channel: chat, required_skills: [skl_voice], offer_timeout: 15s }
    inboxes: [{ id: inb_app, name: App, queue: que_chat, api: {} }]
    evaluation_forms: [{ id: frm_calls, title: Calls, groups: [{ title: Opening, questions: [{ key: greeting, text: Greets }] }] }]
    campaigns:
      - { id: cpg_notices, queue: que_calls, purpose: notice, mode: agentless, flow: flw_notice, caller_id: '+493023125600', per_second: 2, lines: 4 }
    flows:
      - id: flw_notice
        music: macroform-cold_day
        queue: que_calls
        steps: [{ name: notice, menu: { prompt: beep, wait: 1s, tries: 1 }, on: [{ is: 1, to: { queue: que_calls } }], to: { end: beep } }]
";
    DOCUMENT.replacen("  sellers:\n", &operator, 1).replacen("    flows:\n", company, 1)
}

/// A failure with this message unless the condition holds.
pub fn demand(holds: bool, message: impl std::fmt::Display) -> Result<(), Failure> {
    if holds { Ok(()) } else { Err(Failure::new(message)) }
}

impl Stage {
    /// A process for each service, three voters, one broker and an archive.
    pub async fn on_kafka(dir: &Path, program: &Path) -> Result<Self, Failure> {
        clear(dir)?;
        let cluster =
            Cluster::make(&dir.join("data"), program, Shape { media: 1, routing: 1, ..Shape::default() })
                .await?
                .hold();
        cluster.archive(KEPT_MS, Some(SNAPSHOT_EVERY))?;
        cluster.up().await?;
        let data = cluster.dir.clone();
        Self::open(cluster, data).await
    }

    /// As [`Stage::on_kafka`], with a key store, a message store, a carrier, and a standby for each of [`SERVICES`].
    pub async fn with_stores(dir: &Path, program: &Path) -> Result<Self, Failure> {
        clear(dir)?;
        let shape = Shape { voters: 1, media: 1, routing: 1, ..Shape::default() };
        let mut cluster = Cluster::make(&dir.join("data"), program, shape).await?;
        let added = SERVICES.iter().try_for_each(|service| cluster.add_standby(service));
        let cluster = cluster.hold();
        added?;
        let mut stage = Self::with_back_office(dir, cluster).await?;
        stage.bills_a_call().await.map(|_| stage)
    }

    /// Starts a cluster with an archive, a key store, a message store and a carrier.
    pub async fn with_back_office(dir: &Path, cluster: ClusterGuard) -> Result<Self, Failure> {
        cluster.archive(KEPT_MS, Some(SNAPSHOT_EVERY))?;
        cluster.add_stores()?;
        cluster.up().await?;
        let carrier =
            Phone { user: "carrier", password: "", codec: ("PCMU", 0), plan: "0;0;0\n", site: None };
        let (carrier, data) = (carrier.listen(&dir.join("carrier")).await?, cluster.dir.clone());
        Self::configure(cluster, data, Some(carrier)).await
    }

    /// One voter, one broker, `media` media nodes, and `count` processes of each of [`CELL_OWNERS`]. Only the first of each runs.
    pub async fn with_processes(
        dir: &Path,
        program: &Path,
        count: usize,
        media: usize,
    ) -> Result<Self, Failure> {
        clear(dir)?;
        let shape = Shape { voters: 1, media, routing: 1, ..Shape::default() };
        let first = Cluster::make(&dir.join("data"), program, shape).await?.hold();
        first.up().await?;
        let mut cluster = Cluster::clone(&first);
        CELL_OWNERS.repeat(count - 1).iter().try_for_each(|(service, _)| cluster.add_standby(service))?;
        first.leave();
        let data = cluster.dir.clone();
        Self::open(cluster.hold(), data).await
    }

    /// All services in one process, whose data directory holds nothing of the round's own.
    pub async fn one_process(dir: &Path, program: &Path, small_disk: bool) -> Result<Self, Failure> {
        clear(dir)?;
        let mut cluster = Cluster::make(&dir.join("data"), program, Shape::ONE_PROCESS).await?;
        let mut data = cluster.dir.join("node");
        std::fs::create_dir(&data)?;
        for process in &mut cluster.processes {
            (process.home, process.data) = (Some(cluster.dir.clone()), data.clone());
            if small_disk {
                let user = if rustix::process::geteuid().is_root() { "-m" } else { "-rm" };
                let disk = format!("SMALL_DISK={}", data.display());
                process.wrap =
                    ["env", &disk, "unshare", user, "sh", "-c", ON_SMALL_DISK].map(str::to_owned).into();
            }
        }
        let cluster = cluster.hold();
        cluster.up().await?;
        if let Some(pid) = cluster.processes.first().and_then(Process::pid).filter(|_| small_disk) {
            data = PathBuf::from(format!("/proc/{pid}/root{}", data.display()));
        }
        Self::open(cluster, data).await
    }

    async fn open(cluster: ClusterGuard, data: PathBuf) -> Result<Self, Failure> {
        let mut stage = Self::configure(cluster, data, None).await?;
        stage.bills_a_call().await.map(|_| stage)
    }

    async fn configure(cluster: ClusterGuard, data: PathBuf, carrier: Option<Sipp>) -> Result<Self, Failure> {
        let (trunkline, document) =
            (Trunkline { program: cluster.program.clone(), data }, cluster.dir.join("operator.yaml"));
        std::fs::write(
            &document,
            carrier.as_ref().map_or_else(|| DOCUMENT.to_owned(), document_with_back_office),
        )?;
        trunkline.demand(&["apply", "-f", &document.display().to_string(), "--author", "chaos"]).await?;
        let phones = vec![Party::open(2_000).await?, Party::open(2_100).await?];
        let caller = "+4917139200077";
        let stage = Self { cluster, trunkline, call_count: 0, silence_ms_max: 0, caller, carrier, phones };
        stage.sign_in(true).await?;
        Ok(stage)
    }

    /// Makes all agents ready. Their phones register only at first: a recovery keeps the registrations.
    pub async fn sign_in(&self, registers: bool) -> Result<(), Failure> {
        let voters = self
            .cluster
            .of("agent-state")
            .filter_map(|it| Some(it.announced()?["grpc"]["agent-state"].as_str()?.to_owned()));
        let client = AgentStateClient::new(&voters.collect::<Vec<_>>(), IdGenerator::system(Clock::system()));
        for (number, phone) in (1..).zip(&self.phones) {
            let agent_id = format!("agt_{number}");
            let refused = |status: Status| Failure::new(format!("{agent_id} is not ready: {status}"));
            let session = api::SignInRequest { agent_id: agent_id.clone(), ..Default::default() };
            until("a session", async || match client.sign_in(session.clone()).await {
                Err(status) if reason_of(&status) != Some("ALREADY_SIGNED_IN") => Err(refused(status)),
                _ => Ok(()),
            })
            .await?;
            if registers {
                let device = api::RegisterDeviceRequest {
                    command_id: String::new(),
                    agent_id: agent_id.clone(),
                    device_id: format!("dev_{number}"),
                    contact_uri: format!("sip:{number}@{}", phone.local),
                    node_id: "nod_rescue".to_owned(),
                    expires_at_ms: unix_ms() + 3_600_000,
                };
                client.register_device(device).await.map_err(refused)?;
            }
            client
                .go_ready(api::GoReadyRequest { agent_id: agent_id.clone(), ..Default::default() })
                .await
                .map_err(refused)?;
        }
        Ok(())
    }

    /// Places a call, and returns when it is answered.
    pub async fn dial(&self) -> Result<Party, Failure> {
        let caller = Party::open(400).await?;
        caller.call(&self.cluster.sip_for(0), self.caller, DIALLED, &format!("rescue-{}", unix_ms())).await?;
        Ok(caller)
    }

    /// Places a call, and returns when the caller hears an agent.
    pub async fn talk(&mut self) -> Result<Party, Failure> {
        let caller = until("an answered call", async || self.dial().await).await?;
        self.hears(&caller, 0).await?;
        self.call_count += 1;
        Ok(caller)
    }

    pub async fn hears(&self, caller: &Party, after_ms: i64) -> Result<Vec<i64>, Failure> {
        until("the agent's voice", async || {
            let heard = self
                .phones
                .iter()
                .map(|phone| caller.heard_at(phone.tone_hz))
                .find(|it| it.last() > Some(&after_ms));
            heard.ok_or("the caller hears no agent")
        })
        .await
    }

    /// Checks that a conversation goes on, and notes its longest silence.
    pub async fn still_talks(&mut self, caller: &Party) -> Result<(), Failure> {
        demand(!caller.is_over(), "a live call was ended")?;
        let heard = self.hears(caller, unix_ms()).await?;
        self.silence_ms_max =
            heard.windows(2).map(|pair| pair[1] - pair[0]).fold(self.silence_ms_max, i64::max);
        Ok(())
    }

    /// Waits until the log has the end of every contact. A caller that the cluster has taken up again hangs up.
    pub async fn all_ended(&self, caller: &Party) -> Result<(), Failure> {
        until("the ends of all contacts", async || {
            if !caller.is_over() {
                drop(tokio::time::timeout(Duration::from_secs(2), caller.hang_up()).await);
            }
            let history = History::read(&self.trunkline.data).await?;
            let open = history.contacts.values().filter(|it| it.ended_count == 0).count();
            demand(open == 0, format!("{open} contacts have not ended"))
        })
        .await
    }

    /// The items on the running invoice, once billing has priced what the logs have.
    pub async fn item_count(&self) -> Result<i64, Failure> {
        let operator = self.cluster.rest(OPERATOR_KEY);
        let billing =
            self.cluster.of("billing").next().ok_or_else(|| Failure::new("no process runs billing"))?;
        caught_up(&self.trunkline, &operator, billing).await?;
        let invoice = operator.get("/v1/companies/cmp_calls/invoices/running").await?;
        Ok(list(&invoice, "lines").iter().map(|line| int(line, "item_count")).sum())
    }

    /// Checks that a new call is served and billed, and that `verify` finds nothing. Returns what it says.
    pub async fn bills_a_call(&mut self) -> Result<Value, Failure> {
        let before = self.item_count().await?;
        let caller = self.talk().await?;
        self.all_ended(&caller).await?;
        until("the call's item", async || {
            let count = self.item_count().await?;
            demand(count > before, format!("the invoice still has {count} items"))
        })
        .await?;
        self.verify().await
    }

    /// How many facts of this name a log has.
    pub async fn fact_count(&self, log: &str, name: &str) -> Result<usize, Failure> {
        let lines = self.trunkline.demand(&["tail", log, "--json", "--name", name]).await?;
        Ok(lines.lines().filter(|line| line.starts_with('{')).count())
    }

    /// Checks that `verify` finds nothing. Returns what it says.
    pub async fn verify(&self) -> Result<Value, Failure> {
        let verified = self.trunkline.run(&["verify", "--json"]).await?;
        let said: Value = serde_json::from_str(&verified.stdout).unwrap_or_default();
        let broken: Vec<&Value> =
            list(&said, "checks").iter().flat_map(|it| list(it, "violations")).take(5).collect();
        demand(verified.code == 0, format!("trunkline verify: {broken:?} {}", verified.stderr.trim()))?;
        Ok(said["explained"].clone())
    }

    /// Issues an invoice and cancels it, which takes two numbers. Returns the first.
    pub async fn issue(&self) -> Result<u64, Failure> {
        let said = until("an invoice", async || self.trunkline.demand(&ISSUE).await).await?;
        self.trunkline.demand(&["invoice", "cancel", "cmp_fees", "2026-01", "--reason", "Drill"]).await?;
        let number = said.split_once("RS-").and_then(|(_, rest)| rest.get(..6)?.parse().ok());
        number.ok_or_else(|| Failure::new(format!("no invoice number in: {said}")))
    }

    /// Waits until a process of this service is not ready because of `words`.
    pub async fn refuses(&self, service: &str, words: &str) -> Result<(), Failure> {
        until(&format!("the refusal `{words}`"), async || {
            let mut states = Vec::new();
            for process in self.cluster.of(service) {
                let state = process.state().await;
                if matches!(&state, State::NotReady { reasons } if reasons.iter().any(|(_, it)| it.contains(words))) {
                    return Ok(());
                }
                states.push(format!("{} is {state}", process.name));
            }
            Err(states.join("; "))
        })
        .await
    }

    /// Kills the running processes with this service in their name; all of them for an empty one.
    pub async fn kill(&self, service: &str) -> Result<(), Failure> {
        for process in
            self.cluster.processes.iter().filter(|it| it.name.contains(service) && it.pid().is_some())
        {
            process.kill().await?;
        }
        Ok(())
    }

    /// Starts the processes that do not run, without waiting for them.
    pub fn start(&self) -> Result<(), Failure> {
        let mut stopped = self.cluster.processes.iter().filter(|it| it.pid().is_none());
        stopped.try_for_each(|process| process.start(&self.cluster.program))
    }

    /// Runs `trunkline doctor`, which must fail and say each of `lines`.
    pub async fn doctor(&self, lines: &[&str]) -> Result<(), Failure> {
        let said = self.trunkline.run(&["doctor"]).await?;
        eprint!("{}", said.stdout);
        let says_all =
            said.stderr.contains("found a fault") && lines.iter().all(|it| said.stdout.contains(it));
        demand(says_all, format!("the doctor does not say {lines:?}: {said:?}"))
    }

    /// Runs `trunkline recover`, whose report must have each of `lines`.
    pub async fn recover(&self, flags: &[&str], lines: &[&str]) -> Result<String, Failure> {
        let said = self.trunkline.demand(&[&["recover", "--author", "chaos"][..], flags].concat()).await?;
        eprint!("{said}");
        match lines.iter().find(|line| !said.contains(**line)) {
            Some(missing) => Err(Failure::new(format!("the report lacks `{missing}`: {said}"))),
            None => Ok(said),
        }
    }
}
