//! Rules for sharing agents and load: shares, lending, staff groups and overflow to a client's centre. No setting may be without
//! effect.

use std::collections::{BTreeMap, BTreeSet};

use super::Check;
use trunkline_model::facts::calendar::parse_date;
use trunkline_model::facts::{ClientCentre, OverflowDirection};
use trunkline_model::vocabulary::{Channel, Millis, Share};

const WHOLE: u32 = 10_000;

impl Check<'_> {
    pub(super) fn share(&mut self, path: &str, share: &Share) {
        let Share { guaranteed_agent_count: guaranteed, quota_agent_count: quota, agent_count_max, .. } =
            *share;
        let bounded = |bound: u32| if bound == 0 { u32::MAX } else { bound };
        if guaranteed > bounded(agent_count_max) {
            let reason =
                format!("{guaranteed} agents are guaranteed, but it never has more than {agent_count_max}");
            self.problem(format!("{path}.guaranteed_agents"), reason);
        } else if guaranteed > bounded(quota) {
            let reason =
                format!("{guaranteed} agents are guaranteed, but its contacts come last from {quota} on");
            self.problem(format!("{path}.guaranteed_agents"), reason);
        }
        if quota != 0 && quota >= bounded(agent_count_max) {
            let reason =
                format!("a quota of {quota} never counts: it never has more than {agent_count_max} agents");
            self.problem(format!("{path}.quota_agents"), reason);
        }
    }

    pub(super) fn load_sharing(&mut self) {
        let wanted = self.wanted;
        self.staff_groups();
        for placed in &wanted.calendars {
            let mut dates = BTreeSet::new();
            for (index, day) in placed.wanted.special_days.iter().enumerate() {
                if !dates.insert(&day.date) {
                    let path = format!("{}.special_days[{index}]", placed.path);
                    self.problem(path, format!("{} is listed twice", day.date));
                }
            }
        }
        for placed in &wanted.companies {
            let Some(lending) = &placed.wanted.lending else { continue };
            let path = format!("{}.lending", placed.path);
            for (index, borrower) in lending.borrowers.iter().enumerate() {
                let path = format!("{path}.to[{index}]");
                if *borrower == placed.wanted.company_id {
                    self.problem(path, "a company does not borrow its own agents");
                } else {
                    self.company_known(path, borrower);
                }
            }
            self.at_most(&path, "service_level", lending.service_level_basis_points, WHOLE);
        }
        for placed in &wanted.queues {
            let Some(centre) = &placed.wanted.client_centre else { continue };
            let path = format!("{}.client_centre", placed.path);
            if placed.wanted.plan.channel != Channel::Voice {
                self.problem(&path, "only calls overflow to or from a client's centre");
            }
            self.client_centre(&path, centre);
        }
    }

    fn staff_groups(&mut self) {
        let wanted = self.wanted;
        let (mut ids, mut owners) = (BTreeSet::new(), BTreeMap::new());
        for (index, group) in wanted.operator.wanted.staff_groups.iter().enumerate() {
            let (path, id) =
                (format!("{}.staff_groups[{index}]", wanted.operator.path), &group.staff_group_id);
            if !ids.insert(id) {
                self.problem(format!("{path}.id"), format!("staff group {id} is defined twice"));
            }
            self.name(&path, &group.name);
            self.calendar_known(&format!("{path}.calendar"), group.calendar_id.as_ref());
            if group.queues.is_empty() {
                self.problem(format!("{path}.queues"), "a staff group needs a queue");
            }
            let mut cells = BTreeSet::new();
            for (index, queue_id) in group.queues.iter().enumerate() {
                let path = format!("{path}.queues[{index}]");
                let Some(queue) = wanted.queues.iter().find(|it| it.wanted.queue_id == *queue_id) else {
                    self.problem(path, format!("no queue {queue_id} is defined"));
                    continue;
                };
                if let Some(other) = owners.insert(queue_id.as_str(), id) {
                    self.problem(path, format!("{queue_id} is in staff group {other} already"));
                }
                let company =
                    wanted.companies.iter().find(|it| it.wanted.company_id == queue.wanted.company_id);
                cells.extend(company.map(|it| it.wanted.cell));
            }
            if cells.len() > 1 {
                self.problem(
                    format!("{path}.queues"),
                    "these queues are in several cells, and an agent serves one",
                );
            }
            for (index, team_id) in group.teams.iter().enumerate() {
                let path = format!("{path}.teams[{index}]");
                if wanted.teams.iter().all(|it| it.wanted.team_id != *team_id) {
                    self.problem(path, format!("no team {team_id} is defined"));
                } else if let Some(other) = owners.insert(team_id.as_str(), id) {
                    self.problem(path, format!("{team_id} is in staff group {other} already"));
                }
            }
            self.at_most(&path, "service_level", group.service_level_basis_points, WHOLE - 1);
            self.at_most(&path, "occupancy_max", group.occupancy_max_basis_points, WHOLE);
            self.at_most(&path, "shrinkage", group.shrinkage_basis_points, 9_000);
        }
    }

    fn client_centre(&mut self, path: &str, centre: &ClientCentre) {
        if let Some(number) = &centre.number {
            self.external_number(path, number, centre.trunk_id.as_ref());
            self.span(format!("{path}.ring"), centre.ring_ms, Millis(5_000), Millis(300_000));
        }
        if centre.direction == OverflowDirection::ToClient {
            if centre.number.is_none() {
                self.problem(path, "overflow to the client needs the `number` of its centre");
            }
            if centre.share_basis_points == 0 && centre.expected_wait_ms_max == Millis::ZERO {
                self.problem(path, "no call would overflow: say `share` or `expected_wait_max`");
            }
        }
        self.at_most(path, "share", centre.share_basis_points, WHOLE);
        self.span(
            format!("{path}.expected_wait_max"),
            centre.expected_wait_ms_max,
            Millis::ZERO,
            Millis(3_600_000),
        );
        for (key, date) in [("first_day", &centre.first_date), ("last_day", &centre.last_date)] {
            if let Some(why) = parse_date(date).err().filter(|_| !date.is_empty()) {
                self.problem(format!("{path}.{key}"), why.to_string());
            }
        }
        if !centre.last_date.is_empty() && centre.last_date < centre.first_date {
            self.problem(format!("{path}.last_day"), "the season ends before it begins");
        }
    }

    fn at_most(&mut self, path: &str, key: &str, basis_points: u32, limit: u32) {
        if basis_points > limit {
            self.problem(format!("{path}.{key}"), format!("expected at most {}", crate::percent_text(limit)));
        }
    }
}
