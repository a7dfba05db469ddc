//! What agents write about a contact: notes and the answers to scripts.

use std::collections::BTreeMap;

use trunkline_model::kernel::Saved;
use trunkline_model::vocabulary::{ScriptId, Timestamp};

/// What an agent wrote under one offer.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Annotations {
    /// Each with its time.
    pub notes: Vec<(Timestamp, String)>,
    pub answers: BTreeMap<ScriptId, SavedAnswers>,
}

/// What an agent last saved of a script.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SavedAnswers {
    pub saved_at: Timestamp,
    /// The page at which the script stands; empty once it is completed.
    pub page: String,
    /// All answers, sealed.
    pub answers: String,
}

impl Saved for Annotations {
    fn save(&self, out: &mut Vec<u8>) {
        self.notes.save(out);
        self.answers.iter().map(|(id, it)| (id.to_string(), it.clone())).collect::<Vec<_>>().save(out);
    }

    fn restore(input: &mut &[u8]) -> Option<Self> {
        let (notes, answers): (_, Vec<(String, SavedAnswers)>) = Saved::restore(input)?;
        let answers = answers.into_iter().map(|(id, it)| Some((id.parse().ok()?, it)));
        Some(Self { notes, answers: answers.collect::<Option<_>>()? })
    }
}

trunkline_model::saved_records! {
    SavedAnswers { saved_at, page, answers }
}
