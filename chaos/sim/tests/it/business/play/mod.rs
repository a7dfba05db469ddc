//! Plays a story: its people act on the cluster as the script says, and note in the diary what they do and hear.
//!
//! Routing chooses the agents. So a step of the script is timed from what the people hear, such as the answer of a colleague.

mod agents;
mod calls;
mod faults;
mod written;

use std::collections::{BTreeMap, VecDeque};

use trunkline_agent_state_rules::{Action, CommandSequence};
use trunkline_invariants::History;
use trunkline_media_rules::Input;
use trunkline_model::vocabulary::{Channel, ContactId, Millis, SessionId, ThreadId, Timestamp};

use super::centre::{self, Agent, Queue};
use super::cluster::{Cluster, Signal};
use super::diary::{Diary, Job, OPEN, Stage, WaitKind};
use super::story::{BEGINS_AT, Consultation, Episode, FirstOffer, Handling, Origin, Step, Story};

/// Every story is over by then.
const ENDS_AT: Timestamp = Timestamp(BEGINS_AT.0 + 1_200_000);

struct Play<'a> {
    story: &'a Story,
    cluster: Cluster,
    diary: Diary,
    customers: Vec<Customer<'a>>,
    sessions: Vec<SessionId>,
    cues: BTreeMap<(Timestamp, usize), Cue<'a>>,
    cue_count: usize,
}

/// How far a contact has come in its script.
struct Customer<'a> {
    origin: Origin,
    handling: &'a Handling,
    steps: VecDeque<Step>,
    first_offer: FirstOffer,
    /// Where the customer waits or is served.
    queue: Queue,
    thread_id: Option<ThreadId>,
    /// The job of the agent in charge.
    handler: Option<usize>,
    held: bool,
    /// The consultation under way, and the queue of the consulted party.
    consultation: Option<(Consultation, Queue)>,
    dialled_before: bool,
    /// Rises when the customer's situation changes, which voids the moves that were planned.
    turn: u32,
    done: bool,
}

/// What a person is about to do, or what is about to happen to the cluster.
enum Cue<'a> {
    Episode(&'a Episode),
    /// The customer, and the turn in which the move was planned.
    Move(usize, u32, Move),
    /// The job, and the stage in which the agent acts.
    Act(usize, Stage),
    /// The timer of a job's offer or wrap-up.
    Timeout(usize, Stage),
    PauseEnds(Agent),
    Heartbeat(Agent),
    DesktopReturns(Agent),
    NodeStarts,
}

/// A step in the script of a contact.
enum Move {
    /// What the customer's phone or an external one sends.
    Phone(Input),
    GiveUp,
    AskForCallback,
    NextStep,
    Retrieve,
    Conference,
    EndConsultation,
    /// The consulted party has not answered.
    CancelConsultation,
}

/// Returns the logs, and the diary.
pub fn play(story: &Story) -> (History, Diary) {
    let mut cluster = Cluster::start(story.seed, BEGINS_AT, Millis::ZERO, centre::definitions(story));
    cluster.signals = Some(VecDeque::new());
    cluster.start_channels();
    let (customers, sessions, cues) = Default::default();
    let mut play = Play { story, cluster, diary: Diary::default(), customers, sessions, cues, cue_count: 0 };
    play.sign_in();
    for (after, episode) in story.episodes.iter().filter(|(_, it)| !matches!(it, Episode::Account(..))) {
        play.cue(*after, Cue::Episode(episode));
    }
    play.run();
    play.diary.sessions.iter_mut().for_each(|it| it.end = it.end.min(play.cluster.now));
    for agent in Agent::ALL {
        let (reason, said) = (String::new(), CommandSequence::default());
        play.cluster.apply(Action::SignOut { agent_id: agent.id(), reason, said }).unwrap();
    }
    play.close_logs();
    (play.cluster.history, play.diary)
}

impl<'a> Play<'a> {
    fn run(&mut self) {
        while !self.over() {
            assert!(self.now() < ENDS_AT, "the story does not end");
            let next_at = self.cues.keys().next().map_or(ENDS_AT, |(at, _)| *at);
            if self.cluster.step(next_at) {
                self.settle();
            } else {
                self.cluster.now = self.now().max(next_at);
                if let Some((_, cue)) = self.cues.pop_first() {
                    self.perform(cue);
                }
                self.settle();
            }
        }
    }

    /// Lets the cluster do all that is due now, and the people notice it.
    fn settle(&mut self) {
        loop {
            while let Some(signal) = self.cluster.signals.as_mut().and_then(VecDeque::pop_front) {
                self.notice(signal);
            }
            if !self.cluster.step(self.now()) {
                break;
            }
        }
        self.watch_desktops();
    }

    fn over(&self) -> bool {
        let awaited = |it: &Cue<'_>| {
            matches!(it, Cue::Episode(_) | Cue::PauseEnds(_) | Cue::DesktopReturns(_) | Cue::NodeStarts)
        };
        !self.diary.jobs.iter().any(Job::open)
            && !self.cues.values().any(awaited)
            && !self.cluster.campaign_runs()
            && self.customers.iter().zip(&self.diary.contacts).all(|(it, id)| it.done || id.is_none())
    }

    fn now(&self) -> Timestamp {
        self.cluster.now
    }

    fn cue(&mut self, after: Millis, cue: Cue<'a>) {
        self.cue_count += 1;
        self.cues.insert((self.now() + after, self.cue_count), cue);
    }

    /// Plans a customer's next move, in place of any other.
    fn plan(&mut self, customer: usize, after: Millis, next: Move) {
        self.customers[customer].turn += 1;
        self.cue(after, Cue::Move(customer, self.customers[customer].turn, next));
    }

    fn perform(&mut self, cue: Cue<'a>) {
        match cue {
            Cue::Episode(episode) => self.begin(episode),
            Cue::Move(customer, turn, _) if self.customers[customer].turn != turn => {}
            Cue::Move(customer, _, next) if self.customers[customer].thread_id.is_some() => {
                self.move_in_thread(customer, &next);
            }
            Cue::Move(customer, _, next) => self.move_in_call(customer, next),
            Cue::Act(job, stage) | Cue::Timeout(job, stage) if !self.is_in(job, stage) => {}
            Cue::Act(job, Stage::WrapUp) => self.finish_wrap_up(job),
            Cue::Act(job, _) => self.answer(job),
            Cue::Timeout(job, _) => self.time_out(job),
            Cue::PauseEnds(agent) => self.end_pause(agent),
            Cue::Heartbeat(agent) => self.heartbeat(agent),
            Cue::DesktopReturns(agent) => self.revive_desktop(agent),
            Cue::NodeStarts => self.start_node(),
        }
    }

    fn begin(&mut self, episode: &'a Episode) {
        match *episode {
            Episode::Contact(queue, origin, ref handling) => self.begin_contact(queue, origin, handling),
            Episode::Pause(agent, span) => self.pause(agent, span),
            Episode::NodeCrash(span) => self.crash_node(span),
            Episode::ProcessDown(_) | Episode::Restore(_) if self.is_recovering() => {
                self.cue(Millis(1_000), Cue::Episode(episode));
            }
            Episode::ProcessDown(span) => self.stop_process(span),
            Episode::DeadDesktop(agent, span) => self.kill_desktop(agent, span),
            Episode::Restore(span) => self.restore(span),
            Episode::Erasure(company) => self.erase(company),
            // The directory has the versions from the start, and accounts are settled afterwards.
            Episode::NewVersion(..) | Episode::Account(..) => {}
        }
    }

    fn begin_contact(&mut self, queue: Queue, origin: Origin, handling: &'a Handling) {
        let first_offer = match origin {
            Origin::Inbound { first_offer, .. } => first_offer,
            _ => FirstOffer::Answered,
        };
        let customer = self.customers.len();
        self.diary.contacts.push(None);
        self.customers.push(Customer {
            origin,
            handling,
            steps: handling.steps.iter().copied().collect(),
            first_offer,
            queue,
            thread_id: None,
            handler: None,
            held: false,
            consultation: None,
            dialled_before: false,
            turn: 0,
            done: false,
        });
        if queue.channel() == Channel::Voice {
            self.begin_call(customer)
        } else {
            self.begin_thread(customer)
        }
    }

    /// The customer begins to wait in a queue.
    fn wait(&mut self, customer: usize, queue: Queue, kind: WaitKind) {
        (self.customers[customer].queue, self.customers[customer].handler) = (queue, None);
        self.diary.wait(customer, queue, kind);
        self.lose_patience(customer);
    }

    fn lose_patience(&mut self, customer: usize) {
        let patience = match self.customers[customer].origin {
            Origin::Inbound { patience, .. } => patience,
            _ => Millis::from_secs(45),
        };
        self.plan(customer, patience, Move::GiveUp);
    }

    /// The conversation goes on until the next step.
    fn converse(&mut self, customer: usize) {
        self.plan(customer, self.customers[customer].handling.talk, Move::NextStep);
    }

    fn notice(&mut self, signal: Signal) {
        match signal {
            Signal::Call(contact_id, output) => self.hear(&contact_id, output),
            Signal::Offered(contact_id, agent_id, offer_id) => {
                self.ring(self.customer_of(&contact_id).unwrap(), Agent::of(&agent_id), offer_id);
            }
            Signal::StoodBy(agent_id, offer_id) => {
                let job = self.begin_job(Agent::of(&agent_id), offer_id, None, Queue::Leads, Stage::StandBy);
                let dead_line = self.cluster.node.epoch.is_none().then(|| self.now()..OPEN);
                self.diary.jobs[job].cut_off.extend(dead_line);
            }
            Signal::LeadConnected(contact_id, offer_id) => self.connect_lead(&contact_id, offer_id),
            Signal::Withdrawn(offer_id) => self.leave_offer(&offer_id),
        }
    }

    fn customer_of(&self, contact_id: &ContactId) -> Option<usize> {
        self.diary.contacts.iter().position(|it| it.as_ref() == Some(contact_id))
    }

    fn contact_id(&self, customer: usize) -> ContactId {
        self.diary.contacts[customer].clone().unwrap()
    }

    fn happened(&mut self, kind: &'static str) {
        self.diary.happened.insert(kind);
    }
}
