//! Slices, reports and timesheets.

use trunkline_invariants::History;
use trunkline_model::kernel::{Projection, Rng, restored, saved};
use trunkline_model::vocabulary::{AgentId, ContactId, Timestamp};
use trunkline_reporting_rules::{self as reporting, Quarters, Reporting, Scope, stays};
use trunkline_work::{Finished, Share, WorkSlice};

use super::delivery::{Delivery, deliveries};
use crate::business::centre::{Agent, Company, Queue};
use crate::business::figures::{Figures, Month, Slice, SliceOffer, Subject};
use crate::business::planted::{self, Fault};

pub fn add_reports(
    history: &History,
    contacts: &[Option<ContactId>],
    random: &mut Rng,
    fault: Option<Fault>,
    figures: &mut Figures,
) {
    let (mut reporting, finished) = read(history, random);
    figures.set_slices(finished.iter().flat_map(|it| slices(it, contacts)).collect());
    let mut quarters = reporting.agents.take_quarters();
    match fault {
        Some(Fault::WarmTransferInFirstQueue) => {
            reporting = read(&planted::without_consulted_queues(history), random).0
        }
        Some(Fault::FirstChatTakesAll) => planted::book_all_on_first(&finished, &mut quarters),
        _ => {}
    }
    add_timesheets(&quarters, figures);
    let now = reporting.contacts.newest_at().unwrap_or(Timestamp(0));
    for visits in reporting.contacts.records().map(|it| stays(it, &reporting.agents, now)) {
        let Some(company) = visits.first().map(|it| Company::of(&it.company_id)) else { continue };
        Scope::COMPANY
            .count(&visits)
            .for_each(|it| add_counted(Subject::Report(company, None), &it, figures));
        Scope::COMPANY.count_by_queue(&visits, |it| {
            add_counted(Subject::Report(company, Some(Queue::of(&it.wait.queue_id))), &it, figures);
        });
    }
}

fn read(history: &History, random: &mut Rng) -> (Reporting, Vec<Finished>) {
    let (mut reporting, mut finished, mut checkpoint) = (Reporting::default(), Vec::new(), None);
    history
        .directory
        .iter()
        .flat_map(|(_, it)| &it.outcome.facts)
        .for_each(|it| reporting.definitions.fold(it));
    for delivery in deliveries(history, random) {
        match delivery {
            Delivery::Contacts(nth) => {
                finished.extend(
                    history.contacts[nth].1.outcome.facts.iter().flat_map(|it| reporting.fold_contact(it)),
                );
            }
            Delivery::Agents(nth) => finished.extend(reporting.fold_agents(&history.agents[nth].1.outcome)),
            Delivery::Checkpoint => checkpoint = Some((reporting.clone(), finished.len())),
            Delivery::Restart => {
                let finished_count;
                (reporting, finished_count) = checkpoint.take().unwrap();
                reporting.agents.fold = restored(&saved(&reporting.agents.fold)).unwrap();
                finished.truncate(finished_count);
            }
        }
    }
    (reporting, finished)
}

fn slices(finished: &Finished, contacts: &[Option<ContactId>]) -> Vec<Slice> {
    let slice = |agent_id: &AgentId, offer, it: &WorkSlice| {
        let Share { at_once, place } = it.share;
        let share = (place < at_once).then_some((place.into(), at_once.into()));
        Slice {
            from: it.from,
            to: it.to,
            agent: Agent::of(agent_id),
            offer,
            activity: it.activity.as_str(),
            share,
        }
    };
    match finished {
        Finished::Between(it) => vec![slice(&it.agent_id, None, &it.slice)],
        Finished::Work(work) => {
            let it = &work.subject;
            let offer = SliceOffer {
                offer_id: it.offer_id.clone(),
                contact: it
                    .contact_id
                    .as_ref()
                    .and_then(|id| contacts.iter().position(|it| it.as_ref() == Some(id))),
                company: Company::of(&it.company_id),
                queue: Queue::of(&it.queue_id),
            };
            work.slices.iter().map(|part| slice(&it.agent_id, Some(offer.clone()), part)).collect()
        }
        Finished::Conversation(_) | Finished::Session(_) | Finished::EndWithoutBegin(..) => Vec::new(),
    }
}

fn add_counted(row: Subject, counted: &reporting::Counted, figures: &mut Figures) {
    let mut it = reporting::Figures::default();
    it.add(counted);
    let times = [
        ("talk_ms", it.work.talk_ms),
        ("hold_ms", it.work.hold_ms),
        ("consult_ms", it.work.consult_ms),
        ("dialling_ms", it.work.dialling_ms),
        ("wrap_up_ms", it.work.wrap_up_ms),
        ("outage_ms", it.work.outage_ms),
    ];
    let counts = [
        ("offered", it.visits.entered),
        ("answered", it.visits.answered),
        ("abandoned", it.visits.abandoned),
        ("waiting", it.visits.waiting),
        ("requeued", it.requeued.entered),
        ("callbacks answered", it.callbacks.answered),
        ("outbound answered", it.outbound.answered),
        ("handled", it.work.handled_count),
        ("unfinished", it.work.unfinished_count),
    ];
    times.into_iter().for_each(|(name, ms)| figures.add(row.clone(), name, ms.0));
    counts.into_iter().for_each(|(name, count)| figures.add(row.clone(), name, count as i64));
}

fn add_timesheets(quarters: &Quarters, figures: &mut Figures) {
    for ((from, agent_id), quarter) in quarters {
        let (agent, month) = (Agent::of(agent_id), Month::of(*from));
        for (account, ms) in &quarter.booked {
            let company = account.company_id.as_ref().map(Company::of);
            figures.add(Subject::AgentTime(agent, month, company), account.activity.as_str(), ms.0);
        }
        for (account, ms) in &quarter.contact_time {
            let company = Company::of(account.company_id.as_ref().unwrap());
            figures.add(Subject::ContactTime(agent, month, company), account.activity.as_str(), ms.0);
        }
    }
}
