//! When an agent may work, must work and would like to: work patterns and preferences (docs/adr/0114-work-patterns.md).

use std::collections::BTreeSet;

use jiff::ToSpan as _;
use jiff::civil::Date;
use trunkline_model::facts::calendar::parse_date;
use trunkline_model::facts::workforce::{
    PatternDay, PatternDayKind, RequestStatus, Shift, WorkPattern, WorkforceFact,
};
use trunkline_model::facts::{Agent, WorkRules};
use trunkline_model::vocabulary::{AgentId, Millis, Timestamp};

use super::check::spread_problem;
use super::week::{hours, instant, local, plausible};
use super::{Planner, Rejection, Week, breaks};

/// Thirteen weeks.
const CYCLE_DAY_COUNT_MAX: usize = 91;
/// The agents of one request, whose facts are one record of the log.
const AGENT_COUNT_MAX: usize = 200;
/// The earlier weeks in which nights and weekends are counted.
const HISTORY_WEEK_COUNT: i32 = 12;

/// The days of a pattern or of preferences in one week.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct WeekPattern {
    pub days: [PatternDay; 7],
    /// The times of windows and fixed shifts. They go by the clock, as those of templates do.
    pub spans: [(Timestamp, Timestamp); 7],
}

impl WeekPattern {
    fn new(week: &Week, days: [PatternDay; 7]) -> Self {
        let times = |day: usize| match days[day].kind {
            PatternDayKind::Any | PatternDayKind::Off => Default::default(),
            PatternDayKind::Window | PatternDayKind::Fixed => span(week, day as i32, days[day]),
        };
        Self { days, spans: std::array::from_fn(times) }
    }

    pub fn admits(&self, day: usize, shift: &Shift) -> bool {
        match self.days[day].kind {
            PatternDayKind::Any => true,
            PatternDayKind::Off => false,
            PatternDayKind::Window | PatternDayKind::Fixed => {
                self.spans[day].0 <= shift.from && shift.to <= self.spans[day].1
            }
        }
    }

    /// The times of a day's fixed shift.
    pub fn fixed(&self, day: usize) -> Option<(Timestamp, Timestamp)> {
        (self.days[day].kind == PatternDayKind::Fixed).then_some(self.spans[day])
    }

    /// The days, unless all allow any shift.
    fn listed(&self) -> Vec<PatternDay> {
        if self.days == [PatternDay::default(); 7] { Vec::new() } else { self.days.to_vec() }
    }
}

/// The times of a window or a fixed shift on a day of a week or of its margins.
pub(super) fn span(week: &Week, day: i32, times: PatternDay) -> (Timestamp, Timestamp) {
    let end_day = day + i32::from(times.end_minute <= times.start_minute);
    (week.reaching(day, times.start_minute), week.reaching(end_day, times.end_minute))
}

/// The length of a window or a fixed shift on a day without a clock change.
pub(super) fn length(day: PatternDay) -> Millis {
    Millis::from_secs(60 * i64::from((day.end_minute + 1_439 - day.start_minute) % 1_440 + 1))
}

/// A fixed shift's length without the breaks that it needs.
pub(super) fn fixed_work(day: PatternDay, rules: &WorkRules) -> Option<Millis> {
    (day.kind == PatternDayKind::Fixed)
        .then(|| length(day) - breaks::needed(rules, length(day)).into_iter().sum())
}

/// Why a cycle's fixed shifts can never be worked. Rules about whole weeks depend on the roster, and are checked with it.
fn fixed_problem(days: &[PatternDay], rules: &WorkRules) -> Option<(usize, String)> {
    let problem = |(number, (day, next)): (usize, (&PatternDay, &PatternDay))| {
        let work = fixed_work(*day, rules)?;
        let apart =
            Millis::from_secs(60 * (1_440 + i64::from(next.start_minute) - i64::from(day.start_minute)));
        let rest = (next.kind == PatternDayKind::Fixed)
            .then(|| apart - length(*day))
            .filter(|it| *it < rules.rest_ms_min);
        let detail = match rest {
            _ if rules.day_ms_max > Millis::ZERO && work > rules.day_ms_max => {
                format!("{} of work, more than {}", hours(work), hours(rules.day_ms_max))
            }
            Some(rest) if rest < Millis::ZERO => "two shifts overlap or start on one day".to_owned(),
            Some(rest) => format!("{} of rest, less than {}", hours(rest), hours(rules.rest_ms_min)),
            None => spread_problem(rules, length(*day))?,
        };
        Some((number, detail))
    };
    (1..).zip(days.iter().zip(days.iter().cycle().skip(1))).find_map(problem)
}

/// How many of an agent's shifts were at night or at a weekend.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct ShiftCounts {
    pub all: u32,
    pub night: u32,
    pub weekend: u32,
}

/// How a week suits an agent.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AgentFit {
    /// Seven days, or none.
    pub pattern: Vec<PatternDay>,
    /// Likewise.
    pub preferences: Vec<PatternDay>,
    pub missed_fixed: Vec<Date>,
    pub missed_preferences: Vec<Date>,
    /// In this week and the twelve before it.
    pub counts: ShiftCounts,
}

impl Planner<'_> {
    /// Gives agents a pattern. Each is `stagger_day_count` days further in the cycle than the one before.
    ///
    /// # Errors
    /// When an agent is unknown or named twice, the date or a day is malformed, or a fixed shift can never be worked.
    pub fn set_patterns(
        &self,
        agent_ids: &[AgentId],
        first_date: &str,
        days: &[PatternDay],
        stagger_day_count: u32,
        author: &str,
    ) -> Result<Vec<WorkforceFact>, Rejection> {
        let malformed = |why: &str| Err(Rejection::Malformed(why.to_owned()));
        let first = parse_date(first_date)
            .map_err(|error| Rejection::Malformed(error.to_string()))
            .and_then(plausible)?;
        if !(1..=AGENT_COUNT_MAX).contains(&agent_ids.len())
            || BTreeSet::from_iter(agent_ids).len() < agent_ids.len()
        {
            return malformed("a pattern is set for 1 to 200 agents, each named once");
        }
        if days.len() > CYCLE_DAY_COUNT_MAX {
            return malformed("a pattern has at most 91 days");
        }
        // The past keeps its pattern, since the hours of leave follow from it.
        let (days, since) = (checked(days)?, first.max(self.today()));
        let set = |(nth, agent_id): (usize, &AgentId)| {
            let at = self.now.max(instant(&self.zone, since, 0));
            if let Some((number, why)) =
                fixed_problem(&days, &self.rules_at(Some(self.known(agent_id, at)?), at))
            {
                return Err(Rejection::Malformed(format!(
                    "day {number} breaks the work rules of {agent_id}: {why}"
                )));
            }
            let mut days = days.clone();
            let step = (nth * stagger_day_count as usize).checked_rem(days.len()).unwrap_or(0);
            days.rotate_left(step);
            let pattern = WorkPattern { first_date: first.to_string(), since_date: since.to_string(), days };
            Ok(WorkforceFact::WorkPatternSet {
                agent_id: agent_id.clone(),
                pattern,
                author: author.to_owned(),
            })
        };
        agent_ids.iter().enumerate().map(set).collect()
    }

    /// # Errors
    /// When the agent is unknown, or the days are no week of free days and windows.
    pub fn set_preferences(
        &self,
        agent_id: &AgentId,
        days: &[PatternDay],
        author: &str,
    ) -> Result<WorkforceFact, Rejection> {
        self.known(agent_id, self.now)?;
        if ![0, 7].contains(&days.len()) || days.iter().any(|it| it.kind == PatternDayKind::Fixed) {
            return Err(Rejection::Malformed(
                "preferences are seven days without fixed shifts, or none".to_owned(),
            ));
        }
        let mut days = checked(days)?;
        if days.iter().all(|it| it.kind == PatternDayKind::Any) {
            days.clear();
        }
        Ok(WorkforceFact::PreferencesSet { agent_id: agent_id.clone(), days, author: author.to_owned() })
    }

    fn known(&self, agent_id: &AgentId, at: Timestamp) -> Result<&Agent, Rejection> {
        let defined = [at, self.now].iter().find_map(|at| self.directory.agent(agent_id, *at));
        defined.ok_or_else(|| Rejection::UnknownAgent(agent_id.clone()))
    }

    /// The pattern that applies today, if it has days, and those that begin later.
    pub fn coming_patterns(&self, agent_id: &AgentId) -> Vec<WorkPattern> {
        let mut all: Vec<WorkPattern> = Vec::new();
        for version in self.rosters.patterns(agent_id) {
            all.retain(|it| it.since_date < version.pattern.since_date);
            all.push(version.pattern.clone());
        }
        let today = self.today().to_string();
        let later = all.partition_point(|it| it.since_date <= today);
        all.split_off(later - usize::from(all[..later].last().is_some_and(|it| !it.days.is_empty())))
    }

    /// With `known_at`, by the patterns that were set by then.
    pub(super) fn pattern_days(
        &self,
        agent_id: &AgentId,
        monday: Date,
        known_at: Option<Timestamp>,
    ) -> [PatternDay; 7] {
        let known =
            || self.rosters.patterns(agent_id).iter().filter(|it| known_at.is_none_or(|at| it.set_at <= at));
        let day = |date: Date| {
            let pattern = &known().rfind(|it| it.pattern.since_date <= date.to_string())?.pattern;
            let nth = (date - parse_date(&pattern.first_date).ok()?)
                .get_days()
                .checked_rem_euclid(pattern.days.len() as i32)?;
            Some(pattern.days[nth as usize])
        };
        std::array::from_fn(|nth| day(monday.saturating_add((nth as i32).days())).unwrap_or_default())
    }

    pub(super) fn pattern(&self, week: &Week, agent_id: &AgentId) -> WeekPattern {
        WeekPattern::new(week, self.pattern_days(agent_id, week.monday, None))
    }

    pub(super) fn is_outside_pattern(&self, week: &Week, agent_id: &AgentId, shift: &Shift) -> bool {
        !self.pattern(week, agent_id).admits(week.day_of(shift.from) as usize, shift)
    }

    pub(super) fn preferences(&self, week: &Week, agent_id: &AgentId) -> WeekPattern {
        WeekPattern::new(week, self.rosters.preferences(agent_id).try_into().unwrap_or_default())
    }

    /// The agents and days whose shift an approved swap has given away.
    pub(super) fn swapped_days(&self, week: &Week) -> BTreeSet<(AgentId, i32)> {
        let swaps = self.rosters.swaps_after(week.midnight(0)).into_iter().map(|it| it.1);
        let given =
            swaps.filter(|it| it.status == RequestStatus::Approved).flat_map(|it| it.terms.changes().0);
        given.filter(|it| week.contains(it.from)).map(|it| (it.agent_id, week.day_of(it.from))).collect()
    }

    /// Counts the published shifts of the earlier weeks, and `more`.
    pub(super) fn shift_counts<'s>(
        &'s self,
        week: &Week,
        agent_id: &AgentId,
        more: impl Iterator<Item = &'s Shift>,
    ) -> ShiftCounts {
        let since = instant(&self.zone, week.date(-7 * HISTORY_WEEK_COUNT), 0);
        let earlier = self.rosters.shifts_of(agent_id, since, week.midnight(0)).map(|it| &it.shift);
        earlier.filter(|it| since <= it.from).chain(more).fold(ShiftCounts::default(), |sum, it| {
            ShiftCounts {
                all: sum.all + 1,
                night: sum.night + u32::from(at_night(week, it)),
                weekend: sum.weekend
                    + u32::from(local(&week.zone, it.from).weekday().to_monday_zero_offset() >= 5),
            }
        })
    }

    /// How the draft or the published roster suits each of these agents.
    pub fn fits<'i>(
        &self,
        week: &Week,
        draft: bool,
        agent_ids: impl IntoIterator<Item = &'i AgentId>,
    ) -> Vec<AgentFit> {
        let (swapped, roster) = (self.swapped_days(week), self.roster(week));
        let planned = draft && roster.draft.is_some()
            || self.rosters.first_published_at(&week.staff_group_id, week.monday).is_some();
        let fit = |agent_id: &AgentId| {
            let (limits, preferences) = (self.limits(week, agent_id), self.preferences(week, agent_id));
            let mut shifts = self.shifts_around(week, agent_id, draft);
            shifts.retain(|it| week.contains(it.from));
            let lacking = |day: &i32| {
                limits.pattern.fixed(*day as usize).is_some_and(|(from, to)| {
                    let met = |it: &&Shift| {
                        it.from == from && it.to >= to.min(from + length(limits.pattern.days[*day as usize]))
                            || it.pinned && week.day_of(it.from) == *day
                    };
                    let freed = limits.barred[*day as usize].is_some()
                        || limits.on_leave(from)
                        || swapped.contains(&(agent_id.clone(), *day));
                    planned && self.now < from && !freed && !shifts.iter().any(met)
                })
            };
            let unwanted = shifts
                .iter()
                .map(|it| (week.day_of(it.from), it))
                .filter(|(day, it)| !preferences.admits(*day as usize, it));
            AgentFit {
                pattern: limits.pattern.listed(),
                preferences: preferences.listed(),
                missed_fixed: (0..7).filter(lacking).map(|day| week.date(day)).collect(),
                missed_preferences: unwanted.map(|(day, _)| week.date(day)).collect(),
                counts: self.shift_counts(week, agent_id, shifts.iter().copied()),
            }
        };
        agent_ids.into_iter().map(fit).collect()
    }
}

/// Whether the middle of a shift is between 22:00 and 06:00.
pub(super) fn at_night(week: &Week, shift: &Shift) -> bool {
    !(6..22).contains(&local(&week.zone, shift.from + Millis(shift.to.since(shift.from).0 / 2)).hour())
}

/// The days, without times where their kind has none.
fn checked(days: &[PatternDay]) -> Result<Vec<PatternDay>, Rejection> {
    let check = |(number, day): (usize, &PatternDay)| match day.kind {
        PatternDayKind::Any | PatternDayKind::Off => {
            Ok(PatternDay { kind: day.kind, ..PatternDay::default() })
        }
        _ if day.start_minute.max(day.end_minute) >= 1_440 => {
            Err(Rejection::Malformed(format!("day {number}: a time is from 00:00 to 23:59")))
        }
        // A request without times has two zeros, and is not meant as a shift of 24 hours.
        PatternDayKind::Fixed if day.start_minute.max(day.end_minute) == 0 => {
            Err(Rejection::Malformed(format!("day {number}: a fixed shift needs a start and an end")))
        }
        _ => Ok(*day),
    };
    (1..).zip(days).map(check).collect()
}
