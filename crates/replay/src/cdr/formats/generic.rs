//! A table of no particular product, read by the common names of its columns.

use trunkline_model::vocabulary::Millis;

use crate::cdr::call::{Handling, Outcome};
use crate::cdr::columns::Column;
use crate::cdr::legs::Leg;
use crate::cdr::row::Row;
use trunkline_tables::rows::bare;
use trunkline_tables::values::RowError;

/// Outcomes that only say that an agent answered, and so are not imported as results.
const ANSWERED: &str = "answered answer normalclearing yes y true 1 ja angenommen beantwortet";
/// Outcomes that are known to mean an answered call, and may also be results.
const HANDLED: &str =
    "completed complete connected handled accepted callconnected transferred completecaller completeagent";
/// How the outcomes begin that rule a conversation out.
const ABANDONED: &str =
    "abandon noanswer notanswered unanswered missed verpasst unbeantwortet nichtangenommen nichtbeantwortet";
/// Outcomes of unanswered calls that an agent might also choose as the result of a conversation.
const LIKELY_ABANDONED: &str = "busy userbusy besetzt failed congestion chanunavail cancel canceled cancelled \
                                originatorcancel rejected callrejected declined drop dropped lost noresponse nouserresponse";
const LIKELY_FLOWED_OUT: &str =
    "flowedout overflow overflowed timeout timedout voicemail exitwithtimeout exitwithkey exitempty";

pub(super) fn leg(row: &Row<'_>) -> Result<Leg, RowError> {
    let timing = row.timing(None)?;
    let (queue, agent) = (row.text(Column::Queue), row.text(Column::Agent));
    let status = bare(outcome_text(row));
    let talked = timing.talk_time().unwrap_or_default() + timing.hold.unwrap_or_default() > Millis::ZERO;
    let agent_talked = timing.talk.is_some_and(|it| it > Millis::ZERO) && !agent.is_empty();
    let answer_missing =
        row.header.has(Column::AnsweredAt) && timing.answer.is_none() && timing.talk.is_none();
    let said_answered = among(ANSWERED, &status) || among(HANDLED, &status);
    let asks_answered = |place: &usize| bare(&row.header.names[*place]).starts_with("answer");
    let denied =
        among("no n false 0 nein", &status) && row.header.places(Column::Outcome).iter().any(asks_answered);
    let unanswered = if denied || is_abandoned(&status) || among(ANSWERED, &bare(row.text(Column::Abandoned)))
    {
        Some(Outcome::Abandoned)
    } else if among(LIKELY_FLOWED_OUT, &status) && !agent_talked {
        Some(Outcome::FlowedOut)
    } else if among(LIKELY_ABANDONED, &status) && !agent_talked {
        Some(Outcome::Abandoned)
    } else if said_answered && (talked || timing.talk_time().is_none() || !agent.is_empty()) {
        None
    } else {
        (!talked || answer_missing).then_some(Outcome::Abandoned)
    };
    let segment = match unanswered {
        Some(outcome) => timing.unanswered(queue, outcome)?,
        None => {
            let result =
                if row.header.has(Column::Result) { row.text(Column::Result) } else { outcome_text(row) };
            let only_answered = !row.header.has(Column::Result) && among(ANSWERED, &status);
            let result = if only_answered { String::new() } else { result.to_owned() };
            timing.answered(queue, Handling { agent: agent.to_owned(), result, ..Handling::default() })?
        }
    };
    let outbound = among("outbound outgoing out ausgehend", &bare(row.text(Column::Direction)));
    let customer = if outbound { "" } else { row.text(Column::Caller) };
    Ok(Leg { outbound, ..Leg::new(row.text(Column::CallId), customer, segment) })
}

/// The outcome of a row that counts as talk only because the word is not known.
pub(in crate::cdr) fn unknown_outcome<'a>(row: &'a Row<'_>) -> Option<&'a str> {
    let text = row.text(Column::Outcome);
    let known = among(ANSWERED, &bare(text)) || among(HANDLED, &bare(text));
    (!text.is_empty() && !known && !row.header.has(Column::Talk)).then_some(text)
}

pub(in crate::cdr) fn is_yes_or_no(text: &str) -> bool {
    among("yes no y n true false 1 ja nein", &bare(text))
}

/// The outcome column, unless the result is one such as `Missed` or `Busy`.
fn outcome_text<'a>(row: &'a Row<'_>) -> &'a str {
    let (result, has_talk) = (row.text(Column::Result), row.header.has(Column::Talk));
    let unanswered = match has_talk {
        true => is_abandoned(&bare(result)) && row.text(Column::Agent).is_empty(),
        false => is_abandoned(&bare(result)) || among("busy failed voicemail", &bare(result)),
    };
    if unanswered { result } else { row.text(Column::Outcome) }
}

fn is_abandoned(status: &str) -> bool {
    ABANDONED.split(' ').any(|word| status.starts_with(word))
}

fn among(words: &str, word: &str) -> bool {
    words.split_whitespace().any(|it| it == word)
}
