//! Which contacts and items of a period are free because of an exemption.

use std::collections::BTreeMap;

use crate::ledger::{Item, Ledger};
use crate::measured::MeasuredWork;
use crate::segments::with_margin;
use crate::tariff::quantity::Free;
use crate::work::Piece;
use crate::work::delivery::DeliveryUpdate;
use trunkline_model::facts::CompletionResult;
use trunkline_model::vocabulary::{CompanyId, ContactId, Timestamp};

/// The exempt contacts of a company that can have work in `from..to`, each with the reason.
pub fn exempt_contacts<'a>(
    books: &[&'a Ledger],
    company_id: &CompanyId,
    from: Timestamp,
    to: Timestamp,
) -> BTreeMap<&'a ContactId, Free> {
    let (from, to) = with_margin((from, to));
    let work = books.iter().flat_map(|&it| it.measured_in(company_id, from, to));
    work.filter_map(|it| Some((it.contact_id.as_ref()?, it.exemption()?))).collect()
}

/// The items of one-price contracts that end in `from..to` and are on no invoice, each with the reason.
pub fn exempt_items<'a>(
    books: &[&'a Ledger],
    company_id: &CompanyId,
    from: Timestamp,
    to: Timestamp,
) -> Vec<(&'a Item, Free)> {
    let exempt = exempt_contacts(books, company_id, from, to);
    let items = books.iter().flat_map(|&it| it.items_of(company_id, from, to));
    items.filter_map(|it| Some((it, *exempt.get(it.contact_id.as_ref()?)?))).collect()
}

impl Piece {
    /// Why the contact is free, if the piece is an exemption.
    pub(crate) fn exemption(self) -> Option<Free> {
        match self {
            Self::Exemption(CompletionResult::NoAnswerNeeded) => Some(Free::NoAnswerNeeded),
            Self::Exemption(CompletionResult::Spam) => Some(Free::Spam),
            Self::Exemption(CompletionResult::Unanswered)
            | Self::Message(_)
            | Self::Attempt(_)
            | Self::Delivery(_) => None,
        }
    }
}

impl MeasuredWork {
    /// Why its contact is free, if the entry is an exemption.
    pub fn exemption(&self) -> Option<Free> {
        self.piece?.exemption()
    }

    /// The update of a message's delivery, if the entry is one.
    pub(crate) fn delivery(&self) -> Option<DeliveryUpdate> {
        if let Piece::Delivery(update) = self.piece? { Some(update) } else { None }
    }
}
