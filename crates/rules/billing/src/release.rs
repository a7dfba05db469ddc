//! Releases suspended work, once the operator knows what it was.
//!
//! Contradictory facts give no duration. The operator then states the work's start and end, and it is priced as if the facts had
//! given them. Its item keeps its usual id, so nothing is charged twice. Work for a company without a contract needs no release:
//! the first contract that covers its time prices it. Both kinds can be made free instead.

use crate::rating::rate;
use crate::terms::Terms;
use crate::work::Work;
use trunkline_model::facts::{Activity, BillingFact, UsageUnit, WorkSpan};
use trunkline_model::vocabulary::{CompanyId, Millis, Timestamp};

/// The longest reason, in characters.
const REASON_LEN_MAX: usize = 2_000;
/// The limit on released work's duration, and on how long before its last fact it may start.
const BEFORE_MAX: Millis = Millis::from_secs(31 * 86_400);

/// What the operator decides about a suspended piece of work.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Release {
    /// The work's start and end (exclusive); `None` makes it free.
    pub worked: Option<(Timestamp, Timestamp)>,
    pub reason: String,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ReleaseRejection {
    #[error("no suspended work of the company has this item")]
    Unknown,
    /// The work has a duration and only lacks a contract.
    #[error(
        "the work waits for a contract: the first one that counts from then prices it. It can be made free"
    )]
    AwaitsContract,
    #[error("no price of the contract is for this work; it can be made free")]
    NoPrice,
    /// The end is not after the start, is in the future, or the duration is too long.
    #[error("the work must end after it began, within 31 days, and before now")]
    Times,
    /// The stated start does not fit the time of the work's last fact.
    #[error("the work ended at {ended_at}: it cannot have begun at {began_at}")]
    Elsewhen {
        began_at: Timestamp,
        /// When its last fact happened.
        ended_at: Timestamp,
    },
    #[error("reason needs 1 to {REASON_LEN_MAX} characters")]
    Reason,
}

/// Releases a piece of work that is suspended for `company_id`. The facts belong together.
///
/// # Errors
/// When the decision does not fit the work.
pub fn release(
    terms: &Terms,
    work: &Work,
    company_id: &CompanyId,
    release: &Release,
    now: Timestamp,
) -> Result<Vec<BillingFact>, ReleaseRejection> {
    let reason = release.reason.trim();
    if reason.is_empty() || reason.chars().count() > REASON_LEN_MAX {
        return Err(ReleaseRejection::Reason);
    }
    let released = |charged, measured_ms, occurred_at| BillingFact::WorkReleased {
        item_id: work.item_id.clone(),
        company_id: company_id.clone(),
        charged,
        measured_ms,
        occurred_at,
        reason: reason.to_owned(),
        causes: work.causes.clone(),
    };
    let Some((from, to)) = release.worked else {
        return Ok(vec![released(false, work.measured.unwrap_or_default(), work.ended_at)]);
    };
    if work.measured.is_ok() {
        return Err(ReleaseRejection::AwaitsContract);
    }
    if to <= from || now < to || to.since(from) > BEFORE_MAX {
        return Err(ReleaseRejection::Times);
    }
    if work.ended_at < from || from + BEFORE_MAX < work.ended_at {
        return Err(ReleaseRejection::Elsewhen { began_at: from, ended_at: work.ended_at });
    }
    let rated = rate(terms, &stated(work, from, to));
    if rated.is_empty() {
        return Err(ReleaseRejection::NoPrice);
    }
    Ok(std::iter::once(released(true, to.since(from), to)).chain(rated).collect())
}

/// The work with the times that the operator stated.
fn stated(work: &Work, from: Timestamp, to: Timestamp) -> Work {
    let activity = if work.unit == Some(UsageUnit::SignedInTime) { Activity::Idle } else { Activity::Talk };
    Work {
        measured: Ok(to.since(from)),
        spans: vec![(from, to)],
        activities: vec![WorkSpan::new(activity, from, to)],
        began_at: from,
        ended_at: to,
        connected_at: None,
        ..work.clone()
    }
}
