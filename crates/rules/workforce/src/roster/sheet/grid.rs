//! A roster as a grid: a row for each agent, a column for each day, and a shift's times in a cell.
//!
//! A grid has no fixed form, so anything that looks like a shift and cannot be placed refuses the file.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_model::facts::workforce::{PlannedActivity, PlannedKind, RequestStatus, Shift};
use trunkline_model::vocabulary::{AgentId, Millis, Timestamp};

use super::cells::{DateReader, is_off, quoted};
use super::grid_dates::{DAY_NUMBER_COUNT_MIN, date_columns};
use super::grid_headings::{GridHeadings, has_agent_heading, has_weekdays, is_numbering, is_subheading};
use super::grid_titles::Titles;
use super::shift_cell::{self, is_number, is_span};
use super::{SheetReader, SheetRow, checked};
use crate::roster::planner::SHIFT_COUNT_MAX;
use crate::roster::{Planner, Rejection, Week};

/// The most rows of headings above the dates, and below them.
const SUBHEADING_COUNT_MAX: usize = 2;
/// The most rows above the dates in which their month is sought.
const TITLE_COUNT_MAX: usize = 20;
/// The most rows that are looked at to find the agents' column where it has no heading.
const SAMPLE_COUNT_MAX: usize = 3;

/// A sheet of a workbook, or a text file.
pub struct GridSheet {
    /// Empty for a text file.
    pub name: String,
    pub rows: Vec<SheetRow>,
}

/// What the grids of a file say about a week.
#[derive(Debug, Default)]
pub struct GridImport {
    /// The shift of each agent and day that the file has; `None` for a day off.
    pub cells: BTreeMap<(AgentId, i32), Option<Shift>>,
    /// The agents that are left out, because they are not in the staff group.
    pub other_agent_ids: BTreeSet<AgentId>,
}

/// How many dates a row has as one of headings. It tells which separator a text file has.
pub fn date_count(week: &Week, row: &[String], dates: DateReader) -> usize {
    // The commas in `Monday, March 1st;Tuesday, March 2nd` give dates too.
    if row.iter().any(|it| it.contains([';', '\t'])) {
        return 0;
    }
    let titles = Titles { above: Vec::new(), sheet_name: "", earlier: Vec::new() };
    date_columns(week, row, dates, &titles, true).map_or(0, |it| it.map_or(0, |found| found.len()).max(2))
}

/// Reads the days of a week from all sheets.
///
/// # Errors
/// With sheet, line and cause, when a cell cannot be read, or when the file has nothing for the week.
pub fn read(
    planner: &Planner<'_>,
    week: &Week,
    sheets: &[GridSheet],
    dates: DateReader,
) -> Result<GridImport, Rejection> {
    let mut members = planner.members(week);
    members.extend(planner.roster(week).shifts(true).iter().map(|it| &it.agent_id));
    let reader = SheetReader::new(planner, week, dates);
    let mut grid = GridReader {
        reader,
        members,
        import: GridImport::default(),
        dated: false,
        blanks: Vec::new(),
        rostered: false,
        free_days: BTreeSet::new(),
    };
    let mut problems = Vec::new();
    for sheet in sheets {
        problems.extend(grid.read_sheet(sheet).into_iter().map(|(line, why)| match sheets.len() {
            1 => format!("line {line}: {why}"),
            _ => format!("sheet {}, line {line}: {why}", quoted(&sheet.name)),
        }));
    }
    checked(problems)?;
    for key in grid.free_days {
        grid.import.cells.entry(key).or_default();
    }
    let problem = if !grid.dated {
        "no row has the headings agent, date, start and end, or the dates of a grid".to_owned()
    } else if grid.import.cells.is_empty() && !grid.import.other_agent_ids.is_empty() {
        "the file has no agent of this staff group".to_owned()
    } else if grid.import.cells.is_empty() {
        format!("the file has no agent's day from {} to {}", week.monday, week.date(6))
    } else if grid.import.cells.values().all(Option::is_none) {
        "the file has no shifts".to_owned()
    } else {
        return Ok(grid.import);
    };
    Err(Rejection::Malformed(problem))
}

impl GridImport {
    /// The week's draft with the file's cells. A shift whose times stay keeps its breaks and meetings, and stays pinned.
    ///
    /// # Errors
    /// When the week would have too many shifts.
    pub fn draft(&self, planner: &Planner<'_>, week: &Week) -> Result<Vec<Shift>, Rejection> {
        let times = |shift: &Shift| {
            let gaps = shift.activities.iter().filter(|it| it.kind == PlannedKind::Gap);
            (shift.from, shift.to, Vec::from_iter(gaps.copied()))
        };
        let (mut added, mut shifts) = (self.cells.clone(), Vec::new());
        for shift in planner.roster(week).shifts(true) {
            let cell = added.get_mut(&(shift.agent_id.clone(), week.day_of(shift.from)));
            if cell.is_none_or(|new| new.take_if(|it| times(it) == times(shift)).is_some()) {
                shifts.push(shift.clone());
            }
        }
        shifts.extend(added.into_values().flatten());
        if shifts.len() > SHIFT_COUNT_MAX {
            return Err(Rejection::Malformed(
                "a week has at most 10,000 shifts: divide the staff group".to_owned(),
            ));
        }
        shifts.sort();
        Ok(shifts)
    }
}

struct GridReader<'a> {
    reader: SheetReader<'a>,
    members: BTreeSet<&'a AgentId>,
    import: GridImport,
    /// A row of dates was found.
    dated: bool,
    /// The empty cells of the latest agents' rows that follow each other, and whether these rows have a shift. Without one
    /// they are a signature or a table of something else, and their empty cells are no days off.
    blanks: Vec<BlankCell>,
    rostered: bool,
    /// The days of empty rows. They are off unless another row has them.
    free_days: BTreeSet<(AgentId, i32)>,
}

struct BlankCell {
    line: usize,
    key: (AgentId, i32),
    /// Its row has other cells, so it contradicts a shift in another row.
    binding: bool,
}

/// What the rows below the last headings are.
enum Block {
    Undated,
    Dated(GridHeadings),
    /// The headings are refused, or have no day of the week.
    Skipped,
}

impl<'a> GridReader<'a> {
    /// Returns the problems with their lines. Each row of dates begins a block, so weeks and teams may stand below each other.
    fn read_sheet(&mut self, sheet: &GridSheet) -> Vec<(usize, String)> {
        let rows = Vec::from_iter(sheet.rows.iter().map(|it| it.1.as_deref().unwrap_or_default()));
        let (mut problems, mut block) = (Vec::new(), Block::Undated);
        // The rows since the last agent's are titles. A later team's block may have no month of its own.
        let (mut next, mut first_title, mut earlier) = (0, 0, None::<(&[String], Vec<&str>)>);
        while let Some(&row) = rows.get(next) {
            let (nth, (line, cells)) = (next, &sheet.rows[next]);
            next += 1;
            if is_numbering(row) {
                continue;
            }
            let has_agent = match &block {
                Block::Dated(headings) => self.row_agent(headings, row).is_ok(),
                _ => self.names_agent(row),
            };
            if !has_agent || sheet.rows[nth.saturating_sub(1)].0 + 1 != *line {
                problems.extend(self.take_blanks());
            }
            let mut report = |why: String| problems.push((*line, why));
            if let Err(why) = cells {
                report(why.clone());
                continue;
            }
            if has_agent {
                first_title = next;
            } else {
                let above = &rows[first_title.max(nth.saturating_sub(TITLE_COUNT_MAX))..nth];
                let texts = above.iter().copied().flatten().chain(row).map(String::as_str);
                let titles = Titles {
                    above: texts.filter(|it| !it.is_empty()).collect(),
                    sheet_name: &sheet.name,
                    earlier: earlier
                        .iter()
                        .filter(|it| it.0.get(1..) == row.get(1..))
                        .flat_map(|it| it.1.clone())
                        .collect(),
                };
                // Within a block, a row with fewer dates is a note.
                let date_count_min =
                    if let Block::Dated(it) = &block { it.day_count().min(DAY_NUMBER_COUNT_MIN) } else { 0 };
                if let Some((found, heading_count)) =
                    self.headings(&rows[nth..], above, &titles, date_count_min)
                {
                    (self.dated, next) = (true, nth + heading_count);
                    earlier.get_or_insert((row, titles.above));
                    block = found.map_err(report).ok().flatten().map_or(Block::Skipped, Block::Dated);
                    continue;
                }
                if has_weekdays(row) {
                    block = Block::Undated;
                }
            }
            match &block {
                Block::Dated(headings) => self.read_row(headings, *line, row).into_iter().for_each(report),
                Block::Undated if has_agent && row.iter().filter(|it| is_span(it)).count() >= 2 => {
                    report(
                        "the shifts stand under no row of dates: write one above them, as `22.03.2027`"
                            .to_owned(),
                    );
                    block = Block::Skipped;
                }
                _ => {}
            }
        }
        problems.extend(self.take_blanks());
        problems.sort_by_key(|it| it.0);
        problems
    }

    fn names_agent(&self, row: &[String]) -> bool {
        row.iter().any(|it| !is_number(it.trim()) && self.reader.agent(it.trim()).is_ok())
    }

    /// The headings if the first of `rows` has dates, and how many of `rows` they take. Those of another week are `Ok(None)`.
    fn headings(
        &self,
        rows: &[&[String]],
        above: &[&[String]],
        titles: &Titles<'_>,
        date_count_min: usize,
    ) -> Option<(Result<Option<GridHeadings>, String>, usize)> {
        let (SheetReader { week, dates, .. }, labelled) = (&self.reader, has_agent_heading(rows[0]));
        if !labelled && rows[0].iter().filter(|it| it.contains(char::is_numeric)).count() < date_count_min {
            return None;
        }
        let found = match date_columns(week, rows[0], *dates, titles, labelled)? {
            Ok(found) if found.iter().any(|it| (0..7).contains(&it.day)) => found,
            other => return Some((other.map(|_| None), 1)),
        };
        let subheading = |it: &&[String]| is_subheading(it, &found) && !self.names_agent(it);
        let below = rows[1..].iter().copied().take(SUBHEADING_COUNT_MAX).take_while(subheading);
        let mut own = Vec::from_iter([rows[0]].into_iter().chain(below));
        let (heading_count, body) =
            (own.len(), rows[own.len()..].iter().copied().filter(|it| !is_numbering(it)));
        let above = above.iter().rev().copied().take(SUBHEADING_COUNT_MAX);
        own.extend(above.take_while(|it| subheading(it) || has_agent_heading(it)));
        let sample = Vec::from_iter(body.take(SAMPLE_COUNT_MAX));
        Some((GridHeadings::new(week, &found, &own, heading_count, &sample).map(Some), heading_count))
    }

    /// A staff number decides between agents with one name, and must not contradict the name.
    fn row_agent(&self, headings: &GridHeadings, row: &[String]) -> Result<&'a AgentId, String> {
        let (name, number) = (headings.name(row), headings.staff_number(row));
        let named = self.reader.agents_named(&name);
        match self.reader.agent(number) {
            Ok(numbered) if named.is_empty() || named.contains(&numbered) => Ok(numbered),
            Ok(_) => Err(format!("the staff number {} is not that of {}", quoted(number), quoted(&name))),
            Err(_) if name.is_empty() && number.is_empty() => Err("the row names no agent".to_owned()),
            Err(why) if name.is_empty() => Err(why),
            Err(_) => self.reader.agent(&name),
        }
    }

    /// Returns the row's problems.
    fn read_row(&mut self, headings: &GridHeadings, line: usize, row: &[String]) -> Vec<String> {
        let (texts, name) = (headings.day_texts(row), headings.name(row));
        let words = texts.iter().map(|it| it.1.as_str()).filter(|it| !it.is_empty() && !is_number(it));
        let words = Vec::from_iter(words.filter(|it| *it != name));
        let agent_id = match self.row_agent(headings, row) {
            Ok(agent_id) => agent_id,
            // Any other row without an agent is a title or a sum.
            Err(why) => {
                let rostered = words.iter().any(|it| is_span(it)) || (!name.is_empty() && words.len() >= 2);
                return Vec::from_iter(rostered.then_some(why));
            }
        };
        if !self.members.contains(agent_id) {
            self.import.other_agent_ids.extend((!words.is_empty()).then(|| agent_id.clone()));
            return Vec::new();
        }
        // An agent's second row may have the hours of the first.
        if words.is_empty()
            && texts.iter().any(|it| self.import.cells.contains_key(&(agent_id.clone(), it.0)))
        {
            return Vec::new();
        }
        let undated =
            headings.undated_shift(row).map(|it| format!("the shift {} stands under no date", quoted(it)));
        let (mut problems, binding) = (Vec::from_iter(undated), !words.is_empty());
        for (day, text) in texts {
            let key = (agent_id.clone(), day);
            if text.is_empty() {
                self.blanks.push(BlankCell { line, key, binding });
                continue;
            }
            let read = self.cell_shift(agent_id, day, &text);
            self.rostered |= matches!(read, Ok(Some(_)));
            let date = self.reader.week.date(day);
            problems.extend(read.and_then(|it| self.put(key, it)).err().map(|why| format!("{date}: {why}")));
        }
        problems
    }

    fn put(&mut self, key: (AgentId, i32), shift: Option<Shift>) -> Result<(), String> {
        match self.import.cells.get(&key) {
            Some(other) if *other != shift => Err(format!("another row gives {} a different day", key.0)),
            _ => {
                self.import.cells.insert(key, shift);
                Ok(())
            }
        }
    }

    /// Ends a run of agents' rows, and returns the problems of its empty cells.
    fn take_blanks(&mut self) -> Vec<(usize, String)> {
        let (blanks, rostered) = (std::mem::take(&mut self.blanks), std::mem::take(&mut self.rostered));
        let mut problems = Vec::new();
        for BlankCell { line, key, binding } in blanks.into_iter().filter(|_| rostered) {
            let date = self.reader.week.date(key.1);
            if binding {
                problems.extend(self.put(key, None).err().map(|why| (line, format!("{date}: {why}"))));
            } else {
                self.free_days.insert(key);
            }
        }
        problems
    }

    /// Any word stands for approved leave, because each firm has its own codes for that.
    fn cell_shift(&self, agent_id: &AgentId, day: i32, text: &str) -> Result<Option<Shift>, String> {
        let SheetReader { planner, week, .. } = self.reader;
        let (midnight, wordy) = (
            week.midnight(day),
            text.starts_with(char::is_alphabetic) && !text.contains(['-', ':'])
                || !text.contains(char::is_numeric),
        );
        let leave = || planner.leave(agent_id, RequestStatus::Approved, midnight, week.midnight(day + 1));
        if is_off(text) || (wordy && !is_span(text) && !leave().is_empty()) {
            return Ok(None);
        }
        let spans = shift_cell::spans(text)?.ok_or_else(|| match wordy {
            true => format!(
                "{} is not a shift: write its times or `off`, or record the leave first",
                quoted(text)
            ),
            false => format!("{} is not a shift: expected as 08:00-16:30", quoted(text)),
        })?;
        // Each time is the first one after the time before it, so a night shift ends on the next day.
        let mut times: Vec<Timestamp> = Vec::new();
        for (nth, minute) in spans.into_iter().flat_map(<[u16; 2]>::from).enumerate() {
            let earliest = times.last().map_or(midnight, |it| *it + Millis((nth % 2) as i64));
            let found = (day..day + 3).map(|day| week.at(day, minute)).find(|it| earliest <= *it);
            times.push(found.unwrap_or(earliest));
        }
        let [from, .., to] = times[..] else { return Ok(None) };
        let gaps = times[1..].as_chunks::<2>().0.iter().filter(|[from, to]| from < to);
        let activities =
            gaps.map(|&[from, to]| PlannedActivity { from, to, kind: PlannedKind::Gap }).collect();
        let shift = Shift { agent_id: agent_id.clone(), from, to, activities, pinned: false };
        self.reader.completed(shift).map_err(|why| format!("{}: {why}", quoted(text)))
    }
}
