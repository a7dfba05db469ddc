//! How many agents of a staff group are on leave on a day, and how many may be.

use std::collections::BTreeMap;

use jiff::ToSpan as _;
use jiff::civil::Date;
use trunkline_model::facts::workforce::RequestStatus::{Approved, Requested};
use trunkline_model::vocabulary::{AgentId, StaffGroupId, Timestamp};

use super::days::WHOLE_DAY;
use crate::roster::week::{instant, weekday};
use crate::roster::{Absence, DAY, Planner, Rule, Violation};

/// The leave of a staff group on one day, in hundredths of an agent.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LeaveDay {
    pub date: Date,
    /// In whole agents.
    pub quota: Option<u32>,
    pub approved: i32,
    pub requested: i32,
}

/// The approved and the requested share of each absent agent, by staff group and date.
pub(super) type QuotaUse = BTreeMap<(StaffGroupId, Date), BTreeMap<AgentId, [i32; 2]>>;

impl Planner<'_> {
    pub fn leave_day(&self, staff_group_id: &StaffGroupId, date: Date) -> LeaveDay {
        let (mut approved, mut requested) = (0, 0);
        for shares in self.away(staff_group_id, date).into_iter().flat_map(BTreeMap::values) {
            approved += shares[0];
            requested += shares[1].min(WHOLE_DAY - shares[0]);
        }
        LeaveDay { date, quota: self.quota(staff_group_id, date), approved, requested }
    }

    /// The days of a year, from today on, whose quota has no room for a whole day of an agent.
    pub fn full_dates(&self, agent_id: &AgentId, year: Date) -> Vec<Date> {
        let dates = year.series(1.day()).take_while(|it| it.year() == year.year());
        dates.filter(|date| self.is_full(agent_id, *date, || self.whole_day(agent_id, *date, None))).collect()
    }

    pub(super) fn quota_violation(&self, absence: &Absence) -> Option<Violation> {
        let full = |date: &Date| self.is_full(&absence.agent_id, *date, || self.quota_share(absence, *date));
        let dates: Vec<Date> = self.dates_of(absence).filter(full).collect();
        let date = *dates.first()?;
        Some(Violation {
            agent_id: absence.agent_id.clone(),
            from: instant(&self.zone, date, 0).max(absence.from),
            date,
            rule: Rule::LeaveQuota,
            detail: format!("days without room in the leave quota: {}, the first on {date}", dates.len()),
        })
    }

    /// Whether a share of a day more for an agent exceeds the quota of its staff group. A past day has none.
    fn is_full(&self, agent_id: &AgentId, date: Date, share: impl FnOnce() -> i32) -> bool {
        let group = self.group_at(agent_id, self.judged_at(date)).filter(|_| self.today() <= date);
        let Some((group, quota)) = group.and_then(|it| Some((it, self.quota(it, date)?))) else {
            return false;
        };
        let own = self.away(group, date).and_then(|it| it.get(agent_id)).map_or(0, |it| it[0]);
        let room = (i64::from(quota) * i64::from(WHOLE_DAY)
            - i64::from(self.leave_day(group, date).approved))
        .max(0);
        i64::from(WHOLE_DAY - own) > room && i64::from(share()) > room
    }

    fn quota(&self, staff_group_id: &StaffGroupId, date: Date) -> Option<u32> {
        self.rostering(self.judged_at(date))?.leave_quota(staff_group_id, date)
    }

    fn away(&self, staff_group_id: &StaffGroupId, date: Date) -> Option<&BTreeMap<AgentId, [i32; 2]>> {
        let first = date.first_of_month();
        self.leave_cache
            .quota_use
            .get(&first.to_string(), || self.quota_use(first))
            .get(&(staff_group_id.clone(), date))
    }

    fn quota_use(&self, first: Date) -> QuotaUse {
        let (month, mut used) = (self.days(first, 0..first.days_in_month().into()), QuotaUse::new());
        // A request needs an agent of today, and a removed agent takes no place.
        for agent_id in self.directory.agents(self.now).map(|it| &it.agent_id) {
            let leave = self.leave_of_year(agent_id, first).iter().map(|it| &it.absence);
            for absence in leave.filter(|it| it.from < month.end + DAY && month.start < it.to) {
                let Some(nth) = [Approved, Requested].iter().position(|it| *it == absence.status) else {
                    continue;
                };
                for date in self.dates_of(absence).filter(|it| it.first_of_month() == first) {
                    let Some(group) = self.group_at(agent_id, self.judged_at(date)) else { continue };
                    let shares =
                        used.entry((group.clone(), date)).or_default().entry(agent_id.clone()).or_default();
                    shares[nth] = (shares[nth] + self.quota_share(absence, date)).min(WHOLE_DAY);
                }
            }
        }
        used
    }

    fn quota_share(&self, absence: &Absence, date: Date) -> i32 {
        match absence.part_day {
            _ if self.leave_type(absence).is_some_and(|it| it.outside_quota) => 0,
            true => self.share_of_day(absence, date),
            false => self.whole_day(&absence.agent_id, date, Some(absence)),
        }
    }

    /// An agent is not missed on a day that is free anyway: by the published roster, or until then by its pattern.
    fn whole_day(&self, agent_id: &AgentId, date: Date, request: Option<&Absence>) -> i32 {
        let missed = match self.published_at(agent_id, weekday(date).0) {
            Some(_) => self.is_working_day(agent_id, date, request),
            None => !self.is_day_off(agent_id, date),
        };
        i32::from(missed) * WHOLE_DAY
    }

    /// The instant whose definitions apply to a date.
    fn judged_at(&self, date: Date) -> Timestamp {
        self.now.max(instant(&self.zone, date, 0))
    }
}
