//! Folds rosters, absences, swaps, patterns and excuses into the rows.

use std::collections::BTreeSet;

use trunkline_model::facts::workforce::{RequestStatus, Shift, WorkforceFact};
use trunkline_model::kernel::Saved;
use trunkline_model::kernel::rows::{RowsMut, read, write};
use trunkline_model::vocabulary::{AbsenceId, StaffGroupId, SwapId, Timestamp};

use super::records::{
    Absence, Allowance, Draft, Excuse, LeaveApproval, PatternVersion, ShiftVersion, Swap, SwapTerms,
    WeekRoster,
};
use super::rosters::{Rosters, timed};

pub(crate) fn fold(rows: &mut dyn RowsMut, fact: &WorkforceFact, at: Timestamp) {
    match fact {
        WorkforceFact::RosterDrafted { staff_group_id, week, .. }
        | WorkforceFact::ShiftsChanged { staff_group_id, week, .. }
        | WorkforceFact::RosterPublished { staff_group_id, week, .. }
        | WorkforceFact::DraftDiscarded { staff_group_id, week, .. } => {
            let key = format!("week/{staff_group_id}/{week}");
            let mut roster = read(&*rows, &key).unwrap_or_default();
            if let Some((removed, added)) = fold_week(&mut roster, fact, at) {
                roster.published_at.get_or_insert(at);
                replace(&mut roster.published, &removed, &added);
                // Publishing an open draft must not undo a swap or leave that was granted meanwhile.
                if let Some(draft) = &mut roster.draft {
                    replace(&mut draft.shifts, &removed, &added);
                }
                fold_versions(rows, staff_group_id, &removed, added, at);
            }
            write(rows, &key, &roster);
            write(rows, &format!("monday/{staff_group_id}/{week}"), week);
            let key = format!("published/{staff_group_id}/{week}");
            if matches!(fact, WorkforceFact::RosterPublished { .. })
                && read::<Timestamp>(&*rows, &key).is_none()
            {
                write(rows, &key, &at);
            }
        }
        WorkforceFact::ExceptionExcused { agent_id, from, to, reason, .. } => {
            let mut excuses = Rosters::new(&*rows).excuses(agent_id);
            excuses.push(Excuse { from: *from, to: *to, reason: *reason });
            write(rows, &format!("excuses/{agent_id}"), &excuses);
        }
        WorkforceFact::WorkPatternSet { agent_id, pattern, .. } => {
            let mut patterns = Rosters::new(&*rows).patterns(agent_id).to_vec();
            patterns.push(PatternVersion { pattern: pattern.clone(), set_at: at });
            write(rows, &format!("patterns/{agent_id}"), &patterns);
        }
        WorkforceFact::PreferencesSet { agent_id, days, .. } => {
            write(rows, &format!("preferences/{agent_id}"), days)
        }
        WorkforceFact::LeaveAllowanceSet {
            agent_id,
            leave_type_id,
            year_number,
            day_hundredths,
            recurring,
            ..
        } => {
            let mut all = Rosters::new(&*rows).allowances(agent_id, leave_type_id);
            all.push(Allowance {
                year: *year_number,
                day_hundredths: *day_hundredths,
                recurring: *recurring,
            });
            write(rows, &format!("allowances/{agent_id}/{leave_type_id}"), &all);
        }
        WorkforceFact::CalendarFeedChanged { agent_id, token_digest } => {
            let key = format!("feed/{agent_id}");
            if let Some(before) = read::<String>(&*rows, &key) {
                rows.remove(&format!("feed-agent/{before}"));
                rows.remove(&key);
            }
            if !token_digest.is_empty() {
                write(rows, &key, token_digest);
                write(rows, &format!("feed-agent/{token_digest}"), agent_id);
            }
        }
        _ => fold_request(rows, fact, at),
    }
}

/// Returns the shifts that the fact removes from the published roster, and those that it adds.
fn fold_week(
    roster: &mut WeekRoster,
    fact: &WorkforceFact,
    at: Timestamp,
) -> Option<(Vec<Shift>, Vec<Shift>)> {
    let WeekRoster { published, published_at, draft } = roster;
    match fact {
        WorkforceFact::RosterDrafted { shifts, seed_number, move_count, .. } => {
            let shifts = shifts.iter().cloned().collect();
            *draft = Some(Draft { shifts, seed: *seed_number, move_count: *move_count });
        }
        WorkforceFact::ShiftsChanged { published: true, removed, added, .. } => {
            return Some((removed.clone(), added.clone()));
        }
        WorkforceFact::ShiftsChanged { removed, added, .. } => {
            let draft = draft.get_or_insert_with(|| Draft { shifts: published.clone(), ..Draft::default() });
            replace(&mut draft.shifts, removed, added);
        }
        WorkforceFact::RosterPublished { .. } => {
            let shifts = draft.take()?.shifts;
            *published_at = Some(at);
            return Some((
                published.difference(&shifts).cloned().collect(),
                shifts.difference(published).cloned().collect(),
            ));
        }
        WorkforceFact::DraftDiscarded { .. } => *draft = None,
        // No other fact names a week.
        _ => {}
    }
    None
}

fn fold_versions(
    rows: &mut dyn RowsMut,
    staff_group_id: &StaffGroupId,
    removed: &[Shift],
    added: Vec<Shift>,
    at: Timestamp,
) {
    let key = |shift: &Shift| timed(&format!("version/{}", shift.agent_id), shift.from);
    for shift in removed {
        change(rows, &key(shift), |versions: &mut Vec<ShiftVersion>| {
            for version in versions.iter_mut().filter(|it| it.until.is_none() && it.shift == *shift) {
                version.until = Some(at);
            }
            versions.retain(|it| it.until.is_none_or(|until| it.shift.from < until));
        });
    }
    for shift in added {
        let key = key(&shift);
        write(rows, &format!("agent/{}", shift.agent_id), &shift.agent_id);
        let mut versions: Vec<ShiftVersion> = read(&*rows, &key).unwrap_or_default();
        versions.push(ShiftVersion { shift, staff_group_id: staff_group_id.clone(), since: at, until: None });
        write(rows, &key, &versions);
    }
}

fn fold_request(rows: &mut dyn RowsMut, fact: &WorkforceFact, at: Timestamp) {
    match fact {
        WorkforceFact::AbsenceRequested {
            absence_id, agent_id, from, to, leave_type_id, part_day, ..
        } => {
            let absence = Absence {
                agent_id: agent_id.clone(),
                from: *from,
                to: *to,
                status: RequestStatus::Requested,
                leave_type_id: leave_type_id.clone(),
                part_day: *part_day,
            };
            write(rows, &format!("absence/{absence_id}"), &absence);
            write(
                rows,
                &format!("{}/{absence_id}", timed(&format!("absence-end/{agent_id}"), *to)),
                absence_id,
            );
        }
        WorkforceFact::AbsenceDecided { absence_id, status, .. } => {
            change(rows, &format!("absence/{absence_id}"), |it: &mut Absence| it.status = *status);
            let key = format!("absence-approval/{absence_id}");
            match status {
                RequestStatus::Approved => {
                    let approval = approval(&Rosters::new(&*rows), absence_id, at);
                    write(rows, &key, &approval);
                }
                _ => change(rows, &key, |it: &mut LeaveApproval| it.cancelled_at = Some(at)),
            }
        }
        WorkforceFact::SwapRequested { swap_id, given, other_agent_id, taken, .. } => {
            let (given, other_agent_id) = (given.clone(), other_agent_id.clone());
            add_swap(
                rows,
                swap_id,
                SwapTerms::Exchange { given, other_agent_id, taken: taken.first().cloned() },
            );
        }
        WorkforceFact::ShiftOffered { swap_id, staff_group_id, shift, .. } => {
            add_swap(
                rows,
                swap_id,
                SwapTerms::Extra { staff_group_id: staff_group_id.clone(), shift: shift.clone() },
            );
        }
        WorkforceFact::SwapDecided { swap_id, status, .. } => {
            change(rows, &format!("swap/{swap_id}"), |it: &mut Swap| it.status = *status);
        }
        // Forecasts have a fold of their own.
        _ => {}
    }
}

/// The shifts are still there: the next facts remove or change them.
fn approval(rosters: &Rosters<'_>, absence_id: &AbsenceId, approved_at: Timestamp) -> LeaveApproval {
    let absence = rosters.absence(absence_id);
    let shifts = absence.iter().flat_map(|it| rosters.shifts_in(it)).map(|it| it.shift.clone()).collect();
    LeaveApproval { approved_at, cancelled_at: None, shifts }
}

fn add_swap(rows: &mut dyn RowsMut, swap_id: &SwapId, terms: SwapTerms) {
    write(rows, &format!("{}/{swap_id}", timed("swap-end", terms.shift().to)), swap_id);
    write(rows, &format!("swap/{swap_id}"), &Swap { terms, status: RequestStatus::Requested });
}

/// Changes a row, if it exists.
fn change<T: Saved>(rows: &mut dyn RowsMut, key: &str, change: impl FnOnce(&mut T)) {
    if let Some(mut value) = read(&*rows, key) {
        change(&mut value);
        write(rows, key, &value);
    }
}

fn replace(shifts: &mut BTreeSet<Shift>, removed: &[Shift], added: &[Shift]) {
    for shift in removed {
        shifts.remove(shift);
    }
    shifts.extend(added.iter().cloned());
}
