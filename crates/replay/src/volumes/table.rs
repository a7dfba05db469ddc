//! Finds the table of intervals in a file. A grid of days by times becomes a row for each of its cells.

use trunkline_model::facts::workforce::IntervalImportKind;
use trunkline_tables::datetime::{Moment, moment};
use trunkline_tables::notation::{DateOrder, Notation};
use trunkline_tables::rows::{Field, Rows, bare};
use trunkline_tables::sheet::{COLUMN_COUNT_MAX, find_headings};
use trunkline_tables::text::Text;

use super::headings::{Heading, Layout, Meaning, recognize};
use super::times::time_of_day;
use super::{Column, Options, Problem, Remedy};

/// With fewer times or dates among its headings, a table is no grid.
const GRID_WIDTH_MIN: usize = 4;
const SAMPLE_COUNT: usize = 3;
const SAMPLE_ROW_COUNT: usize = 200;
const SAMPLE_LEN_MAX: usize = 60;

pub(super) type Record<'a> = (usize, Result<Vec<Field<'a>>, String>);

pub(super) struct Table<'a> {
    pub name: &'a str,
    pub layout: Option<Layout>,
    pub heading_line: usize,
    pub separator: char,
    pub headings: Vec<Heading>,
    meanings: Vec<Option<Meaning>>,
    /// The cells of the heading row, which joined files repeat.
    heading_cells: Vec<Field<'a>>,
    rows: Rows<'a>,
    /// The positions of a grid's times or dates; empty for a plain table.
    grid: Vec<usize>,
}

impl<'a> Table<'a> {
    pub fn find(sheets: &'a [Text], kind: IntervalImportKind) -> Result<Self, Problem> {
        let known_count = |cells: &[String]| {
            let known = cells.iter().take(COLUMN_COUNT_MAX).filter(|it| Heading::new(it).is_known()).count();
            known + if grid(cells).is_some() { GRID_WIDTH_MIN } else { 0 }
        };
        let empty = || Problem::new(None, "the file is empty");
        let (text, separator, index) = find_headings(sheets, known_count).ok_or_else(empty)?;
        let mut rows = Rows::new(&text.text, separator);
        rows.by_ref().take(index).for_each(drop);
        let from_first = rows.clone();
        let (heading_line, cells) = rows.next().ok_or_else(empty)?;
        let mut heading_cells = cells.map_err(|why| Problem::new(None, why))?;
        while heading_cells.pop_if(|it| it.is_empty()).is_some() {}
        let (axis, grid) = grid(&heading_cells).unzip();
        let grid = grid.unwrap_or_default();
        let others = heading_cells.iter().enumerate().filter(|(place, _)| grid.binary_search(place).is_err());
        let mut headings: Vec<Heading> =
            others.take(COLUMN_COUNT_MAX + 1).map(|(_, it)| Heading::new(it)).collect();
        if headings.len() > COLUMN_COUNT_MAX {
            return Err(Problem::new(None, format!("the table has more than {COLUMN_COUNT_MAX} columns")));
        }
        let mut meanings = recognize(&headings, kind);
        if let Some(axis) = axis {
            let side = if axis == Meaning::Date { Meaning::Start } else { Meaning::Date };
            meanings
                .iter_mut()
                .for_each(|it| _ = it.take_if(|it| ![side, Meaning::Queue, Meaning::Channel].contains(it)));
            if !meanings.contains(&Some(side))
                && let Some(free) = meanings.iter_mut().find(|it| it.is_none())
            {
                *free = Some(side);
            }
            headings.extend([Heading::default(), Heading::default()]);
            meanings.extend([Some(axis), Some(Meaning::Offered)]);
        }
        let layout = Layout::of(&headings);
        let mut table = Self {
            name: &text.name,
            layout,
            heading_line,
            separator,
            headings,
            meanings,
            heading_cells,
            rows,
            grid,
        };
        if table.meanings.iter().all(Option::is_none) && table.heading_cells.iter().any(|it| is_date(it)) {
            (table.heading_line, table.rows) = (0, from_first);
            table.headings.fill(Heading::default());
            table.heading_cells.clear();
        }
        Ok(table)
    }

    /// Takes the user's meanings, and checks that the table has what it needs.
    pub fn map(&mut self, options: &Options) -> Result<(), Problem> {
        let problem = |message: String| Problem::new(Remedy::Columns, message);
        match (options.columns.len(), self.headings.len()) {
            (0, _) => {}
            (given, count) if given == count => self.meanings.clone_from(&options.columns),
            (given, count) => {
                return Err(problem(format!("the table has {count} columns, and {given} have a meaning")));
            }
        }
        for (meaning, name) in &options.named_columns {
            self.meanings.iter_mut().for_each(|it| _ = it.take_if(|it| it == meaning));
            if !name.is_empty() {
                let place = self.headings.iter().position(|it| bare(&it.text) == bare(name));
                self.meanings[place.ok_or_else(|| problem(format!("the table has no column `{name}`")))?] =
                    Some(*meaning);
            }
        }
        self.check()
    }

    pub fn check(&self) -> Result<(), Problem> {
        let has = |meaning| self.place(meaning).is_some();
        let twice = self.meanings.iter().enumerate().find_map(|(place, it)| {
            self.place((*it)?).filter(|first| *first != place).map(|first| [first, place])
        });
        let message = if let Some(places) = twice {
            let [one, other] = places.map(|it| self.name_of(it));
            format!("the columns `{one}` and `{other}` have the same meaning")
        } else if ![Meaning::Date, Meaning::Start, Meaning::End].into_iter().any(has) {
            "no column has the date and time of the interval".to_owned()
        } else if !has(Meaning::Offered) && !has(Meaning::Handled) {
            "no column has the number of contacts".to_owned()
        } else {
            return Ok(());
        };
        Err(Problem::new(Remedy::Columns, message))
    }

    pub fn place(&self, meaning: Meaning) -> Option<usize> {
        self.meanings.iter().position(|it| *it == Some(meaning))
    }

    pub fn unread(&self) -> impl Iterator<Item = usize> {
        (0..self.meanings.len()).filter(|it| self.meanings[*it].is_none())
    }

    /// A column's heading, or else its number.
    pub fn name_of(&self, place: usize) -> String {
        Some(self.headings[place].text.clone())
            .filter(|it| !it.is_empty())
            .unwrap_or_else(|| (place + 1).to_string())
    }

    pub fn names_calls(&self) -> bool {
        self.headings.iter().any(Heading::is_of_calls)
    }

    pub fn columns(&self) -> Vec<Column> {
        let column = |(heading, meaning): (&Heading, &Option<Meaning>)| Column {
            heading: heading.text.clone(),
            meaning: *meaning,
            samples: Vec::new(),
        };
        let mut columns: Vec<Column> = self.headings.iter().zip(&self.meanings).map(column).collect();
        for cells in self.records().take(SAMPLE_ROW_COUNT).filter_map(|(_, cells)| cells.ok()) {
            for (Column { samples, .. }, cell) in columns.iter_mut().zip(&cells) {
                let sample: String = cell.chars().take(SAMPLE_LEN_MAX).collect();
                if samples.len() < SAMPLE_COUNT && !sample.is_empty() && !samples.contains(&sample) {
                    samples.push(sample);
                }
            }
        }
        columns
    }

    /// The rows below the headings, without repeated headings and IEX's comments.
    pub fn records(&self) -> impl Iterator<Item = Record<'a>> {
        let is_heading = |cells: &Vec<Field<'_>>| {
            let comment = cells[0].starts_with("#fields:") || cells[0].starts_with("#sort:");
            comment || (!self.heading_cells.is_empty() && cells.starts_with(&self.heading_cells))
        };
        let rows = self.rows.clone().filter(move |(_, cells)| !cells.as_ref().is_ok_and(is_heading));
        rows.flat_map(|(line, cells)| match cells {
            Ok(cells) if !self.grid.is_empty() => self.unpivoted(&cells).map(|it| (line, Ok(it))).collect(),
            cells => vec![(line, cells)],
        })
    }

    fn unpivoted(&self, cells: &[Field<'a>]) -> impl Iterator<Item = Vec<Field<'a>>> {
        let cell = |place: usize| cells.get(place).cloned().unwrap_or_default();
        let others = (0..self.heading_cells.len()).filter(|it| self.grid.binary_search(it).is_err());
        let others: Vec<Field<'a>> = others.map(cell).collect();
        self.grid.iter().map(move |it| [&others[..], &[self.heading_cells[*it].clone(), cell(*it)]].concat())
    }
}

/// Whether headings are times or dates, and their positions. Durations in a row of values do not ascend evenly.
fn grid(cells: &[impl AsRef<str>]) -> Option<(Meaning, Vec<usize>)> {
    let cells = || cells.iter().map(AsRef::as_ref).enumerate();
    let times = cells()
        .filter(|(_, it)| it.contains(':'))
        .filter_map(|(place, it)| Some((place, time_of_day(it)?.0)));
    let (places, minutes): (Vec<usize>, Vec<i64>) = times.unzip();
    let step = |[one, next]: &[i64; 2]| (next - one).rem_euclid(1_440);
    let mut steps = minutes.array_windows().map(step);
    if places.len() >= GRID_WIDTH_MIN
        && steps.next().is_some_and(|first| first >= 15 && steps.all(|it| it == first))
    {
        return Some((Meaning::Start, places));
    }
    let places: Vec<usize> = cells().filter(|(_, it)| is_date(it)).map(|(place, _)| place).collect();
    (places.len() >= GRID_WIDTH_MIN).then_some((Meaning::Date, places))
}

/// Whether a text is a date in any order of day and month, and no plain number.
fn is_date(text: &str) -> bool {
    let read = |order| moment("", text, Notation { date_order: Some(order), decimal_mark: None }).ok();
    text.matches(['/', '-', '.', ' ']).count() >= 2
        && match [DateOrder::Dmy, DateOrder::Mdy].into_iter().find_map(read) {
            Some(Moment::Date(_) | Moment::Local(..)) => true,
            Some(Moment::Instant(_)) => text.contains(':'),
            Some(Moment::Time(_)) | None => false,
        }
}
