//! Folds timesheets from the facts of agent-state's machine. Whatever agents, supervisors, media and time do, the
//! activities of each session add up to its wall clock, to the millisecond.

use std::collections::BTreeMap;

use proptest::prelude::*;
use trunkline_agent_state_rules::{
    Action, Command, CommandSequence, Device, FEATURE_LEVEL, ForcedState, Machine, QueuePolicy, Roster,
    Stage, Wish,
};
use trunkline_model::facts::{AgentFact, Outcome, ReleaseOutcome, WrapUpMode};
use trunkline_model::samples::{Call, FactRecorder, call, record};
use trunkline_model::vocabulary::{
    AgentId, Cell, Channel, ChannelRule, Channels, CommandId, CompanyId, ContactId, DeviceId, Epoch, Millis,
    NodeId, OfferId, QueueId, SessionId, Timestamp,
};
use trunkline_reporting_rules::{Reporting, Timesheet};
use trunkline_work::WorkActivity;

pub const NAMES: [&str; 2] = ["anna", "ben"];
pub const ROUTING: Epoch = Epoch(2);
pub const MEDIA: Epoch = Epoch(3);

pub fn agent(name: &str) -> AgentId {
    AgentId::from_name(name).unwrap()
}

pub fn queue(mode: WrapUpMode) -> QueueId {
    QueueId::from_name(&mode.as_str().replace('_', "-")).unwrap()
}

fn roster() -> Roster {
    let policy = |mode: WrapUpMode| QueuePolicy {
        wrap_up: Millis(2_000),
        wrap_up_mode: mode,
        wrap_up_extension_max: Millis(1_000),
        miss_count_max: 2,
        miss_return: Millis(1_500),
        ..QueuePolicy::default()
    };
    Roster {
        revision: 1,
        agents: NAMES.iter().map(|name| (agent(name), Cell(0))).collect(),
        queues: WrapUpMode::ALL.map(|mode| (queue(mode), policy(mode))).into(),
        reasons: BTreeMap::from([("lunch".to_owned(), Millis(1_000)), ("coffee".to_owned(), Millis::ZERO)]),
        channels: BTreeMap::from([(agent("ben"), many())]),
    }
}

/// Ben's channels: a call may interrupt anything, and up to three other contacts run at once.
fn many() -> Channels {
    let rule = |channel| {
        let others = Channel::ALL.into_iter().filter(|it| *it != channel && channel != Channel::Voice);
        let capacity = if channel == Channel::Voice { 1 } else { 3 };
        ChannelRule { channel, capacity, interrupted_by: others.collect() }
    };
    Channels::new(Channel::ALL.map(rule)).unwrap()
}

/// A state machine and its log index.
pub struct World {
    pub machine: Machine,
    index: u64,
    pub now: i64,
}

impl World {
    pub fn new() -> Self {
        let mut world = Self { machine: Machine::default(), index: 0, now: 0 };
        let lease = |resource: &str, holder: &str| Action::AcquireLease {
            resource: resource.to_owned(),
            holder: NodeId::parse(holder).unwrap(),
            ttl: Millis(300_000),
            address: String::new(),
        };
        world.ask(Action::DefineRoster(roster()));
        world.ask(lease("routing/0", "nod_r"));
        world.ask(lease("media/nod_m", "nod_m"));
        world.ask(Action::RaiseFeatureLevel { level: FEATURE_LEVEL });
        for name in NAMES {
            let device = Device {
                contact_uri: "sip:phone@1".to_owned(),
                node_id: NodeId::parse("nod_m").unwrap(),
                expires_at: Timestamp(i64::MAX),
            };
            let device_id = DeviceId::from_name(name).unwrap();
            world.ask(Action::RegisterDevice { agent_id: agent(name), device_id, device });
        }
        world
    }

    pub fn ask(&mut self, action: Action) {
        self.index += 1;
        let command = Command {
            command_id: CommandId::from_name(&format!("{}", self.index)).unwrap(),
            proposed_at: Timestamp(self.now),
            traceparent: String::new(),
            action,
        };
        // Rejections are valid parts of a history.
        let _ = self.machine.apply(self.index, 1, command);
        let overdue = self.machine.overdue_sessions();
        if !overdue.is_empty() {
            self.ask(Action::ExpireSessions(overdue));
        }
    }

    /// The agents log. The facts of one command are one record.
    pub fn records(&self) -> Vec<Outcome<AgentFact>> {
        let mut records: BTreeMap<u64, Vec<_>> = BTreeMap::new();
        for (key, posted) in &self.machine.state().outbox {
            records.entry(key.index).or_default().push(posted.recorded(*key, posted.occurred_at));
        }
        records.into_values().map(|facts| Outcome { facts, ..record(1, 1, []) }).collect()
    }

    /// The timesheets until now, if each conversation lasts from the accept of its reservation to the release.
    fn timesheets(&self) -> BTreeMap<AgentId, Timesheet> {
        let (mut reporting, mut pen, mut on_line) =
            (Reporting::default(), FactRecorder::default(), BTreeMap::new());
        for record in self.records() {
            reporting.fold_agents(&record);
            for it in record.facts {
                let fact = match it.fact {
                    AgentFact::ReservationAccepted { agent_id, offer_id, contact_id, .. } => {
                        let call = Call { agent_id, offer_id: offer_id.clone(), contact_id, ..call("any") };
                        Some(on_line.entry(offer_id).or_insert(call).connected())
                    }
                    AgentFact::ReservationReleased { offer_id, .. } => {
                        on_line.remove(&offer_id).map(|it| it.disconnected())
                    }
                    _ => None,
                };
                if let Some(fact) = fact {
                    reporting.fold_contact(&pen.write(it.meta.occurred_at.0, fact));
                }
            }
        }
        reporting.agents.sheets_until(Timestamp(self.now))
    }

    /// What the next step of a history asks for.
    pub fn action(&self, what: u8, name: &str, which: u8) -> Action {
        let agent_id = agent(name);
        let span = Millis(i64::from(which) * 20);
        let reason = if which.is_multiple_of(2) { "lunch" } else { "coffee" }.to_owned();
        let live = self.machine.state().agents.get(&agent_id);
        let held: Vec<_> = live.into_iter().flat_map(|it| it.held()).cloned().collect();
        // Occasionally requests another reservation beside the existing ones.
        let more = held.is_empty() || which.is_multiple_of(3);
        let held = held.get(which as usize % held.len().max(1)).cloned().filter(|_| !more);
        match (what, held) {
            (0, _) => Action::SignIn {
                agent_id,
                session_id: SessionId::from_name(name).unwrap(),
                site_id: None,
                lease: if which < 100 { Millis::ZERO } else { Millis(1_000) + span },
            },
            (1, _) if which < 60 => {
                Action::SignOut { agent_id, reason: "home".to_owned(), said: CommandSequence::default() }
            }
            (1, _) => Action::KeepSession { agent_id, session_id: SessionId::from_name(name).unwrap() },
            (2..=4, _) => Action::GoReady { agent_id, said: CommandSequence::default() },
            (5, _) => {
                Action::GoNotReady { agent_id, reason, duration: span, said: CommandSequence::default() }
            }
            (6, _) => {
                let force = match which % 3 {
                    0 => ForcedState::Ready,
                    1 => ForcedState::NotReady { reason, duration: span },
                    _ => ForcedState::SignedOut,
                };
                let (author, reason) = ("Ines".to_owned(), "must be".to_owned());
                Action::ForcePresence { agent_id, force, author, reason }
            }
            (7, _) => match which % 3 {
                0 => Action::RequestWrapUp { agent_id, offer_id: None },
                1 => Action::ExtendWrapUp { agent_id, offer_id: None, span },
                _ => Action::FinishWrapUp { agent_id, offer_id: None, code: String::new() },
            },
            (8..=12, None) => {
                let mode = WrapUpMode::ALL[which as usize % WrapUpMode::ALL.len()];
                let wish = Wish {
                    offer_id: OfferId::from_name(&format!("o{}", self.index)).unwrap(),
                    agent_id,
                    contact_id: ContactId::from_name(&format!("c{}", self.index)).unwrap(),
                    company_id: CompanyId::from_name(if which < 128 { "acme" } else { "bolt" }).unwrap(),
                    queue_id: queue(mode),
                    node_id: NodeId::parse("nod_m").unwrap(),
                    expires_at: Timestamp(self.now + 1_500),
                    ring_many: false,
                    channel: Channel::ALL[which as usize / 4 % Channel::ALL.len()],
                    beside: false,
                };
                Action::ReserveAgents { cell: Cell(0), routing_epoch: ROUTING, wishes: vec![wish] }
            }
            (8..=12, Some(held)) if held.stage == Stage::Offered && which < 200 => {
                Action::AcceptReservation {
                    agent_id,
                    offer_id: held.wish.offer_id,
                    token: held.token,
                    node_id: held.wish.node_id,
                    media_epoch: MEDIA,
                }
            }
            (13, Some(held)) => Action::HoldReservation {
                agent_id,
                offer_id: held.wish.offer_id,
                token: held.token,
                on_hold: which.is_multiple_of(2),
                consulting: false,
                node_id: held.wish.node_id,
                media_epoch: MEDIA,
            },
            (8..=12, Some(held)) => Action::ReleaseReservation {
                agent_id,
                offer_id: held.wish.offer_id,
                token: held.token,
                outcome: match held.stage {
                    Stage::Offered => ReleaseOutcome::Declined,
                    Stage::Connected | Stage::OnHold | Stage::Consulting => ReleaseOutcome::Completed,
                },
                node_id: held.wish.node_id,
                epoch: MEDIA,
                wrap_up_skipped: false,
            },
            _ => Action::Expire,
        }
    }
}

/// Time belongs to the agent, not to the contact: an agent who transfers it after a minute is booked one minute.
#[test]
fn a_contact_that_is_passed_on_gives_each_agent_the_time_it_had_it() {
    let (mut world, node_id) = (World::new(), NodeId::parse("nod_m").unwrap());
    for name in NAMES {
        world.ask(world.action(0, name, 0));
        world.ask(world.action(2, name, 0));
    }
    for (name, rings_at, answers_at, ends_at) in
        [("anna", 1_000, 2_000, 62_000), ("ben", 62_500, 63_000, 263_000)]
    {
        let (agent_id, offer_id) = (agent(name), OfferId::from_name(name).unwrap());
        let wish = Wish {
            offer_id: offer_id.clone(),
            agent_id: agent_id.clone(),
            contact_id: ContactId::from_name("c").unwrap(),
            company_id: CompanyId::from_name("acme").unwrap(),
            queue_id: queue(WrapUpMode::Timed),
            node_id: node_id.clone(),
            expires_at: Timestamp(rings_at + 5_000),
            ring_many: false,
            channel: Channel::Voice,
            beside: false,
        };
        world.now = rings_at;
        world.ask(Action::ReserveAgents { cell: Cell(0), routing_epoch: ROUTING, wishes: vec![wish] });
        let token = world.machine.state().agents[&agent_id].held().next().unwrap().token;
        let (accept, release) = (
            Action::AcceptReservation {
                agent_id: agent_id.clone(),
                offer_id: offer_id.clone(),
                token,
                node_id: node_id.clone(),
                media_epoch: MEDIA,
            },
            Action::ReleaseReservation {
                agent_id,
                offer_id,
                token,
                outcome: ReleaseOutcome::Completed,
                node_id: node_id.clone(),
                epoch: MEDIA,
                wrap_up_skipped: false,
            },
        );
        for (now, action) in [(answers_at, accept), (ends_at, release)] {
            world.now = now;
            world.ask(action);
        }
    }
    world.now = 270_000;
    world.ask(Action::Expire);
    let sheets = world.timesheets();
    let time_for_it = |name: &str| -> Vec<(&str, i64)> {
        let booked = sheets[&agent(name)].booked.clone();
        let paid = booked.into_iter().filter(|(account, _)| account.company_id.is_some());
        paid.map(|(account, it)| (account.activity.as_str(), it.0)).collect()
    };
    assert_eq!(time_for_it("anna"), [("ring", 1_000), ("talk", 60_000), ("wrap_up", 2_000)]);
    assert_eq!(time_for_it("ben"), [("ring", 500), ("talk", 200_000), ("wrap_up", 2_000)]);
}

/// Wall clock of an agent's sessions: of those that ended, and the beginning of the one that has not.
#[derive(Default)]
struct WallClock {
    ended: Millis,
    since: Option<Timestamp>,
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn every_millisecond_of_a_session_is_booked_once(
        moves in prop::collection::vec((0i64..1_200, 0u8..15, 0usize..2, any::<u8>()), 1..150),
    ) {
        let mut world = World::new();
        for (elapsed, what, who, which) in moves {
            world.now += elapsed;
            let action = world.action(what, NAMES[who], which);
            world.ask(action);
        }
        let (sheets, mut clocks) = (world.timesheets(), BTreeMap::<AgentId, WallClock>::new());
        let (mut began, mut took) = (BTreeMap::new(), BTreeMap::<AgentId, Millis>::new());
        let (mut on_hold, mut held) = (BTreeMap::new(), BTreeMap::<AgentId, Millis>::new());
        for posted in world.machine.state().outbox.values() {
            let at = posted.occurred_at;
            // A hold ends with its retrieval or with the contact.
            if let AgentFact::ReservationHeld { agent_id, offer_id, .. } = &posted.fact {
                on_hold.insert(offer_id.clone(), (agent_id.clone(), at));
            } else if let AgentFact::ReservationRetrieved { offer_id, .. }
            | AgentFact::ReservationReleased { offer_id, .. } = &posted.fact
                && let Some((agent_id, since)) = on_hold.remove(offer_id)
            {
                let total = held.entry(agent_id).or_default();
                *total = *total + at.since(since);
            }
            match &posted.fact {
                AgentFact::AgentSignedIn { agent_id, .. } => {
                    clocks.entry(agent_id.clone()).or_default().since = Some(at);
                }
                AgentFact::AgentSignedOut { agent_id, .. } => {
                    let clock = clocks.get_mut(agent_id).unwrap();
                    clock.ended = clock.ended + at.since(clock.since.take().unwrap());
                }
                AgentFact::AgentReserved { agent_id, offer_id, .. }
                | AgentFact::WrapUpStarted { agent_id, offer_id, .. } => {
                    began.insert(offer_id.clone(), (agent_id.clone(), at));
                }
                AgentFact::ReservationReleased { offer_id, .. } | AgentFact::WrapUpEnded { offer_id, .. } => {
                    let (agent_id, since) = began.remove(offer_id).unwrap();
                    let total = took.entry(agent_id).or_default();
                    *total = *total + at.since(since);
                }
                _ => {}
            }
        }
        let until = world.machine.state().now;
        for (agent_id, clock) in clocks {
            let wall_clock = clock.ended + clock.since.map_or(Millis::ZERO, |since| until.since(since));
            let Timesheet { booked, contact_time, .. } = &sheets[&agent_id];
            prop_assert_eq!(booked.values().copied().sum::<Millis>(), wall_clock);
            // The second measure: what each contact took, however many there were at once.
            let with_open = |ended: &BTreeMap<AgentId, Millis>, open: &BTreeMap<OfferId, (AgentId, Timestamp)>| {
                let open = open.values().filter(|(whose, _)| *whose == agent_id);
                let open: Millis = open.map(|(_, since)| until.since(*since)).sum();
                ended.get(&agent_id).copied().unwrap_or_default() + open
            };
            prop_assert_eq!(contact_time.values().copied().sum::<Millis>(), with_open(&took, &began));
            // The hold of written work is an outage while the desktop is lost.
            let [hold, outage] = [WorkActivity::Hold, WorkActivity::Outage].map(|activity| {
                contact_time.iter().filter(|(account, _)| account.activity == activity).map(|(_, it)| *it).sum::<Millis>()
            });
            prop_assert!((hold..=hold + outage).contains(&with_open(&held, &on_hold)));
            for (account, share) in booked {
                let whole = contact_time.get(account).copied().unwrap_or_default();
                prop_assert!(account.company_id.is_none() || *share <= whole, "a share of the contact time");
            }
            // What a company pays for has a company, and a pause has its reason.
            for account in booked.keys() {
                let paid = match account.activity {
                    WorkActivity::Paused | WorkActivity::Idle => false,
                    WorkActivity::Outage => account.company_id.is_some(),
                    _ => true,
                };
                prop_assert_eq!((account.company_id.is_some(), account.channel.is_some()), (paid, paid));
                prop_assert_eq!(!account.reason.is_empty(), account.activity == WorkActivity::Paused);
            }
        }
    }
}

#[test]
fn a_pause_is_an_outage_of_calls_when_it_is_one_of_other_work() {
    assert_eq!(trunkline_media_rules::PAUSE_MAX, trunkline_agent_state_rules::OUTAGE_AFTER);
}
