//! The directory: defines which agents may sign in, and sometimes removes one.

use std::collections::BTreeMap;

use trunkline_agent_state_rules::{Action, QueuePolicy, Roster};
use trunkline_model::facts::{Agent, DirectoryFact, Flow, Outcome, Queue};
use trunkline_model::kernel::Projection;
use trunkline_model::samples::{self, id, phone, record};
use trunkline_model::vocabulary::{
    Ageing, AgentId, Announcement, CallbackTerms, CalledFirst, CallingHours, Cell, Channel, ChannelRule,
    Channels, Destination, Exit, ExitCause, Key, Millis, OutsideNumber, QueuePlan, Ring, Step, Unserved,
    VoicemailTerms,
};

use crate::clients::PendingRequests;
use crate::event_queue::BEGINNING;
use crate::message::Message;
use crate::rng::Rng;
use crate::turn::{Phase, Turn};

/// The roster is considered for a change on one in this many client ticks.
const CHANGES: u32 = 6;

/// How long an external number rings.
pub(crate) const RINGS_FOR: Millis = Millis(1_500);

/// The simulated directory: its content, and whether agent-state has received it.
#[derive(Debug)]
pub(crate) struct Directory {
    agents: Vec<(AgentId, Cell)>,
    asks: PendingRequests,
    roster: Roster,
    told: u64,
}

impl Directory {
    pub(crate) fn new(agents: Vec<(AgentId, Cell)>, asks: PendingRequests) -> Self {
        let mut directory = Self { agents, asks, roster: Roster::default(), told: 0 };
        directory.complete();
        directory
    }

    /// All agents may sign in.
    pub(crate) fn complete(&mut self) {
        let main = id("que_main");
        let policy = QueuePolicy {
            wrap_up: Millis(1_200),
            miss_count_max: 3,
            wrap_up_extension_max: Millis(1_500),
            miss_return: Millis(2_500),
            ..QueuePolicy::default()
        };
        self.roster = Roster {
            revision: self.roster.revision + 1,
            agents: self.agents.iter().cloned().collect(),
            queues: BTreeMap::from([(main, policy)]),
            reasons: BTreeMap::new(),
            channels: self.agents.iter().map(|(agent_id, _)| (agent_id.clone(), served(agent_id))).collect(),
        };
    }

    pub(crate) fn tick(&mut self, turn: &mut Turn<'_>) {
        if turn.sight.phase == Phase::Storm && turn.rng.per_mille(CHANGES) {
            if self.roster.agents.len() < self.agents.len() {
                self.complete();
            } else if let Some((agent_id, _)) = turn.rng.pick(&self.agents) {
                self.roster.agents.remove(agent_id);
                self.roster.revision += 1;
            }
        }
        self.asks.tick(turn);
        if self.told < self.roster.revision && self.asks.is_empty() {
            self.asks.ask(Action::DefineRoster(self.roster.clone()), None, turn);
        }
    }

    pub(crate) fn hear(&mut self, message: Message, turn: &mut Turn<'_>) {
        let Message::Answer { command_id, answer } = message else { return };
        if let Some(answered) = self.asks.hear(command_id, answer, turn)
            && let (Action::DefineRoster(roster), Ok(_)) = (answered.action, answered.reply)
        {
            self.told = self.told.max(roster.revision);
        }
    }
}

/// An agent's channels. Every other agent serves only calls; the rest also serve two chats that a call may interrupt, and an
/// e-mail that both may.
pub(crate) fn served(agent_id: &AgentId) -> Channels {
    use Channel::{Chat, Email, Voice};
    let last = agent_id.as_str().bytes().last().unwrap_or_default();
    let rule = |channel, capacity, by: &[Channel]| ChannelRule {
        channel,
        capacity,
        interrupted_by: by.iter().copied().collect(),
    };
    let rules = [rule(Voice, 1, &[]), rule(Chat, 2, &[Voice]), rule(Email, 1, &[Voice, Chat])];
    let some = rules.into_iter().take(if last.is_multiple_of(2) { 3 } else { 1 });
    Channels::new(some).expect("each channel once, within its bounds")
}

/// A random ring strategy: one phone at a time, two at once, or a growing number.
pub(crate) fn any_ring(rng: &mut Rng) -> Ring {
    let one_more = Ring { at_once: 1, one_more_every_ms: Millis(700), most: 3 };
    let rings = [Ring::default(), Ring { at_once: 2, most: 2, ..Ring::default() }, one_more];
    rng.pick(&rings).copied().unwrap_or_default()
}

/// The fixed content of the directory log: a queue, another that it overflows into, and every agent.
pub(crate) fn definitions(agents: &[(AgentId, Cell)], rings: [Ring; 2]) -> Outcome<DirectoryFact> {
    let step = |after_ms| Step { after_ms: Millis(after_ms), ..Step::default() };
    // A waiting contact gains priority, and finally overflows to a queue without ageing.
    let ageing = QueuePlan {
        ageing: Some(Ageing { every_ms: Millis(2_000), by: 1, most: 4 }),
        steps: vec![
            Step { priority: Some(-5), ..step(3_000) },
            Step { to: Some(Destination::Queue(id("que_rest"))), ..step(6_000) },
        ],
        ring: rings[0],
        exits: exits_of_main(),
        ..QueuePlan::default()
    };
    let patience =
        Announcement { after_ms: Millis(700), every_ms: Millis(1_900), prompt: "patience".to_owned() };
    let queue = |name: &str, wait_ms_max, plan| {
        DirectoryFact::QueueDefined(Queue {
            offer_timeout_ms: Millis(3_000),
            wrap_up_ms: Millis(1_200),
            wait_ms_max,
            waiting_count_max: 5,
            miss_count_max: 3,
            wrap_up_extension_ms_max: Millis(1_500),
            miss_return_ms: Millis(2_500),
            announcements: vec![patience.clone()],
            plan,
            reoffer_after_ms: Millis(1_500),
            ..samples::queue(name)
        })
    };
    let agent =
        |(agent_id, cell): &(AgentId, Cell)| DirectoryFact::AgentDefined(Agent::new(agent_id.clone(), *cell));
    let rest = QueuePlan { ring: rings[1], exits: exits_of_rest(), ..QueuePlan::default() };
    let queues = [
        queue("main", Millis(20_000), ageing),
        queue("rest", Millis(5_000), rest),
        flow("main", "", "main"),
        flow("late", "late", "rest"),
    ];
    let facts = queues.into_iter().chain(agents.iter().map(agent));
    record(BEGINNING.0, 0, facts)
}

/// The same, as a media node folds it.
pub(crate) fn folded(defined: &Outcome<DirectoryFact>) -> trunkline_directory_rules::Directory {
    let mut directory = trunkline_directory_rules::Directory::default();
    defined.facts.iter().for_each(|fact| directory.fold(fact));
    directory
}

fn flow(name: &str, greeting_prompt: &str, queue: &str) -> DirectoryFact {
    DirectoryFact::FlowDefined(Flow {
        greeting_prompt: greeting_prompt.to_owned(),
        music: "quiet".to_owned(),
        queue_id: id(&format!("que_{queue}")),
        ..samples::flow(name)
    })
}

/// DTMF digits lead to a callback (agent first or caller first), to an external number, through another flow, and to voicemail.
fn exits_of_main() -> Vec<Exit> {
    let rest = Destination::Queue(id("que_rest"));
    vec![
        key(1, callback(CalledFirst::Agent)),
        key(2, callback(CalledFirst::Caller)),
        key(3, outside(rest)),
        key(4, Destination::Flow(id("flw_late"))),
        key(5, message()),
        Exit { when: ExitCause::QueueFull, ..key(0, outside(Destination::end())) },
    ]
}

/// Here a caller who finds all agents paused for a while hears an announcement and is disconnected, and no caller waits for long.
fn exits_of_rest() -> Vec<Exit> {
    let nobody = Destination::End { prompt: "nobody".to_owned() };
    vec![
        Exit { when: ExitCause::Unserved(Unserved::NobodyReady), after_ms: Millis(2_000), ..key(0, nobody) },
        key(1, callback(CalledFirst::Caller)),
        key(2, callback(CalledFirst::Agent)),
        key(5, message()),
        Exit { when: ExitCause::WaitedTooLong, ..key(0, outside(Destination::end())) },
    ]
}

fn key(event: u8, to: Destination) -> Exit {
    let key = Key::of_event(event).expect("a digit");
    Exit { when: ExitCause::Key(key), after_ms: Millis::ZERO, to }
}

fn outside(otherwise: Destination) -> Destination {
    let number = phone("+4940555123");
    Destination::Number(Box::new(OutsideNumber { number, trunk_id: None, ring_ms: RINGS_FOR, otherwise }))
}

fn message() -> Destination {
    Destination::Voicemail(Box::new(VoicemailTerms {
        prompt: "leave".to_owned(),
        length_ms_max: Millis(3_000),
    }))
}

/// A callback with at most two attempts and a short deadline, so that it ends before the simulation does.
fn callback(first: CalledFirst) -> Destination {
    Destination::Callback(Box::new(CallbackTerms {
        prompt: if first == CalledFirst::Agent { "soon".to_owned() } else { String::new() },
        first,
        attempts_max: 2,
        retry_ms: Millis(1_000),
        ring_ms: RINGS_FOR,
        within_ms: Millis(14_000),
        hours: CallingHours::ALWAYS,
        trunk_id: None,
    }))
}
