//! The agents that are defined for the months of a plan, and the queues that they share.

use std::collections::{BTreeMap, BTreeSet};

use jiff::ToSpan;
use jiff::civil::Date;
use jiff::tz::TimeZone;
use trunkline_directory_rules::Directory;
use trunkline_model::facts::{Agent, Lending, Queue, StaffGroup};
use trunkline_model::vocabulary::{CompanyId, Millis, QueueId, Timestamp};

use super::assumptions::HiringAssumptions;
use crate::forecast::{StaffingRules, add_days, local_slot, midnight};
use crate::skills::{Eligibility, group_queues};

const WEEK_MS_USUAL: Millis = Millis(40 * 3_600_000);

/// Indexes of [`Headcount::queues`].
pub(super) type QueueSet = BTreeSet<usize>;

/// A staff group with its agents in each month, copied out of the directory.
pub struct Headcount {
    pub(super) assumptions: HiringAssumptions,
    pub(super) now: Timestamp,
    pub(super) zone: TimeZone,
    pub(super) today: Date,
    pub(super) months: Vec<PlanMonth>,
    /// What is defined in each month.
    pub(super) definitions: Vec<MonthDefinitions>,
    /// The queues that the group has in any month, as they are today.
    pub(super) queues: Vec<Queue>,
    /// Those that a planned revision defines. They cannot have a forecast yet.
    pub(super) later_queue_ids: BTreeSet<QueueId>,
    /// The agents of today. The need for chats goes by their capacity.
    pub(super) agents: Vec<(Agent, QueueSet)>,
    pub(super) cohorts: Vec<Cohort>,
    /// The queues that the same agents serve.
    pub(super) skills: Vec<QueueSet>,
    /// The queues that are linked by agents. Two pools share none.
    pub(super) pools: Vec<QueueSet>,
    /// The weekly hours of an FTE.
    pub week_ms: Millis,
    /// Today's agents without the skills for any queue.
    pub unskilled_count: u32,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct PlanMonth {
    pub first_date: Date,
    pub day_count: i32,
}

pub(super) struct MonthDefinitions {
    pub rules: StaffingRules,
    /// `None` for a queue that the group does not have then.
    pub queues: Vec<Option<Queue>>,
    pub lendings: BTreeMap<CompanyId, Lending>,
}

/// The agents who serve the same queues, for the same team and pay.
#[derive(Debug, Clone)]
pub(super) struct Cohort {
    pub queues: QueueSet,
    pub team_company_id: Option<CompanyId>,
    pub pay_rule: String,
    pub months: Vec<CohortSize>,
}

/// A cohort in one month, before attrition.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct CohortSize {
    pub count: u32,
    /// Attrition is reckoned from today, so an agent who joins later counts as more than one here.
    pub heads: f64,
    /// The sum of their weekly hours, counted likewise.
    pub week_ms: f64,
}

impl PlanMonth {
    fn middle(self, now: Timestamp, zone: &TimeZone) -> Timestamp {
        now.max(midnight(add_days(self.first_date, 14), zone))
    }

    pub fn dates(self) -> impl Iterator<Item = Date> {
        (0..self.day_count).map(move |nth| add_days(self.first_date, nth))
    }
}

impl Cohort {
    pub fn serves_any(&self, queues: &QueueSet) -> bool {
        !self.queues.is_disjoint(queues)
    }
}

impl Headcount {
    /// A month has the agents and queues that are defined in its middle, so planned revisions count. Certifications are taken as renewed.
    pub fn new(
        directory: &Directory,
        now: Timestamp,
        zone: TimeZone,
        group: &StaffGroup,
        assumptions: HiringAssumptions,
    ) -> Self {
        let (today, staff_group_id) = (local_slot(now, &zone).0, &group.staff_group_id);
        let firsts = today.first_of_month().series(1.month()).take(assumptions.months() as usize);
        let months: Vec<PlanMonth> = firsts
            .map(|first_date| PlanMonth { first_date, day_count: first_date.days_in_month().into() })
            .collect();
        let middles = Vec::from_iter(months.iter().map(|it| it.middle(now, &zone)));
        let (mut queues, mut later_queue_ids) = (Vec::<Queue>::new(), BTreeSet::new());
        for Queue { queue_id, .. } in
            middles.iter().flat_map(|at| group_queues(directory, staff_group_id, *at))
        {
            match directory.queue(queue_id, now) {
                Some(queue) if queues.iter().all(|it| it.queue_id != *queue_id) => queues.push(queue.clone()),
                Some(_) => {}
                None => later_queue_ids.extend([queue_id.clone()]),
            }
        }
        let lending = |company_id: &CompanyId, at| directory.company(company_id, at)?.lending.as_ref();
        let members = |at: Timestamp| -> Vec<(&Agent, QueueSet)> {
            let eligibility = Eligibility::new(directory, at, staff_group_id, at..at + Millis(1));
            let place = |queue: &Queue| queues.iter().position(|it| it.queue_id == queue.queue_id);
            let places = Vec::from_iter(group_queues(directory, staff_group_id, at).into_iter().map(place));
            let served = |agent: &Agent| {
                let team = agent.team_company_id.as_ref();
                let borrowers = team.and_then(|it| lending(it, at)).map_or(&[][..], |it| &it.borrowers);
                let allowed =
                    |it: &CompanyId| borrowers.is_empty() || team == Some(it) || borrowers.contains(it);
                let skilled = eligibility.skilled(&agent.agent_id).zip(&places).filter(|it| it.0);
                skilled.filter_map(|it| *it.1).filter(|it| allowed(&queues[*it].company_id)).collect()
            };
            directory.staff_group_agents(staff_group_id, at).into_iter().map(|it| (it, served(it))).collect()
        };
        let present = members(now);
        let week_ms = Some(assumptions.week_ms).filter(|it| *it > Millis::ZERO);
        let week_ms = week_ms.unwrap_or_else(|| commonest_week(present.iter().map(|it| it.0)));

        let (mut counted, mut joined) = (BTreeMap::new(), BTreeMap::new());
        for (nth, (month, at)) in months.iter().zip(&middles).enumerate() {
            for (agent, served) in members(*at).into_iter().filter(|it| !it.1.is_empty()) {
                let weight = assumptions
                    .remaining(today, *joined.entry(&agent.agent_id).or_insert(month.first_date))
                    .recip();
                let key = (served, agent.team_company_id.clone(), agent.pay_rule.clone());
                let size =
                    &mut counted.entry(key).or_insert_with(|| vec![CohortSize::default(); months.len()])[nth];
                let hours = if agent.week_ms > Millis::ZERO { agent.week_ms } else { week_ms };
                (size.count, size.heads) = (size.count + 1, size.heads + weight);
                size.week_ms += weight * hours.0 as f64;
            }
        }
        let cohort = |((queues, team_company_id, pay_rule), months)| Cohort {
            queues,
            team_company_id,
            pay_rule,
            months,
        };
        let mut cohorts: Vec<Cohort> = counted.into_iter().map(cohort).collect();
        let skills = skills(&queues, &cohorts);
        // A class for a skill that no agent has learns just that.
        for skill in &skills {
            if !cohorts.iter().any(|it| it.serves_any(skill)) {
                cohorts.push(cohort((
                    (skill.clone(), None, String::new()),
                    vec![CohortSize::default(); months.len()],
                )));
            }
        }
        let definitions = middles.iter().map(|at| {
            let own = group_queues(directory, staff_group_id, *at);
            let then = |queue: &Queue| own.iter().find(|it| it.queue_id == queue.queue_id).copied().cloned();
            let lendings = own
                .iter()
                .filter_map(|it| Some((it.company_id.clone(), lending(&it.company_id, *at)?.clone())));
            MonthDefinitions {
                rules: StaffingRules::of(directory.staff_group(staff_group_id, *at).unwrap_or(group)),
                queues: queues.iter().map(then).collect(),
                lendings: lendings.collect(),
            }
        });
        Self {
            definitions: definitions.collect(),
            later_queue_ids,
            unskilled_count: present.iter().filter(|it| it.1.is_empty()).count() as u32,
            agents: present.into_iter().map(|(agent, served)| (agent.clone(), served)).collect(),
            pools: pools(&cohorts),
            assumptions,
            now,
            zone,
            today,
            months,
            queues,
            cohorts,
            skills,
            week_ms,
        }
    }

    /// The first day of the plan, and the number of its days.
    pub fn days(&self) -> (Date, i32) {
        (self.today.first_of_month(), self.months.iter().map(|it| it.day_count).sum())
    }

    /// The instant whose definitions stand for each month, and its last one.
    pub fn instants(&self) -> impl Iterator<Item = [Timestamp; 2]> {
        let last = |it: &PlanMonth| midnight(add_days(it.first_date, it.day_count), &self.zone) - Millis(1);
        self.months.iter().map(move |it| [it.middle(self.now, &self.zone), last(it)])
    }

    pub fn has_queue(&self, queue_id: &QueueId) -> bool {
        self.queues.iter().any(|it| it.queue_id == *queue_id)
    }

    pub fn company_ids(&self) -> BTreeSet<&CompanyId> {
        self.queues.iter().map(|it| &it.company_id).collect()
    }

    /// The time on queue of one FTE in a month.
    pub(super) fn fte_ms(&self, month: &PlanMonth) -> f64 {
        self.week_ms.0 as f64 * f64::from(month.day_count) / 7.0 * self.assumptions.on_queue_share()
    }

    /// Some queues by their company.
    pub(super) fn by_company(&self, queues: &QueueSet) -> BTreeMap<&CompanyId, QueueSet> {
        let mut companies = BTreeMap::<_, QueueSet>::new();
        for nth in queues {
            companies.entry(&self.queues[*nth].company_id).or_default().insert(*nth);
        }
        companies
    }

    /// The cohorts of a company's team that serve both its own and other companies' queues among `queues`.
    pub(super) fn lendable(
        &self,
        company_id: &CompanyId,
        queues: &QueueSet,
    ) -> impl Iterator<Item = (usize, &Cohort)> {
        self.cohorts.iter().enumerate().filter(move |(_, cohort)| {
            let serves = |own: bool| {
                cohort
                    .queues
                    .intersection(queues)
                    .any(|it| (self.queues[*it].company_id == *company_id) == own)
            };
            cohort.team_company_id.as_ref() == Some(company_id) && serves(true) && serves(false)
        })
    }
}

fn commonest_week<'a>(agents: impl Iterator<Item = &'a Agent>) -> Millis {
    let mut counts = BTreeMap::<Millis, usize>::new();
    agents.filter(|it| it.week_ms > Millis::ZERO).for_each(|it| *counts.entry(it.week_ms).or_default() += 1);
    counts.into_iter().max_by_key(|it| it.1).map_or(WEEK_MS_USUAL, |it| it.0)
}

fn skills(queues: &[Queue], cohorts: &[Cohort]) -> Vec<QueueSet> {
    let mut skills: Vec<(Vec<bool>, &Queue, QueueSet)> = Vec::new();
    for (nth, queue) in queues.iter().enumerate() {
        let holders = Vec::from_iter(cohorts.iter().map(|it| it.queues.contains(&nth)));
        // Two skills that no agent has are still two.
        let same = |(others, first, _): &&mut (Vec<bool>, &Queue, QueueSet)| {
            *others == holders && (holders.contains(&true) || first.required_skills == queue.required_skills)
        };
        match skills.iter_mut().find(same) {
            Some((.., members)) => members.extend([nth]),
            None => skills.push((holders, queue, [nth].into())),
        }
    }
    skills.into_iter().map(|it| it.2).collect()
}

fn pools(cohorts: &[Cohort]) -> Vec<QueueSet> {
    let mut pools: Vec<QueueSet> = Vec::new();
    for cohort in cohorts {
        let linked = pools.extract_if(.., |it| cohort.serves_any(it)).flatten();
        let pool = linked.chain(cohort.queues.iter().copied()).collect();
        pools.push(pool);
    }
    pools.sort();
    pools
}
