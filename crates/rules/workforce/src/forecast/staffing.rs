//! The agents that a staff group needs on queue, by quarter-hour.
//!
//! Calls and chats of queues that share agents are one load for Erlang C, because the sum over queues overstaffs. E-mails and tasks are a
//! backlog with a deadline, and fill the valleys that the calls leave.

use trunkline_model::facts::{Agent, Company, Queue, ServiceGoal, StaffGroup};
use trunkline_model::vocabulary::{Millis, QueueId};
use trunkline_reporting_rules::{Demand, Goal, StaffingError, staffing};

use super::day::{ForecastDay, QueueDay};
use super::demand::{QUARTER_HOUR, SLOT_COUNT};
use super::series::QueueSeries;
use crate::deadline::deadline;
use crate::skills::SkillMap;

/// Backlog is worked off within this many days, whatever its deadline.
pub const BACKLOG_DAY_COUNT: i32 = 2;

const WHOLE: u32 = 10_000;
/// A quarter-hour with fewer contacts than this needs no agent: one stray call at night makes no night shift.
const VOLUME_MIN: f64 = 0.1;
/// The most agents that the backlog of one quarter-hour is computed for.
const BACKLOG_LOAD_MAX: f64 = 10_000.0;

/// One queue's work in successive quarter-hours.
#[derive(Debug, Clone, PartialEq)]
pub struct StaffedQueue {
    pub queue_id: QueueId,
    pub volume: Vec<f64>,
    /// The agent time of one contact.
    pub work_ms: Vec<f64>,
    pub open: Vec<bool>,
    /// Its service level, for calls and chats.
    pub goal: ServiceGoal,
    /// The time within which an e-mail or task is answered; `None` for calls and chats.
    pub deadline: Option<Millis>,
}

/// What a staff group is staffed for. Zero means not set.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct StaffingRules {
    /// Replaces the targets of the queues.
    pub service_level_basis_points: u32,
    pub occupancy_max_basis_points: u32,
    /// The share of on-queue time that is lost.
    pub shrinkage_basis_points: u32,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct QuarterNeed {
    /// For calls and chats.
    pub live_count: u32,
    /// For e-mails and tasks.
    pub backlog_count: u32,
    /// For both, with shrinkage.
    pub agent_count: u32,
}

impl StaffedQueue {
    /// A queue's work on some days, for these agents. The share that the client's own centre takes is left out.
    pub fn new(
        company: &Company,
        queue: &Queue,
        series: &QueueSeries,
        days: &[ForecastDay],
        agents: &[&Agent],
    ) -> Self {
        let channel = queue.plan.channel;
        let rules = agents.iter().flat_map(|it| &it.channels).filter(|it| it.channel == channel);
        let capacities: Vec<f64> = rules.map(|it| f64::from(it.capacity)).collect();
        let at_once = (capacities.iter().sum::<f64>() / capacities.len().max(1) as f64).max(1.0);
        let deadline = deadline(company, queue);
        // A chat leaves time for others while its customer types. A further open e-mail makes an agent no faster.
        let agent_share = |day: &QueueDay| if deadline.is_some() { day.agent_share } else { at_once.recip() };
        let mut staffed = Self {
            queue_id: queue.queue_id.clone(),
            volume: Vec::new(),
            work_ms: Vec::new(),
            open: Vec::new(),
            goal: company.service_goal(queue),
            deadline,
        };
        for day in days {
            let (forecast, date) = (day.queues.get(&queue.queue_id), day.date.to_string());
            let kept = queue.client_centre.as_ref().map_or(1.0, |centre| {
                (0..100).filter(|percent| !centre.takes(&date, percent * 100, Millis::ZERO)).count() as f64
                    / 100.0
            });
            for (nth, (at, _)) in day.quarters.iter().enumerate() {
                staffed.volume.push(forecast.map_or(0.0, |it| it.updated[nth] * kept));
                staffed.work_ms.push(forecast.map_or(0.0, |it| it.handle_ms[nth] * agent_share(it)));
                staffed.open.push(deadline.is_none() || series.open_at(*at));
            }
        }
        staffed
    }
}

impl StaffingRules {
    pub fn of(group: &StaffGroup) -> Self {
        Self {
            service_level_basis_points: group.service_level_basis_points,
            occupancy_max_basis_points: group.occupancy_max_basis_points,
            shrinkage_basis_points: group.shrinkage_basis_points,
        }
    }

    /// The agents for `count` quarter-hours, if each serves every queue.
    ///
    /// # Errors
    /// When a load is too large to compute.
    pub fn need(&self, queues: &[StaffedQueue], count: usize) -> Result<Vec<QuarterNeed>, StaffingError> {
        self.need_of(&Vec::from_iter(queues), count)
    }

    pub(crate) fn need_of(
        &self,
        queues: &[&StaffedQueue],
        count: usize,
    ) -> Result<Vec<QuarterNeed>, StaffingError> {
        Ok(self.need_of_sets(queues, &[queues.to_vec()], |_| Some(0), count)?.remove(0))
    }

    /// The agents for `count` quarter-hours, by set of skills.
    ///
    /// # Errors
    /// When a load is too large to compute.
    pub fn need_by_skill(
        &self,
        queues: &[StaffedQueue],
        skills: &SkillMap,
        count: usize,
    ) -> Result<Vec<Vec<QuarterNeed>>, StaffingError> {
        let of_queues: Vec<_> =
            queues.iter().filter_map(|it| Some((skills.skill_of(&it.queue_id)?, it))).collect();
        let sets = skills.sets.iter().map(|set| {
            of_queues
                .iter()
                .filter(|(skill, _)| set.skills.contains(skill))
                .map(|(_, queue)| *queue)
                .collect()
        });
        // A backlog fills only the valleys of work that its own agents must do. Other valleys may find them all at home.
        let closure =
            |queue: &StaffedQueue| skills.skill_of(&queue.queue_id).map(|it| skills.skills[it].closure);
        self.need_of_sets(&Vec::from_iter(queues), &sets.collect::<Vec<_>>(), closure, count)
    }

    /// `valleys` names the set into whose valleys a backlog goes.
    fn need_of_sets(
        &self,
        queues: &[&StaffedQueue],
        sets: &[Vec<&StaffedQueue>],
        valleys: impl Fn(&StaffedQueue) -> Option<usize>,
        count: usize,
    ) -> Result<Vec<Vec<QuarterNeed>>, StaffingError> {
        let live = |set: &Vec<&StaffedQueue>| -> Result<Vec<_>, StaffingError> {
            let need =
                |nth| Ok(QuarterNeed { live_count: self.live_count(set, nth)?, ..QuarterNeed::default() });
            (0..count).map(need).collect()
        };
        let mut needs = sets.iter().map(live).collect::<Result<Vec<_>, _>>()?;
        let calls: Vec<bool> = (0..count).map(|nth| needs.iter().any(|it| it[nth].live_count > 0)).collect();
        let mut backlogs: Vec<_> =
            queues.iter().filter_map(|it| Some((it.deadline?, valleys(it)?, it))).collect();
        // The most urgent work has the first choice of valleys.
        backlogs.sort_by_key(|(deadline, ..)| *deadline);
        for (deadline, valleys, queue) in backlogs {
            let placed = self.place_backlog(queue, deadline, &calls, &needs[valleys])?;
            for (set, needs) in sets.iter().zip(&mut needs) {
                if set.iter().any(|it| it.queue_id == queue.queue_id) {
                    needs.iter_mut().zip(&placed).for_each(|(need, count)| need.backlog_count += count);
                }
            }
        }
        let present = u64::from(WHOLE - self.shrinkage_basis_points.min(WHOLE - 1));
        for need in needs.iter_mut().flatten() {
            let agents =
                (u64::from(need.live_count + need.backlog_count) * u64::from(WHOLE)).div_ceil(present);
            need.agent_count = u32::try_from(agents).unwrap_or(u32::MAX);
        }
        Ok(needs)
    }

    fn occupancy_max(&self) -> u32 {
        if self.occupancy_max_basis_points == 0 { WHOLE } else { self.occupancy_max_basis_points }
    }

    /// The fewest agents with whom every queue that has contacts reaches its goal.
    fn live_count(&self, queues: &[&StaffedQueue], nth: usize) -> Result<u32, StaffingError> {
        let live = || queues.iter().filter(|it| it.deadline.is_none() && it.volume[nth] > 0.0);
        let volume: f64 = live().map(|it| it.volume[nth]).sum();
        if volume < VOLUME_MIN {
            return Ok(0);
        }
        let work_ms: f64 = live().map(|it| it.volume[nth] * it.work_ms[nth]).sum();
        let arrivals_per_sec = volume / (QUARTER_HOUR.0 as f64 / 1_000.0);
        let demand = Demand {
            arrivals_per_sec,
            handle_secs: (work_ms / volume / 1_000.0).max(1.0),
            patience_secs: None,
        };
        let mut goals: Vec<_> =
            live().map(|it| (it.goal.basis_points, it.goal.definition.threshold_ms)).collect();
        goals.sort_unstable();
        goals.dedup();
        goals.into_iter().try_fold(0, |agents: u32, (agreed, threshold)| {
            let target =
                if self.service_level_basis_points == 0 { agreed } else { self.service_level_basis_points };
            let goal = Goal {
                service_level: target.min(WHOLE - 1),
                threshold_secs: threshold.0 as f64 / 1_000.0,
                occupancy_max: self.occupancy_max(),
                shrinkage: 0,
            };
            Ok(agents.max(staffing(&demand, &goal)?.service.agents))
        })
    }

    /// The agents for a backlog: one for a quarter-hour whenever work is left, where the fewest agents are before its deadline.
    fn place_backlog(
        &self,
        queue: &StaffedQueue,
        deadline: Millis,
        calls: &[bool],
        needs: &[QuarterNeed],
    ) -> Result<Vec<u32>, StaffingError> {
        // Without opening hours of its own, backlog is worked while the group takes calls.
        let follows_calls = queue.open.iter().all(|it| *it) && calls.contains(&true);
        let workable = |nth: &usize| queue.open[*nth] && (!follows_calls || calls[*nth]);
        let workable: Vec<usize> = (0..needs.len()).filter(workable).collect();
        let reach =
            ((deadline.0 / QUARTER_HOUR.0) as usize).clamp(1, BACKLOG_DAY_COUNT as usize * SLOT_COUNT);
        let capacity_ms = QUARTER_HOUR.0 as f64 * f64::from(self.occupancy_max()) / f64::from(WHOLE);
        let (mut arrivals, mut left) = (Vec::new(), 0.0);
        for (arrived, (volume, work_ms)) in queue.volume.iter().zip(&queue.work_ms).enumerate() {
            let load = volume * work_ms / capacity_ms;
            if load > BACKLOG_LOAD_MAX {
                return Err(StaffingError::Load(load));
            }
            left += load;
            let later = &workable[workable.partition_point(|it| *it < arrived)..];
            // Work that arrives while the group is closed has its whole deadline from the next opening on.
            let Some(first) = later.first() else { break };
            let window = &later[..later.partition_point(|it| *it < first + reach)];
            let count = (left - 1e-9).ceil().max(0.0);
            left -= count;
            arrivals.push((window, count as u32));
        }
        // The latest work goes first, because it has the least choice before closing time.
        let mut placed = vec![0; needs.len()];
        for (window, count) in arrivals.into_iter().rev() {
            for _ in 0..count {
                let valley = window
                    .iter()
                    .min_by_key(|it| needs[**it].live_count + needs[**it].backlog_count + placed[**it]);
                placed[*valley.unwrap_or(&window[0])] += 1;
            }
        }
        Ok(placed)
    }
}
