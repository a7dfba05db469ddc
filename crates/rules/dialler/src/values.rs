//! A lead's cells as agents, flows and notices use them.

use std::collections::BTreeSet;

use trunkline_model::facts::{Placeholder, PromptText};
use trunkline_model::vocabulary::StepAction;

use crate::CampaignAt;
use crate::list::{ColumnRole, Columns};
use crate::spelling::plain;

/// Between the cells of a row. A cell's own is replaced by a space.
const CELL_SEPARATOR: char = '\u{1f}';

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SealedRow {
    pub columns: Vec<String>,
    pub sealed_cells: String,
}

pub(crate) fn join_cells(cells: &[String]) -> String {
    let mut joined = String::with_capacity(cells.iter().map(|it| it.len() + 1).sum());
    for cell in cells {
        joined.extend(cell.chars().map(|it| if it == CELL_SEPARATOR { ' ' } else { it }));
        joined.push(CELL_SEPARATOR);
    }
    joined
}

/// The cells of a row whose `sealed_cells` were opened; none after its erasure.
pub fn split_cells(opened: &str) -> Vec<String> {
    opened.split_terminator(CELL_SEPARATOR).map(str::to_owned).collect()
}

/// The words of a name, without what two systems commonly write differently: order, case and accents.
fn words(name: &str) -> BTreeSet<String> {
    plain(name)
        .split(|it: char| !it.is_alphanumeric())
        .filter(|it| !it.is_empty())
        .map(str::to_owned)
        .collect()
}

/// Whether a name leaves out words of another, or has their initials: `Beck` and `J. Beck` for `Jürgen Beck`.
pub(crate) fn abbreviates(short: &BTreeSet<String>, full: &BTreeSet<String>) -> bool {
    short.difference(full).all(|word| {
        let initial = word.chars().count() == 1 && !word.contains(char::is_numeric);
        initial && full.difference(short).any(|it| it.starts_with(word))
    })
}

/// The text before the first `{heading}`, the heading, and the rest.
fn next_placeholder(template: &str) -> Option<(&str, (&str, &str))> {
    template.split_once('{').and_then(|(before, it)| Some((before, it.split_once('}')?)))
}

/// Whether a row has every cell that the campaign's text has or its prompts speak.
pub(crate) fn fills_notice(subject: CampaignAt<'_>, columns: &[String], cells: &[String]) -> bool {
    let CampaignAt { directory, campaign, at, .. } = subject;
    let filled = || columns.iter().zip(cells).filter(|it| !it.1.is_empty()).map(|it| it.0);
    let mut written = [&campaign.subject, &campaign.text].into_iter().flat_map(|template| {
        std::iter::successors(next_placeholder(template), |(_, (_, rest))| next_placeholder(rest))
    });
    let flow = campaign.flow_id.as_ref().and_then(|it| directory.flow(it, at));
    let prompts = flow
        .into_iter()
        .flat_map(|it| it.steps.iter().map(|it| it.act.prompt()).chain([it.greeting_prompt.as_str()]));
    let mut spoken = prompts.filter_map(|it| it.strip_prefix("lead/spell/").or(it.strip_prefix("lead/")));
    // A lookup may give any value, and a step gives the digits under its name.
    let steps = flow.map(|it| it.steps.as_slice()).unwrap_or_default();
    let looks_up = steps.iter().any(|it| matches!(it.act, StepAction::Lookup { .. }));
    let asked = || steps.iter().filter(|it| matches!(it.act, StepAction::Digits { .. })).map(|it| &it.name);
    let texts = directory.text_prompts(flow, &campaign.prompts(), at);
    let mut texts = texts.iter().filter_map(|it| PromptText::parse(&it.text).ok());
    let given = |it: Placeholder<'_>| {
        let mut row = columns.iter().zip(cells);
        asked().any(|step| it.names(step))
            || row.any(|(column, cell)| it.names(column) && it.format.admits(cell))
    };
    let texts_filled = looks_up || texts.all(|text| text.placeholders().all(given));
    texts_filled
        && written
            .all(|(_, (heading, _))| filled().any(|it| it.to_lowercase() == heading.trim().to_lowercase()))
        && spoken.all(|name| filled().any(|it| it.replace(' ', "_").eq_ignore_ascii_case(name)))
}

/// The cells of a row with their headings.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct LeadValues(pub Vec<(String, String)>);

impl LeadValues {
    /// Cells beyond the headings are left out, and headings beyond the cells get empty ones.
    pub fn new(columns: Vec<String>, cells: Vec<String>) -> Self {
        Self(columns.into_iter().zip(cells.into_iter().chain(std::iter::repeat(String::new()))).collect())
    }

    /// Takes the cells of a newer row. An empty one changes nothing, nor does a part of the known name. Returns whether a value
    /// has changed.
    pub fn update(&mut self, newer: Self) -> bool {
        let (known_count, mut changed) = (self.0.len(), false);
        for (column, text) in newer.0 {
            let known = &self.0[..known_count];
            let place = known.iter().position(|it| it.0 == column);
            let place =
                place.or_else(|| known.iter().position(|it| it.0.to_lowercase() == column.to_lowercase()));
            let Some((_, old)) = place.map(|it| &mut self.0[it]) else {
                changed |= !text.is_empty();
                self.0.push((column, text));
                continue;
            };
            let shortens_name = || {
                let (old, new) = (words(old), words(&text));
                new != old && abbreviates(&new, &old) && ColumnRole::of(&column) == ColumnRole::Name
            };
            if !text.is_empty() && *old != text && !shortens_name() {
                (*old, changed) = (text, true);
            }
        }
        changed
    }

    /// The name as it is compared, by the roles of a list that is imported.
    pub(crate) fn name_words(&self, columns: &Columns) -> BTreeSet<String> {
        let parts = self.0.iter().filter(|(column, _)| columns.role_of(column) == ColumnRole::Name);
        parts.flat_map(|(_, text)| words(text)).collect()
    }

    /// The cells whose headings suggest a name. One that repeats those before it is left out: lists may divide a name differently.
    pub fn name(&self) -> String {
        let parts = self
            .0
            .iter()
            .filter(|(column, text)| !text.is_empty() && ColumnRole::of(column) == ColumnRole::Name);
        let mut name = String::new();
        for (_, text) in parts {
            if name.is_empty() || !words(text).is_subset(&words(&name)) {
                name = format!("{name} {text}");
            }
        }
        name.trim_start().to_owned()
    }

    /// The cell under a heading, whatever its case.
    pub fn cell(&self, heading: &str) -> Option<&str> {
        let heading = heading.trim().to_lowercase();
        self.0.iter().find(|it| it.0.to_lowercase() == heading).map(|it| it.1.as_str())
    }

    /// Replaces each `{heading}` by its cell, whatever its case. A cell is never read as a template.
    ///
    /// # Errors
    /// A sentence, when the list has no such column.
    pub fn fill(&self, template: &str) -> Result<String, String> {
        let (mut filled, mut rest) = (String::new(), template);
        while let Some((before, (heading, after))) = next_placeholder(rest) {
            filled.push_str(before);
            filled.push_str(self.cell(heading).ok_or_else(|| format!("the list has no column `{heading}`"))?);
            rest = after;
        }
        Ok(filled + rest)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_notice_gets_cells_by_their_headings_or_is_not_sent() {
        let texts = |texts: &[&str]| texts.iter().map(ToString::to_string).collect();
        let values = LeadValues::new(texts(&["Имя", "Car", "Note"]), texts(&["Анна", "{note}"]));
        assert_eq!(values.fill("{имя}: {car}{note} is ready {").as_deref(), Ok("Анна: {note} is ready {"));
        assert_eq!(values.fill("{plate}"), Err("the list has no column `plate`".to_owned()));
    }
}
