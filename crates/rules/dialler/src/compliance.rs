//! The figures of a compliance report, added up from attempts and the evidence of their permits.

use trunkline_model::facts::campaigns::{AttemptOutcome, PermitEvidence, RuleSet};
use trunkline_model::vocabulary::{Millis, Timestamp};

const DAY_MS: i64 = 86_400_000;

/// The attempts of a day or a period.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ComplianceTally {
    pub attempt_count: u64,
    pub connected_count: u64,
    pub abandoned_count: u64,
    pub machine_count: u64,
    pub consent_count: u64,
    pub limit_basis_points: Option<u32>,
    /// The earliest and the latest local time, as `HH:MM`.
    pub local_times: Option<(String, String)>,
    pub unanswered_ring_ms_min: Option<Millis>,
    pub registry_age_day_count_max: u32,
}

impl ComplianceTally {
    /// Adds a settled attempt that was permitted at `at`. An unused permit is no attempt.
    pub fn add(
        &mut self,
        at: Timestamp,
        evidence: &PermitEvidence,
        outcome: AttemptOutcome,
        ring_ms: Millis,
    ) {
        match outcome {
            AttemptOutcome::NotPlaced => return,
            AttemptOutcome::Connected => self.connected_count += 1,
            AttemptOutcome::Abandoned => self.abandoned_count += 1,
            AttemptOutcome::Machine => self.machine_count += 1,
            AttemptOutcome::Unanswered => lower(&mut self.unanswered_ring_ms_min, ring_ms),
            _ => {}
        }
        self.attempt_count += 1;
        self.consent_count += u64::from(evidence.consent_at.is_some());
        if evidence.limit_basis_points < RuleSet::NO_ABANDON_LIMIT {
            lower(&mut self.limit_basis_points, evidence.limit_basis_points);
        }
        // RFC 9557: `2027-03-01T09:30:00+01:00[Europe/Berlin]`.
        for time in evidence.local_times.iter().filter_map(|it| it.get(11..16)) {
            let (earliest, latest) =
                self.local_times.get_or_insert_with(|| (time.to_owned(), time.to_owned()));
            if time < earliest.as_str() {
                time.clone_into(earliest);
            }
            if time > latest.as_str() {
                time.clone_into(latest);
            }
        }
        let age = evidence.registry_dated_at.map_or(0, |dated_at| at.since(dated_at).0 / DAY_MS);
        self.registry_age_day_count_max =
            self.registry_age_day_count_max.max(u32::try_from(age).unwrap_or_default());
    }

    /// The abandon rate as the budget counts it, in hundredths of a percent: every abandoned call is a person.
    pub fn abandoned_basis_points(&self) -> u32 {
        let (abandoned, connected) = (u128::from(self.abandoned_count), u128::from(self.connected_count));
        basis_points(abandoned, abandoned + connected)
    }

    /// The rate by Ofcom's formula, which assumes the share of machines that agents met among the abandoned calls too.
    ///
    /// With `a = abandoned × people / (people + machines)`, the rate `a / (a + people)` reduces to this fraction.
    pub fn ofcom_basis_points(&self) -> u32 {
        let [abandoned, people, machines] =
            [self.abandoned_count, self.connected_count, self.machine_count].map(u128::from);
        basis_points(abandoned, abandoned + people + machines)
    }
}

fn lower<T: Ord + Copy>(least: &mut Option<T>, value: T) {
    *least = Some(least.map_or(value, |it| it.min(value)));
}

/// Rounded half up; zero of nothing.
fn basis_points(part: u128, whole: u128) -> u32 {
    let rounded = (part * 20_000 + whole).checked_div(2 * whole).unwrap_or_default();
    u32::try_from(rounded).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn eight_dropped_calls_beside_400_people_and_100_machines_are_1_57_percent_for_ofcom_and_1_96_for_the_budget()
     {
        let tally = ComplianceTally {
            abandoned_count: 8,
            connected_count: 400,
            machine_count: 100,
            ..Default::default()
        };
        assert_eq!((tally.ofcom_basis_points(), tally.abandoned_basis_points()), (157, 196));
        assert_eq!(ComplianceTally::default().abandoned_basis_points(), 0);
    }
}
