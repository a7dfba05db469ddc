//! A roster played through the router with the operator's own queues, plans, skills, shares and lending.
//!
//! Contacts are drawn from counts by quarter-hour. Handle times and patience are exponential. Agents answer at once and keep their
//! roster. A call rings at one phone.

mod money;
mod months;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use trunkline_model::facts::{Agent, Certification, Company, DirectoryFact, Operator, Queue};
use trunkline_model::kernel::Rng;
use trunkline_model::vocabulary::{
    AgentId, CAPACITY_MAX, Cell, Channel, ChannelRule, Clause, CompanyId, Millis, Ring, ServiceLevel,
    SkillId, SkillLevel, Timestamp, Treatment,
};

pub use self::money::{CompanyMoney, PriceList};
pub use self::months::{MonthMoney, MonthPrices, PlanAmounts, PlanPrices, RevenueOmission};
use crate::day::{self, Call, Day, End, Shift};
use crate::random::{exponential, uniform};

const QUARTER_HOUR_MS: i64 = 900_000;

/// The definitions that contacts are played with.
#[derive(Debug, Clone)]
pub struct Floor {
    pub operator: Operator,
    pub companies: Vec<Company>,
    pub queues: Vec<Queue>,
}

#[derive(Debug, Clone, PartialEq)]
pub struct QueueLoad {
    /// The start of each quarter-hour, its contacts, and their mean handle time in milliseconds.
    pub quarters: Vec<(Timestamp, f64, f64)>,
    /// Whether the numbers are rates of Poisson arrivals; otherwise they are counts, which already vary as real days do.
    pub rates: bool,
    /// The callers' mean patience in milliseconds.
    pub patience_ms: f64,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RosteredAgent {
    pub agent: Agent,
    /// The spans on queue.
    pub on_queue: Vec<Shift>,
    /// The other spans of the shifts, each with whether it is a break.
    pub off_queue: Vec<(Shift, bool)>,
    /// When its certification for a company with a required exam ends. Without an entry it does not end.
    pub certified_until: BTreeMap<CompanyId, Timestamp>,
}

impl RosteredAgent {
    /// An agent with every certification and no breaks.
    pub fn new(agent: Agent, on_queue: Vec<Shift>) -> Self {
        Self { agent, on_queue, off_queue: Vec::new(), certified_until: BTreeMap::new() }
    }
}

/// The contacts of one run, and how each ended.
#[derive(Debug, Clone)]
pub struct Run {
    /// The contacts, whose queues are indexes into [`Floor::queues`].
    pub calls: Vec<Call>,
    pub ends: Vec<End>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct ServiceTally {
    pub offered: u64,
    pub answered: u64,
    /// Those whose caller gave up.
    pub abandoned: u64,
    /// Those in time, and those that count for the service level.
    pub service_level: (u64, u64),
    pub answered_wait: Millis,
}

impl ServiceTally {
    /// Counts a contact by a definition whose threshold is set. One that no agent was left for counts as abandoned late.
    pub fn add(&mut self, end: End, definition: &ServiceLevel) {
        let within = |waited: Millis| waited <= definition.threshold_ms;
        let treated = |treatment: Treatment, waited: Millis| match treatment {
            Treatment::Ignored => None,
            Treatment::Missed => Some(false),
            Treatment::MissedAfter => (!within(waited)).then_some(false),
            Treatment::KeptWithin => Some(within(waited)),
        };
        let in_time = match end {
            End::Answered { waited, .. } => {
                (self.answered, self.answered_wait) = (self.answered + 1, self.answered_wait + waited);
                Some(within(waited))
            }
            End::Abandoned { waited } if waited < definition.short_ms => None,
            End::Abandoned { waited } => treated(definition.abandons, waited),
            End::FlowedOut { waited } => treated(definition.flow_outs, waited),
            End::Left => Some(false),
        };
        self.offered += 1;
        self.abandoned += u64::from(matches!(end, End::Abandoned { .. } | End::Left));
        self.service_level.0 += u64::from(in_time == Some(true));
        self.service_level.1 += u64::from(in_time.is_some());
    }

    /// The service level in hundredths of a percent; `None` when no contact counts.
    pub fn basis_points(&self) -> Option<u32> {
        let (in_time, counted) = self.service_level;
        u32::try_from((in_time * 10_000 + counted / 2).checked_div(counted)?).ok()
    }

    /// The average speed of answer.
    pub fn mean_wait(&self) -> Millis {
        Millis(self.answered_wait.0 / self.answered.max(1).cast_signed())
    }
}

impl std::ops::AddAssign for ServiceTally {
    fn add_assign(&mut self, other: Self) {
        self.offered += other.offered;
        self.answered += other.answered;
        self.abandoned += other.abandoned;
        self.service_level.0 += other.service_level.0;
        self.service_level.1 += other.service_level.1;
        self.answered_wait = self.answered_wait + other.answered_wait;
    }
}

impl std::iter::Sum for ServiceTally {
    fn sum<I: Iterator<Item = Self>>(tallies: I) -> Self {
        let mut sum = Self::default();
        tallies.for_each(|it| sum += it);
        sum
    }
}

/// The skill of [`Floor::any_agent`], which stands in for every requirement.
fn any_skill() -> SkillId {
    SkillId::from_name("what-if-any").expect("small letters and dashes are an id")
}

impl Floor {
    /// An agent who serves every queue, with `chat_count` chats at once.
    pub fn any_agent(&self, agent_id: AgentId, chat_count: u32) -> Agent {
        let rule = |channel, capacity| ChannelRule { channel, capacity, interrupted_by: [].into() };
        let chats = self.queues.iter().any(|it| it.plan.channel == Channel::Chat);
        let channels = [rule(Channel::Voice, 1), rule(Channel::Chat, chat_count.clamp(1, CAPACITY_MAX))];
        Agent {
            skills: vec![SkillLevel::whole(any_skill())],
            channels: if chats { channels.to_vec() } else { Vec::new() },
            ..Agent::new(agent_id, Cell(0))
        }
    }

    /// Plays one load for each queue. The same seed gives the same contacts, and a higher load only adds to them.
    pub fn play(&self, loads: &[QueueLoad], agents: &[RosteredAgent], seed: u64) -> Run {
        let mut calls = Vec::new();
        for (index, (queue, load)) in self.queues.iter().zip(loads).enumerate() {
            let name =
                queue.queue_id.as_str().bytes().fold(seed, |hash, it| Rng(hash ^ u64::from(it)).next_u64());
            for quarter in &load.quarters {
                let mut rng = Rng(Rng(name ^ quarter.0.0.cast_unsigned()).next_u64());
                draw(&mut calls, (index, queue), load, *quarter, &mut rng);
            }
        }
        calls.sort_by_key(|it| it.at);
        let shifts = |it: &RosteredAgent| day::Agent {
            name: String::new(),
            skills: Vec::new(),
            shifts: joined(&it.on_queue),
        };
        let day = Day { calls, agents: agents.iter().map(shifts).collect(), ..Day::default() };
        let companies = self.companies.iter().map(|it| Company { cell: Cell(0), ..it.clone() });
        let certifications: Vec<_> =
            self.certifications(agents).map(DirectoryFact::CertificationGranted).collect();
        let others = companies
            .map(DirectoryFact::CompanyDefined)
            .chain([DirectoryFact::OperatorDefined(self.operator.clone())])
            .chain(certifications);
        let queues = self.queues.iter().map(playable).collect();
        let agents = agents.iter().map(|it| Agent { cell: Cell(0), ..it.agent.clone() }).collect();
        let ends = day::play_in(
            &day,
            |first| crate::cell::Cell::defined(others.collect(), queues, agents, first),
            |_, _| {},
        );
        Run { calls: day.calls, ends }
    }

    fn certifications(&self, agents: &[RosteredAgent]) -> impl Iterator<Item = Certification> {
        let exams = self.companies.iter().filter_map(|it| Some((&it.company_id, it.exam.as_ref()?.version)));
        exams.flat_map(move |(company_id, exam_version)| {
            agents.iter().map(move |it| Certification {
                company_id: company_id.clone(),
                agent_id: it.agent.agent_id.clone(),
                exam_version,
                attempt_number: 0,
                author: String::new(),
                granted_at: Timestamp(0),
                expires_at: it.certified_until.get(company_id).copied().unwrap_or(Timestamp(i64::MAX)),
            })
        })
    }

    /// The contacts of a run by queue and period, each by the definition that is agreed for its queue. The periods end at `ends`.
    pub fn tallies(&self, run: &Run, ends: &[Timestamp]) -> Vec<Vec<ServiceTally>> {
        let definition = |queue: &Queue| {
            let company = self.companies.iter().find(|it| it.company_id == queue.company_id);
            company.map_or(ServiceLevel::DEFAULT, |it| it.service_goal(queue).definition)
        };
        let definitions: Vec<ServiceLevel> = self.queues.iter().map(definition).collect();
        let mut tallies = vec![vec![ServiceTally::default(); ends.len()]; self.queues.len()];
        for (call, end) in run.calls.iter().zip(&run.ends) {
            if let Some(tally) = tallies[call.queue].get_mut(ends.partition_point(|it| *it <= call.at)) {
                tally.add(*end, &definitions[call.queue]);
            }
        }
        tallies
    }
}

fn draw(
    calls: &mut Vec<Call>,
    (index, queue): (usize, &Queue),
    load: &QueueLoad,
    (from, volume, handle_ms): (Timestamp, f64, f64),
    rng: &mut Rng,
) {
    // The contacts are the points of a process below `volume`: evenly spaced for a count, at random gaps for a rate.
    let mut point = if load.rates { exponential(rng, 1.0) } else { uniform(rng) };
    while point < volume {
        calls.push(Call {
            at: from + Millis((uniform(rng) * QUARTER_HOUR_MS as f64) as i64),
            queue: index,
            priority: queue.priority,
            head_start: Millis::ZERO,
            talk: Millis(exponential(rng, handle_ms) as i64 + 1),
            patience: Some(Millis(exponential(rng, load.patience_ms) as i64)),
            exit_after: Some(queue.wait_ms_max).filter(|it| *it > Millis::ZERO),
        });
        point += if load.rates { exponential(rng, 1.0) } else { 1.0 };
    }
}

/// Spans in order, with those that touch as one: the end of the first would otherwise take the agent out of the second.
fn joined(spans: &[Shift]) -> Vec<Shift> {
    let mut spans = spans.to_vec();
    spans.sort_by_key(|it| it.from);
    spans.dedup_by(|next, last| {
        let touches = next.from <= last.until;
        last.until = if touches { last.until.max(next.until) } else { last.until };
        touches
    });
    spans
}

fn playable(queue: &Queue) -> Queue {
    let mut queue = queue.clone();
    (queue.plan.ring, queue.plan.last_agent) = (Ring::default(), None);
    let later = queue.plan.steps.iter_mut().filter_map(|it| it.required_skills.as_mut()).flatten();
    for clause in queue.required_skills.iter_mut().chain(later) {
        clause.conditions.extend(Clause::has(any_skill()).conditions);
    }
    queue
}
