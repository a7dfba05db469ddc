//! A client company's agent scripts and wrap-up codes, as shown on the agent desktop.

use crate::vocabulary::{CompanyId, QueueId, ScriptId};

/// An agent script: what agents say and ask in a company's contacts.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Script {
    pub script_id: ScriptId,
    pub company_id: CompanyId,
    /// The queues it is for; every queue of the company when none is named.
    pub queues: Vec<QueueId>,
    pub title: String,
    /// The text, plain or with the simple structure of Markdown.
    pub text: String,
    /// The pages of a script with branches and forms; it begins at the first. Empty for a script that is only read.
    pub pages: Vec<ScriptPage>,
}

impl Script {
    /// The fields of all pages, in order.
    pub fn fields(&self) -> impl Iterator<Item = &ScriptField> {
        self.pages.iter().flat_map(|it| &it.fields)
    }
}

/// One step of a script: what the agent says, what the agent enters, and which page follows.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ScriptPage {
    pub name: String,
    /// The heading; may be empty.
    pub title: String,
    /// The text, with placeholders such as `{{lead.city}}`.
    pub text: String,
    pub fields: Vec<ScriptField>,
    /// The first branch that matches names the next page.
    pub branches: Vec<ScriptBranch>,
    /// The next page when no branch matches, or [`ScriptPage::END`]. A page without it and without branches leads to the
    /// following page.
    pub next: String,
}

impl ScriptPage {
    /// The target that completes the script.
    pub const END: &'static str = "end";
}

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ScriptField {
    /// Its name in exports and webhooks, unique in the script.
    pub name: String,
    /// What the agent reads; the name when empty.
    pub label: String,
    pub kind: ScriptFieldKind,
    /// Whether the page cannot be left without an answer.
    pub required: bool,
    pub options: Vec<String>,
    /// The least number, as decimal text; empty for no bound.
    pub at_least: String,
    /// The greatest number, as decimal text; empty for no bound.
    pub at_most: String,
    /// What the input holds at first; may have placeholders.
    pub initial: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum ScriptFieldKind {
    /// One line.
    #[default]
    Text,
    /// Several lines.
    LongText,
    Integer,
    Number,
    /// `yes` or `no`.
    YesNo,
    Choice,
    MultipleChoice,
    Date,
    Phone,
    Email,
}

impl ScriptFieldKind {
    /// Every kind, in declaration order.
    pub const ALL: [Self; 10] = [
        Self::Text,
        Self::LongText,
        Self::Integer,
        Self::Number,
        Self::YesNo,
        Self::Choice,
        Self::MultipleChoice,
        Self::Date,
        Self::Phone,
        Self::Email,
    ];

    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Text => "text",
            Self::LongText => "long_text",
            Self::Integer => "integer",
            Self::Number => "number",
            Self::YesNo => "yes_no",
            Self::Choice => "choice",
            Self::MultipleChoice => "multiple_choice",
            Self::Date => "date",
            Self::Phone => "phone",
            Self::Email => "email",
        }
    }
}

/// A condition on an answer, and the page that it leads to. Without `is` and bounds it matches any answer.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ScriptBranch {
    /// A field of this page or of an earlier one.
    pub field: String,
    /// It matches when the answer is, or includes, one of these.
    pub is: Vec<String>,
    /// The least number that matches; empty for no bound.
    pub at_least: String,
    /// The greatest number that matches; empty for no bound.
    pub at_most: String,
    /// A page, or [`ScriptPage::END`].
    pub to: String,
}

/// The answers to a script as the one text that `ScriptAnswered` holds. Names and values contain neither ASCII separator.
pub fn encode_answers(answers: &[(String, String)]) -> String {
    answers.iter().flat_map(|(field, value)| [field.as_str(), "\u{1f}", value.as_str(), "\u{1e}"]).collect()
}

/// The fields and values of an opened `ScriptAnswered.answers`, in the script's order.
pub fn decode_answers(text: &str) -> Vec<(String, String)> {
    let pairs = text.split('\u{1e}').filter_map(|it| it.split_once('\u{1f}'));
    pairs.map(|(field, value)| (field.to_owned(), value.to_owned())).collect()
}

/// A wrap-up (disposition) code: one possible outcome of a contact.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WrapUpCode {
    /// The word that is stored.
    pub code: String,
    /// The label shown to agents; the code itself when empty.
    pub meaning: String,
}
