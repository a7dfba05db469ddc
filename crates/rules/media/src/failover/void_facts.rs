//! What becomes of the facts that a node recorded behind the fence of a take-over (docs/adr/0119-void-facts-are-recorded-again.md).

use std::collections::BTreeMap;

use trunkline_model::facts::{ContactFact, Recorded};
use trunkline_model::kernel::Projection as _;
use trunkline_model::vocabulary::{ContactId, NodeId, Timestamp};

use super::live_contacts::LiveContacts;

type Facts = Vec<Recorded<ContactFact>>;

/// Those of a node's `void` facts that it records again, by contact: all facts of a contact that the log does not know, and those that
/// continue one of the node's `own`. A contact that another node has taken over keeps that node's facts.
pub fn facts_to_record_again(void: Facts, own: &LiveContacts) -> Vec<Facts> {
    let mut contacts = BTreeMap::<ContactId, Facts>::new();
    for recorded in void {
        let contact_id = recorded.fact.contact_id();
        let facts = contacts.entry(contact_id.clone()).or_default();
        let known = || own.0.get(contact_id).map_or(0, |it| it.last_sequence);
        if recorded.meta.sequence == facts.last().map_or_else(known, |it| it.meta.sequence) + 1 {
            facts.push(recorded);
        }
    }
    contacts.into_values().filter(|it| !it.is_empty()).collect()
}

/// The facts that repair a contact of which the log has only the last facts, `known`. They end it, unless it has ended. `arrived_at` is
/// the time of its id.
pub fn repair_facts(known: &[Recorded<ContactFact>], arrived_at: Timestamp) -> Vec<ContactFact> {
    let Some(first) = known.first() else { return Vec::new() };
    let contact_id = first.fact.contact_id().clone();
    let company_id = known.iter().find_map(|it| match &it.fact {
        ContactFact::ContactEnded { company_id, .. } => company_id.clone(),
        ContactFact::ContactQueueRequested { company_id, .. }
        | ContactFact::ContactAbandoned { company_id, .. }
        | ContactFact::ContactFlowedOut { company_id, .. } => Some(company_id.clone()),
        _ => None,
    });
    let unrequested =
        known.iter().take_while(|it| !matches!(it.fact, ContactFact::ContactQueueRequested { .. }));
    let visit = unrequested.filter_map(repaired_visit).next();
    let began_at = visit.as_ref().and_then(replaced_fact).map_or(first.meta.occurred_at, |(at, _)| at);
    let repaired = ContactFact::ContactRepaired {
        contact_id: contact_id.clone(),
        company_id,
        arrived_at: arrived_at.min(began_at),
    };

    let mut live = LiveContacts::default();
    let arrival = replaced_fact(&repaired).map(|(_, fact)| Recorded { meta: first.meta.clone(), fact });
    arrival.iter().chain(known).for_each(|it| live.fold(it));
    let end = live.take().flat_map(|(_, open)| open.lost(&contact_id, open.last_at, None));
    end.chain([repaired]).chain(visit).collect()
}

/// The whole visit that a fact ends without an agent.
fn repaired_visit(Recorded { meta, fact }: &Recorded<ContactFact>) -> Option<ContactFact> {
    let (ContactFact::ContactAbandoned { contact_id, company_id, queue_id, visit, waited_ms }
    | ContactFact::ContactFlowedOut { contact_id, company_id, queue_id, visit, waited_ms, .. }) = fact
    else {
        return None;
    };
    Some(ContactFact::QueueVisitRepaired {
        contact_id: contact_id.clone(),
        company_id: company_id.clone(),
        queue_id: queue_id.clone(),
        visit: *visit,
        entered_at: meta.occurred_at - *waited_ms,
        left_at: meta.occurred_at,
        reason: if let ContactFact::ContactFlowedOut { reason, .. } = fact { Some(*reason) } else { None },
    })
}

/// The lost fact for which a repair stands, as far as it is known, and its time.
pub fn replaced_fact(repair: &ContactFact) -> Option<(Timestamp, ContactFact)> {
    let (contact_id, node_id) = (|| repair.contact_id().clone(), || NodeId::from_name("unknown").ok());
    match repair {
        ContactFact::ContactRepaired { company_id, arrived_at, .. } => {
            let arrived = ContactFact::ContactArrived {
                contact_id: contact_id(),
                company_id: company_id.clone(),
                caller: None,
                dialled: None,
                node_id: node_id()?,
                sip_call_id: String::new(),
                flow_id: None,
                directory_revision: 0,
                forwarded_by: None,
            };
            Some((*arrived_at, arrived))
        }
        ContactFact::QueueVisitRepaired { company_id, queue_id, visit, entered_at, .. } => {
            let requested = ContactFact::ContactQueueRequested {
                contact_id: contact_id(),
                company_id: company_id.clone(),
                queue_id: queue_id.clone(),
                visit: *visit,
                priority: 0,
                enqueued_at: *entered_at,
                required_skills: Vec::new(),
                caller_digest: None,
                node_id: node_id()?,
                owner: None,
                keeps_place: false,
                caller_absent: false,
            };
            Some((*entered_at, requested))
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use trunkline_model::facts::LogFact as _;
    use trunkline_model::samples::{FactRecorder, call};
    use trunkline_model::vocabulary::ContactEndCause;

    use super::*;

    fn names(facts: &Facts) -> String {
        let named = facts
            .iter()
            .map(|it| format!("{} {} at {}", it.meta.sequence, it.fact.name(), it.meta.occurred_at.0));
        named.collect::<Vec<_>>().join(", ")
    }

    #[test]
    fn only_contacts_that_no_other_node_has_written_about_are_recorded_again() {
        let (mut pen, mut own) = (FactRecorder::default(), LiveContacts::default());
        let [kept, taken, unknown] = ["kept", "taken", "unknown"].map(call);
        own.fold(&pen.write(1, kept.arrived()));
        pen.write(1, taken.arrived());
        let facts = [unknown.arrived(), taken.requested(), kept.requested(), unknown.requested()];
        let void = pen.outcome(2, facts).facts;
        // A second take-over has voided the first attempt to record them again.
        let again = facts_to_record_again([void.clone(), void].concat(), &own);
        assert_eq!(
            again.iter().map(names).collect::<Vec<_>>(),
            ["2 ContactQueueRequested at 2", "1 ContactArrived at 2, 2 ContactQueueRequested at 2"]
        );
    }

    #[test]
    fn a_repair_adds_the_arrival_and_only_the_visit_and_the_end_that_are_missing() {
        let one = call("one");
        let repair = |facts: Vec<ContactFact>| -> Vec<&str> {
            let known = FactRecorder::default().outcome(9, facts).facts;
            repair_facts(&known, Timestamp(1)).iter().map(ContactFact::name).collect()
        };
        let abandoned = [one.abandoned(), one.ended(ContactEndCause::Abandoned)];
        assert_eq!(repair(abandoned.to_vec()), ["ContactRepaired", "QueueVisitRepaired"]);
        assert_eq!(repair([&[one.requested()][..], &abandoned].concat()), ["ContactRepaired"]);
        assert_eq!(repair(vec![one.requested()]), ["ContactFlowedOut", "ContactEnded", "ContactRepaired"]);
    }
}
