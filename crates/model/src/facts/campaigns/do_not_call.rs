//! The scopes and the files of do-not-call lists.

use crate::vocabulary::{CampaignId, IdError, Timestamp};

/// Whose do-not-call list has an entry.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum SuppressionScope {
    Company,
    Campaign(CampaignId),
    Operator,
}

impl SuppressionScope {
    /// The stored form.
    pub fn as_str(&self) -> &str {
        match self {
            Self::Company => "",
            Self::Campaign(campaign_id) => campaign_id.as_str(),
            Self::Operator => "operator",
        }
    }

    /// # Errors
    /// When the text is none of [`SuppressionScope::as_str`].
    pub fn parse(text: &str) -> Result<Self, IdError> {
        match text {
            "" => Ok(Self::Company),
            "operator" => Ok(Self::Operator),
            _ => CampaignId::parse(text).map(Self::Campaign),
        }
    }

    pub fn campaign_id(&self) -> Option<&CampaignId> {
        if let Self::Campaign(campaign_id) = self { Some(campaign_id) } else { None }
    }

    pub fn covers(&self, campaign_id: &CampaignId) -> bool {
        self.campaign_id().is_none_or(|it| it == campaign_id)
    }
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct DoNotCallFile {
    pub file_id: String,
    pub title: String,
    pub state: DoNotCallFileState,
    pub begun_at: Timestamp,
    pub row_count: u64,
    pub read_count: u64,
    pub added_count: u64,
    /// The open leads that its new entries have stopped.
    pub stopped_count: u64,
    pub unreadable_count: u64,
    /// The first of them.
    pub unreadable_rows: Vec<UnreadableRow>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UnreadableRow {
    pub line_number: u64,
    pub remark: String,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum DoNotCallFileState {
    #[default]
    Importing,
    Imported,
    Undoing,
    Undone,
}

words! {
    DoNotCallFileState { Importing "importing", Imported "imported", Undoing "undoing", Undone "undone" }
}

crate::saved_choices! {
    SuppressionScope { Company, Campaign(it), Operator }
}

crate::saved_records! {
    DoNotCallFile { file_id, title, state, begun_at, row_count, read_count, added_count, stopped_count, unreadable_count, unreadable_rows }
    UnreadableRow { line_number, remark }
}
