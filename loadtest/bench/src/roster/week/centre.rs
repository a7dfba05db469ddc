//! A made-up centre under German work rules, open around the clock in five languages whose peaks lie at different hours.

use std::collections::BTreeMap;

use trunkline_directory_rules::Directory;
use trunkline_model::facts::workforce::Shift;
use trunkline_model::facts::{
    Agent, DirectoryFact, Operator, Queue, Rostering, ShiftTemplate, StaffGroup, WorkRules,
};
use trunkline_model::kernel::{Rng, replay};
use trunkline_model::samples::{self, id};
use trunkline_model::vocabulary::{Clause, Millis, SkillId, SkillLevel, Timestamp};
use trunkline_workforce_rules::forecast::{StaffedQueue, StaffingRules};
use trunkline_workforce_rules::roster::{
    LeaveLimits, LeaveOrigin, LeaveRequest, Need, Planner, QUARTER, SolverOptions, Week,
};
use trunkline_workforce_rules::skills::SkillMap;

use super::task::{DAY, Task, TaskAgent, TaskNeed, TaskShift, Work};

/// Each language, its percent of the calls, and the hour of its peak.
const LANGUAGES: [(&str, u64, f64); 5] = [
    ("german", 40, 11.0),
    ("english", 25, 16.0),
    ("french", 15, 13.0),
    ("spanish", 12, 18.0),
    ("polish", 8, 10.0),
];
/// The volume of each weekday, and of the next Monday.
const DAY_FACTORS: [f64; 8] = [1.2, 1.1, 1.05, 1.05, 1.0, 0.75, 0.55, 1.2];
/// The week, and the night that Sunday's last shifts run into.
const QUARTER_COUNT: usize = 7 * DAY + 24;
/// The first and the last start of each template in hours, and its length in quarter-hours.
const TEMPLATES: [(usize, usize, usize); 2] = [(0, 23, 34), (6, 20, 16)];
/// 1 June 2027. The week begins six days later.
const NOW: Timestamp = Timestamp(1_811_808_000_000);

pub(super) struct Centre {
    pub task: Task,
    directory: Directory,
    rows: BTreeMap<String, Vec<u8>>,
    week: Week,
    /// The factor of the call volume.
    scale: f64,
}

impl Centre {
    /// A centre that needs `need_percent` of the hours that its contracts have.
    pub fn new(agent_count: usize, need_percent: u32, seed: u64) -> Result<Self, String> {
        let mut rng = Rng(seed);
        let drawn: Vec<(TaskAgent, Agent)> = (0..agent_count).map(|nth| agent(nth, &mut rng)).collect();
        let (agents, definitions): (Vec<_>, Vec<_>) = drawn.into_iter().unzip();
        let (directory, mut rows) = (directory(&definitions), BTreeMap::new());
        let week = Planner::new(&rows, &directory, NOW)
            .week(&id("stg_all"), "2027-06-07")
            .map_err(|it| it.to_string())?;
        let mut recorder = samples::FactRecorder::default();
        for (nth, (agent, definition)) in agents.iter().zip(&definitions).enumerate() {
            let (Some(first), Some(last)) = (agent.leave_days.first(), agent.leave_days.last()) else {
                continue;
            };
            let dates = [first, last].map(|day| week.date(*day as i32).to_string());
            let request = LeaveRequest {
                agent_id: definition.agent_id.clone(),
                dates,
                leave_type_id: None,
                minutes: None,
            };
            let facts = Planner::new(&rows, &directory, NOW)
                .request_leave(
                    id(&format!("abs_{nth}")),
                    &request,
                    LeaveOrigin::Planner(LeaveLimits::Kept),
                    "",
                )
                .map_err(|it| it.to_string())?;
            for fact in facts {
                trunkline_workforce_rules::fold(&mut rows, &recorder.write(NOW.0, fact));
            }
        }
        let shift = |start: usize, length: usize| {
            let breaks = if length > 24 { vec![start + 16, start + 17] } else { Vec::new() };
            TaskShift { start, end: start + length, breaks }
        };
        let shifts = TEMPLATES
            .iter()
            .flat_map(|(first, last, length)| (*first..=*last).map(|hour| shift(4 * hour, *length)));
        let wanted =
            agents.iter().map(|it| it.work_count_max).sum::<usize>() as f64 * f64::from(need_percent) / 100.0;
        let task = Task {
            agents,
            shifts: shifts.collect(),
            needs: Vec::new(),
            rest_count_min: 44,
            day_count_max: 6,
        };
        let mut centre = Self { task, directory, rows, week, scale: agent_count as f64 };

        let skills = centre.planner().skills(&centre.week);
        for _ in 0..4 {
            centre.scale *= wanted / f64::from(centre.need(skills.clone())?.total().iter().sum::<u32>());
        }
        // The check does not rely on the product's choice of the sets that matter.
        for skills in 1..1 << LANGUAGES.len() {
            let mut bits = (0..).map(|nth| skills >> nth & 1 == 1);
            let queues: Vec<_> = centre.queues().into_iter().filter(|_| bits.next() == Some(true)).collect();
            let needs = StaffingRules::default().need(&queues, QUARTER_COUNT).map_err(|it| it.to_string())?;
            centre
                .task
                .needs
                .push(TaskNeed { skills, counts: needs.iter().map(|it| it.agent_count).collect() });
        }
        Ok(centre)
    }

    /// All that the service does for a draft once it has the forecast. Returns the shifts and the moves tried.
    pub fn draft(&self, seed: u64, move_count: Option<u64>) -> Result<(Vec<Work>, u64), String> {
        let planner = self.planner();
        let need = self.need(planner.skills(&self.week))?;
        let input =
            planner.solver_input(&self.week, &need, SolverOptions::default()).map_err(|it| it.to_string())?;
        let (shifts, move_count) = input
            .solve(seed, move_count.unwrap_or(input.move_count()), |_| true)
            .map_err(|it| it.to_string())?;
        let work = shifts.iter().map(|it| self.work(it).ok_or_else(|| format!("{it:?} is of no template")));
        Ok((work.collect::<Result<_, _>>()?, move_count))
    }

    fn planner(&self) -> Planner<'_> {
        Planner::new(&self.rows, &self.directory, NOW)
    }

    fn need(&self, skills: SkillMap) -> Result<Need, String> {
        let needs = StaffingRules::default().need_by_skill(&self.queues(), &skills, QUARTER_COUNT);
        let counts = needs
            .map_err(|it| it.to_string())?
            .into_iter()
            .map(|set| set.iter().map(|it| it.agent_count).collect());
        Ok(Need { counts: counts.collect(), ..Need::unknown(skills) })
    }

    /// Calls of five minutes, of which 80 % are to be answered within 20 seconds.
    fn queues(&self) -> [StaffedQueue; 5] {
        LANGUAGES.map(|(name, percent, peak)| {
            let volume = |at: usize| {
                let hours = ((at % DAY) as f64 / 4.0 - peak).abs();
                let shape = 0.06 + (-(hours.min(24.0 - hours) / 4.5).powi(2)).exp();
                self.scale * percent as f64 / 100.0 * DAY_FACTORS[at / DAY] * shape
            };
            let queue = samples::queue(name);
            StaffedQueue {
                volume: (0..QUARTER_COUNT).map(volume).collect(),
                work_ms: vec![300_000.0; QUARTER_COUNT],
                open: vec![true; QUARTER_COUNT],
                goal: samples::company("aurora").service_goal(&queue),
                deadline: None,
                queue_id: queue.queue_id,
            }
        })
    }

    fn work(&self, shift: &Shift) -> Option<Work> {
        let quarter = |at: Timestamp| (at.since(self.week.midnight(0)).0 / QUARTER.0) as usize;
        let day = quarter(shift.from) / DAY;
        let same = |it: &TaskShift| {
            [it.start, it.end].map(|it| day * DAY + it) == [shift.from, shift.to].map(quarter)
        };
        Some(Work {
            agent: shift.agent_id.as_str().strip_prefix("agt_")?.parse().ok()?,
            day,
            shift: self.task.shifts.iter().position(same)?,
            on_queue: shift.on_queue().flat_map(|(from, to)| quarter(from)..quarter(to)).collect(),
        })
    }
}

fn skill_id(language: usize) -> SkillId {
    id(&format!("skl_{}", LANGUAGES[language].0))
}

/// An agent draws one to three languages by their volume. One in five has 20 hours, and one in twenty has two days of leave.
fn agent(nth: usize, rng: &mut Rng) -> (TaskAgent, Agent) {
    let mut skills = 0;
    for _ in 0..[1, 1, 1, 1, 2, 2, 2, 2, 3, 3][(rng.next_u64() % 10) as usize] {
        let mut bits = LANGUAGES.iter().enumerate().flat_map(|(nth, it)| (0..it.1).map(move |_| 1 << nth));
        skills |= bits.nth((rng.next_u64() % 100) as usize).unwrap_or(1);
    }
    let quarter_count = if nth % 5 == 4 { 80 } else { 160 };
    let leave_days = if nth % 20 == 7 { vec![nth / 20 % 4, nth / 20 % 4 + 1] } else { Vec::new() };
    let spoken = (0..LANGUAGES.len()).filter(|it| skills >> it & 1 == 1);
    let mut levels: Vec<_> = spoken.map(|it| SkillLevel::whole(skill_id(it))).collect();
    levels.sort();
    let week_ms = Millis(quarter_count as i64 * QUARTER.0);
    (
        TaskAgent { skills, work_count_max: quarter_count * (5 - leave_days.len()) / 5, leave_days },
        Agent { skills: levels, week_ms, ..samples::agent(&format!("{nth:04}")) },
    )
}

fn directory(agents: &[Agent]) -> Directory {
    let queue = |nth: usize| Queue {
        required_skills: vec![Clause::has(skill_id(nth))],
        ..samples::queue(LANGUAGES[nth].0)
    };
    let queues: Vec<Queue> = (0..LANGUAGES.len()).map(queue).collect();
    let template = |(first, last, length): (usize, usize, usize)| ShiftTemplate {
        first_start_minute: first as u16 * 60,
        last_start_minute: last as u16 * 60,
        step_ms: Millis::from_secs(3_600),
        length_ms: Millis(length as i64 * QUARTER.0),
        breaks: Vec::new(),
        staff_group_ids: Vec::new(),
        work_rule_ids: Vec::new(),
        gap_ms: Millis::ZERO,
        gap_after_ms: Millis::ZERO,
    };
    let operator = Operator {
        staff_groups: vec![StaffGroup::new(
            id("stg_all"),
            queues.iter().map(|it| it.queue_id.clone()).collect(),
        )],
        rostering: Rostering {
            work_rules: vec![WorkRules::germany(id("wrk_germany"))],
            shift_templates: TEMPLATES.map(template).to_vec(),
            ..Rostering::default()
        },
        ..samples::operator()
    };
    let mut facts = vec![
        samples::revision(1, 0),
        DirectoryFact::OperatorDefined(operator),
        DirectoryFact::CompanyDefined(samples::company("aurora")),
    ];
    facts.extend(queues.into_iter().map(DirectoryFact::QueueDefined));
    facts.extend(agents.iter().cloned().map(DirectoryFact::AgentDefined));
    replay(&facts)
}
