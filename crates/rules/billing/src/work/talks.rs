//! Finds in the contacts log the conversations between callers and agents, and the callers' time without an agent.

use std::collections::BTreeMap;

use crate::work::caller_time::CallerTime;
use crate::work::{Contradiction, Mark, Work, bounds, causes, item_id, measure, message};
use trunkline_model::facts::{ContactFact, FlowOutReason, Meta, Recorded, UsageUnit};
use trunkline_model::vocabulary::{AgentId, Channel, CompanyId, ContactId, Millis, OfferId};

/// The fold of the contacts log: conversations in progress. It holds live contacts only.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Talks {
    live: BTreeMap<ContactId, LiveContact>,
}

#[derive(Debug, Clone, PartialEq, Eq, Default)]
struct LiveContact {
    sequence: u64,
    talks: BTreeMap<OfferId, Talk>,
    line: CallerTime,
}

#[derive(Debug, Clone, PartialEq, Eq)]
struct Talk {
    agent_id: AgentId,
    company_id: CompanyId,
    began: Mark,
}

impl Talks {
    /// Applies one fact; returns the conversations that it ended.
    ///
    /// A duplicate fact changes nothing while its contact is live, and yields the same item once the contact has ended.
    pub fn fold(&mut self, event: &Recorded<ContactFact>) -> Vec<Work> {
        let contact_id = event.fact.contact_id();
        let live = self.live.entry(contact_id.clone()).or_default();
        if event.meta.sequence <= live.sequence {
            return Vec::new();
        }
        live.sequence = event.meta.sequence;
        live.line.take(event);
        match &event.fact {
            ContactFact::ContactConnected { offer_id, agent_id, company_id, .. }
            | ContactFact::ContactJoined {
                offer_id: Some(offer_id),
                agent_id: Some(agent_id),
                company_id,
                ..
            } => {
                let talk = Talk {
                    agent_id: agent_id.clone(),
                    company_id: company_id.clone(),
                    began: Mark::of(&event.meta),
                };
                live.talks.entry(offer_id.clone()).or_insert(talk);
                Vec::new()
            }
            ContactFact::ContactDisconnected { offer_id, agent_id, company_id, .. } => {
                let work = match live.talks.remove(offer_id) {
                    Some(talk) => talked(contact_id, offer_id, &talk, &event.meta),
                    None => unmeasured_talk(contact_id, offer_id, agent_id, company_id, &event.meta),
                };
                work.into_iter().collect()
            }
            ContactFact::ContactFlowedOut {
                company_id,
                visit,
                waited_ms,
                reason: FlowOutReason::MediaLost,
                ..
            } => lost_wait(contact_id, company_id, *visit, *waited_ms, &event.meta).into_iter().collect(),
            ContactFact::ContactMessageAdded { .. } => message::work_of(event).into_iter().collect(),
            ContactFact::ContactEnded { .. } => {
                let ended = self.live.remove(contact_id).unwrap_or_default();
                let open = ended.talks.iter();
                let open =
                    open.filter_map(|(offer_id, talk)| talked(contact_id, offer_id, talk, &event.meta));
                open.chain(ended.line.work(contact_id, &event.meta)).collect()
            }
            _ => Vec::new(),
        }
    }
}

fn talked(contact_id: &ContactId, offer_id: &OfferId, talk: &Talk, end: &Meta) -> Option<Work> {
    let ended = Mark::of(end);
    let span = [(&talk.began, &ended)];
    Some(Work {
        item_id: item_id('t', offer_id.as_str())?,
        unit: Some(UsageUnit::TalkTime),
        company_id: Some(talk.company_id.clone()),
        agent_id: Some(talk.agent_id.clone()),
        contact_id: Some(contact_id.clone()),
        session_id: None,
        measured: measure(&span),
        spans: bounds(&span),
        activities: Vec::new(),
        queue_id: None,
        wrap_up_code: String::new(),
        channel: Channel::Voice,
        piece: None,
        began_at: talk.began.at,
        ended_at: ended.at,
        causes: causes(&span),
        traceparent: end.traceparent.clone(),
    })
}

/// A queue visit that ended with its media node. It costs nothing, and tells a tariff that an agent who had accepted the
/// contact meanwhile was not connected yet: the agents log shows that agent as talking.
fn lost_wait(
    contact_id: &ContactId,
    company_id: &CompanyId,
    visit: u32,
    waited: Millis,
    end: &Meta,
) -> Option<Work> {
    let waited = waited.max(Millis::ZERO);
    let (began_at, ended_at) = (end.occurred_at - waited, end.occurred_at);
    Some(Work {
        item_id: item_id('q', &format!("{contact_id}-{visit}"))?,
        unit: None,
        company_id: Some(company_id.clone()),
        agent_id: None,
        contact_id: Some(contact_id.clone()),
        session_id: None,
        measured: Ok(waited),
        spans: vec![(began_at, ended_at)],
        activities: Vec::new(),
        queue_id: None,
        wrap_up_code: String::new(),
        channel: Channel::Voice,
        piece: None,
        began_at,
        ended_at,
        causes: vec![end.event_id.clone()],
        traceparent: end.traceparent.clone(),
    })
}

fn unmeasured_talk(
    contact_id: &ContactId,
    offer_id: &OfferId,
    agent_id: &AgentId,
    company_id: &CompanyId,
    end: &Meta,
) -> Option<Work> {
    Some(Work {
        item_id: item_id('t', offer_id.as_str())?,
        unit: Some(UsageUnit::TalkTime),
        company_id: Some(company_id.clone()),
        agent_id: Some(agent_id.clone()),
        contact_id: Some(contact_id.clone()),
        session_id: None,
        measured: Err(Contradiction::DisconnectedWithoutConnect),
        spans: Vec::new(),
        activities: Vec::new(),
        queue_id: None,
        wrap_up_code: String::new(),
        channel: Channel::Voice,
        piece: None,
        began_at: end.occurred_at,
        ended_at: end.occurred_at,
        causes: vec![end.event_id.clone()],
        traceparent: end.traceparent.clone(),
    })
}

trunkline_model::saved_records! {
    Talks { live }
    LiveContact { sequence, talks, line }
    Talk { agent_id, company_id, began }
}
