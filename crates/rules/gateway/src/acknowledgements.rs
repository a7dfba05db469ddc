//! The acknowledgements of alerts, folded from the directory log.

use std::collections::BTreeMap;

use crate::alerts::{AlertSubject, Breach};
use trunkline_model::facts::{DirectoryFact, Recorded};
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{AlertKind, Timestamp};

/// A supervisor has taken care of an alert.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Acknowledgement {
    pub at: Timestamp,
    /// When the alert opens again, if its cause is still there.
    pub expires_at: Timestamp,
    pub author: String,
}

/// The last acknowledgement of each kind and subject.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Acknowledgements(BTreeMap<(AlertKind, AlertSubject), Acknowledgement>);

impl Projection for Acknowledgements {
    type Event = Recorded<DirectoryFact>;

    fn fold(&mut self, event: &Self::Event) {
        let DirectoryFact::AlertsAcknowledged { kind, queue_ids, agent_ids, author, expires_at } =
            &event.fact
        else {
            return;
        };
        let at = event.meta.occurred_at;
        self.0.retain(|_, it| at < it.expires_at);
        let queues = queue_ids.iter().cloned().map(AlertSubject::Queue);
        for subject in queues.chain(agent_ids.iter().cloned().map(AlertSubject::Agent)) {
            self.0.insert(
                (*kind, subject),
                Acknowledgement { at, expires_at: *expires_at, author: author.clone() },
            );
        }
    }
}

impl Acknowledgements {
    /// The acknowledgement that covers a breach. A break or pause that began after it is a new one. A long wait stays
    /// acknowledged, because its longest caller changes all the time.
    pub fn covering(&self, breach: &Breach, now: Timestamp) -> Option<&Acknowledgement> {
        let last = self.0.get(&(breach.kind, breach.subject.clone()))?;
        let same = matches!(breach.kind, AlertKind::LongWait | AlertKind::CertificationsEnding)
            || breach.since <= last.at;
        (same && now < last.expires_at).then_some(last)
    }
}
