//! A week as a spreadsheet: one row a shift, in local time.

use std::collections::BTreeMap;

use trunkline_model::csv::{Row, is_formula};
use trunkline_model::facts::workforce::{PlannedActivity, PlannedKind, Shift};
use trunkline_model::text::search_key;
use trunkline_model::vocabulary::{AgentId, Timestamp};

use super::planner::SHIFT_COUNT_MAX;
use super::week::{Week, local};
use super::{Planner, Rejection};

/// The first four are needed.
pub const COLUMNS: [&str; 7] = ["agent", "date", "start", "end", "breaks", "training", "pinned"];
const RUSSIAN_COLUMNS: [&str; 7] =
    ["оператор", "дата", "начало", "конец", "перерывы", "обучение", "закреплена"];
const PROBLEM_COUNT_MAX: usize = 10;

/// The number of a line, and its cells or why it cannot be split.
pub type SheetRow = (usize, Result<Vec<String>, String>);

/// The words of a file for people, which names agents by id only where a name would not be read back.
pub struct SheetWording {
    pub headings: [&'static str; 7],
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
    let head = words.headings.into_iter().fold(&mut row, Row::text).text(words.name).end();
    let clock = |at: Timestamp| local(&week.zone, at).strftime("%H:%M").to_string();
    // The byte-order mark makes spreadsheets read names as UTF-8.
    let mut text = format!("\u{feff}{head}");
    for shift in planner.roster(week).shifts(true) {
        let name = planner.directory.agent(&shift.agent_id, planner.now).map_or("", |it| &it.name);
        let unique = agents.get(&name.to_lowercase()).is_some_and(|it| *it == [&shift.agent_id]);
        let readable = unique && name.starts_with(char::is_alphabetic);
        let (agent, name) = if readable { (name, "") } else { (shift.agent_id.as_str(), name) };
        row.text(agent)
            .plain(week.date(week.day_of(shift.from)))
            .plain(clock(shift.from))
            .plain(clock(shift.to));
        for kind in [PlannedKind::Break, PlannedKind::Training] {
            let spans = shift
                .activities
                .iter()
                .filter(|it| it.kind == kind)
                .map(|it| format!("{}-{}", clock(it.from), clock(it.to)));
            row.plain(spans.collect::<Vec<_>>().join(" "));
        }
        let name = if is_formula(name) { format!("'{name}") } else { name.to_owned() };
        text += &row.optional(shift.pinned.then_some(words.yes)).text(&name).end();
    }
    text
}

/// The place of each of the columns, if a row has the needed headings.
pub fn headings(cells: &[String]) -> Option<[Option<usize>; 7]> {
    let singular = |text: &str| text.trim().to_lowercase().trim_end_matches('s').to_owned();
    let place = |name: &str| cells.iter().position(|it| singular(it) == singular(name));
    let places = [COLUMNS.map(place), RUSSIAN_COLUMNS.map(place)];
    places.into_iter().find(|it| it[..4].iter().all(Option::is_some))
}

/// Reads the shifts below the headings. An agent is named by id, staff number or name.
///
/// # Errors
/// With line and cause, when a row cannot be read. No shift is returned then.
pub fn read(planner: &Planner<'_>, week: &Week, rows: &[SheetRow]) -> Result<Vec<Shift>, Rejection> {
    let malformed = |why: &str| Rejection::Malformed(why.to_owned());
    let heading = |row: &SheetRow| headings(row.1.as_ref().ok()?);
    let (first, places) = (rows.iter().enumerate().find_map(|(nth, row)| Some((nth, heading(row)?))))
        .ok_or_else(|| malformed("no row has the headings agent, date, start and end"))?;
    if rows.len() - first - 1 > SHIFT_COUNT_MAX {
        return Err(malformed("a week has at most 10,000 shifts: divide the staff group"));
    }
    let mut agents = agents_by_key(planner, week);
    // A name is also found with `е` for `ё`, unless another agent has that spelling.
    let mut respelt: BTreeMap<String, Vec<&AgentId>> = BTreeMap::new();
    for (key, named) in agents.iter().filter(|(key, _)| !agents.contains_key(&search_key(key))) {
        respelt.entry(search_key(key)).or_default().extend(named.iter().copied());
    }
    agents.append(&mut respelt);
    let (mut shifts, mut problems) = (Vec::new(), Vec::new());
    for (line, cells) in rows[first + 1..].iter().filter(|row| heading(row).is_none()) {
        let read = cells.clone().and_then(|cells| {
            let cells = places.map(|place| place.and_then(|it| cells.get(it)).map_or("", |it| it.trim()));
            let shift = shift(week, &agents, cells)?;
            shift.map(|it| planner.completed(week, it).map_err(|why| why.to_string())).transpose()
        });
        match read {
            Ok(shift) => shifts.extend(shift),
            Err(why) => problems.push(format!("line {line}: {why}")),
        }
    }
    if problems.len() > PROBLEM_COUNT_MAX {
        problems[PROBLEM_COUNT_MAX] = format!("and {} more", problems.len() - PROBLEM_COUNT_MAX);
        problems.truncate(PROBLEM_COUNT_MAX + 1);
    }
    match (problems.is_empty(), shifts.is_empty()) {
        (true, false) => Ok(shifts),
        (true, true) => Err(malformed("the file has no shifts")),
        (false, _) => Err(malformed(&problems.join("; "))),
    }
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

/// `None` for a row without times, which is a day off.
fn shift(
    week: &Week,
    agents: &BTreeMap<String, Vec<&AgentId>>,
    cells: [&str; 7],
) -> Result<Option<Shift>, String> {
    let [agent, date, start, end, breaks, training, pinned] = cells;
    if [start, end].iter().all(|it| ["", "off", "выходной"].contains(&it.to_lowercase().as_str())) {
        return Ok(None);
    }
    let named = agents.get(&agent.to_lowercase()).or_else(|| agents.get(&search_key(agent)));
    let agent_id = match named.filter(|_| !agent.is_empty()).map(Vec::as_slice) {
        Some([only]) => (*only).clone(),
        Some(_) => return Err(format!("{} names several agents: use the id", quoted(agent))),
        None => return Err(format!("{} is not an agent's id, staff number or name", quoted(agent))),
    };
    let (day, start) = (day(week, date)?, minute(start)?);
    // A time before the shift's start is on the next day.
    let at = |minute: u16, ends: bool| {
        week.at(day, if minute < start || (ends && minute == start) { minute + 1_440 } else { minute })
    };
    let mut activities = Vec::new();
    for (kind, spans) in [(PlannedKind::Break, breaks), (PlannedKind::Training, training)] {
        let spans = spans.replace('–', "-").split('-').map(str::trim).collect::<Vec<_>>().join("-");
        for span in spans.split([' ', ',', ';', '\n']).filter(|it| !it.is_empty()) {
            let (from, to) = span
                .split_once('-')
                .ok_or_else(|| format!("{} is not a span: expected as 12:00-12:30", quoted(span)))?;
            activities.push(PlannedActivity {
                from: at(minute(from)?, false),
                to: at(minute(to)?, true),
                kind,
            });
        }
    }
    let pinned = match pinned.to_lowercase().as_str() {
        "" | "no" | "нет" | "false" | "0" => false,
        "yes" | "да" | "true" | "1" | "x" => true,
        _ => return Err(format!("pinned is {}: expected yes or no", quoted(pinned))),
    };
    Ok(Some(Shift { agent_id, from: at(start, false), to: at(minute(end)?, true), activities, pinned }))
}

fn quoted(text: &str) -> String {
    format!("`{}`", text.chars().take(60).collect::<String>())
}

/// The week is known, so the order of day and month is never in doubt: only one reading is a day of it.
fn day(week: &Week, text: &str) -> Result<i32, String> {
    let numbers: Vec<i16> =
        text.split(|it: char| !it.is_ascii_digit()).filter_map(|it| it.parse().ok()).take(3).collect();
    let is_written = |nth: &i32| {
        let date = week.date(*nth);
        let (year, month, day) = (date.year(), i16::from(date.month()), i16::from(date.day()));
        let short = year % 100;
        [[year, month, day], [day, month, year], [month, day, year], [day, month, short], [month, day, short]]
            .iter()
            .any(|it| numbers == it)
    };
    (0..7)
        .find(is_written)
        .ok_or_else(|| format!("{} is not a date from {} to {}", quoted(text), week.monday, week.date(6)))
}

/// Minutes after midnight of `8:00`, `08:00:00` or `8:00 PM`.
fn minute(text: &str) -> Result<u16, String> {
    let read = || {
        let lower = text.to_lowercase();
        let half = [("am", 0), ("pm", 12)].into_iter().find(|it| lower.ends_with(it.0));
        let mut parts = lower.strip_suffix(half.map_or("", |it| it.0))?.trim_end().splitn(3, ':');
        let (hour, minute): (u16, u16) = (parts.next()?.parse().ok()?, parts.next()?.parse().ok()?);
        let whole = parts.next().is_none_or(|seconds| seconds.chars().all(|it| it == '0' || it == '.'));
        let hour = match half {
            Some((_, added)) => (1..=12).contains(&hour).then_some(hour % 12 + added)?,
            None => hour,
        };
        (whole && minute < 60 && (hour, minute) <= (24, 0)).then(|| hour * 60 + minute)
    };
    read().ok_or_else(|| format!("{} is not a time: expected as 08:30", quoted(text)))
}
