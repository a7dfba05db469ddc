//! Leave: its requests, and what it does to shifts (docs/adr/0115-leave-and-split-shifts.md).
//!
//! `days.rs` counts the days of leave, for the balances of `balance.rs` and the quotas of `quota.rs`. `shifts.rs` changes rosters.

mod balance;
mod days;
mod quota;
mod shifts;

use trunkline_model::facts::calendar::parse_date;
use trunkline_model::facts::workforce::RequestStatus::{Approved, Declined, Requested};
use trunkline_model::facts::workforce::{RequestStatus, WorkforceFact};
use trunkline_model::facts::{LeaveType, Rostering};
use trunkline_model::vocabulary::{AbsenceId, AgentId, LeaveTypeId, Millis, Timestamp};

pub use self::balance::LeaveBalance;
use self::days::YearlyUse;
pub use self::quota::LeaveDay;
use self::quota::QuotaUse;
pub(super) use self::shifts::{cut_out, with_leave};
use super::requests::{Decision, OPEN_COUNT_MAX, TOO_MANY};
use super::rosters::RowCache;
use super::week::{DAY, instant, plausible};
use super::{Absence, Leave, Planner, Rejection, Violation};

/// Leave as it is asked for.
#[derive(Debug, Clone)]
pub struct LeaveRequest {
    pub agent_id: AgentId,
    /// The first and the last day.
    pub dates: [String; 2],
    pub leave_type_id: Option<LeaveTypeId>,
    /// The start and the end of a part of the first day, in minutes after midnight.
    pub minutes: Option<[u32; 2]>,
}

/// Whether an agent asks for leave, or a planner records it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LeaveOrigin {
    Agent,
    Planner(LeaveLimits),
}

/// Whether a planner's approval keeps the balance and the quotas.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LeaveLimits {
    Kept,
    Ignored,
}

/// What one query has counted. A list of requests counts the same leave many times.
#[derive(Default)]
pub(super) struct LeaveCache {
    /// By absence.
    days: RowCache<YearlyUse>,
    /// By month.
    quota_use: RowCache<QuotaUse>,
}

impl<'a> Planner<'a> {
    /// Asks for leave. A planner's is approved at once, and may lie in the past or on other leave.
    ///
    /// # Errors
    /// When the agent or the type is unknown, the times are malformed or overlap other leave, or the leave exceeds a limit.
    pub fn request_leave(
        &self,
        absence_id: AbsenceId,
        request: &LeaveRequest,
        origin: LeaveOrigin,
        author: &str,
    ) -> Decision {
        let agent_id = request.agent_id.clone();
        self.directory.agent(&agent_id, self.now).ok_or_else(|| Rejection::UnknownAgent(agent_id.clone()))?;
        let ((from, to), part_day) = (self.leave_span(request)?, request.minutes.is_some());
        let leave_type_id = self.chosen_type(request.leave_type_id.as_ref(), origin)?;
        let absence = Absence { agent_id, from, to, status: Requested, leave_type_id, part_day };
        let granted = match origin {
            LeaveOrigin::Agent => self.check_request(&absence_id, &absence).map(|()| Vec::new())?,
            // An absence without a type, such as sickness, has happened whatever the quota is.
            LeaveOrigin::Planner(limits) => {
                let limits = if absence.leave_type_id.is_some() { limits } else { LeaveLimits::Ignored };
                self.grant_leave(&absence_id, &absence, limits, author)?
            }
        };
        let (Absence { agent_id, leave_type_id, .. }, author) = (absence, author.to_owned());
        let requested = WorkforceFact::AbsenceRequested {
            absence_id,
            agent_id,
            from,
            to,
            leave_type_id,
            part_day,
            author,
        };
        Ok([vec![requested], granted].concat())
    }

    /// The approved leave that a planner's request only repeats. A copy would stay when that is cancelled.
    pub fn repeated(&self, request: &LeaveRequest, origin: LeaveOrigin) -> Option<&AbsenceId> {
        let (from, to) = self.leave_span(request).ok().filter(|_| origin != LeaveOrigin::Agent)?;
        let approved = Absence {
            agent_id: request.agent_id.clone(),
            from,
            to,
            status: Approved,
            leave_type_id: request.leave_type_id.clone(),
            part_day: request.minutes.is_some(),
        };
        let same = self.rosters.leave_after(&request.agent_id, from).iter().find(|it| it.absence == approved);
        same.map(|it| &it.absence_id)
    }

    /// An agent's open and approved leave that overlaps a span, earliest first.
    pub fn leave_between(&self, agent_id: &AgentId, from: Timestamp, to: Timestamp) -> Vec<&Leave> {
        let mut leave = Vec::from_iter(self.rosters.leave_after(agent_id, from));
        leave.retain(|it| it.absence.from < to && matches!(it.absence.status, Requested | Approved));
        leave.sort_by_key(|it| it.absence.from);
        leave
    }

    /// The limits that the approval of an open request would exceed.
    pub fn leave_violations(&self, absence_id: &AbsenceId, absence: &Absence) -> Vec<Violation> {
        self.balance_violation(absence_id, absence, &[Approved])
            .into_iter()
            .chain(self.quota_violation(absence))
            .collect()
    }

    pub fn leave_types(&self) -> &'a [LeaveType] {
        self.rostering(self.now).map_or(&[], |it| &it.leave_types)
    }

    pub fn leave_type(&self, absence: &Absence) -> Option<&'a LeaveType> {
        self.rostering(self.now)?.leave_type(absence.leave_type_id.as_ref()?)
    }

    pub(super) fn has_allowance(&self, absence: &Absence) -> bool {
        self.leave_type(absence).is_some_and(|it| it.day_count.is_some())
    }

    pub(super) fn grant_leave(
        &self,
        absence_id: &AbsenceId,
        absence: &Absence,
        limits: LeaveLimits,
        author: &str,
    ) -> Decision {
        if limits == LeaveLimits::Kept
            && let violations = self.leave_violations(absence_id, absence)
            && !violations.is_empty()
        {
            return Err(Rejection::LimitsExceeded(violations));
        }
        Ok([vec![decided(absence_id, Approved, author)], self.take_from_shifts(absence, author)].concat())
    }

    /// Declines a request, or cancels approved leave.
    pub(super) fn decline_leave(
        &self,
        absence_id: &AbsenceId,
        absence: &Absence,
        author: &str,
    ) -> Vec<WorkforceFact> {
        let returned = (absence.part_day && absence.status == Approved)
            .then(|| self.return_to_shifts(absence_id, absence, author));
        [vec![decided(absence_id, Declined, author)], returned.unwrap_or_default()].concat()
    }

    fn rostering(&self, at: Timestamp) -> Option<&'a Rostering> {
        self.directory.operator(at).map(|it| &it.rostering)
    }

    fn leave_span(&self, request: &LeaveRequest) -> Result<(Timestamp, Timestamp), Rejection> {
        let malformed = |why: &str| Err(Rejection::Malformed(why.to_owned()));
        let date = |field: &str, text: &str| {
            parse_date(text)
                .map_err(|error| Rejection::Malformed(format!("{field}: {error}")))
                .and_then(plausible)
        };
        let ([first_text, last_text], zone) = (&request.dates, &self.zone);
        let first = date("first_date", first_text)?;
        let Some([start, end]) = request.minutes else {
            let last = date("last_date", last_text)?;
            let (from, to) = (instant(zone, first, 0), self.days(last, 0..1).end);
            let fits = first <= last && to.since(from) <= Millis(367 * DAY.0);
            return if fits {
                Ok((from, to))
            } else {
                malformed("the last day must be from the first day to a year later")
            };
        };
        if !last_text.is_empty() && last_text != first_text {
            return malformed("leave for a part of a day has one date");
        }
        if start.max(end) >= 1_440 {
            return malformed("a time is from 00:00 to 23:59");
        }
        let last = if end < start { first.tomorrow().unwrap_or(first) } else { first };
        let (from, to) = (instant(zone, first, start as u16), instant(zone, last, end as u16));
        match (from < to, start == end) {
            (true, _) => Ok((from, to)),
            (false, true) => malformed("leave must end after its start"),
            (false, false) => malformed("the clocks go forward on that day, and skip the start of the leave"),
        }
    }

    fn chosen_type(
        &self,
        named: Option<&LeaveTypeId>,
        origin: LeaveOrigin,
    ) -> Result<Option<LeaveTypeId>, Rejection> {
        let mut types = self.leave_types().iter();
        let chosen = match named {
            Some(id) => Some(
                types
                    .find(|it| it.leave_type_id == *id)
                    .ok_or_else(|| Rejection::UnknownLeaveType(id.clone()))?,
            ),
            // Else a request without a type would pass every balance.
            None => types.find(|it| origin == LeaveOrigin::Agent && !it.planners_only),
        };
        if origin == LeaveOrigin::Agent && chosen.is_some_and(|it| it.planners_only) {
            return Err(Rejection::NotPossible("only a planner records leave of this type"));
        }
        Ok(chosen.map(|it| it.leave_type_id.clone()))
    }

    /// A request on a day whose quota is used up is taken, because other leave may be cancelled.
    fn check_request(&self, absence_id: &AbsenceId, absence: &Absence) -> Result<(), Rejection> {
        if absence.part_day && absence.to <= self.now {
            return Err(Rejection::NotPossible("these hours are over"));
        }
        if !absence.part_day && absence.from + DAY <= self.now {
            return Err(Rejection::NotPossible("leave cannot begin before today"));
        }
        if self
            .leave_between(&absence.agent_id, absence.from - DAY, absence.to)
            .iter()
            .any(|it| self.repeats(absence, &it.absence))
        {
            return Err(Rejection::NotPossible("these days overlap leave that is requested or approved"));
        }
        let coming = self.rosters.leave_after(&absence.agent_id, self.now).iter();
        if coming.filter(|it| it.absence.status == Requested).count() >= OPEN_COUNT_MAX {
            return Err(TOO_MANY);
        }
        let violation = self.balance_violation(absence_id, absence, &[Approved, Requested]);
        violation.map_or(Ok(()), |it| Err(Rejection::LimitsExceeded(vec![it])))
    }

    /// Whether a request asks for what other leave already gives. Whole days replace a part of one, and leave of a type may run
    /// across an absence without one, such as a public holiday.
    fn repeats(&self, request: &Absence, other: &Absence) -> bool {
        let overlaps = request.from < other.to && other.from < request.to;
        match (request.part_day, other.part_day) {
            (true, true) => overlaps,
            (true, false) => {
                self.dates_of(request).any(|it| (other.from..other.to).contains(&instant(&self.zone, it, 0)))
            }
            (false, true) => false,
            (false, false) => {
                overlaps
                    && !(request.leave_type_id.is_some()
                        && other.leave_type_id.is_none()
                        && other.status == Approved)
            }
        }
    }
}

fn decided(absence_id: &AbsenceId, status: RequestStatus, author: &str) -> WorkforceFact {
    WorkforceFact::AbsenceDecided { absence_id: absence_id.clone(), status, author: author.to_owned() }
}
