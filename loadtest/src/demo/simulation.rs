//! The demo's working day: callers that arrive at random, agents that serve them, and calls for the visitor's agent.

use std::cell::RefCell;
use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use futures::future::{FutureExt as _, LocalBoxFuture};
use futures::stream::{FuturesUnordered, StreamExt as _};
use serde_json::{Value, json};
use tokio::sync::mpsc;
use tokio::time::MissedTickBehavior;
use trunkline_rig::http::{Rest, field, int, list, text};
use trunkline_rig::{Cluster, Failure, unix_ms, until};

use super::campaigns;
use super::history::CLIENTS;
use super::roster::{self, MENU_NUMBER, RosterAgent, VISITOR, VISITOR_NUMBER};
use super::speech::{Side, Voices};
use super::user_agent::{Dialog, UserAgent};
use crate::plan::{OPERATOR_KEY, Rng};
use crate::stage::{agent_does, say};

#[derive(Debug)]
struct Line {
    number: &'static str,
    /// The index of its client.
    client: usize,
    /// The mean time between two callers, usually and during a rush, in seconds.
    gap_secs: [u64; 2],
    /// The calls that are under way when the demo starts.
    first_count: u64,
}

const LINES: [Line; 3] = [
    Line { number: MENU_NUMBER, client: 0, gap_secs: [27, 27], first_count: 6 },
    Line { number: "+493023125200", client: 1, gap_secs: [70, 11], first_count: 6 },
    Line { number: "+493023125300", client: 2, gap_secs: [45, 45], first_count: 4 },
];
/// The first two minutes of every ten are a rush, in which Borealis' queue backs up.
const RUSH_EVERY_SECS: u64 = 600;
const RUSH_SECS: u64 = 120;
/// A registration lasts for an hour.
const REGISTER_EVERY_SECS: u64 = 1_800;
/// The mean time between two breaks of one agent.
const BREAK_EVERY_SECS: u64 = 3_000;
/// The visitor's agent is called after being available for this long, and at most this often.
const VISITOR_IDLE_MS: i64 = 5_000;
const VISITOR_EVERY_SECS: u64 = 10;

const NOTES: [&[&str]; 3] = [
    &[
        "Lisbon for two, 9 to 16 May. Confirmation sent.",
        "Wants to fly a week later, same hotel. Explained the fee.",
        "Asked about luggage for a child.",
    ],
    &["Water damage in the kitchen. Photos follow by e-mail.", "Asked for the status of the claim."],
    &["Meter reading recorded.", "Explained the new monthly payment."],
];

/// The sockets of the simulation, which the document names before the cluster starts.
#[derive(Debug)]
pub struct Endpoints {
    phones: Arc<UserAgent>,
    /// The trunk: callers come from it, and callbacks go to it.
    carrier: Arc<UserAgent>,
    /// The calls to the phones and to the carrier.
    incoming: [mpsc::Receiver<Dialog>; 2],
}

impl Endpoints {
    /// Listens on loopback.
    pub async fn open() -> Result<Self, Failure> {
        let ((phones, to_phones), (carrier, to_carrier)) =
            (UserAgent::open().await?, UserAgent::open().await?);
        Ok(Self { phones, carrier, incoming: [to_phones, to_carrier] })
    }

    pub fn carrier(&self) -> SocketAddr {
        self.carrier.address
    }
}

/// A floor of available agents, before the first call.
#[derive(Debug)]
pub struct Simulation {
    floor: SimulatedFloor,
    incoming: [mpsc::Receiver<Dialog>; 2],
}

#[derive(Debug)]
struct SimulatedFloor {
    phones: Arc<UserAgent>,
    carrier: Arc<UserAgent>,
    server: SocketAddr,
    api: Rest,
    voices: Voices,
    agents: Vec<RosterAgent>,
    rng: RefCell<Rng>,
}

impl Simulation {
    /// Registers the phones, and makes the agents available.
    ///
    /// # Errors
    /// When the prompts are missing, or the cluster refuses an agent.
    pub async fn start(
        endpoints: Endpoints,
        cluster: &Cluster,
        prompt_dir: &Path,
        seed: u64,
    ) -> Result<Self, Failure> {
        let Endpoints { phones, carrier, incoming } = endpoints;
        let floor = SimulatedFloor {
            phones,
            carrier,
            server: cluster.sip_for(0).parse().map_err(Failure::new)?,
            api: cluster.rest(OPERATOR_KEY),
            voices: Voices::start(prompt_dir)?,
            agents: roster::agents().into_iter().filter(|it| it.simulated).collect(),
            rng: RefCell::new(Rng(seed)),
        };
        for agent in &floor.agents {
            until("the registration of a phone", async || floor.register(agent).await).await?;
            agent_does(&floor.api, &agent.id, "signIn", json!({})).await?;
            agent_does(&floor.api, &agent.id, "goReady", json!({})).await?;
        }
        Ok(Self { floor, incoming })
    }

    pub fn agent_count(&self) -> usize {
        self.floor.agents.len()
    }

    /// Runs until the future is dropped. A failure ends one call, and is printed.
    pub async fn run(self) {
        let Self { floor, incoming: [mut to_phones, mut to_carrier] } = self;
        let mut parties: FuturesUnordered<LocalBoxFuture<'_, Result<(), Failure>>> = FuturesUnordered::new();
        let mut seconds = tokio::time::interval(Duration::from_secs(1));
        seconds.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let mut second = 0;
        loop {
            tokio::select! {
                biased;
                Some(ended) = parties.next() => ended.unwrap_or_else(|failure| say(&failure.to_string())),
                Some(call) = to_phones.recv() => parties.push(floor.agent_answers(call).boxed_local()),
                Some(call) = to_carrier.recv() => parties.push(floor.customer_answers(call).boxed_local()),
                _ = seconds.tick() => {
                    parties.extend(floor.due(second));
                    second += 1;
                }
            }
        }
    }
}

impl SimulatedFloor {
    /// The activities that begin in this second of the demo.
    fn due(&self, second: u64) -> Vec<LocalBoxFuture<'_, Result<(), Failure>>> {
        let mut due = Vec::new();
        let rush = second % RUSH_EVERY_SECS < RUSH_SECS;
        for line in &LINES {
            if second < line.first_count || self.one_in(line.gap_secs[usize::from(rush)]) {
                due.push(self.customer_calls(line).boxed_local());
            }
        }
        for (nth, agent) in (1..).zip(&self.agents) {
            if second > nth && second % REGISTER_EVERY_SECS == nth {
                due.push(self.register(agent).boxed_local());
            }
            if self.one_in(if second == 0 { 8 } else { BREAK_EVERY_SECS }) {
                due.push(self.take_break(agent).boxed_local());
            }
        }
        if second.is_multiple_of(VISITOR_EVERY_SECS) {
            due.push(self.call_visitor().boxed_local());
        }
        due
    }

    fn one_in(&self, times: u64) -> bool {
        self.rng.borrow_mut().one_in(times)
    }

    fn secs(&self, low: i64, high: i64) -> Duration {
        Duration::from_secs(self.rng.borrow_mut().between(low, high).unsigned_abs())
    }

    fn one_of<T: Clone>(&self, items: &[T]) -> T {
        self.rng.borrow_mut().one_of(items)
    }

    /// One of the history's callers, so that the desk has earlier contacts to show.
    fn customer(&self) -> String {
        format!("+496990009{:03}", self.rng.borrow_mut().below(1_000))
    }

    /// Sends an agent's command. A refusal is ordinary: the caller may have left, or a supervisor may have stepped in.
    async fn command(&self, path: &str, body: Value) -> bool {
        self.api.post(path, &body).await.is_ok()
    }

    async fn register(&self, agent: &RosterAgent) -> Result<(), Failure> {
        self.phones.register(self.server, &agent.sip_user, &format!("demo-{}", agent.sip_user)).await
    }

    async fn take_break(&self, agent: &RosterAgent) -> Result<(), Failure> {
        let (reason, length) = (self.one_of(&["coffee", "coffee", "lunch", "training"]), self.secs(180, 600));
        let body = json!({"reason": reason, "durationMs": length.as_millis().to_string()});
        self.command(&format!("/v1/agents/{}:goNotReady", agent.id), body).await;
        Ok(())
    }

    async fn customer_calls(&self, line: &Line) -> Result<(), Failure> {
        let caller = self.customer();
        let mut call =
            self.carrier.call(self.server, &caller, line.number, self.voices.add(Side::Customer)?).await?;
        if line.number == MENU_NUMBER {
            if !call.stay(self.secs(3, 9)).await {
                return Ok(());
            }
            call.press(self.one_of(&[1, 1, 2]));
        }
        if !call.stay(self.secs(30, 150)).await {
            return Ok(());
        }
        // The caller's patience is over. Only the cluster knows whether an agent has answered.
        let (company, digits) = (CLIENTS[line.client].company, caller.trim_start_matches('+'));
        let live =
            self.api.get(&format!("/v1/companies/{company}/contacts?outcome=live&caller={digits}")).await;
        let waits =
            live.is_ok_and(|it| list(&it, "contacts").iter().all(|it| int(it, "connected_at_ms") == 0));
        let mut more = self.secs(300, 400);
        if waits {
            if self.one_in(2) {
                // Asks for a callback, where the queue offers one.
                call.press(2);
            }
            more = self.secs(5, 8);
        }
        if call.stay(more).await {
            call.hang_up().await;
        }
        Ok(())
    }

    async fn call_visitor(&self) -> Result<(), Failure> {
        let agents = self.api.get(&format!("/v1/agents?agentIds={VISITOR}")).await.map_err(Failure::new)?;
        let idle = |it: &Value| {
            text(it, "activity") == "AGENT_ACTIVITY_READY"
                && field(it, "reachable").as_bool() == Some(true)
                && unix_ms() - int(it, "since_ms") >= VISITOR_IDLE_MS
        };
        if list(&agents, "agents").iter().any(idle) {
            let voice = self.voices.add(Side::Customer)?;
            let mut call = self.carrier.call(self.server, &self.customer(), VISITOR_NUMBER, voice).await?;
            if call.stay(self.secs(300, 400)).await {
                call.hang_up().await;
            }
        }
        Ok(())
    }

    /// A lead of the predictive campaign: four in ten answer.
    async fn lead_answers(&self, mut call: Dialog) -> Result<(), Failure> {
        let fate = self.rng.borrow_mut().below(30);
        let ringing = match fate {
            0..4 => {
                call.refuse(if fate == 0 { "404 Not Found" } else { "486 Busy Here" });
                return Ok(());
            }
            4..16 => self.secs(3, 12),
            // The dialler gives up before.
            _ => self.secs(60, 61),
        };
        if call.answer_after(ringing, self.voices.add(Side::Customer)?).await
            && call.stay(self.secs(20, 70)).await
        {
            call.hang_up().await;
        }
        Ok(())
    }

    /// The agent's call or stand-by; null without one.
    async fn slot(&self, agent: &RosterAgent) -> Value {
        let agents = self.api.get(&format!("/v1/agents?agentIds={}", agent.id)).await.unwrap_or_default();
        list(&agents, "agents").iter().flat_map(|it| list(it, "slots")).next().cloned().unwrap_or_default()
    }

    /// Keeps a campaign's line open, and gives each of its conversations a result.
    async fn stand_by(&self, mut line: Dialog, agent: &RosterAgent) -> Result<(), Failure> {
        let mut served = String::new();
        let mut open = line.answer_after(Duration::ZERO, self.voices.add(Side::Agent)?).await;
        while open {
            let slot = self.slot(agent).await;
            if !["", served.as_str()].contains(&text(&slot, "contact_id")) {
                text(&slot, "contact_id").clone_into(&mut served);
                let draft = json!({"wrapUpCode": self.one_of(campaigns::RESULTS)});
                self.command(&format!("/v1/agents/{}:saveWrapUpDraft", agent.id), draft).await;
            }
            open = line.stay(self.secs(5, 8)).await;
        }
        Ok(())
    }

    /// A callback, or an agent's call to an external number.
    async fn customer_answers(&self, mut call: Dialog) -> Result<(), Failure> {
        if call
            .invite()
            .is_some_and(|it| it.header("from").is_some_and(|it| it.contains(campaigns::CALLER_ID)))
        {
            return self.lead_answers(call).await;
        }
        let voice = self.voices.add(Side::Customer)?;
        if call.answer_after(self.secs(3, 7), voice).await && call.stay(self.secs(120, 300)).await {
            call.hang_up().await;
        }
        Ok(())
    }

    async fn agent_answers(&self, mut call: Dialog) -> Result<(), Failure> {
        let Some(invite) = call.invite() else { return Ok(()) };
        let Some(agent) = self.agents.iter().find(|it| invite.called_user() == Some(it.sip_user.as_str()))
        else {
            return Ok(());
        };
        let contact = invite.header("x-trunkline-contact").unwrap_or_default().to_owned();
        if !text(&self.slot(agent).await, "campaign_id").is_empty() {
            return self.stand_by(call, agent).await;
        }
        let voice = self.voices.add(Side::Agent)?;
        if !call.answer_after(self.secs(2, 5), voice).await || !call.stay(self.secs(40, 130)).await {
            return Ok(());
        }
        let (result, note) = (self.one_of(CLIENTS[agent.team].results), self.one_of(NOTES[agent.team]));
        let draft = json!({"wrapUpCode": result, "note": note});
        self.command(&format!("/v1/agents/{}:saveWrapUpDraft", agent.id), draft).await;
        if CLIENTS[agent.team].company == super::AURORA {
            let reason = json!({"reason": self.one_of(super::quality::REASONS)});
            self.command(&format!("/v1/agents/{}/contacts/{contact}/reasons", agent.id), reason).await;
        }
        if self.serve(&mut call, agent, &contact).await && call.stay(self.secs(30, 130)).await {
            call.hang_up().await;
        }
        Ok(())
    }

    /// Now and then holds, consults, transfers or promises a callback. `false` when the call has ended.
    async fn serve(&self, call: &mut Dialog, agent: &RosterAgent, contact: &str) -> bool {
        let control = |verb: &str| format!("/v1/contacts/{contact}:{verb}");
        let own = json!({"agentId": agent.id});
        let queue = self.one_of(CLIENTS[agent.team].queues);
        match self.one_of(&["hold", "hold", "consult", "transfer", "callback", "", "", "", "", "", "", ""]) {
            "hold" => {
                self.command(&control("hold"), own.clone()).await;
                if !call.stay(self.secs(15, 40)).await {
                    return false;
                }
                self.command(&control("retrieve"), own).await;
            }
            "consult" => {
                let team: Vec<&str> =
                    self.agents.iter().filter(|it| it.team == agent.team).map(|it| it.id.as_str()).collect();
                let body = json!({"agentId": agent.id, "toAgentId": self.one_of(&team)});
                if self.command(&control("consult"), body).await {
                    if !call.stay(self.secs(20, 30)).await {
                        return false;
                    }
                    let verb = self.one_of(&["handOver", "resume"]);
                    self.command(&control(verb), own).await;
                }
            }
            "transfer" => {
                self.command(&control("transfer"), json!({"agentId": agent.id, "toQueueId": queue})).await;
            }
            "callback" => {
                let due_at_ms = unix_ms() + self.secs(300, 900).as_millis() as i64;
                let body = json!({
                    "queueId": queue, "number": self.customer(), "dueAtMs": due_at_ms.to_string(), "own": true,
                    "subject": "Follow-up to today's call",
                });
                self.command(&format!("/v1/agents/{}/callbacks", agent.id), body).await;
            }
            _ => {}
        }
        true
    }
}
