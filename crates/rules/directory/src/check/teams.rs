//! Rules about teams, sites, staff numbers and the thresholds of alerts.

use std::collections::BTreeSet;

use super::{Check, NAME_LEN_MAX};
use trunkline_model::facts::AlertThresholds;
use trunkline_model::vocabulary::Millis;

const SITE_COUNT_MAX: usize = 1_000;
const WEEK: Millis = Millis(7 * 86_400_000);

impl Check<'_> {
    pub(super) fn teams(&mut self) {
        let wanted = self.wanted;
        self.unique(&wanted.teams, "id", "team", |it| it.team_id.to_string());
        for placed in &wanted.teams {
            self.name(&placed.path, &placed.wanted.name);
        }
        let known: BTreeSet<_> = wanted.teams.iter().map(|it| &it.wanted.team_id).collect();
        let mut staff_numbers = BTreeSet::new();
        for placed in &wanted.agents {
            let (path, agent) = (&placed.path, &placed.wanted);
            if let Some(team_id) = agent.team_id.as_ref().filter(|it| !known.contains(it)) {
                self.problem(format!("{path}.team"), format!("no team {team_id} is defined"));
            }
            let number = &agent.staff_number;
            if number.len() > NAME_LEN_MAX {
                self.problem(
                    format!("{path}.staff_number"),
                    format!("a staff number has at most {NAME_LEN_MAX} bytes"),
                );
            } else if !number.is_empty() && !staff_numbers.insert(number) {
                self.problem(
                    format!("{path}.staff_number"),
                    format!("another agent has the staff number {number}"),
                );
            }
        }
        for placed in &wanted.people {
            let (path, person) = (&placed.path, &placed.wanted);
            if !person.role.limitable() && !person.teams.is_empty() {
                self.problem(
                    format!("{path}.teams"),
                    "`teams` limits supervisors: leave it out for other roles",
                );
            }
            for (index, team_id) in person.teams.iter().enumerate().filter(|(_, it)| !known.contains(it)) {
                self.problem(format!("{path}.teams[{index}]"), format!("no team {team_id} is defined"));
            }
        }
    }

    pub(super) fn sites(&mut self) {
        let (operator, mut ids) = (&self.wanted.operator, BTreeSet::new());
        if operator.wanted.sites.len() > SITE_COUNT_MAX {
            self.problem(
                format!("{}.sites", operator.path),
                format!("at most {SITE_COUNT_MAX} sites have a name"),
            );
        }
        for (index, site) in operator.wanted.sites.iter().enumerate() {
            let at = format!("{}.sites[{index}]", operator.path);
            if !ids.insert(&site.site_id) {
                self.problem(format!("{at}.id"), format!("site {} is defined twice", site.site_id));
            }
            self.name(&at, &site.name);
        }
    }

    pub(super) fn alerts(&mut self) {
        let wanted = self.wanted;
        self.thresholds(&wanted.operator.path, &wanted.operator.wanted.alerts);
        for placed in &wanted.queues {
            self.thresholds(&placed.path, &placed.wanted.alerts);
            if placed.wanted.alerts.break_ms != Millis::ZERO {
                self.problem(
                    format!("{}.alerts.break", placed.path),
                    "breaks belong to no queue: set operator.alerts.break",
                );
            }
        }
    }

    fn thresholds(&mut self, path: &str, alerts: &AlertThresholds) {
        for (key, span) in [("wait", alerts.wait_ms), ("break", alerts.break_ms)] {
            self.span(format!("{path}.alerts.{key}"), span, Millis::ZERO, WEEK);
        }
        let shares = [
            ("service_level", alerts.service_level_basis_points),
            ("margin", alerts.service_level_margin_basis_points),
        ];
        for (key, basis_points) in shares {
            if basis_points > 10_000 {
                self.problem(format!("{path}.alerts.{key}"), "a share is at most 100 %");
            }
        }
    }
}
