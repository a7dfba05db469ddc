//! The usage that tariffs price, with its durations: a contact, a shift, messages or a cost.

use crate::tariff::quantity::Free;
use crate::work::Piece;
use trunkline_model::facts::{Activity, Measure, Price, Tariff, WorkSpan};
use trunkline_model::vocabulary::{Currency, Exact, QueueId, Timestamp};

/// A piece of work as a tariff sees it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Usage {
    /// A deterministic name for the work. Together with a price's name it identifies the item.
    pub name: String,
    pub kind: UsageKind,
    /// When it began. Decides the order in which free time and bands are used up.
    pub at: Timestamp,
    pub queue_id: Option<QueueId>,
    /// The result of a contact; empty when there is none.
    pub wrap_up_code: String,
    /// The language of an interpreter's time; empty for other work.
    pub language: String,
    /// Its activity spans, in order of time.
    pub spans: Vec<WorkSpan>,
    /// False for an entry of an earlier release: see [`MeasuredWork::sliced`](crate::MeasuredWork::sliced).
    pub sliced: bool,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum UsageKind {
    /// A contact that an agent served, or that spent time in the IVR.
    Contact { served: bool },
    /// A chat, e-mail or task that an agent served.
    Written,
    /// One message of a thread, one attempt of a campaign, the update of their delivery, or the exemption of a contact.
    Piece(Piece),
    /// An agent's wait on an open line for a campaign's next call.
    StandBy,
    /// A session of an agent in the company's team.
    Session,
    /// A number of messages, charged by the named price.
    Messages { price: String, count: u32 },
    /// A cost or value, charged by the named price.
    Passed { price: String, value: Exact, currency: Currency },
}

/// When an agent first served the contact with these segments; `None` when no agent did.
pub(crate) fn served_at(contact: &[Usage]) -> Option<Timestamp> {
    let served = |it: &&Usage| matches!(it.kind, UsageKind::Contact { served: true } | UsageKind::Written);
    contact.iter().find(served).map(|it| it.at)
}

/// The segments of a contact that a price of `tariff` charges, and the instant that dates the charge; `None` without any.
///
/// A price by time charges every segment that fits it. A price by the piece charges one segment, dated when the contact was
/// first served: the last handler's for a result, else the first's. Where such prices differ by queue, a transferred contact
/// has only those of one queue: the first that has any, and for a result the last.
pub(crate) fn priced_segments<'a>(
    tariff: &Tariff,
    price: &Price,
    contact: &'a [Usage],
) -> Option<(Timestamp, Vec<&'a Usage>)> {
    if price.measure.timed() {
        let segments: Vec<&Usage> = contact.iter().filter(|it| it.charged_by(tariff, price)).collect();
        return Some((segments.first()?.at, segments));
    }
    let by_queue = || tariff.prices.iter().filter(|it| it.measure == price.measure && !it.queues.is_empty());
    let mut candidates = contact.iter().filter(|usage| {
        if price.queues.is_empty() { usage.fits(price) } else { by_queue().any(|it| usage.fits(it)) }
    });
    let segment = if price.measure == Measure::Results { candidates.next_back() } else { candidates.next() };
    let segment = segment.filter(|it| it.fits(price))?;
    Some((served_at(contact).unwrap_or(segment.at), vec![segment]))
}

/// Whether a price that names `activities` counts an activity. Of `sliced` work none counts an outage, even if it names it.
pub(crate) fn counts(activities: &[Activity], activity: Activity, sliced: bool) -> bool {
    !(sliced && activity == Activity::Lost) && activities.contains(&activity)
}

impl Usage {
    /// Why the usage that is priced with this one is free, if this is an exemption.
    pub(crate) fn exemption(&self) -> Option<Free> {
        if let UsageKind::Piece(piece) = self.kind { piece.exemption() } else { None }
    }

    /// Why a price charges nothing for the usage that is priced with this one.
    pub(crate) fn frees(&self, price: &Price) -> Option<Free> {
        match self.kind {
            UsageKind::Piece(Piece::Delivery(update)) => {
                update.frees(price.measure).then_some(Free::Undelivered)
            }
            _ => self.exemption(),
        }
    }

    /// Whether a price applies to work of this kind, queue, result and language.
    pub fn fits(&self, price: &Price) -> bool {
        let kind = match (&self.kind, price.measure) {
            (UsageKind::Contact { served: true } | UsageKind::Written, Measure::ContactTime) => true,
            (
                UsageKind::Contact { .. } | UsageKind::StandBy,
                Measure::ContactTime
                | Measure::AutomatedTime
                | Measure::BotTime
                | Measure::InterpreterTime
                | Measure::OverflowCalls,
            ) => self.spans.iter().any(|it| counts(&price.activities, it.activity, self.sliced)),
            (UsageKind::Contact { served }, Measure::Contacts | Measure::Results) => *served,
            (UsageKind::Written, Measure::Contacts | Measure::Results | Measure::Messages) => true,
            (UsageKind::Piece(piece), measure) => piece.counts_for(measure),
            (UsageKind::Session, Measure::TeamTime) => true,
            (UsageKind::Messages { price: name, .. }, Measure::Messages)
            | (UsageKind::Passed { price: name, .. }, Measure::Passed) => *name == price.name,
            _ => false,
        };
        let queue = || self.queue_id.as_ref().is_some_and(|it| price.queues.contains(it));
        let code = || price.wrap_up_codes.contains(&self.wrap_up_code);
        kind && (price.queues.is_empty() || queue())
            && (price.wrap_up_codes.is_empty() || code())
            && (price.languages.is_empty() || price.languages.contains(&self.language))
    }

    /// Whether a price fits, and does not leave the work to another one that names its language.
    pub(crate) fn charged_by(&self, tariff: &Tariff, price: &Price) -> bool {
        let named = || tariff.prices.iter().any(|it| !it.languages.is_empty() && self.fits(it));
        self.fits(price) && (self.language.is_empty() || !price.languages.is_empty() || !named())
    }
}
