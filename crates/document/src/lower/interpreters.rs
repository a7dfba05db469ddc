//! Reads a company's interpreter lines.

use trunkline_model::facts::{InterpreterLanguage, InterpreterLine};

use super::{Lower, unplaced};
use crate::schema::interpreter as schema;

impl Lower {
    pub(super) fn interpreter_line(&mut self, at: &str, node: &schema::InterpreterLine) -> InterpreterLine {
        let language = |it: &mut Self, at: &str, node: &schema::InterpreterLanguage| InterpreterLanguage {
            language: it.text(at, "language", &node.language),
            digits: it.optional_text(at, "digits", node.digits.as_ref()),
        };
        InterpreterLine {
            line_id: self.id(at, "id", &node.id),
            name: self.text(at, "name", &node.name),
            number: self.number_of(at, &node.number),
            trunk_id: node.trunk.as_ref().map(|node| self.id(at, "trunk", node)),
            digits: self.optional_text(at, "digits", node.digits.as_ref()),
            languages: unplaced(self.all(&format!("{at}.languages"), &node.languages, language)),
            passed_on: node.passed_on,
        }
    }
}
