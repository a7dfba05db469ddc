//! The figures of a compliance report, added up from attempts and the evidence of their permits.

use std::collections::BTreeMap;

use trunkline_model::facts::campaigns::{AttemptOutcome, PermitEvidence, RuleSet};
use trunkline_model::vocabulary::{Millis, Timestamp};

use crate::{Settlement, ZoneSource};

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
    /// By IANA name and source.
    pub zones: BTreeMap<(String, String), ZoneTally>,
    /// Of the calls that rang until the dialler gave up. When a carrier ends a call, the ringing is not ours to choose.
    pub unanswered_ring_ms_min: Option<Millis>,
    pub registry_age_day_count_max: u32,
}

impl ComplianceTally {
    /// Adds a settled attempt that was permitted at `at`. An unused permit is no attempt.
    pub fn add(
        &mut self,
        at: Timestamp,
        evidence: &PermitEvidence,
        &Settlement { outcome, ring_ms, sip_status, ref agent_id, .. }: &Settlement,
    ) {
        match outcome {
            AttemptOutcome::NotPlaced => return,
            AttemptOutcome::Connected => self.connected_count += 1,
            AttemptOutcome::Abandoned => self.abandoned_count += 1,
            // A verdict of the detection alone must not lower the abandon rate.
            AttemptOutcome::Machine if agent_id.is_some() => self.machine_count += 1,
            AttemptOutcome::Unanswered if sip_status == 0 && ring_ms > Millis::ZERO => {
                lower(&mut self.unanswered_ring_ms_min, ring_ms)
            }
            _ => {}
        }
        self.attempt_count += 1;
        self.consent_count += u64::from(evidence.consent_at.is_some());
        if evidence.limit_basis_points < RuleSet::NO_ABANDON_LIMIT {
            lower(&mut self.limit_basis_points, evidence.limit_basis_points);
        }
        for (time, zone, source) in local_times(evidence) {
            self.zones.entry((zone.to_owned(), source.to_owned())).or_default().add(time);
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

/// The attempts in one zone. Its times are `HH:MM`.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ZoneTally {
    pub attempt_count: u64,
    pub earliest_time: String,
    pub latest_time: String,
}

impl ZoneTally {
    fn add(&mut self, time: &str) {
        if self.attempt_count == 0 || time < self.earliest_time.as_str() {
            time.clone_into(&mut self.earliest_time);
        }
        if time > self.latest_time.as_str() {
            time.clone_into(&mut self.latest_time);
        }
        self.attempt_count += 1;
    }
}

/// The time of day, the zone and its source, for each zone of a permit.
pub fn local_times(evidence: &PermitEvidence) -> impl Iterator<Item = (&str, &str, &str)> {
    evidence.local_times.iter().enumerate().filter_map(|(nth, text)| {
        let source = evidence.zone_sources.get(nth).map_or(ZoneSource::Unrecorded.as_str(), String::as_str);
        // RFC 9557: `2027-03-01T09:30:00+01:00[Europe/Berlin]`.
        Some((text.get(11..16)?, text.split(['[', ']']).nth(1)?, source))
    })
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
