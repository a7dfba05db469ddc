//! The real dialler and the node's real pools. A script gives them leads one by one. Without a script the campaign is predictive,
//! the dialler, the media node, the trunk and the Raft leader die at random, and the leads' phones notice when they are called twice.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_agent_state_rules::Action;
use trunkline_dialler_rules::list::{Columns, ListedLead};
use trunkline_dialler_rules::{
    self as dialler, DialAnswer, Dialler, Effect, LeadKeys, NewRow, NodeReport, Permit, PoolReport,
    RowMatcher,
};
use trunkline_media_rules::{
    CallSignal, CampaignCalls, Endpoint, Input, LeadCall, LeadSignal, LegRef, Offer, Output, PermitRefusal,
    PermitTerms, PoolAction, StandBy, TrunkRefusal, TrunkShare,
};
use trunkline_model::facts::campaigns::{Campaign, CampaignPurpose, DialMode, RetryDelays, RuleSet};
use trunkline_model::facts::{AttemptMode, CallFailure, ContactFact, DirectoryFact, Outcome, Trunk};
use trunkline_model::kernel::{Engine, Rng};
use trunkline_model::samples::{id, phone};
use trunkline_model::vocabulary::{
    AgentId, Cell, ContactId, Epoch, LeadId, LegId, ListId, Millis, OfferId, PhoneNumber, Timestamp,
};
use trunkline_routing_rules::StandByDemand;

use super::media::node_id;
use super::{Cluster, Event, Signal, append, setup};
use crate::business::random::{CrowdEvent, OPENS_AT};
use crate::business::spans::RandomSpans;

const LEAD_COUNT: u64 = 30;
const LEAD_PREFIX: &str = "+493023125";
const RING: Millis = Millis(15_000);
const TICK: Millis = Millis(500);
/// The predictive campaign runs over midnight, and is paused then.
const PAUSES_AT: Timestamp = Timestamp(OPENS_AT.0 + 18 * 60_000);
/// How long a script's campaign runs for a lead that it does not get to call.
const LEAD_WAIT_MAX: Millis = Millis(40_000);

pub enum CampaignEvent {
    Tick,
    Fault,
    DiallerStarts,
    Permit(Box<Permit>),
    LineAnswered(AgentId),
}

pub struct Campaigning {
    random: Rng,
    dialler: Option<Dialler>,
    pub pauses_at: Timestamp,
    /// The leads of a script that are not called yet.
    uncalled: BTreeSet<PhoneNumber>,
    tenure_count: u64,
    /// How many records the dialler has read of the logs of contacts, agents and threads.
    read_counts: (usize, usize, usize),
    pools: CampaignCalls,
    /// The run of the node that has these pools, and how many records of the agents log it has read.
    node_run: (Option<Epoch>, usize),
    /// The stand-by whose line each contact has.
    loans: BTreeMap<ContactId, OfferId>,
    trunk_back_at: Timestamp,
    /// The call that each lead's phone has, and until when.
    phones: BTreeMap<PhoneNumber, (ContactId, Timestamp)>,
    invited: BTreeSet<ContactId>,
    /// The INVITEs that the trunk got, and whether it responded.
    pub invites: Vec<(Timestamp, PhoneNumber, bool)>,
    /// The permits that have reached channels.
    pub notices: Vec<Permit>,
    /// What the leads' phones have noticed.
    pub complaints: Vec<String>,
    pub faults: BTreeSet<&'static str>,
}

impl Campaigning {
    pub fn new(seed: u64) -> Self {
        Self {
            random: Rng(!seed),
            dialler: None,
            pauses_at: PAUSES_AT,
            uncalled: BTreeSet::new(),
            tenure_count: 0,
            read_counts: (0, 0, 0),
            pools: CampaignCalls::default(),
            node_run: (None, 0),
            loans: BTreeMap::new(),
            trunk_back_at: OPENS_AT,
            phones: BTreeMap::new(),
            invited: BTreeSet::new(),
            invites: Vec::new(),
            notices: Vec::new(),
            complaints: Vec::new(),
            faults: BTreeSet::new(),
        }
    }
}

/// Adds the campaign and a rule set to the definitions. Hardly any outcome closes a lead, so that each is called often.
pub fn define(fact: &mut DirectoryFact) {
    let wait = Millis::from_secs(30);
    let retry = RetryDelays {
        busy_ms: Millis(1_000),
        connected_ms: Millis(1_000),
        unanswered_ms: wait,
        abandoned_ms: wait,
        failed_ms: wait,
        ..RetryDelays::DEFAULT
    };
    match fact {
        DirectoryFact::OperatorDefined(it) => it.rule_sets.push(RuleSet::new(id("rul_any"))),
        DirectoryFact::CompanyDefined(it) if it.company_id.as_str() == "cmp_aurora" => {
            it.campaigns.push(Campaign {
                mode: DialMode::Predictive,
                caller_id: Some(phone("+4930555000")),
                ring_ms: RING,
                attempt_count_max: 50,
                retry,
                closing_codes: vec!["none".to_owned()],
                abandon_limit_basis_points: 1_000,
                abandon_prompt: "sorry".to_owned(),
                line_count_max: 12,
                ..Campaign::new(id("cpg_x"), id("que_sales"), CampaignPurpose::Survey)
            })
        }
        _ => {}
    }
}

pub fn lead_number(nth: u64) -> PhoneNumber {
    phone(&format!("{LEAD_PREFIX}{nth:03}"))
}

pub struct PlainKeys;

impl LeadKeys for PlainKeys {
    fn digest(&self, text: &str) -> String {
        text.replace('+', "")
    }

    fn seal(&self, _: &LeadId, _: Timestamp, text: &str) -> String {
        text.to_owned()
    }
}

impl Cluster {
    pub fn campaigning(&mut self) -> &mut Campaigning {
        self.campaign.as_mut().unwrap()
    }

    pub fn start_campaign(&mut self, seed: u64) {
        self.campaign = Some(Campaigning::new(seed));
        self.start_dialler();
        self.add_list("lst_x", (1..=LEAD_COUNT).map(lead_number).collect());
        self.schedule(TICK, Event::Campaign(CampaignEvent::Tick));
        self.schedule(Millis(40_000), Event::Campaign(CampaignEvent::Fault));
    }

    /// Gives the campaign a script's lead, and runs it until that is called.
    pub fn add_lead(&mut self, nth: u64) {
        if self.campaign.is_none() {
            self.campaign = Some(Campaigning::new(0));
            self.resume_campaign();
        }
        self.campaigning().pauses_at = self.now + LEAD_WAIT_MAX;
        self.campaigning().uncalled.insert(lead_number(nth));
        self.add_list(&format!("lst_{nth}"), vec![lead_number(nth)]);
    }

    /// Starts the dialler of a new process, if there is a campaign.
    pub fn resume_campaign(&mut self) {
        if self.campaign.is_some() {
            self.start_dialler();
            self.schedule(TICK, Event::Campaign(CampaignEvent::Tick));
        }
    }

    /// Whether a script's campaign still has a lead to call.
    pub fn campaign_runs(&self) -> bool {
        self.campaign.as_ref().is_some_and(|it| self.now < it.pauses_at)
    }

    fn add_list(&mut self, list_id: &str, numbers: Vec<PhoneNumber>) {
        self.import("cpg_x", list_id, numbers);
        self.in_dialler(|it| it.switch(&id("cmp_aurora"), &id("cpg_x"), true)).unwrap().unwrap();
    }

    /// Imports a list, unless the dialler is down.
    pub fn import(&mut self, campaign_id: &str, list_id: &str, numbers: Vec<PhoneNumber>) {
        let row = |(line_number, number)| {
            NewRow::of(line_number, Ok(ListedLead { numbers: vec![number], ..ListedLead::default() }))
        };
        let (company_id, campaign_id, list_id) = (id("cmp_aurora"), id(campaign_id), id(list_id));
        let matcher = RowMatcher::new(ListId::clone(&list_id), Columns::new(&[], &[]));
        self.in_dialler(|it| {
            let rows = (1..).zip(numbers).map(row).collect();
            it.add_rows(&company_id, &campaign_id, matcher, rows, &PlainKeys).unwrap();
            it.finish_list(&company_id, &campaign_id, &list_id, String::new(), Vec::new()).unwrap();
        });
    }

    /// Runs a command, unless the dialler is down.
    pub fn in_dialler<T>(&mut self, command: impl FnOnce(&mut dialler::Decision<'_>) -> T) -> Option<T> {
        let now = self.now;
        let result = self.campaigning().dialler.as_mut()?.decide(now, command);
        self.flush_dialler();
        Some(result)
    }

    pub fn handle_campaign(&mut self, event: CampaignEvent) {
        self.follow_node();
        let now = self.now;
        match event {
            CampaignEvent::Tick => self.tick_campaign(),
            CampaignEvent::Fault => self.fault(),
            CampaignEvent::DiallerStarts => self.start_dialler(),
            CampaignEvent::Permit(it) if it.campaign.inbox_id.is_some() => {
                self.campaigning().notices.push(*it)
            }
            CampaignEvent::Permit(permit) => self.admit(&permit),
            CampaignEvent::LineAnswered(agent_id) => self.campaigning().pools.line_answered(now, &agent_id),
        }
        self.run_pools();
    }

    fn fault(&mut self) {
        let now = self.now;
        let random = &mut self.campaigning().random;
        let (fault, short, next) =
            (random.one_of(&["dialler", "node", "trunk", "leader"]), random.secs(1, 4), random.secs(30, 90));
        self.campaigning().faults.insert(fault);
        match fault {
            "dialler" => self.kill_dialler(),
            "node" => self.schedule(Millis::ZERO, Event::Crowd(CrowdEvent::NodeCrashes)),
            "trunk" => self.campaigning().trunk_back_at = now + Millis(short.0 * 5),
            _ => self.leader_back_at = now + short,
        }
        if now + next < self.campaigning().pauses_at {
            self.schedule(next, Event::Campaign(CampaignEvent::Fault));
        }
    }

    fn kill_dialler(&mut self) {
        if self.campaigning().dialler.take().is_some() {
            let down = self.campaigning().random.secs(1, 12);
            self.schedule(down, Event::Campaign(CampaignEvent::DiallerStarts));
        }
    }

    fn start_dialler(&mut self) {
        let directory = self.directory.clone();
        self.campaigning().tenure_count += 1;
        let mut owner = Dialler::new(directory, Cell(0), Epoch(self.campaigning().tenure_count), self.now);
        for fact in self.history.campaigns.iter().flat_map(|(_, it)| &it.outcome.facts) {
            owner.handle(self.now, dialler::Input::Campaign(fact.clone()));
        }
        let campaign = self.campaigning();
        (campaign.dialler, campaign.read_counts) = (Some(owner), (0, 0, 0));
        self.read_logs();
    }

    /// The dialler reads the logs to their ends.
    fn read_logs(&mut self) {
        let Some(Campaigning { dialler: Some(owner), read_counts, .. }) = &mut self.campaign else { return };
        for fact in self.history.contacts[read_counts.0..].iter().flat_map(|(_, it)| &it.outcome.facts) {
            owner.handle(self.now, dialler::Input::Contact(fact.clone()));
        }
        for it in self.history.agents[read_counts.1..].iter().flat_map(|(_, it)| &it.outcome.facts) {
            owner.handle(self.now, dialler::Input::Agent(it.fact.clone()));
        }
        for fact in self.history.threads[read_counts.2..].iter().flat_map(|(_, it)| &it.outcome.facts) {
            owner.handle(self.now, dialler::Input::Thread(fact.clone()));
        }
        *read_counts = (self.history.contacts.len(), self.history.agents.len(), self.history.threads.len());
    }

    fn tell_dialler(&mut self, input: dialler::Input) {
        let now = self.now;
        if let Some(owner) = &mut self.campaigning().dialler {
            owner.handle(now, input);
        }
        self.flush_dialler();
    }

    fn tick_campaign(&mut self) {
        let (now, epoch) = (self.now, self.node.epoch);
        if self.scripted() || self.campaigning().random.percent(70) {
            self.read_logs();
        }
        let campaign = self.campaigning();
        let pools = campaign.pools.pools(now).into_iter().map(|(campaign_id, it)| {
            let (free_count, waiting_count) = (it.free_count as usize, it.waiting_count as usize);
            let (ringing_ms, talking_ms, wrap_up_ms) = (it.ringing_ms, it.talking_ms, it.wrap_up_ms);
            (campaign_id, PoolReport { free_count, waiting_count, ringing_ms, talking_ms, wrap_up_ms })
        });
        let report = epoch.map(|epoch| NodeReport {
            paused_trunk_ids: Vec::new(),
            node_id: node_id(),
            epoch,
            free_line_count: u32::MAX,
            pools: pools.collect(),
        });
        let pauses_at = campaign.pauses_at;
        if let Some(owner) = campaign.dialler.as_mut().filter(|_| now >= pauses_at) {
            owner.decide(now, |it| it.switch(&id("cmp_aurora"), &id("cpg_x"), false)).unwrap();
        }
        self.tell_dialler(dialler::Input::Nodes(report.into_iter().collect()));
        self.blend();
        let busy_for = if self.scripted() { Millis(3_000) } else { Millis(60_000) };
        let pause = if now < pauses_at + busy_for { TICK } else { Millis(10_000) };
        self.schedule(pause, Event::Campaign(CampaignEvent::Tick));
    }

    fn flush_dialler(&mut self) {
        while let Some(output) = self.campaigning().dialler.as_mut().and_then(Dialler::poll) {
            match output {
                dialler::Output::Append(facts) => {
                    let epoch = Epoch(self.campaigning().tenure_count);
                    append(
                        &mut self.history.campaigns,
                        "dialler/0",
                        Outcome { epoch, consumed: Vec::new(), facts },
                    );
                }
                dialler::Output::Effect(Effect::Dial(permit)) => self.send_permit(permit),
                dialler::Output::Effect(Effect::Inquire(attempt)) => {
                    let (now, up) = (self.now, self.node.epoch.is_some());
                    let pools = &mut self.campaigning().pools;
                    if up
                        && pools
                            .admit(now, &attempt.attempt_id, attempt.expires_at, Err(PermitRefusal::Stale))
                            .is_err()
                    {
                        self.read_logs();
                        self.tell_dialler(dialler::Input::Answer(attempt.attempt_id, DialAnswer::NotPlaced));
                    }
                }
                dialler::Output::Effect(Effect::StandBys(demands)) => {
                    let demand = |it: dialler::StandByDemand| StandByDemand {
                        campaign_id: it.campaign_id,
                        queue_id: it.queue_id,
                        node_id: it.node_id,
                        stand_by_count: it.stand_by_count,
                        keep_free_count: it.keep_free_count,
                    };
                    self.router.demand_stand_bys(self.now, demands.into_iter().map(demand).collect());
                }
            }
        }
    }

    /// A permit that is in the log may die with the dialler, be late, or arrive twice.
    fn send_permit(&mut self, permit: Box<Permit>) {
        if self.scripted() {
            return self.send(Event::Campaign(CampaignEvent::Permit(permit)));
        }
        let random = &mut self.campaigning().random;
        let (soon, late) = (Millis(random.between(1, 40)), random.secs(1, 20));
        let delays = match random.index(100) {
            0..2 => {
                self.campaigning().faults.insert("dialler after a permit");
                return self.kill_dialler();
            }
            2..6 => vec![late],
            6..16 => vec![soon, late],
            _ => vec![soon],
        };
        for delay in delays {
            self.schedule(delay, Event::Campaign(CampaignEvent::Permit(permit.clone())));
        }
    }

    /// As `services/media/src/intake/lead.rs`.
    fn admit(&mut self, Permit { attempt, campaign, sealed_number, stand_by_count_min, .. }: &Permit) {
        let (now, Some(epoch)) = (self.now, self.node.epoch) else { return };
        let trunks = vec![TrunkShare::of(&Trunk::new(id("trk_x"), String::new()), 1)];
        let mode = if self.scripted() { AttemptMode::Progressive } else { AttemptMode::Predictive };
        let campaign_id = campaign.campaign_id.clone();
        let terms = PermitTerms {
            campaign_id: campaign_id.clone(),
            mode,
            stand_by_count_min: *stand_by_count_min,
            trunks,
        };
        let terms = if epoch == attempt.node_epoch { Ok(terms) } else { Err(PermitRefusal::Stale) };
        match self.campaigning().pools.admit(now, &attempt.attempt_id, attempt.expires_at, terms) {
            Ok(None) => {}
            Ok(Some(_)) => {
                let call = LeadCall {
                    attempt_id: attempt.attempt_id.clone(),
                    campaign_id,
                    lead_id: attempt.lead_id.clone(),
                    mode,
                    node_id: node_id(),
                    service: setup::service(&self.directory, &campaign.queue_id),
                    directory_revision: 1,
                    number: phone(sealed_number),
                    caller_id: campaign.caller_id.clone(),
                    trunk_id: None,
                    ring_ms: campaign.ring_ms,
                    agent_id: None,
                    abandon_prompt: campaign.abandon_prompt.clone(),
                    opt_out_key: None,
                    opt_out_prompt: String::new(),
                    detects_machines: false,
                    machine_prompt: String::new(),
                    subject: String::new(),
                };
                self.start_contact(&attempt.attempt_id.contact_id(), Input::CallLead(Box::new(call)));
            }
            Err(_) => {
                self.read_logs();
                self.tell_dialler(dialler::Input::Answer(attempt.attempt_id.clone(), DialAnswer::NotPlaced));
            }
        }
    }

    /// The pools die with their node. A lead's phone notices that only when it has rung out.
    fn follow_node(&mut self) {
        let (now, epoch, record_count) = (self.now, self.node.epoch, self.history.agents.len());
        let campaign = self.campaigning();
        if campaign.node_run.0 != epoch {
            (campaign.pools, campaign.node_run) = (CampaignCalls::default(), (epoch, record_count));
            campaign.loans.clear();
            campaign.phones.values_mut().for_each(|(_, until)| *until = (*until).min(now + RING));
        }
    }

    /// As `services/media/src/call/open_lines.rs`.
    fn run_pools(&mut self) {
        let (now, Some(campaign), Some(_)) = (self.now, &mut self.campaign, self.node.epoch) else { return };
        for it in self.history.agents[campaign.node_run.1..].iter().flat_map(|(_, it)| &it.outcome.facts) {
            campaign.pools.fold(now, &node_id(), &it.fact);
        }
        campaign.node_run.1 = self.history.agents.len();
        for action in campaign.pools.due(now) {
            match action {
                PoolAction::Open(it) => {
                    self.schedule(Millis(300), Event::Campaign(CampaignEvent::LineAnswered(it.agent_id)))
                }
                PoolAction::Close(_) => {}
                PoolAction::Release(it, outcome) => {
                    self.signal(|| Signal::Withdrawn(it.offer_id.clone()));
                    self.release(it.agent_id, it.offer_id, it.token, outcome);
                }
                PoolAction::Wake(contact_id) => self.claim_agent(&contact_id),
            }
        }
    }

    /// Gives a lead that has answered an agent, if one stands by.
    pub fn claim_agent(&mut self, contact_id: &ContactId) {
        if !self.node.calls.get(contact_id).is_some_and(|it| it.contact.needs_agent()) {
            return;
        }
        let now = self.now;
        let Some(StandBy { agent_id, offer_id, token, expires_at, .. }) =
            self.campaigning().pools.claim(now, contact_id)
        else {
            return;
        };
        // The worst moment for an election.
        if !self.scripted() && self.campaigning().random.percent(8) {
            self.leader_back_at = now + self.campaigning().random.secs(1, 4);
        }
        self.signal(|| Signal::LeadConnected(contact_id.clone(), offer_id.clone()));
        self.campaigning().loans.insert(contact_id.clone(), offer_id.clone());
        self.node.calls.get_mut(contact_id).unwrap().offers.insert(offer_id.clone());
        let offer = Offer {
            offer_id,
            agent_id,
            token,
            visit: 1,
            expires_at,
            leg_id: self.node.new_leg(),
            device_uri: None,
        };
        self.input(contact_id, Input::StandBy(Box::new(offer)));
    }

    /// Ends the loan of an agent's line, if the offer has it.
    pub fn end_loan(&mut self, contact_id: &ContactId, offer_id: &OfferId, open: bool) {
        if let Some(campaign) = self.campaign.as_mut().filter(|it| it.loans.get(contact_id) == Some(offer_id))
        {
            campaign.loans.remove(contact_id);
            campaign.pools.end_loan(self.now, contact_id, open);
        }
    }

    /// Does what an output means for the campaign. Returns whether nothing else is to be done with it.
    pub fn perform_for_campaign(&mut self, contact_id: &ContactId, output: &Output) -> bool {
        let (now, Some(campaign), Some(media_epoch)) = (self.now, &mut self.campaign, self.node.epoch) else {
            return false;
        };
        match output {
            Output::Dial { to: Endpoint::Number { request: dialled, .. }, .. } if self.signals.is_some() => {
                let was_last = campaign.uncalled.remove(&dialled.number) && campaign.uncalled.is_empty();
                if was_last {
                    campaign.pauses_at = now + Millis(10_000);
                }
            }
            Output::Dial { leg_id, to: Endpoint::Number { request: dialled, .. }, .. }
                if [LEAD_PREFIX, "+1"].iter().any(|it| dialled.number.reveal().starts_with(it)) =>
            {
                self.call_phone(contact_id, leg_id.clone(), &dialled.number);
                return true;
            }
            Output::RequestAccept { offer_id, agent_id, token }
                if self.node.calls[contact_id].contact.connects_stand_by(offer_id) =>
            {
                self.send(Event::Request(Action::ConnectStandBy {
                    agent_id: agent_id.clone(),
                    offer_id: offer_id.clone(),
                    token: *token,
                    contact_id: contact_id.clone(),
                    node_id: node_id(),
                    media_epoch,
                }));
                return true;
            }
            Output::Dial { to: Endpoint::Agent { agent_id, .. }, .. } => {
                campaign.pools.agent_offered(agent_id)
            }
            Output::Record { facts, .. }
                if facts.iter().any(|it| matches!(it, ContactFact::AttemptAbandoned { .. })) =>
            {
                campaign.pools.abandoned(contact_id);
            }
            Output::Release { offer_id, .. } | Output::HangUp { leg: LegRef::Agent(offer_id), .. } => {
                self.end_loan(contact_id, offer_id, true);
            }
            Output::Closed => {
                campaign.pools.call_ended(now, contact_id);
                let own = campaign
                    .phones
                    .values_mut()
                    .filter(|it| it.0 == *contact_id && it.1 == Timestamp(i64::MAX));
                own.for_each(|it| it.1 = now);
            }
            _ => {}
        }
        false
    }

    /// A lead's phone gets an INVITE. Behind a dead trunk it rings out, and the node hears nothing of that.
    fn call_phone(&mut self, contact_id: &ContactId, leg_id: LegId, number: &PhoneNumber) {
        let now = self.now;
        let campaign = self.campaigning();
        let dead = now < campaign.trunk_back_at;
        campaign.invites.push((now, number.clone(), !dead));
        let until = if dead { now + RING } else { Timestamp(i64::MAX) };
        if let Some((other, _)) =
            campaign.phones.insert(number.clone(), (contact_id.clone(), until)).filter(|it| it.1 > now)
        {
            campaign.complaints.push(format!("{contact_id} rings while {other} lasts"));
        }
        if !campaign.invited.insert(contact_id.clone()) {
            campaign.complaints.push(format!("{contact_id} sent a second INVITE"));
        }
        let (at, signal) = match campaign.random.index(100) {
            _ if dead => (now + Millis(3_000), CallSignal::Failed(CallFailure::Unreachable)),
            0..55 => (now + campaign.random.secs(1, 12), CallSignal::Answered),
            55..75 => (now + Millis(200), CallSignal::Failed(CallFailure::Busy)),
            // These cross or follow the CANCEL.
            75..80 => (now + RING + Millis(100), CallSignal::Answered),
            80..98 => (now + RING + Millis(100), CallSignal::Failed(CallFailure::Unreachable)),
            _ => return,
        };
        let call = self.node.calls.get_mut(contact_id).unwrap();
        (call.caller_on_line, call.decides_at) =
            (signal == CallSignal::Answered, call.decides_at.max(at + Millis(1_000)));
        if signal == CallSignal::Failed(CallFailure::Busy) {
            let busy = TrunkRefusal { status: 486, ..TrunkRefusal::default() };
            call.pending.push((at, Input::Lead(LeadSignal::Refused(busy))));
        }
        call.pending.push((at, Input::Called { leg_id, signal }));
    }
}
