//! Each story is folded in several interleavings of its two logs, with a restart after every record, and all must agree.

mod calls;
mod outages;
mod sharing;

use crate::{Finished, WorkFold, WorkSlice};
use trunkline_model::facts::{AgentFact, ContactFact, Outcome, Recorded, ReleaseOutcome};
use trunkline_model::kernel::{Rng, Saved};
use trunkline_model::samples::{self, Call, FactRecorder, id};
use trunkline_model::vocabulary::{Channel, ContactEndCause};

#[derive(Default)]
struct Story {
    pen: FactRecorder,
    agents: Vec<Outcome<AgentFact>>,
    contacts: Vec<Recorded<ContactFact>>,
}

impl Story {
    /// Anna is ready from time 0.
    fn new() -> Self {
        let (mut story, anna) = (Self::default(), id("agt_anna"));
        story.agent(0, [samples::signed_in(&anna), AgentFact::AgentBecameReady { agent_id: anna }]);
        story
    }

    fn agent(&mut self, at: i64, facts: impl IntoIterator<Item = AgentFact>) -> &mut Self {
        self.agents.push(self.pen.outcome(at, facts));
        self
    }

    fn contact(&mut self, at: i64, facts: impl IntoIterator<Item = ContactFact>) -> &mut Self {
        self.contacts.extend(self.pen.outcome(at, facts).facts);
        self
    }

    fn answer(&mut self, at: i64, call: &Call, channel: Channel) -> &mut Self {
        let mut reserved = call.reserved();
        if let AgentFact::AgentReserved { channel: it, .. } = &mut reserved {
            *it = channel;
        }
        self.agent(at, [reserved, call.accepted()]).contact(at, [call.arrived(), call.connected()])
    }

    fn hang_up(&mut self, at: i64, call: &Call) -> &mut Self {
        self.contact(at, [call.disconnected(), call.ended(ContactEndCause::Completed)]);
        self.agent(at, [call.released(ReleaseOutcome::Completed)])
    }

    fn sign_out(&mut self, at: i64) -> &mut Self {
        self.agent(at, [samples::signed_out(&id("agt_anna"))])
    }

    /// The slices of each offer and session, as `activity from-to`, with the agent time where it is less.
    #[track_caller]
    fn check(&self, expected: &[&str]) {
        for (seed, agents_first) in [0, 100, 50, 50, 50, 30, 70].into_iter().enumerate() {
            let (fold, finished) = self.fold(Rng(seed as u64), agents_first);
            let mut lines: Vec<String> = finished.iter().filter_map(line).collect();
            lines.sort();
            assert_eq!(lines, expected, "the agents log first in {agents_first} % of the steps");
            assert!(fold.contacts().is_empty(), "{:?}", fold.contacts());
        }
    }

    fn fold(&self, mut random: Rng, agents_first: usize) -> (WorkFold, Vec<Finished>) {
        let (mut fold, mut finished) = (WorkFold::default(), Vec::new());
        let (mut agents, mut contacts) = (self.agents.iter().peekable(), self.contacts.iter().peekable());
        while agents.peek().is_some() || contacts.peek().is_some() {
            match agents.next_if(|_| contacts.peek().is_none() || random.index(100) < agents_first) {
                Some(record) => {
                    finished.extend(fold.fold_agents(record));
                    assert_eq!(fold.fold_agents(record), [], "a duplicate");
                }
                None => finished.extend(fold.fold_contact(contacts.next().unwrap())),
            }
            let mut bytes = Vec::new();
            fold.save(&mut bytes);
            assert_eq!(WorkFold::restore(&mut &bytes[..]).as_ref(), Some(&fold));
        }
        (fold, finished)
    }
}

fn line(finished: &Finished) -> Option<String> {
    match finished {
        Finished::Work(it) => Some(format!("{}: {}", it.subject.offer_id, text(&it.slices))),
        Finished::Session(it) => Some(format!("session: {}", text(&it.slices))),
        Finished::EndWithoutBegin(it, _) => Some(format!("{}: no begin", it.offer_id)),
        Finished::Between(_) | Finished::Conversation(_) => None,
    }
}

fn text(slices: &[WorkSlice]) -> String {
    let texts = slices.iter().map(|it| {
        let own =
            if it.agent_ms() == it.contact_ms() { String::new() } else { format!(" ({})", it.agent_ms().0) };
        format!("{} {}-{}{own}", it.activity.as_str(), it.from.0, it.to.0)
    });
    texts.collect::<Vec<_>>().join(", ")
}
