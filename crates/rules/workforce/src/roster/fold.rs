//! The fold of rosters, absences, swaps and excuses.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_model::facts::workforce::{ExcuseReason, RequestStatus, Shift, WorkforceFact};
use trunkline_model::vocabulary::{AbsenceId, AgentId, Millis, StaffGroupId, SwapId, Timestamp};

/// No shift is longer.
pub(super) const SHIFT_LENGTH_MAX: Millis = Millis::from_secs(24 * 3_600);

/// The roster of one staff group and week.
#[derive(Debug, Clone, Default)]
pub struct WeekRoster {
    /// The shifts that agents see.
    pub published: BTreeSet<Shift>,
    /// When the week was last published.
    pub published_at: Option<Timestamp>,
    /// The planners' working copy.
    pub draft: Option<Draft>,
}

impl WeekRoster {
    /// The draft's shifts if `draft` is set and there is one, else the published ones.
    pub fn shifts(&self, draft: bool) -> &BTreeSet<Shift> {
        self.draft.as_ref().filter(|_| draft).map_or(&self.published, |it| &it.shifts)
    }

    /// One agent's part of [`WeekRoster::shifts`], by start.
    pub fn shifts_of<'a>(
        &'a self,
        agent_id: &AgentId,
        draft: bool,
    ) -> impl Iterator<Item = &'a Shift> + use<'a> {
        let edge = |ms| Shift {
            agent_id: agent_id.clone(),
            from: Timestamp(ms),
            to: Timestamp(ms),
            activities: Vec::new(),
            pinned: false,
        };
        self.shifts(draft).range(edge(i64::MIN)..edge(i64::MAX))
    }
}

/// A roster that agents do not see yet.
#[derive(Debug, Clone, Default)]
pub struct Draft {
    /// Its shifts.
    pub shifts: BTreeSet<Shift>,
    /// The solver's seed.
    pub seed: u64,
    /// The moves that the solver tried; zero for a draft by hand.
    pub move_count: u64,
}

/// A shift, and the time during which it was published.
#[derive(Debug, Clone)]
pub struct ShiftVersion {
    /// The shift.
    pub shift: Shift,
    /// The staff group whose roster has it.
    pub staff_group_id: StaffGroupId,
    /// When it was published.
    pub since: Timestamp,
    /// When it was removed or replaced.
    pub until: Option<Timestamp>,
}

/// Leave, requested or granted.
#[derive(Debug, Clone)]
pub struct Absence {
    /// The agent.
    pub agent_id: AgentId,
    /// Its start.
    pub from: Timestamp,
    /// Its end.
    pub to: Timestamp,
    /// Its status.
    pub status: RequestStatus,
}

/// A swap or an offered shift.
#[derive(Debug, Clone)]
pub struct Swap {
    /// What would change.
    pub terms: SwapTerms,
    /// Its status.
    pub status: RequestStatus,
}

/// What a swap would change.
#[derive(Debug, Clone)]
pub enum SwapTerms {
    /// A colleague takes a shift, and may give one in return.
    Exchange {
        /// The requester's shift.
        given: Shift,
        /// The colleague.
        other_agent_id: AgentId,
        /// The colleague's shift.
        taken: Option<Shift>,
    },
    /// An agent works one more shift.
    Extra {
        /// The staff group whose roster gets it.
        staff_group_id: StaffGroupId,
        /// The shift.
        shift: Shift,
    },
}

impl SwapTerms {
    /// The shift that is given away or offered.
    pub fn shift(&self) -> &Shift {
        match self {
            Self::Exchange { given: shift, .. } | Self::Extra { shift, .. } => shift,
        }
    }

    /// The recipient of the request.
    pub fn addressee(&self) -> &AgentId {
        match self {
            Self::Exchange { other_agent_id, .. } => other_agent_id,
            Self::Extra { shift, .. } => &shift.agent_id,
        }
    }
}

/// A span in which an agent's exceptions do not count.
#[derive(Debug, Clone)]
pub struct Excuse {
    /// Its start.
    pub from: Timestamp,
    /// Its end.
    pub to: Timestamp,
    /// The reason.
    pub reason: ExcuseReason,
}

/// All rosters, and the requests that change them.
#[derive(Debug, Default)]
pub struct Rosters {
    /// By staff group and Monday.
    weeks: BTreeMap<StaffGroupId, BTreeMap<String, WeekRoster>>,
    /// Every shift that is published, or was when it began; by agent and start.
    versions: BTreeMap<AgentId, BTreeMap<Timestamp, Vec<ShiftVersion>>>,
    /// All requests for leave.
    pub absences: BTreeMap<AbsenceId, Absence>,
    /// All swaps and offered shifts.
    pub swaps: BTreeMap<SwapId, Swap>,
    /// The excuses of each agent.
    pub excuses: BTreeMap<AgentId, Vec<Excuse>>,
    /// The digest of the token of each agent's calendar feed.
    pub feeds: BTreeMap<AgentId, String>,
}

impl Rosters {
    /// The roster of the week that begins on `monday`, written as `2027-03-22`.
    pub fn week(&self, staff_group_id: &StaffGroupId, monday: &str) -> Option<&WeekRoster> {
        self.weeks.get(staff_group_id)?.get(monday)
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
        let day = |at: Timestamp| at.to_string().chars().take(10).collect::<String>();
        let first = day(from - Millis::from_secs(9 * 86_400));
        let last = day(to + Millis::from_secs(86_400));
        let weeks = self.weeks.get(staff_group_id).into_iter().flat_map(|weeks| weeks.range(first.clone()..));
        let shifts =
            weeks.take_while(|(monday, _)| **monday <= last).flat_map(|(_, week)| week.shifts(draft));
        shifts.filter(|it| it.from < to && from < it.to).collect()
    }

    /// The versions of an agent's shifts that overlap a span, by start.
    pub fn versions<'a>(
        &'a self,
        agent_id: &AgentId,
        from: Timestamp,
        to: Timestamp,
    ) -> impl Iterator<Item = &'a ShiftVersion> + use<'a> {
        let starts =
            self.versions.get(agent_id).into_iter().flat_map(move |it| it.range(from - SHIFT_LENGTH_MAX..));
        starts
            .take_while(move |(start, _)| **start < to)
            .flat_map(|(_, it)| it)
            .filter(move |it| from < it.shift.to)
    }

    /// An agent's published shifts that overlap a span, by start.
    pub fn shifts_of<'a>(
        &'a self,
        agent_id: &AgentId,
        from: Timestamp,
        to: Timestamp,
    ) -> impl Iterator<Item = &'a ShiftVersion> + use<'a> {
        self.versions(agent_id, from, to).filter(|it| it.until.is_none())
    }

    /// The agents who ever had a published shift.
    pub fn agents(&self) -> impl Iterator<Item = &AgentId> {
        self.versions.keys()
    }

    /// Folds a fact that happened at `at`.
    pub fn fold(&mut self, fact: &WorkforceFact, at: Timestamp) {
        match fact {
            WorkforceFact::RosterDrafted {
                staff_group_id, week, shifts, seed_number, move_count, ..
            } => {
                let shifts = shifts.iter().cloned().collect();
                self.week_mut(staff_group_id, week).draft =
                    Some(Draft { shifts, seed: *seed_number, move_count: *move_count });
            }
            WorkforceFact::ShiftsChanged {
                staff_group_id, week, published: true, removed, added, ..
            } => {
                self.change_published(staff_group_id, week, removed, added, at);
            }
            WorkforceFact::ShiftsChanged { staff_group_id, week, removed, added, .. } => {
                let WeekRoster { published, draft, .. } = self.week_mut(staff_group_id, week);
                let draft =
                    draft.get_or_insert_with(|| Draft { shifts: published.clone(), ..Draft::default() });
                replace(&mut draft.shifts, removed, added);
            }
            WorkforceFact::RosterPublished { staff_group_id, week, .. } => {
                let roster = self.week_mut(staff_group_id, week);
                let Some(draft) = roster.draft.take() else { return };
                roster.published_at = Some(at);
                let removed: Vec<Shift> = roster.published.difference(&draft.shifts).cloned().collect();
                let added: Vec<Shift> = draft.shifts.difference(&roster.published).cloned().collect();
                self.change_published(staff_group_id, week, &removed, &added, at);
            }
            WorkforceFact::DraftDiscarded { staff_group_id, week, .. } => {
                self.week_mut(staff_group_id, week).draft = None;
            }
            WorkforceFact::ExceptionExcused { agent_id, from, to, reason, .. } => {
                self.excuses.entry(agent_id.clone()).or_default().push(Excuse {
                    from: *from,
                    to: *to,
                    reason: *reason,
                });
            }
            WorkforceFact::CalendarFeedChanged { agent_id, token_digest } => {
                self.feeds.remove(agent_id);
                self.feeds
                    .extend((!token_digest.is_empty()).then(|| (agent_id.clone(), token_digest.clone())));
            }
            _ => self.fold_request(fact),
        }
    }

    fn fold_request(&mut self, fact: &WorkforceFact) {
        let status = RequestStatus::Requested;
        match fact {
            WorkforceFact::AbsenceRequested { absence_id, agent_id, from, to, .. } => {
                let absence = Absence { agent_id: agent_id.clone(), from: *from, to: *to, status };
                self.absences.insert(absence_id.clone(), absence);
            }
            WorkforceFact::AbsenceDecided { absence_id, status, .. } => {
                self.absences.entry(absence_id.clone()).and_modify(|it| it.status = *status);
            }
            WorkforceFact::SwapRequested { swap_id, given, other_agent_id, taken, .. } => {
                let (given, other_agent_id) = (given.clone(), other_agent_id.clone());
                let terms = SwapTerms::Exchange { given, other_agent_id, taken: taken.first().cloned() };
                self.swaps.insert(swap_id.clone(), Swap { terms, status });
            }
            WorkforceFact::ShiftOffered { swap_id, staff_group_id, shift, .. } => {
                let terms = SwapTerms::Extra { staff_group_id: staff_group_id.clone(), shift: shift.clone() };
                self.swaps.insert(swap_id.clone(), Swap { terms, status });
            }
            WorkforceFact::SwapDecided { swap_id, status, .. } => {
                self.swaps.entry(swap_id.clone()).and_modify(|it| it.status = *status);
            }
            // Forecasts have a fold of their own.
            _ => {}
        }
    }

    fn week_mut(&mut self, staff_group_id: &StaffGroupId, monday: &str) -> &mut WeekRoster {
        self.weeks.entry(staff_group_id.clone()).or_default().entry(monday.to_owned()).or_default()
    }

    fn change_published(
        &mut self,
        staff_group_id: &StaffGroupId,
        monday: &str,
        removed: &[Shift],
        added: &[Shift],
        at: Timestamp,
    ) {
        let roster = self.week_mut(staff_group_id, monday);
        roster.published_at.get_or_insert(at);
        replace(&mut roster.published, removed, added);
        // Publishing an open draft must not undo a swap or leave that was granted meanwhile.
        if let Some(draft) = &mut roster.draft {
            replace(&mut draft.shifts, removed, added);
        }
        for shift in removed {
            let Some(versions) =
                self.versions.get_mut(&shift.agent_id).and_then(|it| it.get_mut(&shift.from))
            else {
                continue;
            };
            for version in versions.iter_mut().filter(|it| it.until.is_none() && it.shift == *shift) {
                version.until = Some(at);
            }
            versions.retain(|it| it.until.is_none_or(|until| it.shift.from < until));
        }
        for shift in added {
            let version = ShiftVersion {
                shift: shift.clone(),
                staff_group_id: staff_group_id.clone(),
                since: at,
                until: None,
            };
            self.versions
                .entry(shift.agent_id.clone())
                .or_default()
                .entry(shift.from)
                .or_default()
                .push(version);
        }
    }
}

fn replace(shifts: &mut BTreeSet<Shift>, removed: &[Shift], added: &[Shift]) {
    for shift in removed {
        shifts.remove(shift);
    }
    shifts.extend(added.iter().cloned());
}
