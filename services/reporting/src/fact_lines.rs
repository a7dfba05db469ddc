//! The fields and the order of the lines that a contact's page shows.

use trunkline_model::facts::{AgentFact, AnyFact, ContactFact, RoutingFact};
use trunkline_model::vocabulary::LogName;
use trunkline_reporting_api::v1::FactLine;

/// What routing writes this long after a contact's end had no effect on it. Routing reads imported calls when they are
/// imported.
const ROUTING_LAG_MS_MAX: i64 = 60_000;

/// Fills in the agents and the queue that a fact is about.
pub fn name_parties(line: &mut FactLine, fact: &AnyFact) {
    let (agent_id, other_agent_id, queue_id) = match fact {
        AnyFact::Contacts(ContactFact::ConsultationRequested {
            agent_id,
            colleague_id,
            queue_id,
            taken_over,
            ..
        }) => {
            line.taken_over = *taken_over;
            (Some(agent_id), colleague_id.as_ref(), colleague_id.is_none().then_some(queue_id))
        }
        AnyFact::Contacts(ContactFact::ContactTransferred { agent_id, to_agent_id, to_queue_id, .. }) => {
            (Some(agent_id), to_agent_id.as_ref(), to_queue_id.as_ref())
        }
        AnyFact::Contacts(
            ContactFact::ContactConnected { agent_id, queue_id, .. }
            | ContactFact::CallPlaced { agent_id, queue_id, .. },
        )
        | AnyFact::Routing(RoutingFact::OfferMade { agent_id, queue_id, .. })
        | AnyFact::Agents(AgentFact::AgentReserved { agent_id, queue_id, .. }) => {
            (Some(agent_id), None, Some(queue_id))
        }
        AnyFact::Contacts(
            ContactFact::ContactQueueRequested { queue_id, .. }
            | ContactFact::ContactAbandoned { queue_id, .. }
            | ContactFact::ContactFlowedOut { queue_id, .. }
            | ContactFact::CallbackPromised { queue_id, .. },
        )
        | AnyFact::Routing(RoutingFact::ContactQueued { queue_id, .. }) => (None, None, Some(queue_id)),
        AnyFact::Contacts(
            ContactFact::OfferAlerting { agent_id, .. }
            | ContactFact::OfferDeclined { agent_id, .. }
            | ContactFact::OfferUnanswered { agent_id, .. }
            | ContactFact::OfferFailed { agent_id, .. }
            | ContactFact::OfferWithdrawn { agent_id, .. }
            | ContactFact::ContactDisconnected { agent_id, .. }
            | ContactFact::ContactClosedUnanswered { agent_id, .. }
            | ContactFact::ConsultationBegan { agent_id, .. }
            | ContactFact::ConsultationEnded { agent_id: Some(agent_id), .. }
            | ContactFact::ContactJoined { agent_id: Some(agent_id), .. }
            | ContactFact::LegMeasured { agent_id: Some(agent_id), .. }
            | ContactFact::ListeningBegan { agent_id, .. }
            | ContactFact::ListeningEnded { agent_id, .. },
        ) => (Some(agent_id), None, None),
        AnyFact::Agents(fact) => (fact.agent_id(), None, None),
        _ => return,
    };
    line.agent_id = agent_id.map(ToString::to_string).unwrap_or_default();
    line.other_agent_id = other_agent_id.map(ToString::to_string).unwrap_or_default();
    line.queue_id = queue_id.map(ToString::to_string).unwrap_or_default();
}

/// Finishes lines that are sorted by time.
pub fn arrange(lines: &mut Vec<FactLine>) {
    if let Some(ended_at_ms) = lines.iter().find(|it| it.name == "ContactEnded").map(|it| it.occurred_at_ms) {
        let routing = LogName::Routing.as_str();
        lines.retain(|it| it.log != routing || it.occurred_at_ms <= ended_at_ms + ROUTING_LAG_MS_MAX);
    }
    let mut takeover = false;
    for index in 0..lines.len() {
        match lines[index].name.as_str() {
            "ConsultationRequested" => takeover = lines[index].taken_over,
            "ConsultationBegan" | "ContactJoined" => lines[index].taken_over = takeover,
            "ConsultationEnded" | "ContactTransferred" => {
                lines[index].taken_over = std::mem::take(&mut takeover)
            }
            "AgentReserved" => move_before_connection(&mut lines[..=index]),
            _ => {}
        }
    }
}

/// An agent is reserved before it is connected, even when the logs give both the same millisecond, as imports do.
fn move_before_connection(lines: &mut [FactLine]) {
    let Some(last) = lines.last() else { return };
    let connects = |it: &FactLine| {
        it.name == "ContactConnected"
            && it.occurred_at_ms == last.occurred_at_ms
            && it.agent_id == last.agent_id
    };
    if let Some(connected) = lines.iter().position(connects) {
        lines[connected..].rotate_right(1);
    }
}
