//! Reports equal a recount: `entered = answered + abandoned + flowed_out + waiting`, queue by queue.
//!
//! A contact is offered to a queue once. If it overflows and returns, its last exit counts. Callbacks, outbound
//! calls and campaign calls are offered to no queue, also after a transfer. A queue that an agent consults is offered the
//! contact only when the agent hands the caller over to the colleague that answered.
//!
//! The recount has no intervals, segments or folds: it counts facts. A visit that ended with its contact, as after the
//! loss of a node, counts as flowed out.

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use trunkline_model::facts::ContactFact;
use trunkline_model::vocabulary::{AgentId, CompanyId, ContactEndCause, ContactId, QueueId, Timestamp};
use trunkline_reporting_rules::VisitCounts;

use super::{Invariant, Violation};
use crate::history::History;
use crate::verifier::contacts::ContactPart;
use crate::verifier::{Check, Summary};

pub const INVARIANT: Invariant = Invariant {
    name: "reports_recount",
    promise: "reports equal a recount, and entered = answered + abandoned + flowed out + waiting",
    start: |_| Box::<Counts>::default(),
};

type Queue<'a> = (&'a CompanyId, &'a QueueId);

#[derive(Default)]
struct Counts {
    counted: BTreeMap<(CompanyId, QueueId), VisitCounts>,
    /// The sums of the interval cells.
    reported: BTreeMap<(CompanyId, QueueId), VisitCounts>,
}

impl Check for Counts {
    fn contacts(&mut self, part: &ContactPart<'_>, _: &mut Vec<Violation>) {
        for ((company_id, queue_id), counts) in recount(&part.history) {
            self.counted.entry((company_id.clone(), queue_id.clone())).or_default().merge(&counts);
        }
        let visits = part.reporting.contacts.records().flat_map(|it| &it.history.queues);
        let of_contacts = part.reporting.contacts.records().filter_map(|it| it.company_id.as_ref());
        for company_id in visits.map(|it| &it.company_id).chain(of_contacts).collect::<BTreeSet<_>>() {
            for cell in part.reporting.interval_cells(company_id, Timestamp(i64::MIN), Timestamp(i64::MAX)) {
                self.reported.entry((cell.company_id, cell.queue_id)).or_default().merge(&cell.counts);
            }
        }
    }

    fn finish(self: Box<Self>, _: &Summary, found: &mut Vec<Violation>) -> io::Result<()> {
        for (queue @ (_, queue_id), counted) in &self.counted {
            let reported = self.reported.get(queue).copied().unwrap_or_default();
            if reported != *counted {
                let message = format!("reported {reported:?}, counted {counted:?}");
                found.push(Violation::of(INVARIANT.name, queue_id, message));
            }
            if !counted.law_holds() {
                found.push(Violation::of(INVARIANT.name, queue_id, format!("{counted:?} does not add up")));
            }
        }
        Ok(())
    }
}

/// The state of a contact's wait in a queue.
#[derive(Clone, Copy)]
enum Wait {
    Waiting,
    Answered,
    Abandoned,
    FlowedOut,
}

#[derive(Default)]
struct Contact<'a> {
    /// The queues that it has been in; `None` for those that it was not offered to.
    queues: BTreeMap<Queue<'a>, Option<Wait>>,
    /// The queues that it was offered to since it last had an agent.
    of_this_wait: BTreeSet<Queue<'a>>,
    /// The queue in which it waits as an offered contact.
    waits_in: Option<Queue<'a>>,
    /// It is in a queue, as an offered contact or not.
    queued: bool,
    /// The centre has called its customer or is to, or it works on a case.
    by_centre: bool,
    /// The colleague that is on the line for a consultation, with that colleague's queue.
    consulted: Option<(&'a AgentId, Queue<'a>)>,
}

impl<'a> Contact<'a> {
    fn enter(&mut self, queue: Queue<'a>) {
        self.queued = true;
        if self.by_centre {
            self.queues.entry(queue).or_default();
        } else if !self.queues.contains_key(&queue) || self.of_this_wait.contains(&queue) {
            self.queues.insert(queue, Some(Wait::Waiting));
            self.of_this_wait.insert(queue);
            self.waits_in = Some(queue);
        }
    }

    fn leave(&mut self, wait: Wait) {
        self.queued = false;
        if let Some(queue) = self.waits_in.take() {
            self.queues.insert(queue, Some(wait));
        }
    }
}

fn recount(history: &History) -> BTreeMap<Queue<'_>, VisitCounts> {
    let mut counts: BTreeMap<Queue, VisitCounts> = BTreeMap::new();
    let mut contacts: BTreeMap<&ContactId, Contact> = BTreeMap::new();
    for seen in history.contact_facts() {
        let contact = contacts.entry(seen.fact.contact_id()).or_default();
        match seen.fact {
            // An exit without an entry is counted too, so that the sum shows it.
            ContactFact::ContactConnected { company_id, queue_id, .. } if !contact.queued => {
                counts.entry((company_id, queue_id)).or_default().answered += 1;
            }
            ContactFact::ContactAbandoned { company_id, queue_id, .. } if !contact.queued => {
                counts.entry((company_id, queue_id)).or_default().abandoned += 1;
            }
            ContactFact::ContactFlowedOut { company_id, queue_id, .. } if !contact.queued => {
                counts.entry((company_id, queue_id)).or_default().flowed_out += 1;
            }
            ContactFact::CallbackPromised { .. }
            | ContactFact::CallPlaced { .. }
            | ContactFact::CaseWorkBegun { .. }
            | ContactFact::AttemptBegun { .. } => contact.by_centre = true,
            ContactFact::ContactQueueRequested { company_id, queue_id, .. } => {
                contact.enter((company_id, queue_id))
            }
            ContactFact::ContactConnected { .. } => {
                contact.leave(Wait::Answered);
                contact.of_this_wait.clear();
            }
            ContactFact::ConsultationBegan { company_id, queue_id, agent_id, .. } => {
                contact.consulted = Some((agent_id, (company_id, queue_id)));
            }
            ContactFact::ConsultationEnded { .. } => contact.consulted = None,
            ContactFact::ContactDisconnected { agent_id, .. } => {
                contact.consulted.take_if(|(colleague_id, _)| *colleague_id == agent_id);
            }
            ContactFact::ContactTransferred { to_agent_id, .. } => {
                let consulted = contact.consulted.take();
                if let Some((_, queue)) = consulted.filter(|(it, _)| Some(*it) == to_agent_id.as_ref()) {
                    contact.enter(queue);
                    contact.leave(Wait::Answered);
                    contact.of_this_wait.clear();
                }
            }
            // Spam and a contact that needs no answer are offered to no queue.
            fact if fact.exemption().is_some() => contact.queues.values_mut().for_each(|wait| *wait = None),
            ContactFact::ContactAbandoned { .. }
            | ContactFact::ContactEnded { cause: ContactEndCause::Abandoned, .. } => {
                contact.leave(Wait::Abandoned);
            }
            ContactFact::ContactFlowedOut { .. } | ContactFact::ContactEnded { .. } => {
                contact.leave(Wait::FlowedOut)
            }
            _ => {}
        }
    }
    for (queue, wait) in contacts.into_values().flat_map(|it| it.queues) {
        let Some(wait) = wait else { continue };
        let counts = counts.entry(queue).or_default();
        counts.entered += 1;
        match wait {
            Wait::Waiting => counts.waiting += 1,
            Wait::Answered => counts.answered += 1,
            Wait::Abandoned => counts.abandoned += 1,
            Wait::FlowedOut => counts.flowed_out += 1,
        }
    }
    counts
}
