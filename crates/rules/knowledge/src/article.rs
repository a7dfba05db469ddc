//! An article with its versions, and which of them agents see.

use trunkline_model::facts::{ArticleProperties, ProposalOutcome};
use trunkline_model::vocabulary::{ArticleId, Millis, Timestamp};

/// News without an expiry ends this long after it was due, so that a new agent need not confirm the news of years.
const NEWS_SHOWN_FOR: Millis = Millis::from_secs(30 * 86_400);

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ArticleRecord {
    pub article_id: ArticleId,
    /// Oldest first, and never empty.
    pub versions: Vec<VersionRecord>,
    /// The version on which the next one builds: the last, unless that was withdrawn.
    pub latest_version: u32,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct VersionRecord {
    pub version: u32,
    pub properties: ArticleProperties,
    pub author: String,
    pub saved_at: Timestamp,
    pub imported: bool,
    /// `None` while it waits for approval. A version that needs none is approved when it is saved.
    pub outcome: Option<ProposalOutcome>,
    pub decided_at: Timestamp,
    pub reason: String,
}

trunkline_model::saved_records! {
    ArticleRecord { article_id, versions, latest_version }
    VersionRecord { version, properties, author, saved_at, imported, outcome, decided_at, reason }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum VersionState {
    Pending,
    Rejected,
    Scheduled,
    Published,
    Expired,
    Archived,
    Replaced,
}

/// A version that has come into force, with the dates that follow from the versions before it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Publication {
    pub article_id: ArticleId,
    pub version: VersionRecord,
    /// When it expires, or was archived.
    pub ends_at: Option<Timestamp>,
    /// When the receipts of news are due.
    pub due_at: Option<Timestamp>,
    /// The oldest version whose receipts count.
    pub(crate) receipt_version_min: u32,
}

impl VersionRecord {
    /// From when an approved version applies.
    pub fn effective_at(&self) -> Option<Timestamp> {
        let approved = self.outcome.is_some_and(ProposalOutcome::applied);
        approved.then(|| self.decided_at.max(self.properties.publish_at.unwrap_or_default()))
    }
}

impl ArticleRecord {
    pub fn version(&self, version: u32) -> Option<&VersionRecord> {
        self.versions.iter().rfind(|it| it.version == version)
    }

    pub fn latest(&self) -> &VersionRecord {
        self.version(self.latest_version).expect("the fold names only versions that the record has")
    }

    /// The approved versions with their dates, newest first. A scheduled version is left out once a later one is approved before
    /// its date, so that a change of the date postpones it.
    pub(crate) fn schedule(&self) -> impl Iterator<Item = (&VersionRecord, Timestamp)> {
        let mut replaced_at = Timestamp(i64::MAX);
        self.versions.iter().rev().filter_map(move |it| {
            let effective_at = it.effective_at()?;
            let stands = effective_at <= replaced_at;
            replaced_at = replaced_at.min(it.decided_at);
            stands.then_some((it, effective_at))
        })
    }

    /// The newest approved version whose date has come, also if it has ended the article.
    pub fn in_force(&self, now: Timestamp) -> Option<Publication> {
        let (current, effective_at) = self.schedule().find(|(_, at)| *at <= now)?;
        let shown = || self.schedule().skip_while(|(it, _)| it.version > current.version);
        let resets = |it: &VersionRecord| it.properties.news.as_ref().is_some_and(|it| it.confirm_again);
        let receipt_version_min = shown().find(|(it, _)| resets(it)).map_or(1, |(it, _)| it.version);
        // The time to confirm runs only while the news is shown to the same audience, and with the same consequence.
        let unchanged = |it: &VersionRecord| {
            it.properties.news.as_ref().zip(current.properties.news.as_ref()).is_some_and(|(before, now)| {
                before.queue_ids == now.queue_ids && (before.important || !now.important)
            })
        };
        let run = shown().skip_while(|(it, _)| it.properties.archived).take_while(|(it, _)| {
            it.version >= receipt_version_min && !it.properties.archived && unchanged(it)
        });
        let first_shown_at = run.map(|(_, at)| at).min();
        let due_at =
            current.properties.news.as_ref().zip(first_shown_at).map(|(it, at)| at + it.confirm_within_ms);
        let expires_at = current.properties.expires_at.or(due_at.map(|at| at + NEWS_SHOWN_FOR));
        let archived_at = current.properties.archived.then_some(effective_at);
        Some(Publication {
            article_id: self.article_id.clone(),
            version: current.clone(),
            ends_at: expires_at.into_iter().chain(archived_at).min(),
            due_at,
            receipt_version_min,
        })
    }

    /// The version that agents see.
    pub fn published(&self, now: Timestamp) -> Option<Publication> {
        self.in_force(now).filter(|it| !it.ended(now))
    }

    pub fn state(&self, of: &VersionRecord, now: Timestamp) -> VersionState {
        let in_force = self.in_force(now).filter(|it| it.version.version == of.version);
        match (of.outcome, in_force) {
            (None, _) => VersionState::Pending,
            (Some(ProposalOutcome::Rejected), _) => VersionState::Rejected,
            (_, Some(_)) if of.properties.archived => VersionState::Archived,
            (_, Some(it)) if it.ended(now) => VersionState::Expired,
            (_, Some(_)) => VersionState::Published,
            _ if self.schedule().any(|(it, at)| it.version == of.version && at > now) => {
                VersionState::Scheduled
            }
            _ => VersionState::Replaced,
        }
    }
}

impl Publication {
    pub fn ended(&self, now: Timestamp) -> bool {
        self.ends_at.is_some_and(|at| at <= now)
    }

    pub fn properties(&self) -> &ArticleProperties {
        &self.version.properties
    }
}
