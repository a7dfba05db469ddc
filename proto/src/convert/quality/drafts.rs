//! Converts drafts by a language model.

use trunkline_model::facts::quality::{DraftAnswer, DraftFailure, ModelUsage};

use crate::convert::Field;
use crate::quality::v1 as wire;

message!(ModelUsage { month, model, token_count });
message!(DraftAnswer { key, point_count, setup, shown, quotation, recording, offset_ms, message_number });
repeated!(DraftAnswer);
values!(DraftFailure as wire::DraftFailure [
    NotAllowed, NoText, TooLong, LimitReached, Refused, NoAnswer, BadAnswer, Expired
]);

pub fn draft_answers(answers: &[DraftAnswer]) -> Vec<wire::DraftAnswer> {
    answers.iter().filter_map(Field::to_wire).collect()
}

pub fn draft_failure(failure: DraftFailure) -> i32 {
    failure.to_wire()
}
