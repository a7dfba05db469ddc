//! Warnings about likely mistakes in a desired configuration that is valid and can be applied.

use std::collections::BTreeMap;

use crate::{DesiredState, Directory, Located, Problem};
use trunkline_model::facts::calendar::time_zone;
use trunkline_model::facts::{Agent, Calendar, Holiday, Queue};
use trunkline_model::vocabulary::{Cell, Channel, Clause, SkillId, Timestamp, level_of};

/// Warns of five things. Queues and plan steps that require skills no agent has: agents may be defined later, and until then
/// these contacts cannot be served. Guarantees of more agents than exist: each company then gets only part of its guarantee.
/// Prices for what billing does not measure. Rule sets that follow a law and have no review. Pooled caller ids that do not
/// lead back to their company.
pub fn notices(wanted: &DesiredState) -> Vec<Problem> {
    let (mut notices, staff) = (unrouted_caller_ids(wanted), Staff::of(wanted));
    for placed in &wanted.queues {
        let (path, queue) = (&placed.path, &placed.wanted);
        let company = wanted.companies.iter().find(|it| it.wanted.company_id == queue.company_id);
        let cell = company.map(|company| company.wanted.cell);
        let channel = queue.plan.channel;
        if channel != Channel::Voice && !staff.can_serve(cell, queue, &[]) {
            let reason = format!("nobody serves {channel}");
            notices.push(Problem { path: format!("{path}.channel"), reason, other: None });
        }
        let mut look = |path: String, required: &[Clause]| {
            if !required.is_empty() && !staff.can_serve(cell, queue, required) {
                let needs: Vec<String> = required.iter().map(ToString::to_string).collect();
                let reason = format!("nobody can do what is needed here: {}", needs.join(" and "));
                notices.push(Problem { path, reason, other: None });
            }
        };
        look(format!("{path}.required_skills"), &queue.required_skills);
        for (index, step) in queue.plan.steps.iter().enumerate() {
            if let Some(required) = &step.required_skills {
                look(format!("{path}.steps[{index}].required_skills"), required);
            }
        }
    }
    for (index, it) in wanted.operator.wanted.rule_sets.iter().enumerate() {
        if !it.source.is_empty() && it.review.is_empty() {
            let reason = format!("{} needs a lawyer's check: note it in `review`", it.rule_set_id);
            notices.push(Problem {
                path: format!("{}.rule_sets[{index}]", wanted.operator.path),
                reason,
                other: None,
            });
        }
    }
    notices.extend(guaranteed_too_many(wanted, &staff));
    notices.extend(crate::invoice_fonts::font_notices(wanted));
    notices.extend(crate::check::parties::russia::seller_notices(wanted));
    notices
}

/// Warns of holidays that are over at `at` and that `directory` does not have yet, which usually have last year's number.
pub fn past_holidays(wanted: &DesiredState, directory: &Directory, at: Timestamp) -> Vec<Problem> {
    let notice = |placed: &Located<Calendar>| {
        let (calendar, now) = (&placed.wanted, jiff::Timestamp::from_millisecond(at.0).ok()?);
        let today = time_zone(&calendar.time_zone).ok()?.to_datetime(now).date();
        let known = directory.calendar(&calendar.calendar_id, at).map_or(&[][..], |it| &it.closed_dates);
        let mut past = calendar.closed_dates.iter().enumerate().filter(|(_, text)| {
            !known.contains(text) && text.parse::<Holiday>().is_ok_and(|it| it.ends_before(today))
        });
        let (index, last) = past.next_back()?;
        let more = match past.count() {
            0 => String::new(),
            count => format!(", and so are {count} more"),
        };
        let reason =
            format!("{last} is over{more}; a holiday of every year is written without one, as 12-25");
        Some(Problem { path: format!("{}.closed_dates[{index}]", placed.path), reason, other: None })
    };
    wanted.calendars.iter().filter_map(notice).collect()
}

/// Guarantees that exceed a cell's agents, reported at the company that takes the sum over the limit.
fn guaranteed_too_many(wanted: &DesiredState, staff: &Staff<'_>) -> Vec<Problem> {
    let mut guaranteed: BTreeMap<Cell, u32> = BTreeMap::new();
    let mut notices = Vec::new();
    for placed in &wanted.companies {
        let (company, count) = (&placed.wanted, placed.wanted.share.guaranteed_agent_count);
        let agents = staff.agents(company.cell, None).len();
        let agents = u32::try_from(agents).unwrap_or(u32::MAX);
        let sum = guaranteed.entry(company.cell).or_default();
        let before = *sum;
        *sum = sum.saturating_add(count);
        if before <= agents && *sum > agents {
            let reason = format!("{sum} agents are guaranteed up to here, and there are {agents}");
            let path = format!("{}.guaranteed_agents", placed.path);
            notices.push(Problem { path, reason, other: None });
        }
    }
    notices
}

/// The agents of each cell: all of them, and those with each skill.
struct Staff<'a>(BTreeMap<(Cell, Option<&'a SkillId>), Vec<&'a Agent>>);

impl<'a> Staff<'a> {
    fn of(wanted: &'a DesiredState) -> Self {
        let mut staff = Self(BTreeMap::new());
        for agent in wanted.agents.iter().map(|it| &it.wanted) {
            for skill_id in agent.skills.iter().map(|it| Some(&it.skill_id)).chain([None]) {
                staff.0.entry((agent.cell, skill_id)).or_default().push(agent);
            }
        }
        staff
    }

    fn agents(&self, cell: Cell, skill_id: Option<&'a SkillId>) -> &[&'a Agent] {
        self.0.get(&(cell, skill_id)).map_or(&[], Vec::as_slice)
    }

    fn can_serve(&self, cell: Option<Cell>, queue: &Queue, required: &'a [Clause]) -> bool {
        let Some(cell) = cell else { return false };
        let skills =
            required.iter().flat_map(|it| &it.conditions).map(|it| self.agents(cell, Some(&it.skill_id)));
        // The agents with the rarest skill are tried first, and then all: a clause may hold without its skill.
        let likely = skills.min_by_key(|it| it.len()).unwrap_or_default();
        likely.iter().chain(self.agents(cell, None)).any(|agent| {
            let holds = |clause: &Clause| clause.holds(|skill_id| level_of(&agent.skills, skill_id));
            let channel = queue.plan.channel;
            let served = match agent.channels.as_slice() {
                [] => channel == Channel::Voice,
                some => some.iter().any(|rule| rule.channel == channel),
            };
            served && required.iter().all(holds)
        })
    }
}

fn unrouted_caller_ids(wanted: &DesiredState) -> Vec<Problem> {
    let mut notices = Vec::new();
    for company in &wanted.companies {
        let company_id = &company.wanted.company_id;
        let own = || wanted.numbers.iter().map(|it| &it.wanted).filter(|it| it.company_id == *company_id);
        for (index, campaign) in company.wanted.campaigns.iter().enumerate() {
            let pool = campaign.caller_id_pool.iter().map(|it| &it.number);
            let unrouted: Vec<_> =
                pool.filter(|number| own().all(|it| it.number != **number)).map(|it| it.reveal()).collect();
            if !unrouted.is_empty() {
                let reason =
                    format!("a call back to {} reaches no flow of {company_id}", unrouted.join(", "));
                notices.push(Problem {
                    path: format!("{}.campaigns[{index}].caller_id_pool", company.path),
                    reason,
                    other: None,
                });
            }
        }
    }
    notices
}
