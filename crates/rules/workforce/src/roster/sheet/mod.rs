//! A week as a spreadsheet: a list with one row a shift, in local time. [`grid`] reads the other form.

mod cells;
pub mod grid;
mod grid_dates;
mod grid_headings;
mod grid_titles;
mod shift_cell;

use std::collections::BTreeMap;

use trunkline_model::csv::{Row, is_formula};
use trunkline_model::facts::workforce::{PlannedActivity, PlannedKind, Shift};
use trunkline_model::text::search_key;
use trunkline_model::vocabulary::{AgentId, Millis, Timestamp};

pub use self::cells::DateReader;
use self::cells::{is_off, quoted};
use super::planner::SHIFT_COUNT_MAX;
use super::week::Week;
use super::{Planner, Rejection};

/// The first four are needed. The last is not read, because leave follows from requests.
pub const COLUMNS: [&str; 11] = [
    "agent", "date", "start", "end", "breaks", "training", "pinned", "meetings", "coaching", "gaps", "leave",
];
const RUSSIAN_COLUMNS: [&str; 11] = [
    "оператор",
    "дата",
    "начало",
    "конец",
    "перерывы",
    "обучение",
    "закреплена",
    "собрания",
    "коучинг",
    "разрывы",
    "отсутствие",
];
/// The activities of the last columns. A file has these columns only if its week has such activities.
const LATER_KINDS: [PlannedKind; 4] =
    [PlannedKind::Meeting, PlannedKind::Coaching, PlannedKind::Gap, PlannedKind::Leave];
const PROBLEM_COUNT_MAX: usize = 10;

/// The number of a line, and its cells or why it cannot be split.
pub type SheetRow = (usize, Result<Vec<String>, String>);

/// The words of a file for people, which names agents by id only where a name would not be read back.
pub struct SheetWording {
    pub headings: [&'static str; 11],
    pub name: &'static str,
    pub yes: &'static str,
    pub separator: char,
}

/// The draft, or else the published roster, as CSV. The column `name` is for the reader.
pub fn write(planner: &Planner<'_>, week: &Week, wording: Option<&SheetWording>) -> String {
    let agents = wording.map(|_| agents_by_key(planner, week)).unwrap_or_default();
    let words =
        wording.unwrap_or(&SheetWording { headings: COLUMNS, name: "name", yes: "yes", separator: ',' });
    let mut row = Row::separated_by(words.separator);
    let shifts = planner.roster(week).shifts(true);
    let used = shifts.iter().any(|it| LATER_KINDS.iter().any(|kind| it.has(*kind)));
    let later = if used { &LATER_KINDS[..] } else { &[] };
    let (first, last) = words.headings.split_at(COLUMNS.len() - LATER_KINDS.len());
    let head = first
        .iter()
        .chain([&words.name])
        .chain(&last[..later.len()])
        .copied()
        .fold(&mut row, Row::text)
        .end();
    let clock = |at: Timestamp| cells::clock(week, at);
    // The byte-order mark makes spreadsheets read names as UTF-8.
    let mut text = format!("\u{feff}{head}");
    for shift in shifts {
        let name = planner.directory.agent(&shift.agent_id, planner.now).map_or("", |it| &it.name);
        let unique = agents.get(&name.to_lowercase()).is_some_and(|it| *it == [&shift.agent_id]);
        let readable = unique && name.starts_with(char::is_alphabetic);
        let (agent, name) = if readable { (name, "") } else { (shift.agent_id.as_str(), name) };
        row.text(agent)
            .plain(week.date(week.day_of(shift.from)))
            .plain(clock(shift.from))
            .plain(clock(shift.to));
        let spans = |kind: PlannedKind| {
            let chosen = shift.activities.iter().filter(|it| it.kind == kind);
            chosen.map(|it| format!("{}-{}", clock(it.from), clock(it.to))).collect::<Vec<_>>().join(" ")
        };
        let name = if is_formula(name) { format!("'{name}") } else { name.to_owned() };
        row.plain(spans(PlannedKind::Break)).plain(spans(PlannedKind::Training));
        row.optional(shift.pinned.then_some(words.yes)).text(&name);
        text += &later.iter().copied().map(spans).fold(&mut row, Row::plain).end();
    }
    text
}

/// The place of each of the columns, if a row has the needed headings.
pub fn headings(cells: &[String]) -> Option<[Option<usize>; 11]> {
    let singular = |text: &str| text.trim().to_lowercase().trim_end_matches('s').to_owned();
    let place = |name: &str| cells.iter().position(|it| singular(it) == singular(name));
    let places = [COLUMNS.map(place), RUSSIAN_COLUMNS.map(place)];
    places.into_iter().find(|it| it[..4].iter().all(Option::is_some))
}

/// Reads the shifts below the headings. An agent is named by id, staff number or name.
///
/// # Errors
/// With line and cause, when a row cannot be read. No shift is returned then.
pub fn read(
    planner: &Planner<'_>,
    week: &Week,
    rows: &[SheetRow],
    dates: DateReader,
) -> Result<Vec<Shift>, Rejection> {
    let malformed = |why: &str| Rejection::Malformed(why.to_owned());
    let heading = |row: &SheetRow| headings(row.1.as_ref().ok()?);
    let (first, places) = (rows.iter().enumerate().find_map(|(nth, row)| Some((nth, heading(row)?))))
        .ok_or_else(|| malformed("no row has the headings agent, date, start and end"))?;
    if rows.len() - first - 1 > SHIFT_COUNT_MAX {
        return Err(malformed("a week has at most 10,000 shifts: divide the staff group"));
    }
    let reader = SheetReader::new(planner, week, dates);
    let (mut shifts, mut problems) = (Vec::new(), Vec::new());
    for (line, cells) in rows[first + 1..].iter().filter(|row| heading(row).is_none()) {
        let read = cells.clone().and_then(|cells| {
            reader.listed_shift(
                places.map(|place| place.and_then(|it| cells.get(it)).map_or("", |it| it.trim())),
            )
        });
        match read {
            Ok(shift) => shifts.extend(shift),
            Err(why) => problems.push(format!("line {line}: {why}")),
        }
    }
    checked(problems)?;
    if shifts.is_empty() {
        Err(malformed("the file has no shifts"))
    } else {
        Ok(planner.joined(week, shifts))
    }
}

/// Refuses a file with its first problems, if it has any.
fn checked(mut problems: Vec<String>) -> Result<(), Rejection> {
    if problems.len() > PROBLEM_COUNT_MAX {
        problems[PROBLEM_COUNT_MAX] = format!("and {} more", problems.len() - PROBLEM_COUNT_MAX);
        problems.truncate(PROBLEM_COUNT_MAX + 1);
    }
    if problems.is_empty() { Ok(()) } else { Err(Rejection::Malformed(problems.join("; "))) }
}

struct SheetReader<'a> {
    planner: &'a Planner<'a>,
    week: &'a Week,
    dates: DateReader,
    agents: BTreeMap<String, Vec<&'a AgentId>>,
}

/// The agents under each id, staff number and name, in lower case.
fn agents_by_key<'a>(planner: &Planner<'a>, week: &Week) -> BTreeMap<String, Vec<&'a AgentId>> {
    let mut agents: BTreeMap<String, Vec<&AgentId>> = BTreeMap::new();
    for agent in planner.directory.agents(planner.now.max(week.midnight(0))) {
        for key in [agent.agent_id.as_str(), &agent.staff_number, &agent.name] {
            let named = agents.entry(key.trim().to_lowercase()).or_default();
            named.push(&agent.agent_id);
            named.dedup();
        }
    }
    agents
}

/// The words of a name in alphabetical order, so that `Weber, Ben` is `Ben Weber`.
fn name_key(name: &str) -> String {
    let name = search_key(name).replace('’', "'");
    // A spreadsheet drops the leading zeros of a staff number.
    let name = name.parse::<u64>().map_or(name, |it| it.to_string());
    let mut words =
        Vec::from_iter(name.split(|it: char| it.is_whitespace() || it == ',').filter(|it| !it.is_empty()));
    words.sort_unstable();
    words.join(" ")
}

impl<'a> SheetReader<'a> {
    fn new(planner: &'a Planner<'a>, week: &'a Week, dates: DateReader) -> Self {
        let mut agents = agents_by_key(planner, week);
        // A name is also found in another order and with `е` for `ё`, unless another agent has that spelling.
        let mut respelt: BTreeMap<String, Vec<&AgentId>> = BTreeMap::new();
        for (key, named) in agents.iter().filter(|(key, _)| !agents.contains_key(&name_key(key))) {
            respelt.entry(name_key(key)).or_default().extend(named.iter().copied());
        }
        agents.append(&mut respelt);
        Self { planner, week, dates, agents }
    }

    fn agents_named(&self, text: &str) -> &[&'a AgentId] {
        let named = self.agents.get(&text.to_lowercase()).or_else(|| self.agents.get(&name_key(text)));
        named.filter(|_| !name_key(text).is_empty()).map_or(&[], Vec::as_slice)
    }

    fn agent(&self, text: &str) -> Result<&'a AgentId, String> {
        match self.agents_named(text) {
            [only] => Ok(only),
            [] => Err(format!("{} is not an agent's id, staff number or name", quoted(text))),
            _ => Err(format!("{} names several agents: use the id", quoted(text))),
        }
    }

    fn completed(&self, shift: Shift) -> Result<Option<Shift>, String> {
        self.planner.completed(self.week, shift).map(Some).map_err(|why| why.to_string())
    }

    /// `None` for a row without times, which is a day off.
    fn listed_shift(&self, cells: [&str; 11]) -> Result<Option<Shift>, String> {
        let [agent, date, start, end, breaks, training, pinned, meetings, coaching, gaps, _] = cells;
        if is_off(start) && is_off(end) {
            return Ok(None);
        }
        let agent_id = self.agent(agent)?.clone();
        let day = cells::day(self.week, date, self.dates)?;
        let start = cells::instant(self.week, day, start, self.week.midnight(day))?;
        let at = |text: &str, ends: bool| cells::instant(self.week, day, text, start + Millis(ends.into()));
        let mut activities = Vec::new();
        let kinds = [PlannedKind::Break, PlannedKind::Training].into_iter().chain(LATER_KINDS);
        for (kind, spans) in kinds.zip([breaks, training, meetings, coaching, gaps]) {
            let spans = spans.replace('–', "-").split('-').map(str::trim).collect::<Vec<_>>().join("-");
            for span in spans.split([' ', ',', ';', '\n']).filter(|it| !it.is_empty()) {
                let (from, to) = span
                    .split_once('-')
                    .ok_or_else(|| format!("{} is not a span: expected as 12:00-12:30", quoted(span)))?;
                activities.push(PlannedActivity { from: at(from, false)?, to: at(to, true)?, kind });
            }
        }
        let pinned = match pinned.to_lowercase().as_str() {
            "" | "no" | "нет" | "false" | "0" => false,
            "yes" | "да" | "true" | "1" | "x" => true,
            _ => return Err(format!("pinned is {}: expected yes or no", quoted(pinned))),
        };
        self.completed(Shift { agent_id, from: start, to: at(end, true)?, activities, pinned })
    }
}
