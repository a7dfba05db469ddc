//! The file, line and column of each part of a document.

use std::collections::HashMap;
use std::path::Path;

use serde_saphyr::Location;
use trunkline_directory_rules::Problem;

/// One mistake in a generated file is repeated for each of its agents.
const PROBLEM_COUNT_MAX: usize = 1_000;

/// One reason why a document cannot be applied, for a person with an editor.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct PlacedProblem {
    /// The path of the included file that has it; empty for the document's own.
    pub included_path: String,
    /// From 1; 0 when it is about the file as a whole.
    pub line_number: u32,
    /// From 1; 0 when unknown.
    pub column_number: u32,
    pub reason: String,
}

impl PlacedProblem {
    pub fn new(line_number: u32, column_number: u32, reason: String) -> Self {
        Self { included_path: String::new(), line_number, column_number, reason }
    }

    pub(super) fn in_file(self, path: &str) -> Self {
        Self { included_path: path.to_owned(), ..self }
    }

    /// The file that has it, given the document's.
    pub fn file_name(&self, document: &str) -> String {
        match self.included_path.as_str() {
            "" => document.to_owned(),
            path => Path::new(document).with_file_name(path).display().to_string(),
        }
    }
}

/// The location of each part by its path. In an included file a path begins with that file's index, as `2:agents[0]`.
#[derive(Debug, Default)]
pub(super) struct Places {
    by_path: HashMap<String, (u32, u32)>,
    included_paths: Vec<String>,
}

impl Places {
    pub fn put(&mut self, path: String, location: Location) {
        self.by_path.insert(path, super::at(location));
    }

    /// Returns what the paths in this file begin with.
    pub fn include(&mut self, file: &str) -> String {
        self.included_paths.push(file.to_owned());
        format!("{}:", self.included_paths.len() - 1)
    }

    /// The location of a path, or of its nearest ancestor.
    fn of(&self, path: &str) -> (u32, u32) {
        let mut ancestors = std::iter::successors(Some(path), |it| Some(&it[..it.rfind(['.', '['])?]));
        ancestors.find_map(|it| self.by_path.get(it)).copied().unwrap_or_default()
    }

    fn file_of(&self, path: &str) -> &str {
        let index = path.split_once(':').and_then(|it| it.0.parse::<usize>().ok());
        index.and_then(|it| self.included_paths.get(it)).map_or("", String::as_str)
    }

    pub fn place(&self, problems: &[Problem]) -> Vec<PlacedProblem> {
        let mut placed: Vec<PlacedProblem> = problems.iter().map(|it| self.place_one(it)).collect();
        placed.sort();
        placed.dedup();
        if placed.len() > PROBLEM_COUNT_MAX {
            let reason = format!("{} more are not listed", placed.drain(PROBLEM_COUNT_MAX..).count());
            placed.push(PlacedProblem::new(0, 0, reason));
        }
        placed
    }

    fn place_one(&self, Problem { path, reason, other }: &Problem) -> PlacedProblem {
        let (file, (line_number, column_number)) = (self.file_of(path), self.of(path));
        let reason = match other.as_ref().map(|other| (self.file_of(other), self.of(other).0)) {
            // The portal's changes are checked with the document, but have no location in it.
            _ if path.contains(' ') => format!("{path}: {reason}"),
            None | Some((_, 0)) => reason.clone(),
            Some((other, line)) if other == file => format!("{reason}; see line {line}"),
            Some(("", line)) => format!("{reason}; see line {line} of the main file"),
            Some((other, line)) => format!("{reason}; see {other}:{line}"),
        };
        PlacedProblem::new(line_number, column_number, reason).in_file(file)
    }
}
