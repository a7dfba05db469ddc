//! The demo's working day: callers that arrive at random, agents that serve them, and calls for the visitor's agent.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use futures::future::{FutureExt as _, LocalBoxFuture, try_join, try_join_all};
use futures::stream::{FuturesUnordered, StreamExt as _};
use serde_json::{Value, json};
use tokio::sync::mpsc;
use tokio::time::{Instant, MissedTickBehavior};
use trunkline_rig::http::{Rest, field, int, list, text};
use trunkline_rig::{Cluster, Failure, PATIENCE, unix_ms, until};

use super::history::CLIENTS;
use super::mail::CUSTOMERS;
use super::roster::{self, BOOKINGS_NUMBER, MENU_NUMBER, RosterAgent, VISITOR, VISITOR_NUMBER};
use super::speech::{Side, Voices};
use super::user_agent::{Dialog, UserAgent};
use super::{campaigns, interpreters};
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
const REGISTRATION_SECS: u64 = 3_600;
const REGISTER_EVERY_SECS: u64 = 1_800;
/// The mean time between two breaks of one agent.
const BREAK_EVERY_SECS: u64 = 3_000;
/// The visitor's agent is called after being available for this long, and at most this often.
const VISITOR_IDLE_MS: i64 = 5_000;
const VISITOR_EVERY_SECS: u64 = 10;
/// CSAT and NPS, as callers answer the survey. Each pair has one of the first calls.
const RATINGS: [[u8; 2]; 10] =
    [[5, 10], [5, 9], [4, 9], [5, 10], [4, 8], [2, 4], [5, 9], [4, 7], [3, 7], [5, 10]];
const DIGIT_PAUSE: Duration = Duration::from_millis(500);
/// The talk time of the first calls: two sentences of each party.
const FIRST_TALK: Duration = Duration::from_secs(22);
/// The visitor's agent takes this many calls in that time, which is the scorecard's `evaluations_min`.
const VISITOR_FIRST_COUNT: u32 = 2;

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
    /// The numbers of the callers whose agent has just hung up. Simulated callers cannot hear that the survey begins.
    in_survey: RefCell<BTreeSet<String>>,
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
            in_survey: RefCell::default(),
        };
        for agent in &floor.agents {
            floor.start_shift(agent).await?;
        }
        Ok(Self { floor, incoming })
    }

    pub fn agent_count(&self) -> usize {
        self.floor.agents.len()
    }

    /// Places short recorded calls side by side, also to the visitor's agent, who is signed out afterwards. Returns their contacts.
    pub async fn first_calls(&mut self) -> Result<Vec<String>, Failure> {
        let Self { floor, incoming: [to_phones, _] } = self;
        let (floor, agents) = (&*floor, roster::agents());
        let visitor =
            agents.iter().find(|it| it.id == VISITOR).ok_or_else(|| Failure::new("no visitor's agent"))?;
        floor.start_shift(visitor).await?;
        let rated = (200..).zip(RATINGS).map(|(nth, ratings)| {
            floor.first_call(format!("+496990009{nth}"), BOOKINGS_NUMBER, Some(ratings)).boxed_local()
        });
        let to_visitor = async {
            for customer in &CUSTOMERS[..VISITOR_FIRST_COUNT as usize] {
                floor.first_call(customer.number.to_owned(), VISITOR_NUMBER, None).await?;
            }
            Ok(())
        };
        let mut callers = try_join(try_join_all(rated), to_visitor).boxed_local();
        let (mut answers, mut contacts, mut calling) = (FuturesUnordered::new(), Vec::new(), true);
        while calling || !answers.is_empty() {
            tokio::select! {
                biased;
                Some(call) = to_phones.recv() => answers.push(floor.first_answer(call, &agents).boxed_local()),
                Some(contact) = answers.next() => contacts.extend(contact?),
                ended = &mut callers, if calling => calling = ended.map(|_| false)?,
            }
        }
        agent_does(&floor.api, VISITOR, "signOut", json!({})).await?;
        floor.register(visitor, 0).await?;
        Ok(contacts)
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

/// The agent whose phone a call rings, and the call's contact.
fn offer_of<'a>(call: &Dialog, agents: &'a [RosterAgent]) -> Option<(&'a RosterAgent, String)> {
    let invite = call.invite()?;
    let agent = agents.iter().find(|it| invite.called_user() == Some(it.sip_user.as_str()))?;
    Some((agent, invite.header("x-trunkline-contact").unwrap_or_default().to_owned()))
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
                due.push(self.register(agent, REGISTRATION_SECS).boxed_local());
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

    async fn register(&self, agent: &RosterAgent, secs: u64) -> Result<(), Failure> {
        self.phones.register(self.server, &agent.sip_user, &format!("demo-{}", agent.sip_user), secs).await
    }

    async fn start_shift(&self, agent: &RosterAgent) -> Result<(), Failure> {
        until("the registration of a phone", async || self.register(agent, REGISTRATION_SECS).await).await?;
        agent_does(&self.api, &agent.id, "signIn", json!({})).await?;
        agent_does(&self.api, &agent.id, "goReady", json!({})).await.map(drop)
    }

    async fn first_call(
        &self,
        caller: String,
        number: &str,
        ratings: Option<[u8; 2]>,
    ) -> Result<(), Failure> {
        let dial =
            async || self.carrier.call(self.server, &caller, number, self.voices.add(Side::Customer)?).await;
        let mut call = until("the answer to a first call", dial).await?;
        if self.stay_and_rate(&mut call, &caller, ratings, PATIENCE).await {
            call.hang_up().await;
        }
        Ok(())
    }

    /// Serves one of the first calls. Returns its contact, unless the call was cut short.
    async fn first_answer(
        &self,
        mut call: Dialog,
        agents: &[RosterAgent],
    ) -> Result<Option<String>, Failure> {
        let Some((agent, contact)) = offer_of(&call, agents) else { return Ok(None) };
        let talk = if agent.id == VISITOR { FIRST_TALK / VISITOR_FIRST_COUNT } else { FIRST_TALK };
        if !call.answer_after(Duration::ZERO, self.voices.add(Side::Agent)?).await || !call.stay(talk).await {
            return Ok(None);
        }
        self.note_result(agent, 0, &contact).await;
        self.agent_hangs_up(call).await;
        until("the end of a wrap-up", async || {
            let over = text(&self.slot(agent).await, "contact_id") != contact
                || self.command(&format!("/v1/agents/{}:finishWrapUp", agent.id), json!({})).await;
            over.then_some(()).ok_or("it has not begun")
        })
        .await?;
        Ok(Some(contact))
    }

    /// As [`Dialog::stay`], for a caller who gives `ratings` once the agent has hung up.
    async fn stay_and_rate(
        &self,
        call: &mut Dialog,
        caller: &str,
        ratings: Option<[u8; 2]>,
        length: Duration,
    ) -> bool {
        let Some([csat, nps]) = ratings else { return call.stay(length).await };
        // An earlier call from this number may have had no survey.
        self.in_survey.borrow_mut().remove(caller);
        let (until, mut digits) = (Instant::now() + length, Vec::new());
        while Instant::now() < until || !digits.is_empty() {
            if !call.stay(DIGIT_PAUSE).await {
                return false;
            }
            if let Some(digit) = digits.pop() {
                call.press(digit);
            } else if self.in_survey.borrow_mut().remove(caller) {
                digits = format!("{csat}{nps}").bytes().rev().map(|it| it - b'0').collect();
            }
        }
        true
    }

    async fn agent_hangs_up(&self, call: Dialog) {
        let user = |from: &str| Some(from.split_once("sip:")?.1.split_once('@')?.0.to_owned());
        let caller = call.invite().and_then(|it| user(it.header("from")?));
        call.hang_up().await;
        self.in_survey.borrow_mut().extend(caller);
    }

    /// Chooses a wrap-up code, a note and a reason of the client with this index.
    async fn note_result(&self, agent: &RosterAgent, client: usize, contact: &str) {
        let (result, note) = (self.one_of(CLIENTS[client].results), self.one_of(NOTES[client]));
        let draft = json!({"wrapUpCode": result, "note": note});
        self.command(&format!("/v1/agents/{}:saveWrapUpDraft", agent.id), draft).await;
        if CLIENTS[client].company == super::AURORA {
            let reason = json!({"reason": self.one_of(super::quality::reasons_for(result))});
            self.command(&format!("/v1/agents/{}/contacts/{contact}/reasons", agent.id), reason).await;
        }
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
        let ratings = (line.number == MENU_NUMBER).then(|| self.one_of(&RATINGS));
        if !self.stay_and_rate(&mut call, &caller, ratings, self.secs(30, 150)).await {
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
        if self.stay_and_rate(&mut call, &caller, ratings, more).await {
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
            let caller = self.one_of(&CUSTOMERS.map(|it| it.number));
            let mut call = self.carrier.call(self.server, caller, VISITOR_NUMBER, voice).await?;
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

    /// A callback, or an agent's call to an external number or an interpreter line.
    async fn customer_answers(&self, mut call: Dialog) -> Result<(), Failure> {
        if interpreters::is_called(&call) {
            interpreters::answer(call, self.voices.add(Side::Agent)?).await;
            return Ok(());
        }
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
        let Some((agent, contact)) = offer_of(&call, &self.agents) else { return Ok(()) };
        if !text(&self.slot(agent).await, "campaign_id").is_empty() {
            return self.stand_by(call, agent).await;
        }
        let voice = self.voices.add(Side::Agent)?;
        if !call.answer_after(self.secs(2, 5), voice).await || !call.stay(self.secs(40, 130)).await {
            return Ok(());
        }
        self.note_result(agent, agent.team, &contact).await;
        if self.serve(&mut call, agent, &contact).await && call.stay(self.secs(30, 130)).await {
            self.agent_hangs_up(call).await;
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
