//! What is taken from a model's answer.

use trunkline_model::card_number::mask_typed_cards;
use trunkline_model::facts::WrapUpCode;
use trunkline_model::facts::quality::{AnswerKind, DraftAnswer, EvaluationQuestion};
use trunkline_model::vocabulary::Millis;

use crate::decision::digest;

/// In characters.
const SUMMARY_LEN_MAX: usize = 1_000;
/// The letters and digits of a quotation. A whole line may have fewer.
const QUOTATION_LEN_MIN: usize = 8;
const QUOTATION_LEN_MAX: usize = 300;
/// How far a quotation is extended to the ends of its words. Some scripts have no spaces.
const WORD_LEN_MAX: usize = 20;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LineRole {
    Customer,
    /// The evaluated agent; in a summary, any.
    Agent,
    /// Another agent, or a third party.
    Colleague,
    Bot,
}

/// A line of a transcript, or a message.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PromptLine {
    pub role: LineRole,
    pub text: String,
    /// Where it is: a recording and a time in it, or else a message.
    pub recording: u32,
    pub offset_ms: Millis,
    pub message_number: u64,
}

/// A model's answer to a question, before any check.
#[derive(Debug, Clone, Copy)]
pub struct GivenAnswer<'a> {
    pub verdict: &'a str,
    pub quotation: &'a str,
    /// The line that it names, if there is one of that number.
    pub line: Option<&'a PromptLine>,
}

/// The answers to a question in words, with their points.
pub fn verdicts(it: &EvaluationQuestion) -> Vec<(String, Option<u16>)> {
    let best = it.point_count_max;
    let given: Vec<(String, u16)> = match it.answer {
        AnswerKind::Yes => vec![("yes".to_owned(), best), ("no".to_owned(), 0)],
        AnswerKind::No => vec![("yes".to_owned(), 0), ("no".to_owned(), best)],
        AnswerKind::Scale => (0..=best).map(|points| (points.to_string(), points)).collect(),
        AnswerKind::Choice => it.choices.iter().map(|it| (it.text.clone(), it.point_count)).collect(),
    };
    let given = given.into_iter().map(|(words, points)| (words, Some(points)));
    given.chain(it.optional.then(|| ("not applicable".to_owned(), None))).collect()
}

/// A digest of all that decides a model's answers to a question, and their points.
pub fn setup(model: &str, instructions: &str, it: &EvaluationQuestion) -> String {
    let verdicts =
        verdicts(it).into_iter().map(|(words, points)| format!("{words}={}", points.map_or(-1, i32::from)));
    digest(&[model, instructions, &it.key, &it.text, &it.guidance, &verdicts.collect::<Vec<_>>().join("\n")])
}

/// One line without control characters, and without those that hide text or change its direction.
fn plain(text: &str) -> String {
    let hidden = |it: char| {
        it.is_control()
            || matches!(it, '\u{200b}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}' | '\u{e0000}'..='\u{e007f}')
    };
    text.replace(hidden, " ").split_whitespace().collect::<Vec<_>>().join(" ")
}

/// A summary of a possible length, and the suggested result. A result that the company does not have becomes empty.
pub fn checked_summary(summary: &str, code: &str, codes: &[WrapUpCode]) -> Option<(String, String)> {
    let summary = mask_typed_cards(&plain(summary));
    let code = codes.iter().find(|it| it.code == code).map(|it| it.code.clone()).unwrap_or_default();
    (1..=SUMMARY_LEN_MAX).contains(&summary.chars().count()).then_some((summary, code))
}

/// An answer with a possible verdict, and with no quotation or a true one of the customer or the evaluated agent.
pub fn checked_answer(
    question: &EvaluationQuestion,
    setup: String,
    given: GivenAnswer<'_>,
) -> Option<DraftAnswer> {
    let verdict = given.verdict.trim().to_lowercase();
    let (_, point_count) = verdicts(question).into_iter().find(|it| it.0.to_lowercase() == verdict)?;
    let unquoted = DraftAnswer { key: question.key.clone(), point_count, setup, ..DraftAnswer::default() };
    if given.quotation.trim().is_empty() {
        return Some(unquoted);
    }
    let line = given.line.filter(|it| matches!(it.role, LineRole::Customer | LineRole::Agent))?;
    let PromptLine { recording, offset_ms, message_number, .. } = *line;
    let quotation = quotation(&mask_typed_cards(&line.text), given.quotation)?;
    Some(DraftAnswer { quotation, recording, offset_ms, message_number, ..unquoted })
}

/// The words of a line that a model quotes, whatever their case and punctuation. They are taken from the line, so that the model adds
/// nothing, and are whole, so that "I cannot" does not become "I can".
fn quotation(line: &str, quoted: &str) -> Option<String> {
    let letters = |text: &[char]| -> (Vec<usize>, Vec<char>) {
        let kept = text.iter().enumerate().filter(|(_, it)| it.is_alphanumeric());
        kept.flat_map(|(index, it)| it.to_lowercase().map(move |lower| (index, lower))).unzip()
    };
    let (line, quoted): (Vec<char>, Vec<char>) = (line.chars().collect(), quoted.chars().collect());
    let ((places, all), (_, wanted)) = (letters(&line), letters(&quoted));
    // A Chinese, Japanese or Korean character says as much as several letters.
    let len: usize = wanted.iter().map(|it| if *it >= '\u{2e80}' { 2 } else { 1 }).sum();
    if wanted.is_empty() || wanted.len() > QUOTATION_LEN_MAX || (len < QUOTATION_LEN_MIN && wanted != all) {
        return None;
    }
    let at = all.windows(wanted.len()).position(|it| it == wanted)?;
    let (from, to) = (places[at], places[at + wanted.len() - 1] + 1);
    let in_word = |it: &&char| !it.is_whitespace();
    let before = line[..from].iter().rev().take(WORD_LEN_MAX).take_while(in_word).count();
    let after = line[to..].iter().take(WORD_LEN_MAX).take_while(in_word).count();
    Some(plain(&line[from - before..to + after].iter().take(2 * QUOTATION_LEN_MAX).collect::<String>()))
}
