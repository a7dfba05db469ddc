//! Scripts with branches and forms: which answers are valid, and which page follows.

mod answer;
mod check;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use trunkline_model::facts::{Script, ScriptPage};

pub use self::answer::AnswerError;
pub(crate) use self::check::page_problems;

/// The most bytes in all answers to a script, with their names. They travel in one Raft command.
const ANSWERS_LEN_MAX: usize = 16_000;

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ScriptProgress {
    /// The answers in their stored form, by field, in the order of the pages.
    pub answers: Vec<(String, String)>,
    /// The pages that the agent has left, in order.
    pub visited: Vec<String>,
    /// The present page; `None` once the script is completed.
    pub page: Option<String>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AnswerProblem {
    pub page: String,
    pub field: String,
    pub error: AnswerError,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum AnswersRejection {
    #[error("the script has no field `{0}`")]
    UnknownField(String),
    #[error("these answers do not lead to a page `{0}`")]
    PageNotReached(String),
    #[error("the answers to a script have at most {ANSWERS_LEN_MAX} bytes")]
    TooLong,
    #[error("answers are missing or invalid")]
    Invalid(Vec<AnswerProblem>),
}

/// Follows a script from its first page to `page`, and leaves that page too unless `draft`. An empty `page` is the end. Answers of
/// other pages are dropped, and so are the invalid answers of a draft.
///
/// # Errors
/// When a page on the way cannot be left, or the way does not lead to `page`.
pub fn follow_script(
    script: &Script,
    given: &BTreeMap<String, String>,
    page: &str,
    draft: bool,
) -> Result<ScriptProgress, AnswersRejection> {
    let quoted = |text: &str| text.chars().take(64).collect::<String>();
    if let Some(unknown) = given.keys().find(|name| script.fields().all(|it| it.name != **name)) {
        return Err(AnswersRejection::UnknownField(quoted(unknown)));
    }
    let (mut progress, mut index) = (ScriptProgress::default(), (!script.pages.is_empty()).then_some(0));
    let mut reached = false;
    // A checked script has no loop, so the count only bounds the work.
    while let Some(at) = index.filter(|_| !reached && progress.visited.len() < script.pages.len()) {
        let present = &script.pages[at];
        reached = present.name == page;
        let mut problems = Vec::new();
        for field in &present.fields {
            match answer::normalise(field, given.get(&field.name).map_or("", String::as_str)) {
                Ok(value) if value.is_empty() => {}
                Ok(value) => progress.answers.push((field.name.clone(), value)),
                Err(error) => problems.push(AnswerProblem {
                    page: present.name.clone(),
                    field: field.name.clone(),
                    error,
                }),
            }
        }
        if reached && draft {
            break;
        }
        if !problems.is_empty() {
            return Err(AnswersRejection::Invalid(problems));
        }
        progress.visited.push(present.name.clone());
        index = next_page(script, at, &progress.answers);
    }
    if !reached && !page.is_empty() {
        return Err(AnswersRejection::PageNotReached(quoted(page)));
    }
    if progress.answers.iter().map(|(field, value)| field.len() + value.len() + 2).sum::<usize>()
        > ANSWERS_LEN_MAX
    {
        return Err(AnswersRejection::TooLong);
    }
    progress.page = index.map(|at| script.pages[at].name.clone());
    Ok(progress)
}

/// The index of the page after the one at `at`; `None` for the end.
fn next_page(script: &Script, at: usize, answers: &[(String, String)]) -> Option<usize> {
    let page = &script.pages[at];
    let taken = page.branches.iter().find(|branch| {
        let field = script.fields().find(|it| it.name == branch.field);
        let value = answers.iter().find(|(name, _)| *name == branch.field);
        field.zip(value).is_some_and(|(field, (_, value))| answer::matches(branch, field, value))
    });
    let target = taken.map_or_else(|| default_target(script, at), |it| Some(it.to.as_str()))?;
    script.pages.iter().position(|it| it.name == target)
}

/// Where a page leads when no branch matches; `None` when its branches must decide.
fn default_target(script: &Script, at: usize) -> Option<&str> {
    let page = &script.pages[at];
    match page.next.as_str() {
        "" if page.branches.is_empty() => {
            Some(script.pages.get(at + 1).map_or(ScriptPage::END, |it| it.name.as_str()))
        }
        "" => None,
        next => Some(next),
    }
}
