//! The work behind a month's report, contact by contact, for billing's reconciliation.

use std::collections::BTreeSet;
use std::ops::ControlFlow;

use futures::StreamExt;
use futures::stream::BoxStream;
use tokio::sync::mpsc;
use tonic::{Request, Response, Status};
use trunkline_model::vocabulary::{AgentId, ContactId, Month, Timestamp};
use trunkline_reporting_api::v1::reported_work_service_server::ReportedWorkService;
use trunkline_reporting_api::v1::{self as api, ListReportedWorkRequest, ListReportedWorkResponse};
use trunkline_reporting_rules::{
    ContactRecord, Figures, REPORTED_MARGIN, Scope, handled_totals, reported_agent, reported_contact,
};
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_work::{HandledTotals, ReportedContact, WorkSlice};

use super::snapshot::Snapshot;
use super::{ReportingApi, bad_id, unreadable};
use crate::store::StoreSnapshot;

/// Contacts in one message, and messages that wait for a slow reader.
const PART_CONTACT_COUNT: usize = 500;
const PART_COUNT_MAX: usize = 8;

type Part = Result<ListReportedWorkResponse, Status>;

/// A company's month as of one moment, so that its contacts add up to its totals while calls go on.
struct MonthSnapshot {
    period: (Timestamp, Timestamp),
    now: Timestamp,
    agents: BTreeSet<AgentId>,
    report: Snapshot,
    past: Option<StoreSnapshot>,
    /// The contacts in memory. The store may have an earlier state of them.
    held: BTreeSet<ContactId>,
    here: Vec<ReportedContact>,
}

#[tonic::async_trait]
impl ReportedWorkService for ReportingApi {
    type ListReportedWorkStream = BoxStream<'static, Part>;

    async fn list_reported_work(
        &self,
        request: Request<ListReportedWorkRequest>,
    ) -> Result<Response<Self::ListReportedWorkStream>, Status> {
        let month = self.blocking(move |it| it.month_snapshot(request.get_ref())).await?.into_inner();
        let (reports, (sender, receiver)) = (self.clone(), mpsc::channel(PART_COUNT_MAX));
        let failure = sender.clone();
        let sent = tokio::task::spawn_blocking(move || month.send(&reports, &sender));
        // A stream that just ends would pass for a complete one.
        tokio::spawn(async move {
            if let Err(status) =
                sent.await.unwrap_or_else(|_| Err(Status::internal("the report could not be made")))
            {
                let _ = failure.send(Err(status)).await;
            }
        });
        let parts = futures::stream::unfold(receiver, |mut receiver| async move {
            receiver.recv().await.map(|part| (part, receiver))
        });
        Ok(Response::new(parts.boxed()))
    }
}

impl ReportingApi {
    fn month_snapshot(&self, request: &ListReportedWorkRequest) -> Result<MonthSnapshot, Status> {
        let period =
            Month::parse(&request.month).and_then(|it| it.bounds(&self.time_zone())).ok_or_else(|| {
                status_of(
                    RejectionKind::InvalidArgument,
                    "MALFORMED_PERIOD",
                    "month: expected YYYY-MM, before 9999-12",
                )
            })?;
        let agents = request.agent_ids.iter().map(|it| AgentId::parse(it).map_err(|error| bad_id(&error)));
        let agents = agents.collect::<Result<_, _>>()?;
        let (book, now) = (self.book.lock(), self.clock.now());
        let company_id = self.known_company(&book, &request.company_id)?;
        let (past, records) = book.whole().map_err(|error| unreadable(&error))?;
        let records: Vec<&ContactRecord> =
            records.filter(|it| it.company_id.as_ref() == Some(&company_id)).collect();
        let work = &book.reporting.agents;
        let finished = work.finished();
        let reported = |it: &&ContactRecord| {
            reported_contact(it, (&work.work_of(it), finished(&it.contact_id)), period, now)
        };
        let here = records.iter().filter_map(reported).collect();
        let held = records.iter().map(|it| it.contact_id.clone()).collect();
        let report = Snapshot::of(&book, company_id, period, now)?;
        Ok(MonthSnapshot { period, now, agents, report, past, held, here })
    }
}

impl MonthSnapshot {
    /// Blocks until the reader has taken everything, or has gone.
    fn send(self, reports: &ReportingApi, sender: &mpsc::Sender<Part>) -> Result<(), Status> {
        let send = |part| match sender.blocking_send(Ok(part)) {
            Ok(()) => ControlFlow::Continue(()),
            Err(_) => ControlFlow::Break(()),
        };
        let near = (self.period.0 - REPORTED_MARGIN, self.period.1 + REPORTED_MARGIN);
        let _ = send(ListReportedWorkResponse { month: Some(self.totals(near)?), ..Default::default() });
        for (agent_id, spans) in reports.spans_of(&self.agents, near.0, near.1)? {
            let slices = slices_answer(&reported_agent(agent_id.clone(), &spans).slices);
            let agents = vec![api::ReportedAgent { agent_id: agent_id.to_string(), slices }];
            let _ = send(ListReportedWorkResponse { agents, ..Default::default() });
        }
        let mut contacts = Vec::new();
        let mut add = |contact: &ReportedContact| {
            contacts.push(contact_answer(contact));
            if contacts.len() < PART_CONTACT_COUNT {
                return ControlFlow::Continue(());
            }
            send(ListReportedWorkResponse { contacts: std::mem::take(&mut contacts), ..Default::default() })
        };
        let _ = self.here.iter().try_for_each(&mut add);
        if let Some(past) = &self.past {
            let read = past.contacts_during(&self.report.company_id, near, |stored| {
                let record = stored.record.as_ref().filter(|it| !self.held.contains(&it.contact_id));
                let contact =
                    record.and_then(|it| reported_contact(it, (&stored.work, true), self.period, self.now));
                contact.as_ref().map_or(ControlFlow::Continue(()), &mut add)
            });
            read.map_err(|error| unreadable(&error))?;
        }
        let _ = send(ListReportedWorkResponse { contacts, ..Default::default() });
        Ok(())
    }

    /// The totals as a report makes them: from the columns of visits, and not from the contacts.
    fn totals(&self, near: (Timestamp, Timestamp)) -> Result<api::ReportedMonth, Status> {
        let (mut figures, mut removed) = (Figures::default(), HandledTotals::default());
        self.report.each(|stays| {
            Scope::COMPANY.count(stays).filter(|it| self.report.covers(it)).for_each(|it| figures.add(&it));
        })?;
        let removed_until = self.past.as_ref().map(|past| {
            past.removed_during(&self.report.company_id, near, |stays| {
                removed.merge(&handled_totals(stays, self.period).0)
            })
        });
        let removed_until = removed_until.transpose().map_err(|error| unreadable(&error))?.flatten();
        let work = figures.work;
        let total = HandledTotals {
            handled_count: work.handled_count,
            talk_ms: work.talk_ms,
            hold_ms: work.hold_ms,
            wrap_up_ms: work.wrap_up_ms,
            outage_ms: work.outage_ms,
        };
        Ok(api::ReportedMonth {
            from_ms: self.period.0.0,
            to_ms: self.period.1.0,
            total: totals_answer(&total),
            removed: totals_answer(&removed),
            removed_until_ms: removed_until.map_or(0, |at| at.0),
        })
    }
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
