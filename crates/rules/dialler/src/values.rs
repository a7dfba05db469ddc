//! A lead's cells as agents, flows and notices use them.

use crate::list::ColumnRole;

/// The cells of a row with their headings.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct LeadValues(pub Vec<(String, String)>);

impl LeadValues {
    /// Cells beyond the headings are left out, and headings beyond the cells get empty ones.
    pub fn new(columns: Vec<String>, cells: Vec<String>) -> Self {
        Self(columns.into_iter().zip(cells.into_iter().chain(std::iter::repeat(String::new()))).collect())
    }

    /// The cells whose headings suggest a name.
    pub fn name(&self) -> String {
        let parts = self
            .0
            .iter()
            .filter(|(column, text)| !text.is_empty() && ColumnRole::of(column) == ColumnRole::Name);
        parts.map(|(_, text)| text.as_str()).collect::<Vec<_>>().join(" ")
    }

    /// Replaces each `{heading}` by its cell, whatever its case. A cell is never read as a template.
    ///
    /// # Errors
    /// A sentence, when the list has no such column.
    pub fn fill(&self, template: &str) -> Result<String, String> {
        let (mut filled, mut rest) = (String::new(), template);
        while let Some((before, (heading, after))) =
            rest.split_once('{').and_then(|(before, it)| Some((before, it.split_once('}')?)))
        {
            let cell =
                self.0.iter().find(|(column, _)| column.to_lowercase() == heading.trim().to_lowercase());
            filled.push_str(before);
            filled.push_str(&cell.ok_or_else(|| format!("the list has no column `{heading}`"))?.1);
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
