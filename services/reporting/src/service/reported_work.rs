//! The work behind a month's report, contact by contact, for billing's reconciliation.

use std::collections::BTreeSet;
use std::ops::ControlFlow;

use futures::stream::BoxStream;
use tonic::{Request, Response, Status};
use trunkline_model::vocabulary::{CompanyId, ContactId, Month, Timestamp};
use trunkline_reporting_api::v1::reported_work_service_server::ReportedWorkService;
use trunkline_reporting_api::v1::{self as api, ListReportedWorkRequest, ListReportedWorkResponse};
use trunkline_reporting_rules::{
    ContactRecord, Figures, REPORTED_MARGIN, Scope, WorkTotals, handled_totals, reported_agent,
    reported_contact,
};
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_work::{HandledTotals, ReportedContact, WorkSlice};

use super::cells::{
    BookQuery, CellSource, Emit, QueryArgs, QueryContext, message_rows, parse_ids, period_args,
};
use super::snapshot::{BookVisits, within};
use super::{ReportingApi, unreadable};

/// Contacts in one message.
const PART_CONTACT_COUNT: usize = 500;

type Part = ListReportedWorkResponse;
message_rows!(Part);

pub(super) const REPORTED_WORK: BookQuery<Part> = BookQuery(api::CellQuery::ReportedWork, reported_work);

#[tonic::async_trait]
impl ReportedWorkService for ReportingApi {
    type ListReportedWorkStream = BoxStream<'static, Result<Part, Status>>;

    async fn list_reported_work(
        &self,
        request: Request<ListReportedWorkRequest>,
    ) -> Result<Response<Self::ListReportedWorkStream>, Status> {
        self.streaming(move |it, send| it.send_month(request.get_ref(), send)).await
    }
}

impl ReportingApi {
    fn send_month(&self, request: &ListReportedWorkRequest, send: Emit<'_, Part>) -> Result<(), Status> {
        let company_id = self.known_company(&request.company_id)?;
        let period =
            Month::parse(&request.month).and_then(|it| it.bounds(&self.time_zone())).ok_or_else(|| {
                status_of(
                    RejectionKind::InvalidArgument,
                    "MALFORMED_PERIOD",
                    "month: expected YYYY-MM, before 9999-12",
                )
            })?;
        let agents = parse_ids(&request.agent_ids)?;
        let args = QueryArgs { company_id: company_id.to_string(), ..period_args(period) };
        let month = api::ReportedMonth { from_ms: period.0.0, to_ms: period.1.0, ..Default::default() };
        self.send_cells(&self.cells_of(company_id.as_str())?, &args, month, &mut |part| {
            if part.month.is_none() {
                return send(part);
            }
            send(part)?;
            let (from, to) = with_margin(period);
            self.spans_of(&agents, from, to)?.into_iter().try_for_each(|(agent_id, spans)| {
                let slices = slices_answer(&reported_agent(agent_id.clone(), &spans).slices);
                send(Part {
                    agents: vec![api::ReportedAgent { agent_id: agent_id.to_string(), slices }],
                    ..Default::default()
                })
            })
        })
    }

    /// The totals of all cells come before any contact, and each cell's must be of the same snapshot as its contacts. So a cell's
    /// answer waits after its totals while the remaining cells are read.
    fn send_cells(
        &self,
        cells: &[CellSource],
        args: &QueryArgs,
        sum: api::ReportedMonth,
        send: Emit<'_, Part>,
    ) -> Result<(), Status> {
        let Some((cell, rest)) = cells.split_first() else {
            return send(Part { month: Some(sum), ..Default::default() });
        };
        self.read(cell, &REPORTED_WORK, args, &mut |part| {
            let Some(month) = part.month else { return send(part) };
            let (total, removed) = (added(sum.total, month.total), added(sum.removed, month.removed));
            let removed_until_ms = sum.removed_until_ms.max(month.removed_until_ms);
            self.send_cells(rest, args, api::ReportedMonth { total, removed, removed_until_ms, ..sum }, send)
        })
    }
}

fn with_margin((from, to): (Timestamp, Timestamp)) -> (Timestamp, Timestamp) {
    (from - REPORTED_MARGIN, to + REPORTED_MARGIN)
}

/// A company's month as of one moment, so that its contacts add up to its totals while calls go on.
fn reported_work(cell: QueryContext<'_>, emit: Emit<'_, Part>) -> Result<(), Status> {
    let (company_id, period, now) = (cell.company_id()?, cell.period(), cell.reports.clock.now());
    // The store may have an earlier state of the contacts that are `held` in memory.
    let (here, held, past, visits) = {
        let book = cell.book.lock();
        let (past, records) = book.whole().map_err(|error| unreadable(&error))?;
        let records: Vec<&ContactRecord> =
            records.filter(|it| it.company_id.as_ref() == Some(&company_id)).collect();
        let work = &book.reporting.agents;
        let finished = work.finished();
        let reported = |it: &&ContactRecord| {
            reported_contact(it, (&work.work_of(it), finished(&it.contact_id)), period, now)
        };
        let here: Vec<_> = records.iter().filter_map(reported).collect();
        let held: BTreeSet<ContactId> = records.iter().map(|it| it.contact_id.clone()).collect();
        (here, held, past, BookVisits::of(&book, company_id.clone(), period, now)?)
    };
    emit(Part { month: Some(totals(&visits, &company_id, period)?), ..Default::default() })?;
    let (mut contacts, mut sent) = (Vec::new(), Ok(()));
    let mut add = |contact: &ReportedContact| {
        contacts.push(contact_answer(contact));
        if sent.is_ok() && contacts.len() == PART_CONTACT_COUNT {
            sent = emit(Part { contacts: std::mem::take(&mut contacts), ..Default::default() });
        }
        if sent.is_ok() { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
    };
    let _ = here.iter().try_for_each(&mut add);
    if let Some(past) = past {
        let read = past.contacts_during(&company_id, with_margin(period), |stored| {
            let record = stored.record.as_ref().filter(|it| !held.contains(&it.contact_id));
            let contact = record.and_then(|it| reported_contact(it, (&stored.work, true), period, now));
            contact.as_ref().map_or(ControlFlow::Continue(()), &mut add)
        });
        read.map_err(|error| unreadable(&error))?;
    }
    sent.and_then(|()| emit(Part { contacts, ..Default::default() }))
}

/// The totals as a report makes them: from the columns of visits, and not from the contacts.
fn totals(
    visits: &BookVisits,
    company_id: &CompanyId,
    period: (Timestamp, Timestamp),
) -> Result<api::ReportedMonth, Status> {
    let (mut figures, mut removed) = (Figures::default(), HandledTotals::default());
    visits.each(|stays| {
        Scope::COMPANY
            .count(stays)
            .filter(|it| within(period, it.wait.entered_at))
            .for_each(|it| figures.add(&it));
    })?;
    let removed_until = visits.past.as_ref().map(|past| {
        past.removed_during(company_id, with_margin(period), |stays| {
            removed.merge(&handled_totals(stays, period).0)
        })
    });
    let removed_until = removed_until.transpose().map_err(|error| unreadable(&error))?.flatten();
    let WorkTotals { handled_count, talk_ms, hold_ms, wrap_up_ms, outage_ms, .. } = figures.work;
    Ok(api::ReportedMonth {
        from_ms: period.0.0,
        to_ms: period.1.0,
        total: totals_answer(&HandledTotals { handled_count, talk_ms, hold_ms, wrap_up_ms, outage_ms }),
        removed: totals_answer(&removed),
        removed_until_ms: removed_until.map_or(0, |at| at.0),
    })
}

fn added(one: Option<api::HandledTotals>, other: Option<api::HandledTotals>) -> Option<api::HandledTotals> {
    one.into_iter().chain(other).reduce(|one, other| api::HandledTotals {
        handled_count: one.handled_count + other.handled_count,
        talk_ms: one.talk_ms + other.talk_ms,
        hold_ms: one.hold_ms + other.hold_ms,
        wrap_up_ms: one.wrap_up_ms + other.wrap_up_ms,
        outage_ms: one.outage_ms + other.outage_ms,
    })
}

fn contact_answer(it: &ReportedContact) -> api::ReportedContact {
    let queues = it
        .queues
        .iter()
        .map(|(queue_id, ms)| api::QueueHandleTime { queue_id: queue_id.to_string(), handle_ms: ms.0 });
    let work = it.work.iter().map(|it| api::ReportedWork {
        offer_id: it.offer_id.to_string(),
        queue_id: it.queue_id.to_string(),
        accepted_at_ms: it.accepted_at.0,
        joined_at_ms: it.joined_at.map_or(0, |at| at.0),
        handling: it.handling,
        finished: it.finished,
        wrap_up_code: it.wrap_up_code.clone(),
        slices: slices_answer(&it.slices),
    });
    let caller_times = it.caller_times.iter().map(|it| api::ReportedCallerTime {
        activity: it.activity.as_str().to_owned(),
        queue_id: it.queue_id.to_string(),
        language: it.language.clone(),
        passed_on: it.passed_on,
        slices: slices_answer(&it.slices),
    });
    api::ReportedContact {
        contact_id: it.contact_id.to_string(),
        arrived_at_ms: it.arrived_at.0,
        channel: it.channel.as_str().to_owned(),
        wrap_up_code: it.wrap_up_code.clone(),
        ended_at_ms: it.ended_at.map_or(0, |at| at.0),
        counted: totals_answer(&it.counted),
        elsewhere: totals_answer(&it.elsewhere),
        queues: queues.collect(),
        work: work.collect(),
        caller_times: caller_times.collect(),
    }
}

/// `None` for totals of zero.
fn totals_answer(it: &HandledTotals) -> Option<api::HandledTotals> {
    (*it != HandledTotals::default()).then_some(api::HandledTotals {
        handled_count: it.handled_count,
        talk_ms: it.talk_ms.0,
        hold_ms: it.hold_ms.0,
        wrap_up_ms: it.wrap_up_ms.0,
        outage_ms: it.outage_ms.0,
    })
}

fn slices_answer(slices: &[WorkSlice]) -> Vec<api::ReportedSlice> {
    let slice = |it: &WorkSlice| api::ReportedSlice {
        from_ms: it.from.0,
        to_ms: it.to.0,
        activity: it.activity.as_str().to_owned(),
    };
    slices.iter().map(slice).collect()
}
