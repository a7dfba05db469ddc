//! Wrong figures that the product once had, put back by altering what one consumer gets. The short run must find each.

use std::collections::BTreeMap;

use trunkline_billing_rules::Work;
use trunkline_invariants::History;
use trunkline_model::facts::{Activity, AgentFact, ContactFact, WorkSpan};
use trunkline_model::vocabulary::Millis;
use trunkline_reporting_rules::{Account, INTERVAL, Quarters};
use trunkline_work::Finished;

use super::cluster::media::LAPSES_AFTER;
use super::generate::story;
use super::shrink::shrink;
use super::story::{Episode, Origin, Story};
use super::{SEED_COUNT, first_difference};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Fault {
    /// The report has a warm transfer to a queue in the queue that the call came from.
    WarmTransferInFirstQueue,
    /// Of an agent's chats at the same time, one gets all of the timesheet.
    FirstChatTakesAll,
    /// The ringing of a customer's phone is billed as talk.
    DiallingBilledAsTalk,
    /// An outage is billed as talk until the lease lapses, and the rest of it as wrap-up.
    OutageBilled,
    /// A credit note does not know its contact, so only the invoice's line limits the next credit.
    CreditedAgain,
    /// An open dispute stays on an invoice that is cancelled.
    DisputeStranded,
}

impl Fault {
    pub fn alter_work(self, work: &mut Work) {
        let answered_at = work.began_at;
        let altered = work.activities.iter().flat_map(|it| match (self, it.activity) {
            // The ringing of both phones is one activity in the words of contracts.
            (Self::DiallingBilledAsTalk, Activity::Ring) => {
                split(it, answered_at.since(it.from), [Activity::Ring, Activity::Talk])
            }
            (Self::OutageBilled, Activity::Lost) => {
                split(it, LAPSES_AFTER, [Activity::Talk, Activity::WrapUp])
            }
            _ => vec![*it],
        });
        work.activities = altered.collect();
    }
}

fn split(span: &WorkSpan, after: Millis, [first, second]: [Activity; 2]) -> Vec<WorkSpan> {
    let at = (span.from + after).clamp(span.from, span.to);
    let parts =
        [WorkSpan { activity: first, to: at, ..*span }, WorkSpan { activity: second, from: at, ..*span }];
    parts.into_iter().filter(|it| it.from < it.to).collect()
}

/// The logs as if each consultation of a queue had been one of a colleague in the call's own queue.
pub fn without_consulted_queues(history: &History) -> History {
    let (mut history, mut current, mut of_offers) = (history.clone(), BTreeMap::new(), BTreeMap::new());
    for it in history.contacts.iter_mut().flat_map(|(_, it)| &mut it.outcome.facts) {
        match &mut it.fact {
            ContactFact::ContactQueueRequested { contact_id, queue_id, .. } => {
                current.insert(contact_id.clone(), queue_id.clone());
            }
            ContactFact::ConsultationRequested { contact_id, queue_id, colleague_id, agent_id, .. } => {
                *queue_id = current[contact_id].clone();
                colleague_id.get_or_insert_with(|| agent_id.clone());
            }
            ContactFact::ConsultationBegan { contact_id, queue_id, offer_id, .. } => {
                *queue_id = current[contact_id].clone();
                of_offers.insert(offer_id.clone(), queue_id.clone());
            }
            _ => {}
        }
    }
    for it in history.agents.iter_mut().flat_map(|(_, it)| &mut it.outcome.facts) {
        if let AgentFact::AgentReserved { offer_id, queue_id, .. } = &mut it.fact {
            *queue_id = of_offers.get(offer_id).unwrap_or(queue_id).clone();
        }
    }
    history
}

pub fn book_all_on_first(finished: &[Finished], quarters: &mut Quarters) {
    for work in finished.iter().filter_map(|it| if let Finished::Work(work) = it { Some(work) } else { None })
    {
        for slice in work.slices.iter().filter(|it| it.share.at_once > 1) {
            let (channel, company_id) = (Some(work.subject.channel), Some(work.subject.company_id.clone()));
            let account = Account { activity: slice.activity, reason: String::new(), channel, company_id };
            let quarter =
                quarters.entry((slice.from.floor_to(INTERVAL), work.subject.agent_id.clone())).or_default();
            let (booked, all) = (quarter.booked.entry(account).or_default(), slice.contact_ms());
            *booked = *booked - slice.agent_ms() + if slice.share.place == 0 { all } else { Millis::ZERO };
        }
    }
}

/// The first story of the short run that finds a fault. It must differ from the oracle in the output that the fault is in.
#[track_caller]
fn found(fault: Fault, output: &str) -> Story {
    let differs = |story: Story| first_difference(&story, Some(fault)).map(|it| (story, it));
    let (story, difference) =
        (1..=SEED_COUNT).map(story).find_map(differs).expect("no story finds the fault");
    assert!(difference.starts_with(output), "seed {}: {difference}", story.seed);
    assert_eq!(first_difference(&story, None), None, "seed {} fails without the fault", story.seed);
    story
}

#[test]
fn a_warm_transfer_that_is_reported_in_the_first_queue_is_found() {
    found(Fault::WarmTransferInFirstQueue, "report of");
}

#[test]
fn a_timesheet_that_gives_one_chat_all_the_time_is_found() {
    found(Fault::FirstChatTakesAll, "timesheet of");
}

#[test]
fn ringing_that_is_billed_as_talk_is_found_and_shrinks_to_one_call() {
    let fault = Fault::DiallingBilledAsTalk;
    let story = shrink(found(fault, "invoice line"), |it| first_difference(it, Some(fault)).is_some());
    let [(_, Episode::Contact(_, Origin::Outbound(..) | Origin::Callback(_), handling))] =
        story.episodes.as_slice()
    else {
        panic!("{story}");
    };
    assert!(
        handling.steps.is_empty() && story.to_string().contains("contact 1 begins: in the queue"),
        "{story}"
    );
}

#[test]
fn an_outage_that_is_billed_is_found() {
    found(Fault::OutageBilled, "invoice line");
}

#[test]
fn a_call_that_is_credited_twice_is_found() {
    found(Fault::CreditedAgain, "account of");
}

#[test]
fn a_dispute_that_stays_on_a_cancelled_invoice_is_found() {
    found(Fault::DisputeStranded, "account of");
}
