//! A caller's time without an agent: announcements, recording a voicemail, or talking to an external number. Each conversation with a
//! voice bot or an interpreter is an item of its own, because it has its own queue and language.

use crate::work::{Work, item_id};
use trunkline_model::facts::{Activity, ContactFact, FlowOutReason, Meta, Recorded, WorkSpan};
use trunkline_model::vocabulary::{Channel, CompanyId, EventId, QueueId, Timestamp};
use trunkline_work::Mark;

/// One contact's time without an agent so far.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(crate) struct CallerTime {
    company_id: Option<CompanyId>,
    queue_id: Option<QueueId>,
    /// The fact with which the present announcement or conversation began.
    began: Option<Mark>,
    /// An empty last span marks a call to the client's centre that is under way.
    spans: Vec<WorkSpan>,
    /// The outages of the present conversation with an external number, each with its end once it is over.
    outages: Vec<(Timestamp, Option<Timestamp>)>,
    /// The first and the last fact that bound the spans.
    causes: Option<(EventId, EventId)>,
}

impl CallerTime {
    /// Applies a fact that is not a duplicate. Returns the conversation with a bot or an interpreter that it ends, if that is charged.
    pub fn take(&mut self, event: &Recorded<ContactFact>) -> Option<Work> {
        let at = event.meta.occurred_at;
        match &event.fact {
            ContactFact::ContactArrived { company_id, .. } => self.company_id.clone_from(company_id),
            ContactFact::ContactQueueRequested { company_id, queue_id, .. } => {
                self.company_id = Some(company_id.clone());
                self.queue_id = Some(queue_id.clone());
            }
            ContactFact::PromptStarted { .. } | ContactFact::OutsideConnected { .. } => {
                self.began = Some(Mark::of(&event.meta));
            }
            ContactFact::BotStarted { queue_id, .. } => {
                self.queue_id = Some(queue_id.clone());
                self.began = Some(Mark::of(&event.meta));
            }
            ContactFact::BotEnded { outcome, talked_ms, .. } if outcome.counts_time() => {
                let mut conversation = self.split_off();
                conversation.add(Activity::Bot, at - *talked_ms, &event.meta);
                return conversation.work(event);
            }
            // An interruption can end with its conversation, without a fact.
            ContactFact::OutsideCalled { interpreter: Some(_), .. } => self.outages.clear(),
            ContactFact::OutsideDisconnected {
                interpreter: Some(interpreter),
                interpreted_ms,
                queue_id,
                ..
            } => {
                let mut conversation = Self { queue_id: Some(queue_id.clone()), ..self.split_off() };
                conversation.add(Activity::Interpreter, at - *interpreted_ms, &event.meta);
                conversation.cut_out_outages(at);
                let work = conversation.work(event).filter(|_| !interpreter.passed_on)?;
                return Some(Work { language: interpreter.language.clone(), ..work });
            }
            ContactFact::ConversationInterrupted { offer_id: None, since, .. }
                if self.outages.last().is_none_or(|(_, to)| to.is_some()) =>
            {
                self.outages.push((*since, None));
            }
            ContactFact::ConversationResumed { offer_id: None, .. } => {
                self.outages.last_mut().into_iter().for_each(|(_, to)| _ = to.get_or_insert(at));
            }
            ContactFact::PromptFinished { played_ms, .. } => {
                self.add(Activity::Automated, at - *played_ms, &event.meta);
            }
            ContactFact::VoicemailLeft { recorded_ms, .. } => {
                self.add(Activity::Automated, at - *recorded_ms, &event.meta);
            }
            ContactFact::ContactFlowedOut { reason: FlowOutReason::ClientCentre, .. } => {
                self.spans.push(WorkSpan::new(Activity::Overflow, at, at));
            }
            ContactFact::OutsideFailed { .. } | ContactFact::ContactEnded { .. } => {
                self.spans.pop_if(|it| it.from == it.to);
            }
            ContactFact::OutsideDisconnected { talked_ms, .. } => {
                let marked = self.spans.pop_if(|it| it.from == it.to);
                self.add(marked.map_or(Activity::Outside, |it| it.activity), at - *talked_ms, &event.meta);
                self.cut_out_outages(at);
            }
            _ => {}
        }
        None
    }

    /// The state for a conversation that is an item of its own.
    fn split_off(&mut self) -> Self {
        let (company_id, queue_id) = (self.company_id.clone(), self.queue_id.clone());
        Self {
            company_id,
            queue_id,
            began: self.began.take(),
            outages: self.outages.clone(),
            ..Self::default()
        }
    }

    /// Adds the span that this fact ends. No instant counts twice.
    fn add(&mut self, activity: Activity, from: Timestamp, end: &Meta) {
        let from = self.spans.last().map_or(from, |it| it.to.max(from));
        let began = self.began.take().map_or_else(|| end.event_id.clone(), |it| it.event_id);
        if from < end.occurred_at {
            self.spans.push(WorkSpan::new(activity, from, end.occurred_at));
            let first = self.causes.take().map_or(began, |(first, _)| first);
            self.causes = Some((first, end.event_id.clone()));
        }
    }

    /// Cuts the outages out of the conversation that has ended `at`.
    fn cut_out_outages(&mut self, at: Timestamp) {
        let outages = std::mem::take(&mut self.outages);
        let Some(mut rest) = self.spans.pop_if(|it| it.to == at && it.activity != Activity::Automated) else {
            return;
        };
        let mut parts = Vec::new();
        for (from, to) in outages {
            let from = from.clamp(rest.from, at);
            let to = to.unwrap_or(at).clamp(from, at);
            parts.extend([WorkSpan { to: from, ..rest }, WorkSpan::new(Activity::Lost, from, to)]);
            rest.from = to;
        }
        self.spans.extend(parts.into_iter().chain([rest]).filter(|it| it.from < it.to));
    }

    /// The accumulated work at the end of its contact or conversation; `None` if there is none.
    pub fn work(self, Recorded { meta: end, fact }: &Recorded<ContactFact>) -> Option<Work> {
        let contact_id = fact.contact_id();
        let item_id = match fact {
            ContactFact::ContactEnded { .. } => item_id('l', contact_id.as_str()),
            _ => item_id('v', &format!("{contact_id}-{}", end.sequence)),
        };
        let (began_at, ended_at) = (self.spans.first()?.from, self.spans.last()?.to);
        let (first, last) = self.causes?;
        Some(Work {
            item_id: item_id?,
            unit: None,
            company_id: Some(self.company_id?),
            agent_id: None,
            contact_id: Some(contact_id.clone()),
            session_id: None,
            measured: Ok(self.spans.iter().map(|it| it.to.since(it.from)).sum()),
            spans: self.spans.iter().map(|it| (it.from, it.to)).collect(),
            activities: self.spans,
            queue_id: self.queue_id,
            wrap_up_code: String::new(),
            language: String::new(),
            channel: Channel::Voice,
            piece: None,
            connected_at: None,
            presumed: false,
            began_at,
            ended_at,
            causes: vec![first, last],
            traceparent: end.traceparent.clone(),
        })
    }
}

trunkline_model::saved_records! {
    CallerTime { company_id, queue_id, began, spans, outages, causes }
}
