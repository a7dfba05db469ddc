//! The text of a document, and of the files that it includes.

mod files;
mod text;

use sha2::{Digest, Sha256};

pub use self::text::decode;
use crate::lower::Lower;
use crate::schema::{self, Text};
use crate::{Document, PlacedProblem, at, check_size, parse};

const FILE_COUNT_MAX: usize = 10_000;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DocumentSource {
    pub text: String,
    pub included: Vec<IncludedFile>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct IncludedFile {
    /// From the document's folder, with `/` between names.
    pub path: String,
    pub text: String,
}

impl DocumentSource {
    /// As [`Document::read`]. The files must be those that `include` names: a missing one would remove its definitions.
    pub fn read(&self) -> Result<Document, Vec<PlacedProblem>> {
        read(&self.text, &self.included)
    }

    /// Of all texts, one after the other, in hex.
    pub fn sha256(&self) -> String {
        let hasher = self
            .included
            .iter()
            .fold(Sha256::new_with_prefix(&self.text), |all, it| all.chain_update(&it.text));
        hex::encode(hasher.finalize())
    }
}

pub(super) fn read(text: &str, included: &[IncludedFile]) -> Result<Document, Vec<PlacedProblem>> {
    check_size(text.len() + included.iter().map(|it| it.text.len()).sum::<usize>())?;
    let main: schema::Document = parse(text)?;
    check_included(&main.include, included).map_err(|it| vec![it])?;
    let (mut lower, mut wanted) = Lower::main_file(&main)?;
    let mut problems = Vec::new();
    // One at a time, because a parsed file takes many times the memory of its definitions.
    for file in included {
        match parse(&file.text).and_then(only_lists) {
            Ok(parsed) => lower.included_file(&file.path, &parsed, &mut wanted),
            Err(found) => problems.extend(found.into_iter().map(|it| it.in_file(&file.path))),
        }
    }
    if problems.is_empty() { lower.finish(&main, wanted) } else { Err(problems) }
}

fn only_lists(file: schema::Document) -> Result<schema::Document, Vec<PlacedProblem>> {
    let keys = [
        ("operator", file.operator.as_ref().map(|it| it.referenced)),
        ("revision", file.revision.as_ref().map(|it| it.referenced)),
        ("include", file.include.first().map(|it| it.referenced)),
    ];
    match keys.into_iter().find_map(|(key, place)| Some((key, at(place?)))) {
        None => Ok(file),
        Some((key, (line, column))) => {
            Err(vec![PlacedProblem::new(line, column, format!("`{key}` belongs in the main file"))])
        }
    }
}

fn check_included(entries: &[Text], files: &[IncludedFile]) -> Result<(), PlacedProblem> {
    check_count(entries.len().max(files.len()))?;
    let names = |entry: &str, file: &IncludedFile| {
        file.path.strip_prefix(entry).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    };
    let paths = entries.iter().map(path_of).collect::<Result<Vec<_>, _>>()?;
    if let Some((entry, path)) =
        entries.iter().zip(&paths).find(|(_, path)| !files.iter().any(|it| names(path, it)))
    {
        return Err(problem(
            entry,
            format!("`{path}` was not sent with the document: use `trunkline apply`"),
        ));
    }
    match files.iter().find(|file| !paths.iter().any(|it| names(it, file))) {
        Some(file) => Err(PlacedProblem::new(0, 0, format!("`include` does not name {}", file.path))),
        None => Ok(()),
    }
}

fn check_count(file_count: usize) -> Result<(), PlacedProblem> {
    if file_count <= FILE_COUNT_MAX {
        return Ok(());
    }
    Err(PlacedProblem::new(0, 0, format!("a document includes at most {FILE_COUNT_MAX} files")))
}

fn path_of(entry: &Text) -> Result<&str, PlacedProblem> {
    let path = entry.value.trim_start_matches("./").trim_end_matches('/');
    if path.contains(['*', '\\']) || path.split('/').any(|name| ["", ".", ".."].contains(&name)) {
        let reason =
            "expected a file or a folder below the document's folder, as `agents/manila.yaml` or `agents`";
        return Err(problem(entry, reason.to_owned()));
    }
    Ok(path)
}

fn problem(entry: &Text, reason: String) -> PlacedProblem {
    let (line_number, column_number) = at(entry.referenced);
    PlacedProblem::new(line_number, column_number, reason)
}
