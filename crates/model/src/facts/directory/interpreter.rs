//! Interpreter lines: the telephone interpreting services that a company's agents can bring into a call.

use crate::vocabulary::{DialString, InterpreterLineId, PhoneNumber, TrunkId};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct InterpreterLine {
    pub line_id: InterpreterLineId,
    pub name: String,
    pub number: PhoneNumber,
    /// The first trunk when absent.
    pub trunk_id: Option<TrunkId>,
    /// What is sent after the answer: a [`DialString`] with `{language}` and the [secrets](Self::SECRETS) in braces.
    pub digits: String,
    pub languages: Vec<InterpreterLanguage>,
    /// Whether the service's invoice is passed on to the company, so that no price charges the time.
    pub passed_on: bool,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct InterpreterLanguage {
    /// Its tag, as `es` or `pt-BR`.
    pub language: String,
    /// What `{language}` stands for in the line's digits.
    pub digits: String,
}

impl InterpreterLine {
    /// The access codes that `digits` may name. Each is the secret `ID.PURPOSE`.
    pub const SECRETS: [&str; 2] = ["account", "code"];
    /// The most digits and pauses of a secret or a language, and of the line's own.
    pub const DIGIT_COUNT_MAX: usize = 64;

    pub fn language(&self, tag: &str) -> Option<&InterpreterLanguage> {
        self.languages.iter().find(|it| it.language == tag)
    }

    /// Whether `digits` has this placeholder.
    pub fn uses(&self, placeholder: &str) -> bool {
        self.digits.contains(&format!("{{{placeholder}}}"))
    }

    /// The digits with these placeholders replaced. `None` if another one is left, or anything else is no digit.
    pub fn dial_string<'a>(
        &self,
        values: impl IntoIterator<Item = (&'a str, &'a str)>,
    ) -> Option<DialString> {
        let replace = |text: String, (name, value): (&str, &str)| text.replace(&format!("{{{name}}}"), value);
        DialString::parse(&values.into_iter().fold(self.digits.clone(), replace))
    }
}
