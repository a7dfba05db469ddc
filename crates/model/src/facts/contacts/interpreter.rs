//! The interpreter that an agent asked for.

use crate::vocabulary::InterpreterLineId;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Interpreter {
    pub line_id: InterpreterLineId,
    /// The language's tag, as `es`.
    pub language: String,
    /// The line's setting when it was called, so that a later change cannot have a call both charged and passed on.
    pub passed_on: bool,
}

crate::saved_records! {
    Interpreter { line_id, language, passed_on }
}
