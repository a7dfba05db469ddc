//! Reads rosters and requests from the rows. A query reads only the weeks and spans that it asks about.

use std::cell::OnceCell;

use jiff::civil::Date;
use trunkline_model::facts::workforce::{PatternDay, Shift};
use trunkline_model::kernel::Saved;
use trunkline_model::kernel::rows::{Order, Rows, below, between, end_of, read};
use trunkline_model::vocabulary::{AbsenceId, AgentId, LeaveTypeId, Millis, StaffGroupId, SwapId, Timestamp};

use super::records::{
    Absence, Allowance, Excuse, Leave, LeaveApproval, PatternVersion, SHIFT_LENGTH_MAX, ShiftVersion, Swap,
    WeekRoster,
};

/// A key that sorts by time. No roster lies before 1970.
pub(super) fn timed(prefix: &str, at: Timestamp) -> String {
    format!("{prefix}/{:019}", at.0.max(0))
}

/// All rosters, and the requests that change them, for one query or command.
pub struct Rosters<'a> {
    rows: &'a dyn Rows,
    weeks: RowCache<WeekRoster>,
    patterns: RowCache<Vec<PatternVersion>>,
    publications: RowCache<Option<Timestamp>>,
    versions: RowCache<Vec<Vec<ShiftVersion>>>,
    leave: RowCache<Vec<Leave>>,
}

impl<'a> Rosters<'a> {
    pub fn new(rows: &'a dyn Rows) -> Self {
        Self {
            rows,
            weeks: RowCache::default(),
            patterns: RowCache::default(),
            publications: RowCache::default(),
            versions: RowCache::default(),
            leave: RowCache::default(),
        }
    }

    /// The roster of the week that begins on `monday`, written as `2027-03-22`. It is empty until a planner drafts it.
    pub fn week(&self, staff_group_id: &StaffGroupId, monday: &str) -> &WeekRoster {
        let key = format!("week/{staff_group_id}/{monday}");
        self.weeks.get(&key, || read(self.rows, &key).unwrap_or_default())
    }

    /// When a planner first published a week. An accepted offer puts a shift into a week without that.
    pub(super) fn first_published_at(
        &self,
        staff_group_id: &StaffGroupId,
        monday: Date,
    ) -> Option<Timestamp> {
        let key = format!("published/{staff_group_id}/{monday}");
        *self.publications.get(&key, || read(self.rows, &key))
    }

    /// A staff group's shifts that overlap a span. With `draft`, a week's draft stands for its published roster.
    pub fn shifts_of_group(
        &self,
        staff_group_id: &StaffGroupId,
        from: Timestamp,
        to: Timestamp,
        draft: bool,
    ) -> Vec<&Shift> {
        // Mondays sort as text. The margins cover every time zone and a shift that runs into the next week.
        let day = |at: Timestamp| format!("monday/{staff_group_id}/{:.10}", at.to_string());
        let (first, last) = (day(from - Millis::from_secs(9 * 86_400)), day(to + Millis::from_secs(86_400)));
        let mondays: Vec<String> = between(self.rows, &first, &end_of(&last), Order::Ascending, usize::MAX);
        let shifts = mondays.iter().flat_map(|monday| self.week(staff_group_id, monday).shifts(draft));
        shifts.filter(|it| it.from < to && from < it.to).collect()
    }

    /// The versions of an agent's shifts that overlap a span, by start: those that are published, or were when they began.
    pub fn versions<'s>(
        &'s self,
        agent_id: &AgentId,
        from: Timestamp,
        to: Timestamp,
    ) -> impl Iterator<Item = &'s ShiftVersion> + use<'s> {
        let [first, end] = [from - SHIFT_LENGTH_MAX, to].map(|at| timed(&format!("version/{agent_id}"), at));
        let load = || between(self.rows, &first, &end, Order::Ascending, usize::MAX);
        self.versions
            .get(&format!("{first}{end}"), load)
            .iter()
            .flatten()
            .filter(move |it| from < it.shift.to)
    }

    /// An agent's published shifts that overlap a span, by start.
    pub fn shifts_of<'s>(
        &'s self,
        agent_id: &AgentId,
        from: Timestamp,
        to: Timestamp,
    ) -> impl Iterator<Item = &'s ShiftVersion> + use<'s> {
        self.versions(agent_id, from, to).filter(|it| it.until.is_none())
    }

    /// The agents who ever had a published shift.
    pub fn agents(&self) -> Vec<AgentId> {
        below(self.rows, "agent/", Order::Ascending, usize::MAX)
    }

    pub fn absence(&self, absence_id: &AbsenceId) -> Option<Absence> {
        read(self.rows, &format!("absence/{absence_id}"))
    }

    /// The published shifts that an absence concerns.
    pub fn shifts_in<'s>(&'s self, absence: &Absence) -> impl Iterator<Item = &'s ShiftVersion> + use<'s> {
        let absence = absence.clone();
        self.shifts_of(&absence.agent_id, absence.from, absence.to)
            .filter(move |it| absence.concerns(&it.shift))
    }

    /// An agent's leave of any status that ends after `at`, by id.
    pub fn leave_after(&self, agent_id: &AgentId, at: Timestamp) -> &[Leave] {
        let index = format!("absence-end/{agent_id}");
        let with_approval = |(absence_id, absence)| {
            let approval: Option<LeaveApproval> = read(self.rows, &format!("absence-approval/{absence_id}"));
            Leave { absence_id, absence, approval }
        };
        let load =
            || self.ending_after(&index, at, |id| self.absence(id)).into_iter().map(with_approval).collect();
        self.leave.get(&timed(&index, at), load).as_slice()
    }

    /// In the order in which they were set.
    pub(super) fn allowances(&self, agent_id: &AgentId, leave_type_id: &LeaveTypeId) -> Vec<Allowance> {
        read(self.rows, &format!("allowances/{agent_id}/{leave_type_id}")).unwrap_or_default()
    }

    pub fn swap(&self, swap_id: &SwapId) -> Option<Swap> {
        read(self.rows, &format!("swap/{swap_id}"))
    }

    /// The swaps and offers whose shift ends after `at`, by id.
    pub fn swaps_after(&self, at: Timestamp) -> Vec<(SwapId, Swap)> {
        self.ending_after("swap-end", at, |id| self.swap(id))
    }

    /// An agent's work patterns, in the order in which they were set.
    pub(super) fn patterns(&self, agent_id: &AgentId) -> &[PatternVersion] {
        let key = format!("patterns/{agent_id}");
        self.patterns.get(&key, || read(self.rows, &key).unwrap_or_default()).as_slice()
    }

    /// From Monday to Sunday, or none.
    pub fn preferences(&self, agent_id: &AgentId) -> Vec<PatternDay> {
        read(self.rows, &format!("preferences/{agent_id}")).unwrap_or_default()
    }

    pub fn excuses(&self, agent_id: &AgentId) -> Vec<Excuse> {
        read(self.rows, &format!("excuses/{agent_id}")).unwrap_or_default()
    }

    pub fn feed(&self, agent_id: &AgentId) -> Option<String> {
        read(self.rows, &format!("feed/{agent_id}"))
    }

    pub fn agent_of_feed(&self, token_digest: &str) -> Option<AgentId> {
        read(self.rows, &format!("feed-agent/{token_digest}"))
    }

    fn ending_after<I: Saved + Ord, T>(
        &self,
        index: &str,
        at: Timestamp,
        find: impl Fn(&I) -> Option<T>,
    ) -> Vec<(I, T)> {
        let (first, end) = (end_of(&timed(index, at)), end_of(&format!("{index}/")));
        let mut ids: Vec<I> = between(self.rows, &first, &end, Order::Ascending, usize::MAX);
        ids.sort();
        ids.into_iter().filter_map(|id| find(&id).map(|it| (id, it))).collect()
    }
}

/// Decoded rows by key, in a trie of the keys' hashes. An entry never moves, so a query keeps references while it reads more.
#[derive(Default)]
pub(super) struct RowCache<T>(OnceCell<Box<CachedRow<T>>>);

struct CachedRow<T> {
    key: String,
    value: OnceCell<T>,
    next: [RowCache<T>; 2],
}

impl<T: Default> RowCache<T> {
    pub fn get(&self, key: &str, load: impl FnOnce() -> T) -> &T {
        let mut hash = key
            .bytes()
            .fold(0_u64, |hash, byte| (hash ^ u64::from(byte)).wrapping_mul(0x9e37_79b9_7f4a_7c15));
        let new =
            || Box::new(CachedRow { key: key.to_owned(), value: OnceCell::new(), next: Default::default() });
        let mut entry = self.0.get_or_init(new);
        while entry.key != key {
            hash = hash.rotate_left(1);
            entry = entry.next[usize::from(hash & 1 == 1)].0.get_or_init(new);
        }
        entry.value.get_or_init(load)
    }
}
