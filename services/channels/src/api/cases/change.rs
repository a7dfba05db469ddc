//! Turns a request to change a case into its stored content and the change that the rules decide about.

use tonic::Status;
use trunkline_channels_api::v1 as api;
use trunkline_channels_rules::{CaseChange, CaseRecord, FieldChange, ThreadRecord, due_at, reply, tags};
use trunkline_model::facts::CaseStatus;
use trunkline_model::vocabulary::{Millis, Timestamp};
use trunkline_proto::convert::case_status;

use crate::api::{id, invalid, views};
use crate::case_texts::{CaseTexts, composed};
use crate::port::{Port, refused};

/// Checks the request and stores the case's new content. `latest` is the thread's case; the ids of the request are not read.
pub(in crate::api) async fn prepare(
    port: &Port,
    thread: &ThreadRecord,
    latest: Option<CaseRecord>,
    it: api::ChangeCaseRequest,
) -> Result<CaseChange, Status> {
    reply::check_length(it.title.as_deref().unwrap_or_default(), CaseTexts::TITLE_LEN_MAX)
        .map_err(refused)?;
    reply::check_length(it.public_text.as_deref().unwrap_or_default(), 2_000).map_err(refused)?;
    let now = port.platform().clock.now();
    let due_at = match (it.due_in_ms, it.due_at_ms) {
        (0, due_at_ms) => instant("due_at_ms", due_at_ms, now)?,
        (due_in_ms, None) => FieldChange::Set(after_working_time(port, thread, due_in_ms)?),
        _ => return Err(invalid("OUT_OF_BOUNDS", "expected due_in_ms or due_at_ms, and not both")),
    };
    let snoozed_until = instant("snoozed_until_ms", it.snoozed_until_ms, now)?;
    let owner_id = match it.owner_agent_id.as_deref() {
        None => FieldChange::Keep,
        Some("") => FieldChange::Remove,
        Some(agent_id) => FieldChange::Set(id(agent_id)?),
    };
    let current = latest.filter(|case| case.status != CaseStatus::Closed);
    let before = match &current {
        Some(case) => views::case(port, case).await?,
        None => api::Case { title: views::customer(port, thread).await?.1, ..api::Case::default() },
    };
    let [added, removed] =
        [&it.add_tags, &it.remove_tags].map(|typed| Vec::from_iter(typed.iter().map(|it| composed(it))));
    let tags = tags::changed(&before.tags, &added, &removed).map_err(refused)?;
    let texts = CaseTexts {
        title: it.title.unwrap_or(before.title),
        public_text: it.public_text.unwrap_or(before.public_text),
        status_token: before.status_token,
        tags,
    };
    let content = Box::pin(port.store_case(thread, texts)).await?;
    let (based_on, status) = (current.map(|case| case.content_id), case_status(it.status));
    Ok(CaseChange { based_on, content, status, due_at, owner_id, snoozed_until })
}

/// A time that has just passed is valid, because a request may be slow.
fn instant(field: &str, at_ms: Option<i64>, now: Timestamp) -> Result<FieldChange<Timestamp>, Status> {
    match at_ms {
        None => Ok(FieldChange::Keep),
        Some(0) => Ok(FieldChange::Remove),
        Some(at_ms)
            if (now - CaseChange::AHEAD_MAX..=now + CaseChange::AHEAD_MAX).contains(&Timestamp(at_ms)) =>
        {
            Ok(FieldChange::Set(Timestamp(at_ms)))
        }
        Some(_) => Err(out_of_bounds(field)),
    }
}

fn after_working_time(port: &Port, thread: &ThreadRecord, due_in_ms: i64) -> Result<Timestamp, Status> {
    let inbox = port.inbox(&thread.inbox_id)?;
    let (calendar, now) = port.context().with_directory(|directory, now| {
        let calendar =
            inbox.calendar_id.as_ref().and_then(|it| directory.calendar_for(&inbox.company_id, it, now));
        (calendar.cloned(), now)
    });
    let due = (due_in_ms > 0).then(|| due_at(calendar.as_ref(), now, Millis(due_in_ms))).flatten();
    due.ok_or_else(|| out_of_bounds("due_in_ms"))
}

fn out_of_bounds(field: &str) -> Status {
    invalid("OUT_OF_BOUNDS", format!("{field}: expected a time that ends within 120 days"))
}
