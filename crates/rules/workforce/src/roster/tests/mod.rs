//! A staff group in Berlin under German rules, in the week whose Sunday has 23 hours.

mod activities;
mod adherence;
mod clock_change;
mod draft;
mod grid;
mod hours;
mod leave;
mod part_leave;
mod patterns;
mod requests;
mod rules;
mod seeded;
mod skills;
mod split;
mod wishes;

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use jiff::civil::Date;
use trunkline_directory_rules::Directory;
use trunkline_model::facts::workforce::{PatternDay, PatternDayKind, Shift, WorkforceFact};
use trunkline_model::facts::{
    Agent, DirectoryFact, Operator, Rostering, ShiftTemplate, StaffGroup, WorkRules,
};
use trunkline_model::kernel::replay;
use trunkline_model::samples::{self, id, revision};
use trunkline_model::vocabulary::{AbsenceId, Millis, Timestamp};

use super::sheet::{self, SheetRow};
use super::week::local;
use super::{
    LeaveLimits, LeaveOrigin, LeaveRequest, Need, Overtime, Planner, QUARTER, Rejection, RequestId,
    SolverOptions, Verdict, Week,
};

const HOUR: i64 = 3_600_000;
const RECORDED: LeaveOrigin = LeaveOrigin::Planner(LeaveLimits::Kept);
const APPROVED: Verdict = Verdict::Approved(LeaveLimits::Kept);

struct Centre {
    directory: Directory,
    rows: BTreeMap<String, Vec<u8>>,
    now: Timestamp,
}

fn germany() -> WorkRules {
    WorkRules::germany(id("wrk_germany"))
}

fn agent(name: &str, week_hours: i64) -> Agent {
    Agent { name: name.to_owned(), week_ms: Millis(week_hours * HOUR), ..samples::agent(name) }
}

/// A shift starts at each of these hours.
fn template(starts: RangeInclusive<u16>, length_minutes: i64) -> ShiftTemplate {
    ShiftTemplate {
        first_start_minute: starts.start() * 60,
        last_start_minute: starts.end() * 60,
        step_ms: Millis(HOUR),
        length_ms: Millis(length_minutes * 60_000),
        breaks: Vec::new(),
        staff_group_ids: Vec::new(),
        work_rule_ids: Vec::new(),
        gap_ms: Millis::ZERO,
        gap_after_ms: Millis::ZERO,
    }
}

/// Days such as `off any 8-16 8..20`: the third is a fixed shift, and the fourth a window.
fn pattern(text: &str) -> Vec<PatternDay> {
    let day = |word: &str| {
        let (kind, hours) = match word {
            "any" => (PatternDayKind::Any, None),
            "off" => (PatternDayKind::Off, None),
            _ if word.contains('-') => (PatternDayKind::Fixed, word.split_once('-')),
            _ => (PatternDayKind::Window, word.split_once("..")),
        };
        let [start_minute, end_minute] =
            hours.map_or([0; 2], |(start, end)| [start, end].map(|it| it.parse::<u16>().unwrap() * 60));
        PatternDay { kind, start_minute, end_minute }
    };
    text.split_whitespace().map(day).collect()
}

/// Leave such as `anna 2027-03-22 2027-03-24`, or `anna 2027-03-22 08:00-12:30 annual` with a type.
fn leave(text: &str) -> LeaveRequest {
    let words: Vec<&str> = text.split(' ').collect();
    let minute = |clock: &str| clock[..2].parse::<u32>().unwrap() * 60 + clock[3..5].parse::<u32>().unwrap();
    let minutes = words[2].contains(':').then(|| [minute(words[2]), minute(&words[2][6..])]);
    LeaveRequest {
        agent_id: id(&format!("agt_{}", words[0])),
        dates: [words[1], if minutes.is_some() { "" } else { words[2] }].map(str::to_owned),
        leave_type_id: words.get(3).map(|it| id(&format!("lvt_{it}"))),
        minutes,
    }
}

/// A shift as `08:00-16:30 Break 12:00-12:30`.
fn shift_text(week: &Week, shift: &Shift) -> String {
    let span = |from, to| [from, to].map(|at| local(&week.zone, at).strftime("%H:%M").to_string()).join("-");
    let activities = shift.activities.iter().map(|it| format!(" {:?} {}", it.kind, span(it.from, it.to)));
    span(shift.from, shift.to) + &activities.collect::<String>()
}

fn definitions(
    work_rules: Vec<WorkRules>,
    shift_templates: Vec<ShiftTemplate>,
    agents: Vec<Agent>,
) -> Vec<DirectoryFact> {
    let operator = Operator {
        staff_groups: vec![StaffGroup::new(id("stg_travel"), vec![id("que_travel")])],
        rostering: Rostering { work_rules, shift_templates, ..Rostering::default() },
        ..samples::operator()
    };
    let facts = [
        revision(1, 0),
        DirectoryFact::OperatorDefined(operator),
        DirectoryFact::CompanyDefined(samples::company("aurora")),
        DirectoryFact::QueueDefined(samples::queue("travel")),
    ];
    facts.into_iter().chain(agents.into_iter().map(DirectoryFact::AgentDefined)).collect()
}

impl Centre {
    /// Anna, Ben and Cleo have 40 hours by contract. Shifts of 8:30 h start every hour from 06:00 to 14:00.
    fn new(rules: WorkRules) -> Self {
        Self::with_agents(rules, &["anna", "ben", "cleo"])
    }

    fn with_agents(rules: WorkRules, names: &[&str]) -> Self {
        // `a=Алёна` gives `agt_a` a name that no id can hold.
        let named = |entry: &&str| {
            let (id, name) = entry.split_once('=').unwrap_or((entry, entry));
            Agent { name: name.to_owned(), ..agent(id, 40) }
        };
        Self::of(&definitions(vec![rules], vec![template(6..=14, 510)], names.iter().map(named).collect()))
    }

    fn of(facts: &[DirectoryFact]) -> Self {
        // 1 March 2027.
        Self { directory: replay(facts), rows: BTreeMap::new(), now: Timestamp(1_803_859_200_000) }
    }

    fn planner(&self) -> Planner<'_> {
        Planner::new(&self.rows, &self.directory, self.now)
    }

    fn week_of(&self, date: &str) -> Week {
        self.planner().week(&id("stg_travel"), date).unwrap()
    }

    fn week(&self) -> Week {
        self.week_of("2027-03-24")
    }

    /// The need of a staff group with one skill.
    fn need(&self, week: &Week, counts: &[u32]) -> Need {
        Need { counts: vec![counts.to_vec()], ..Need::unknown(self.planner().skills(week)) }
    }

    fn scheduled(&self, week: &Week, draft: bool) -> Vec<i32> {
        self.planner().cover(week, &self.need(week, &[]), draft).scheduled
    }

    fn fold(&mut self, facts: impl IntoIterator<Item = WorkforceFact>) {
        facts.into_iter().for_each(|fact| super::fold(&mut self.rows, &fact, self.now));
    }

    /// Rows such as `anna,22,09:00,17:30`, separated by `|`. The number is the day of March.
    fn shifts(&self, week: &Week, rows: &str) -> Result<Vec<Shift>, Rejection> {
        let row = |text: &str| {
            let mut cells: Vec<String> = text.trim().split(',').map(str::to_owned).collect();
            if cells[1].len() == 2 {
                cells[1].push_str(".03.2027");
            }
            cells
        };
        let rows = ["agent,date,start,end,breaks,training,pinned,name,meetings,coaching,gaps"]
            .into_iter()
            .chain(rows.split('|'));
        let rows: Vec<SheetRow> = (1..).zip(rows.map(row).map(Ok)).collect();
        // The service has the reader of all imports, and the tests of other spellings.
        let dates = |text: &str| [Date::strptime("%d.%m.%Y", text).ok().or(text.parse().ok()); 3];
        sheet::read(&self.planner(), week, &rows, dates)
    }

    fn draft(&mut self, week: &Week, shifts: Vec<Shift>) {
        let (staff_group_id, week, author) =
            (week.staff_group_id.clone(), week.monday.to_string(), String::new());
        self.fold([WorkforceFact::RosterDrafted {
            staff_group_id,
            week,
            shifts,
            seed_number: 0,
            move_count: 0,
            author,
        }]);
    }

    /// Drafts a week that needs `agent_count(at)` agents in each quarter-hour.
    fn solve(
        &mut self,
        week: &Week,
        overtime: Overtime,
        agent_count: impl Fn(Timestamp) -> u32,
    ) -> Vec<Shift> {
        self.solve_with(week, SolverOptions { overtime, ..SolverOptions::default() }, agent_count)
    }

    fn solve_with(
        &mut self,
        week: &Week,
        options: SolverOptions,
        agent_count: impl Fn(Timestamp) -> u32,
    ) -> Vec<Shift> {
        let starts = (week.midnight(0).0..week.midnight(8).0).step_by(QUARTER.0 as usize);
        let need = self.need(week, &Vec::from_iter(starts.map(Timestamp).map(agent_count)));
        let input = self.planner().solver_input(week, &need, options).unwrap();
        let (shifts, _) = input.solve(1, input.move_count(), |_| true).unwrap();
        self.draft(week, shifts.clone());
        assert_eq!(self.planner().violations(week, true), []);
        shifts
    }

    fn set_pattern(&mut self, name: &str, first_date: &str, days: &str) {
        let facts = self
            .planner()
            .set_patterns(&[id(&format!("agt_{name}"))], first_date, &pattern(days), 0, "")
            .unwrap();
        self.fold(facts);
    }

    fn publish_draft(&mut self, week: &Week) {
        let facts = self.planner().publish(week, String::new()).unwrap();
        self.fold(facts);
    }

    /// Records absence from one day of March to another.
    fn record_absence(&mut self, name: &str, days: [u32; 2]) -> RequestId {
        self.add_leave(&format!("{name} 2027-03-{:02} 2027-03-{:02}", days[0], days[1]), RECORDED).unwrap()
    }

    fn add_leave(&mut self, text: &str, origin: LeaveOrigin) -> Result<RequestId, Rejection> {
        let absence_id: AbsenceId = id(&format!("abs_n{}", self.rows.len()));
        // It comes after what was published, and before what will be.
        self.now = self.now + Millis(1);
        let facts = self.planner().request_leave(absence_id.clone(), &leave(text), origin, "")?;
        self.fold(facts);
        self.now = self.now + Millis(1);
        Ok(RequestId::Absence(absence_id))
    }

    fn decide(&mut self, name: &str, request_id: &RequestId, verdict: Verdict) -> Result<(), Rejection> {
        self.now = self.now + Millis(1);
        let facts = self.planner().decide(&id(&format!("agt_{name}")), request_id, verdict, "")?;
        self.fold(facts);
        Ok(())
    }

    /// An agent's shifts in a week.
    fn texts(&self, week: &Week, name: &str, draft: bool) -> Vec<String> {
        self.planner()
            .roster(week)
            .shifts_of(&id(&format!("agt_{name}")), draft)
            .map(|it| shift_text(week, it))
            .collect()
    }

    fn publish(&mut self, week: &Week, rows: &str) {
        self.draft(week, self.shifts(week, rows).unwrap());
        self.publish_draft(week);
    }
}
