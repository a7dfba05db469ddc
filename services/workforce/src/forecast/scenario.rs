//! The agents of a what-if: those of a roster with a scenario's changes, or as many as are needed.

use std::collections::BTreeMap;

use jiff::civil::Date;
use tonic::Status;
use trunkline_directory_rules::Directory;
use trunkline_model::facts::Agent;
use trunkline_model::facts::workforce::{PlannedKind, Shift};
use trunkline_model::vocabulary::{
    AgentId, Channel, LEVEL_MAX, SkillId, SkillLevel, StaffGroupId, Timestamp,
};
use trunkline_replay::what_if::{Floor, RosteredAgent};
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_workforce_api::v1 as api;
use trunkline_workforce_rules::forecast::{
    QUARTER_HOUR, QuarterNeed, add_days, local_slot, midnight, quarter_hours,
};
use trunkline_workforce_rules::roster::Planner;

use super::history::day;
use super::workload::Workload;
use crate::api::{id, invalid};

const AGENT_COUNT_MAX: usize = 5_000;

type Span = trunkline_replay::Shift;

/// A scenario whose ids are known, with the definitions of the agents that it and the rosters name.
#[derive(Default)]
pub(super) struct Changes {
    /// Without shifts.
    agents: BTreeMap<AgentId, RosteredAgent>,
    skills: Vec<(Option<AgentId>, SkillLevel)>,
    extra: Vec<ExtraAgents>,
    absent: Vec<AgentId>,
}

struct ExtraAgents {
    count: u32,
    slots: std::ops::Range<usize>,
    like: Option<AgentId>,
    date: Option<Date>,
}

fn malformed(why: impl Into<String>) -> Status {
    invalid("MALFORMED_SCENARIO", why)
}

impl Changes {
    pub fn read(scenario: &api::Scenario, directory: &Directory, now: Timestamp) -> Result<Self, Status> {
        if scenario.skill_changes.len() > 1_000 || scenario.extra_shifts.len() > 100 {
            return Err(malformed("expected at most 1,000 skill_changes and 100 extra_shifts"));
        }
        let agent = |text: &str| {
            let agent_id: AgentId = id(text)?;
            let unknown = || {
                status_of(RejectionKind::NotFound, "UNKNOWN_AGENT", format!("no agent {agent_id} is defined"))
            };
            directory.agent(&agent_id, now).map(|it| it.agent_id.clone()).ok_or_else(unknown)
        };
        let optional = |text: &str| (!text.is_empty()).then(|| agent(text)).transpose();
        let mut examining: Vec<_> = directory.last_companies(now).map(|it| &it.company_id).collect();
        examining.retain(|it| directory.certification_required(it, now));
        // Past days are played without exams: their agents may have been certified then.
        let rostered = |agent: &Agent| {
            let until = |it| directory.certified_until(&agent.agent_id, it, now).unwrap_or(now);
            let certified_until = examining.iter().map(|it| ((*it).clone(), until(it))).collect();
            RosteredAgent { certified_until, ..RosteredAgent::new(agent.clone(), Vec::new()) }
        };
        let agents = directory.agents(now).map(|it| (it.agent_id.clone(), rostered(it))).collect();
        let mut changes = Self { agents, ..Self::default() };
        for it in &scenario.skill_changes {
            let skill_id: SkillId = id(&it.skill_id)?;
            if directory.skill(&skill_id, now).is_none() {
                return Err(status_of(
                    RejectionKind::NotFound,
                    "UNKNOWN_SKILL",
                    format!("no skill {skill_id} is defined"),
                ));
            }
            let level = u8::try_from(it.level).ok().filter(|it| *it <= LEVEL_MAX);
            let level = level.ok_or_else(|| malformed("skill_changes: a level is 0 to 10"))?;
            changes.skills.push((optional(&it.agent_id)?, SkillLevel { skill_id, level }));
        }
        for it in &scenario.extra_shifts {
            if !(1..=1_000).contains(&it.agent_count)
                || it.from_minute >= it.to_minute
                || it.to_minute > 1_440
            {
                return Err(malformed(
                    "extra_shifts: expected 1 to 1,000 agents, and from_minute before a to_minute of at most 1440",
                ));
            }
            changes.extra.push(ExtraAgents {
                count: it.agent_count,
                slots: it.from_minute as usize / 15..(it.to_minute as usize).div_ceil(15),
                like: optional(&it.like_agent_id)?,
                date: (!it.date.is_empty()).then(|| day("extra_shifts.date", &it.date)).transpose()?,
            });
        }
        changes.absent = scenario.absent_agent_ids.iter().map(|it| agent(it)).collect::<Result<_, _>>()?;
        Ok(changes)
    }

    /// The agents of some shifts, cut to the played days.
    pub fn rostered(&self, workload: &Workload, shifts: &[Shift]) -> Vec<RosteredAgent> {
        let (begin, end) = bounds(workload);
        let cut = |from: Timestamp, to: Timestamp| {
            Some(Span { from: from.max(begin), until: to.min(end) }).filter(|it| it.from < it.until)
        };
        let mut agents: BTreeMap<&AgentId, RosteredAgent> = BTreeMap::new();
        for shift in shifts {
            let Some(agent) = self.agents.get(&shift.agent_id) else { continue };
            let rostered = agents.entry(&shift.agent_id).or_insert_with(|| agent.clone());
            rostered.on_queue.extend(shift.on_queue().filter_map(|(from, to)| cut(from, to)));
            let activities = shift.activities.iter().filter(|it| !it.kind.is_off_duty());
            rostered.off_queue.extend(
                activities.filter_map(|it| Some((cut(it.from, it.to)?, it.kind == PlannedKind::Break))),
            );
        }
        agents.into_values().collect()
    }

    /// Applies the scenario to rostered agents.
    pub fn apply(
        &self,
        workload: &Workload,
        floor: &Floor,
        agents: &mut Vec<RosteredAgent>,
    ) -> Result<(), Status> {
        agents.retain(|it| !self.absent.contains(&it.agent.agent_id));
        for RosteredAgent { agent, .. } in agents.iter_mut() {
            for (_, skill) in
                self.skills.iter().filter(|(only, _)| only.as_ref().is_none_or(|it| *it == agent.agent_id))
            {
                agent.skills.retain(|it| it.skill_id != skill.skill_id);
                agent.skills.extend((skill.level > 0).then(|| skill.clone()));
            }
            agent.skills.sort_by(|one, other| one.skill_id.cmp(&other.skill_id));
        }
        for extra in &self.extra {
            let dates = workload.span.dates().filter(|date| extra.date.is_none_or(|it| it == *date));
            let quarters = dates.flat_map(|date| quarter_hours(date, &workload.zone));
            let on_queue: Vec<Span> =
                quarters.filter(|(_, slot)| extra.slots.contains(slot)).map(|(at, _)| quarter(at)).collect();
            for _ in 0..extra.count {
                let agent_id = made_up("extra", agents.len())?;
                let on_queue = on_queue.clone();
                agents.push(match extra.like.as_ref().and_then(|it| self.agents.get(it)) {
                    Some(like) => RosteredAgent {
                        agent: Agent { agent_id, ..like.agent.clone() },
                        on_queue,
                        ..like.clone()
                    },
                    None => RosteredAgent::new(floor.any_agent(agent_id, chat_count(workload)), on_queue),
                });
            }
        }
        Ok(())
    }
}

/// The first instant of the played days, and their end.
pub(super) fn bounds(workload: &Workload) -> (Timestamp, Timestamp) {
    (
        midnight(workload.span.first, &workload.zone),
        midnight(add_days(workload.span.last(), 1), &workload.zone),
    )
}

/// The shifts of a week's roster or draft that reach into the played days.
pub(super) struct PlayedRoster {
    pub shifts: Vec<Shift>,
    pub unrostered: Vec<Date>,
}

impl PlayedRoster {
    pub fn new(
        workload: &Workload,
        planner: &Planner<'_>,
        staff_group_id: &StaffGroupId,
        draft: bool,
    ) -> Self {
        let ((from, to), dates) = (bounds(workload), workload.span.dates());
        Self {
            shifts: planner
                .rosters
                .shifts_of_group(staff_group_id, from, to, draft)
                .into_iter()
                .cloned()
                .collect(),
            unrostered: dates.filter(|date| !planner.is_rostered(staff_group_id, *date, draft)).collect(),
        }
    }
}

/// As many agents as calls and chats need in each quarter-hour of some days. Each serves every queue.
pub(super) fn needed(
    workload: &Workload,
    floor: &Floor,
    needs: &[(Timestamp, QuarterNeed)],
    dates: &[Date],
) -> Result<Vec<RosteredAgent>, Status> {
    let needs: Vec<_> =
        needs.iter().filter(|(at, _)| dates.contains(&local_slot(*at, &workload.zone).0)).collect();
    let agent = |nth: u32| {
        let on_queue =
            needs.iter().filter(|(_, need)| need.live_count > nth).map(|(at, _)| quarter(*at)).collect();
        let agent = floor.any_agent(made_up("needed", nth as usize)?, chat_count(workload));
        Ok(RosteredAgent::new(agent, on_queue))
    };
    (0..needs.iter().map(|(_, need)| need.live_count).max().unwrap_or(0)).map(agent).collect()
}

fn quarter(from: Timestamp) -> Span {
    Span { from, until: from + QUARTER_HOUR }
}

fn made_up(kind: &str, nth: usize) -> Result<AgentId, Status> {
    if nth >= AGENT_COUNT_MAX {
        return Err(malformed(format!("at most {AGENT_COUNT_MAX} agents can be played")));
    }
    id(&format!("agt_what-if-{kind}-{nth:04}"))
}

/// The chats that an agent has at once, on average, rounded up.
fn chat_count(workload: &Workload) -> u32 {
    let rules = workload.agents.iter().flat_map(|it| &it.channels).filter(|it| it.channel == Channel::Chat);
    let (sum, count) = rules.fold((0_u32, 0_u32), |(sum, count), it| (sum + it.capacity, count + 1));
    sum.div_ceil(count.max(1))
}
