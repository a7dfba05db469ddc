//! An agent's days of a leave type in a calendar year.

use jiff::civil::{Date, date};
use trunkline_model::facts::LeaveType;
use trunkline_model::facts::workforce::{RequestStatus, WorkforceFact};
use trunkline_model::vocabulary::{AbsenceId, AgentId, LeaveTypeId, Millis, Timestamp};

use super::days::{WHOLE_DAY, YearlyUse, days_text};
use crate::roster::week::instant;
use crate::roster::{Absence, Leave, Planner, Rejection, Rule, Violation};

/// All figures are hundredths of a day.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LeaveBalance {
    pub leave_type_id: LeaveTypeId,
    pub allowance: i32,
    /// A planner set the allowance for this agent.
    pub own_allowance: bool,
    /// What the previous year leaves to this one.
    pub carried: i32,
    pub approved: i32,
    pub requested: i32,
}

impl LeaveBalance {
    pub fn left(&self) -> i32 {
        self.allowance + self.carried - self.approved
    }
}

impl<'a> Planner<'a> {
    /// The first day of a year, or of this one for zero.
    ///
    /// # Errors
    /// When the year is not from 2000 to 2199.
    pub fn year(&self, number: u32) -> Result<Date, Rejection> {
        match number {
            0 => Ok(self.today().first_of_year()),
            2_000..=2_199 => Ok(date(number as i16, 1, 1)),
            _ => Err(Rejection::Malformed(format!("{number} is not in the years 2000 to 2199"))),
        }
    }

    /// One for each leave type that has an allowance in that year.
    pub fn leave_balances(&self, agent_id: &AgentId, year: i16) -> Vec<LeaveBalance> {
        let balance = |it: &LeaveType| {
            let used = |status| self.yearly_use(agent_id, &it.leave_type_id, year, &[status]);
            let balance = self.balance(agent_id, &it.leave_type_id, year, &used(RequestStatus::Approved))?;
            let requested = used(RequestStatus::Requested).get(&year).copied().unwrap_or(0);
            Some(LeaveBalance { requested, ..balance })
        };
        self.leave_types().iter().filter_map(balance).collect()
    }

    /// Gives an agent an allowance of its own, or with `None` that of the leave type.
    ///
    /// # Errors
    /// When the agent or the type is unknown, the type has no allowance in that year, or a figure is out of range.
    pub fn set_allowance(
        &self,
        (agent_id, leave_type_id): (AgentId, LeaveTypeId),
        year_number: u32,
        day_hundredths: Option<u32>,
        recurring: bool,
        author: String,
    ) -> Result<WorkforceFact, Rejection> {
        self.directory.agent(&agent_id, self.now).ok_or_else(|| Rejection::UnknownAgent(agent_id.clone()))?;
        let year = self.year(year_number)?.year();
        if self.leave_types().iter().all(|it| it.leave_type_id != leave_type_id) {
            return Err(Rejection::UnknownLeaveType(leave_type_id));
        }
        if self.type_in(&leave_type_id, year).is_none() {
            return Err(Rejection::NotPossible("this leave type has no allowance in that year"));
        }
        if day_hundredths.is_some_and(|it| it > 36_600) {
            return Err(Rejection::Malformed("an allowance has at most 366 days".to_owned()));
        }
        let (year_number, day_hundredths) = (year.unsigned_abs(), day_hundredths.map(|it| it as u16));
        Ok(WorkforceFact::LeaveAllowanceSet {
            agent_id,
            leave_type_id,
            year_number,
            day_hundredths,
            recurring,
            author,
        })
    }

    /// The first year that an open request would overdraw, beside the leave with these statuses. That can be a later one, whose
    /// leave needs the days that are carried over.
    pub(super) fn balance_violation(
        &self,
        absence_id: &AbsenceId,
        absence: &Absence,
        statuses: &[RequestStatus],
    ) -> Option<Violation> {
        let (agent_id, leave_type_id) = (&absence.agent_id, absence.leave_type_id.as_ref()?);
        let first = self.dates_of(absence).next()?;
        let before = self.yearly_use(agent_id, leave_type_id, first.year(), statuses);
        let mut after = before.clone();
        self.add_use(&mut after, absence_id, absence);
        // Whole days replace the parts of them that are taken already.
        let dates = Vec::from_iter(self.dates_of(absence).filter(|_| !absence.part_day));
        for Leave { absence_id, absence: part, .. } in self.leave_of_year(agent_id, first) {
            let alike = part.leave_type_id == absence.leave_type_id && statuses.contains(&part.status);
            if part.part_day && alike && self.dates_of(part).all(|it| dates.contains(&it)) {
                for (year, hundredths) in self.days_by_year(absence_id, part) {
                    *after.entry(*year).or_default() -= hundredths;
                }
            }
        }
        after.range(first.year()..).find_map(|(year, _)| {
            let [before, after] =
                [&before, &after].map(|it| self.balance(agent_id, leave_type_id, *year, it));
            let (left, missing) = (before?.left(), -after?.left());
            (missing > 0 && -missing < left).then(|| Violation {
                agent_id: agent_id.clone(),
                from: absence.from,
                date: first,
                rule: Rule::LeaveBalance,
                detail: format!(
                    "days of leave for {year}: {} needed, {} left",
                    days_text(left + missing),
                    days_text(left)
                ),
            })
        })
    }

    /// The use from the earliest year that carries days into `year` on.
    fn yearly_use(
        &self,
        agent_id: &AgentId,
        leave_type_id: &LeaveTypeId,
        year: i16,
        statuses: &[RequestStatus],
    ) -> YearlyUse {
        let mut used = YearlyUse::new();
        for it in self.leave_of_year(agent_id, date(self.first_year(agent_id, leave_type_id, year), 1, 1)) {
            if it.absence.leave_type_id.as_ref() == Some(leave_type_id)
                && statuses.contains(&it.absence.status)
            {
                self.add_use(&mut used, &it.absence_id, &it.absence);
            }
        }
        used
    }

    fn add_use(&self, used: &mut YearlyUse, absence_id: &AbsenceId, absence: &Absence) {
        for (year, hundredths) in self.days_by_year(absence_id, absence) {
            *used.entry(*year).or_default() += hundredths;
        }
    }

    fn balance(
        &self,
        agent_id: &AgentId,
        leave_type_id: &LeaveTypeId,
        year: i16,
        used: &YearlyUse,
    ) -> Option<LeaveBalance> {
        let allowances = self.rosters.allowances(agent_id, leave_type_id);
        let (mut balance, mut carried) = (None, 0);
        for year in self.first_year(agent_id, leave_type_id, year)..=year {
            let (defined, number) = (self.type_in(leave_type_id, year)?, year.unsigned_abs());
            let own = allowances.iter().rfind(|it| it.year == number || it.recurring && it.year < number);
            let own = own.and_then(|it| it.day_hundredths);
            let of_year = LeaveBalance {
                leave_type_id: leave_type_id.clone(),
                allowance: own.map_or(i32::from(defined.day_count?) * WHOLE_DAY, i32::from),
                own_allowance: own.is_some(),
                carried,
                approved: used.get(&year).copied().unwrap_or(0),
                requested: 0,
            };
            carried = of_year.left().clamp(0, i32::from(defined.carried_day_count_max) * WHOLE_DAY);
            balance = Some(of_year);
        }
        balance
    }

    /// The earliest of the years in a row that carry days into `year`. The agent and the type must exist at their ends.
    fn first_year(&self, agent_id: &AgentId, leave_type_id: &LeaveTypeId, year: i16) -> i16 {
        let carries = |year: &i16| {
            self.type_in(leave_type_id, *year).is_some_and(|it| it.carried_day_count_max > 0)
                && self.directory.agent(agent_id, self.year_end(*year)).is_some()
        };
        (2_000..year).rev().take_while(carries).last().unwrap_or(year)
    }

    /// The type with its allowance, as it is defined at the end of a year. So a change leaves earlier years as they were.
    fn type_in(&self, leave_type_id: &LeaveTypeId, year: i16) -> Option<&'a LeaveType> {
        self.rostering(self.year_end(year))?.leave_type(leave_type_id).filter(|it| it.day_count.is_some())
    }

    fn year_end(&self, year: i16) -> Timestamp {
        instant(&self.zone, date(year + 1, 1, 1), 0) - Millis(1)
    }
}
