//! Reads from reporting what it has counted in a month. The contacts come as a stream, and are not kept.

use std::str::FromStr;

use tokio::runtime::Handle;
use tonic::{Status, Streaming};
use trunkline_model::facts::Activity;
use trunkline_model::vocabulary::{Channel, IdError, Millis, Timestamp};
use trunkline_reporting_api::v1::reported_work_service_client::ReportedWorkServiceClient;
use trunkline_reporting_api::v1::{self as api, ListReportedWorkRequest, ListReportedWorkResponse};
use trunkline_runtime::deadline;
use trunkline_runtime::grpc::{DEADLINE_DEFAULT, REQUEST_TIME_MAX};
use trunkline_runtime_host::owner_client::OwnerClient;
use trunkline_work::{
    HandledTotals, ReportedAgent, ReportedCallerTime, ReportedContact, ReportedMonth, ReportedWork,
    WorkActivity, WorkSlice,
};

/// The contacts of a month. Iterating blocks, and ends early on an error, which [`ReportedContacts::finish`] returns.
pub(super) struct ReportedContacts {
    parts: Streaming<ListReportedWorkResponse>,
    part: std::vec::IntoIter<api::ReportedContact>,
    failure: Option<Status>,
    runtime: Handle,
}

/// Reads up to the first contacts.
pub(super) async fn open(
    reporting: &OwnerClient,
    request: ListReportedWorkRequest,
) -> Result<(ReportedMonth, ReportedContacts), Status> {
    let mut client = ReportedWorkServiceClient::new(reporting.channel(DEADLINE_DEFAULT));
    let mut parts = client.list_reported_work(request).await?.into_inner();
    let head = next_part(&mut parts).await?.and_then(|it| it.month).ok_or_else(|| malformed("month"))?;
    let mut month = ReportedMonth {
        period: (Timestamp(head.from_ms), Timestamp(head.to_ms)),
        total: totals(head.total),
        removed: totals(head.removed),
        removed_until: time(head.removed_until_ms),
        agents: Vec::new(),
    };
    let mut contacts = Vec::new();
    while contacts.is_empty()
        && let Some(part) = next_part(&mut parts).await?
    {
        for it in part.agents {
            month.agents.push(ReportedAgent { agent_id: id(&it.agent_id)?, slices: slices(&it.slices)? });
        }
        contacts = part.contacts;
    }
    Ok((
        month,
        ReportedContacts { parts, part: contacts.into_iter(), failure: None, runtime: Handle::current() },
    ))
}

impl ReportedContacts {
    pub(super) fn finish(self) -> Result<(), Status> {
        self.failure.map_or(Ok(()), Err)
    }

    fn read(&mut self) -> Result<Option<ReportedContact>, Status> {
        loop {
            if let Some(it) = self.part.next() {
                return contact(it).map(Some);
            }
            let Some(part) = self.runtime.block_on(next_part(&mut self.parts))? else { return Ok(None) };
            self.part = part.contacts.into_iter();
        }
    }
}

impl Iterator for ReportedContacts {
    type Item = ReportedContact;

    fn next(&mut self) -> Option<ReportedContact> {
        self.read().unwrap_or_else(|status| {
            self.failure = Some(status);
            None
        })
    }
}

async fn next_part(
    parts: &mut Streaming<ListReportedWorkResponse>,
) -> Result<Option<ListReportedWorkResponse>, Status> {
    let part = deadline::timeout(REQUEST_TIME_MAX, parts.message()).await;
    part.unwrap_or_else(|_| Err(Status::deadline_exceeded("reporting did not answer in time")))
}

fn contact(it: api::ReportedContact) -> Result<ReportedContact, Status> {
    let queue = |it: &api::QueueHandleTime| Ok((id(&it.queue_id)?, Millis(it.handle_ms)));
    let work = |it: api::ReportedWork| {
        Ok(ReportedWork {
            offer_id: id(&it.offer_id)?,
            queue_id: id(&it.queue_id)?,
            accepted_at: Timestamp(it.accepted_at_ms),
            joined_at: time(it.joined_at_ms),
            handling: it.handling,
            finished: it.finished,
            slices: slices(&it.slices)?,
            wrap_up_code: it.wrap_up_code,
        })
    };
    let caller_time = |it: api::ReportedCallerTime| {
        let activity = Activity::ALL.into_iter().find(|activity| activity.as_str() == it.activity);
        Ok(ReportedCallerTime {
            activity: activity.ok_or_else(|| malformed("activity"))?,
            queue_id: id(&it.queue_id)?,
            passed_on: it.passed_on,
            slices: slices(&it.slices)?,
            language: it.language,
        })
    };
    let channel = Channel::ALL.into_iter().find(|channel| channel.as_str() == it.channel);
    Ok(ReportedContact {
        contact_id: id(&it.contact_id)?,
        arrived_at: Timestamp(it.arrived_at_ms),
        channel: channel.ok_or_else(|| malformed("channel"))?,
        wrap_up_code: it.wrap_up_code,
        ended_at: time(it.ended_at_ms),
        counted: totals(it.counted),
        elsewhere: totals(it.elsewhere),
        queues: it.queues.iter().map(queue).collect::<Result<_, Status>>()?,
        work: it.work.into_iter().map(work).collect::<Result<_, Status>>()?,
        caller_times: it.caller_times.into_iter().map(caller_time).collect::<Result<_, Status>>()?,
    })
}

fn slices(slices: &[api::ReportedSlice]) -> Result<Vec<WorkSlice>, Status> {
    let slice = |it: &api::ReportedSlice| {
        let activity = WorkActivity::ALL.into_iter().find(|activity| activity.as_str() == it.activity);
        Ok(WorkSlice::new(
            activity.ok_or_else(|| malformed("activity"))?,
            Timestamp(it.from_ms),
            Timestamp(it.to_ms),
        ))
    };
    slices.iter().map(slice).collect()
}

fn totals(it: Option<api::HandledTotals>) -> HandledTotals {
    let it = it.unwrap_or_default();
    HandledTotals {
        handled_count: it.handled_count,
        talk_ms: Millis(it.talk_ms),
        hold_ms: Millis(it.hold_ms),
        wrap_up_ms: Millis(it.wrap_up_ms),
        outage_ms: Millis(it.outage_ms),
    }
}

fn time(ms: i64) -> Option<Timestamp> {
    (ms != 0).then_some(Timestamp(ms))
}

fn id<T: FromStr<Err = IdError>>(text: &str) -> Result<T, Status> {
    text.parse().map_err(|_| malformed("id"))
}

fn malformed(what: &str) -> Status {
    Status::internal(format!("reporting's answer has no valid {what}"))
}
