//! What reports have counted of each contact and agent, for the reconciliation with an invoice.

use std::collections::BTreeMap;

use super::{ActivitySpan, ContactWork, OfferWork, SpanActivity, WorkTotals};
use crate::Reporting;
use crate::contacts::ContactRecord;
use crate::scope::Scope;
use crate::visits::{CountedVisit, stays_with};
use trunkline_model::vocabulary::{AgentId, CompanyId, Millis, OfferId, QueueId, Timestamp};
use trunkline_work::{
    HandledTotals, ReportedAgent, ReportedContact, ReportedMonth, ReportedWork, WorkActivity, WorkSlice,
};

/// Work this far outside a month is reported with it. A contract's month may be in another time zone, and a wrap-up may outlast
/// its contact by days.
pub const REPORTED_MARGIN: Millis = Millis::from_secs(7 * 86_400);

/// What the report of a period counts of one contact, and what the reports of all other periods do.
pub fn handled_totals(
    stays: &[CountedVisit],
    (from, to): (Timestamp, Timestamp),
) -> (HandledTotals, HandledTotals) {
    let (mut counted, mut elsewhere) = (HandledTotals::default(), HandledTotals::default());
    for it in Scope::COMPANY.count(stays) {
        let WorkTotals { handled_count, talk_ms, hold_ms, wrap_up_ms, outage_ms, .. } = it.work;
        let totals = if (from..to).contains(&it.wait.entered_at) { &mut counted } else { &mut elsewhere };
        totals.merge(&HandledTotals { handled_count, talk_ms, hold_ms, wrap_up_ms, outage_ms });
    }
    (counted, elsewhere)
}

/// A contact with its `work` as reports count it; `None` if no agent or bot has worked on it. `finished` says that all its work is over.
pub fn reported_contact(
    record: &ContactRecord,
    (work, finished): (&ContactWork, bool),
    period: (Timestamp, Timestamp),
    now: Timestamp,
) -> Option<ReportedContact> {
    let stays = stays_with(record, work, now);
    let (counted, elsewhere) = handled_totals(&stays, period);
    let mut queues: BTreeMap<QueueId, Millis> = BTreeMap::new();
    Scope::COMPANY.count_by_queue(&stays, |it| {
        let sum = queues.entry(it.wait.queue_id).or_default();
        *sum = *sum + it.work.total_ms();
    });
    let accepted = |((_, offer_id), offer): (&(AgentId, OfferId), &OfferWork)| {
        Some(ReportedWork {
            offer_id: offer_id.clone(),
            queue_id: offer.queue_id.clone(),
            accepted_at: offer.accepted_at?,
            joined_at: offer.joined_at,
            handling: record.history.agent_segment(offer_id).is_some_and(|it| it.role.handles()),
            finished: offer.ended_at.is_some(),
            wrap_up_code: offer.wrap_up_code.clone(),
            slices: offer.counted().collect(),
        })
    };
    let mut offers: Vec<ReportedWork> = work.offers.iter().filter_map(accepted).collect();
    offers.sort_by_key(|it| it.accepted_at);
    let caller_times = record.caller_times.reported();
    let worked = !offers.is_empty()
        || !caller_times.is_empty()
        || !finished
        || [counted, elsewhere] != [HandledTotals::default(); 2];
    worked.then(|| ReportedContact {
        contact_id: record.contact_id.clone(),
        arrived_at: record.arrived_at,
        channel: record.channel,
        wrap_up_code: if record.history.served() { record.result(work).to_owned() } else { String::new() },
        ended_at: record.end.map(|it| it.at).filter(|_| finished),
        counted,
        elsewhere,
        queues: queues.into_iter().filter(|(_, ms)| *ms != Millis::ZERO).collect(),
        work: offers,
        caller_times,
    })
}

/// An agent's timesheet. It tells only outage from other time, because that is all that a reconciliation compares.
pub fn reported_agent(agent_id: AgentId, spans: &[ActivitySpan]) -> ReportedAgent {
    let mut slices = Vec::new();
    for it in spans {
        let activity =
            if it.activity == SpanActivity::Outage { WorkActivity::Outage } else { WorkActivity::Idle };
        WorkSlice::new(activity, it.from, it.to).append_to(&mut slices);
    }
    ReportedAgent { agent_id, slices }
}

impl Reporting {
    /// A company's report of a period with the timesheets of `agents`, and its contacts in and near the period.
    pub fn reported_work(
        &self,
        company_id: &CompanyId,
        period: (Timestamp, Timestamp),
        agents: &[AgentId],
        now: Timestamp,
    ) -> (ReportedMonth, Vec<ReportedContact>) {
        let (from, to) = (period.0 - REPORTED_MARGIN, period.1 + REPORTED_MARGIN);
        let near = |it: &&ContactRecord| it.arrived_at < to && it.end.is_none_or(|end| from <= end.at);
        let records =
            self.contacts.records().filter(|it| it.company_id.as_ref() == Some(company_id)).filter(near);
        let finished = self.agents.finished();
        let reported = |it: &ContactRecord| {
            reported_contact(it, (&self.agents.work_of(it), finished(&it.contact_id)), period, now)
        };
        let contacts: Vec<ReportedContact> = records.filter_map(reported).collect();
        let mut month = ReportedMonth { period, ..ReportedMonth::default() };
        contacts.iter().for_each(|it| month.total.merge(&it.counted));

        let mut spans: BTreeMap<&AgentId, Vec<ActivitySpan>> =
            agents.iter().map(|it| (it, Vec::new())).collect();
        let open = self.agents.open_quarters(from..now.max(from), |it| spans.contains_key(it));
        for ((_, agent_id), quarter) in
            self.agents.quarters().iter().chain(&open).filter(|((at, _), _)| from <= *at)
        {
            if let Some(spans) = spans.get_mut(agent_id) {
                quarter.spans.iter().for_each(|it| it.clone().add_to(spans));
            }
        }
        month.agents =
            spans.into_iter().map(|(agent_id, spans)| reported_agent(agent_id.clone(), &spans)).collect();
        (month, contacts)
    }
}
