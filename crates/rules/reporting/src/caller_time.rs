//! A contact's conversations with voice bots and interpreters.

use trunkline_model::facts::{Activity, BotOutcome, ContactFact};
use trunkline_model::vocabulary::{InterpreterLineId, Millis, QueueId, Timestamp};
use trunkline_work::{ReportedCallerTime, WorkActivity, WorkSlice};

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct CallerTimes {
    pub bots: Vec<BotConversation>,
    pub interpreters: Vec<InterpreterCall>,
    /// Since when the caller is cut off from its conversation.
    interrupted_since: Option<Timestamp>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BotConversation {
    /// The queue of the bot's flow.
    queue_id: QueueId,
    /// `None` while it goes on.
    pub end: Option<BotEnd>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct BotEnd {
    pub at: Timestamp,
    pub outcome: BotOutcome,
    pub talked_ms: Millis,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct InterpreterCall {
    pub line_id: InterpreterLineId,
    pub language: String,
    pub passed_on: bool,
    /// The queue from which the agent had the caller; `None` until the answer.
    queue_id: Option<QueueId>,
    pub called_at: Timestamp,
    pub answered_at: Option<Timestamp>,
    pub joined_at: Option<Timestamp>,
    pub ended_at: Option<Timestamp>,
    outages: Vec<Outage>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Outage {
    from: Timestamp,
    to: Timestamp,
}

impl CallerTimes {
    /// Applies the contact's next fact. The caller filters out duplicates.
    pub(crate) fn apply(&mut self, at: Timestamp, fact: &ContactFact) {
        match fact {
            ContactFact::BotStarted { queue_id, .. } => {
                self.bots.push(BotConversation { queue_id: queue_id.clone(), end: None });
            }
            &ContactFact::BotEnded { outcome, talked_ms, .. } => {
                self.bots
                    .last_mut()
                    .into_iter()
                    .for_each(|it| it.end = Some(BotEnd { at, outcome, talked_ms }));
            }
            ContactFact::OutsideCalled { interpreter: Some(it), .. } => {
                self.interpreters.push(InterpreterCall {
                    line_id: it.line_id.clone(),
                    language: it.language.clone(),
                    passed_on: it.passed_on,
                    queue_id: None,
                    called_at: at,
                    answered_at: None,
                    joined_at: None,
                    ended_at: None,
                    outages: Vec::new(),
                })
            }
            _ => {}
        }
        let Some(call) = self.interpreters.last_mut().filter(|it| it.ended_at.is_none()) else { return };
        let ends =
            matches!(fact, ContactFact::OutsideFailed { .. } | ContactFact::OutsideDisconnected { .. });
        match fact {
            ContactFact::OutsideConnected { queue_id, .. } => {
                (call.queue_id, call.answered_at) = (Some(queue_id.clone()), Some(at));
            }
            ContactFact::ContactJoined { offer_id: None, .. } => call.joined_at = Some(at),
            ContactFact::ConversationInterrupted { offer_id: None, since, .. } => {
                self.interrupted_since.get_or_insert(*since);
            }
            _ if ends || matches!(fact, ContactFact::ConversationResumed { offer_id: None, .. }) => {
                call.outages.extend(self.interrupted_since.take().map(|from| Outage { from, to: at }));
                call.ended_at = ends.then_some(at);
            }
            _ => {}
        }
    }

    /// The conversations that have ended, and have time that a price can count.
    pub(crate) fn reported(&self) -> Vec<ReportedCallerTime> {
        let bots = self.bots.iter().filter_map(|it| {
            let end = it.end.filter(|end| end.outcome.counts_time())?;
            Some(ReportedCallerTime {
                activity: Activity::Bot,
                queue_id: it.queue_id.clone(),
                language: String::new(),
                passed_on: false,
                slices: vec![WorkSlice::new(WorkActivity::Talk, end.at - end.talked_ms, end.at)],
            })
        });
        let interpreters = self.interpreters.iter().filter_map(|it| {
            Some(ReportedCallerTime {
                activity: Activity::Interpreter,
                queue_id: it.queue_id.clone()?,
                language: it.language.clone(),
                passed_on: it.passed_on,
                slices: Some(it.slices()).filter(|it| !it.is_empty())?,
            })
        });
        bots.chain(interpreters).collect()
    }
}

impl InterpreterCall {
    /// The time in conference with the caller, without outages; zero while the call goes on.
    pub fn interpreted_ms(&self) -> Millis {
        self.slices().iter().filter(|it| it.activity == WorkActivity::Talk).map(WorkSlice::contact_ms).sum()
    }

    fn slices(&self) -> Vec<WorkSlice> {
        let Some((mut at, end)) = self.joined_at.zip(self.ended_at) else { return Vec::new() };
        let mut slices = Vec::new();
        let changes =
            self.outages.iter().flat_map(|it| [(WorkActivity::Talk, it.from), (WorkActivity::Outage, it.to)]);
        for (activity, until) in changes.chain([(WorkActivity::Talk, end)]) {
            if at < until.min(end) {
                slices.push(WorkSlice::new(activity, at, until.min(end)));
                at = until.min(end);
            }
        }
        slices
    }
}

trunkline_model::saved_records! {
    CallerTimes { bots, interpreters, interrupted_since }
    BotConversation { queue_id, end }
    BotEnd { at, outcome, talked_ms }
    InterpreterCall { line_id, language, passed_on, queue_id, called_at, answered_at, joined_at, ended_at, outages }
    Outage { from, to }
}

trunkline_model::canonical! {
    checksum 469751
    records {
        CallerTimes { bots, interpreters, interrupted_since }
        BotConversation { queue_id, end }
        InterpreterCall { line_id, language, passed_on, queue_id, called_at, answered_at, joined_at, ended_at, outages }
        Outage { from, to }
    }
    custom {
        BotEnd = |it| format_args!("{} {} {}", it.at.0, it.outcome.as_str(), it.talked_ms.0);
    }
}

#[cfg(test)]
mod tests {
    use trunkline_model::facts::{CallFailure, Interpreter};
    use trunkline_model::kernel::{restored, saved};
    use trunkline_model::samples::{self, id};
    use trunkline_model::vocabulary::{Party, PhoneNumber};

    use super::*;

    #[test]
    fn an_interpreter_s_time_runs_from_the_join_without_outages() {
        let samples::Call { contact_id, company_id, queue_id, .. } = samples::call("one");
        let (contact, company, queue) = (|| contact_id.clone(), || company_id.clone(), || queue_id.clone());
        let line = Interpreter { line_id: id("itp_lingua"), language: "es".to_owned(), passed_on: false };
        let called = |interpreter: Option<&Interpreter>| ContactFact::OutsideCalled {
            contact_id: contact(),
            company_id: company(),
            leg_id: id("leg_a"),
            number: PhoneNumber::parse("+4930555900").unwrap(),
            interpreter: interpreter.cloned().map(Box::new),
        };
        let (reason, rang_ms) = (CallFailure::Busy, Millis::ZERO);
        let failed =
            ContactFact::OutsideFailed { contact_id: contact(), leg_id: id("leg_a"), reason, rang_ms };
        let connected = ContactFact::OutsideConnected {
            contact_id: contact(),
            company_id: company(),
            queue_id: queue(),
            visit: 1,
            leg_id: id("leg_a"),
            rang_ms,
            dialog: None,
        };
        let joined = ContactFact::ContactJoined {
            contact_id: contact(),
            company_id: company(),
            queue_id: queue(),
            leg_id: id("leg_a"),
            offer_id: None,
            agent_id: None,
        };
        let disconnected = ContactFact::OutsideDisconnected {
            contact_id: contact(),
            company_id: company(),
            queue_id: queue(),
            visit: 1,
            leg_id: id("leg_a"),
            talked_ms: Millis(80),
            by: Party::Agent,
            interpreter: Some(Box::new(line.clone())),
            interpreted_ms: Millis(70),
        };
        let cut_off = |at| ContactFact::ConversationInterrupted {
            contact_id: contact(),
            offer_id: None,
            since: Timestamp(at),
        };
        let resumed = ContactFact::ConversationResumed { contact_id: contact(), offer_id: None };
        let mut times = CallerTimes::default();
        for (at, fact) in [
            (0, called(Some(&line))),
            (5, failed),
            (10, called(Some(&line))),
            (20, connected.clone()),
            (28, cut_off(25)),
            (30, joined.clone()),
            (34, resumed),
            (95, cut_off(90)),
            (100, disconnected.clone()),
            (110, called(None)),
            (120, connected),
            (130, joined),
            (140, disconnected),
        ] {
            times.apply(Timestamp(at), &fact);
            times = restored(&saved(&times)).unwrap();
        }
        let calls: Vec<_> =
            times.interpreters.iter().map(|it| (it.answered_at, it.interpreted_ms().0)).collect();
        assert_eq!((calls, times.reported().len()), (vec![(None, 0), (Some(Timestamp(20)), 56)], 1));
    }
}
