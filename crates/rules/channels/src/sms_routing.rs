//! Finds the inbox of an SMS by its destination, among the inboxes that share an SMPP account.

use trunkline_model::facts::{Inbox, InboxKind};

use crate::address;

/// The inbox that has the number `destination`; `None` also if those of several companies have it.
pub fn inbox_for<'a>(inboxes: &[&'a Inbox], destination: &str) -> Option<&'a Inbox> {
    let mut found: Vec<&Inbox> = inboxes.iter().copied().filter(|it| has(it, destination, is_same)).collect();
    if found.is_empty() {
        found.extend(inboxes.iter().filter(|it| has(it, destination, is_form)));
    }
    let first = *found.first()?;
    found.iter().all(|it| it.company_id == first.company_id).then_some(first)
}

/// The inbox for the SMS to any other number, if a company has always had the account to itself and lists no numbers. `history` has
/// every definition that an inbox of the account has had.
pub fn catch_all<'a, 'h>(
    inboxes: &[&'a Inbox],
    mut history: impl Iterator<Item = &'h Inbox>,
) -> Option<&'a Inbox> {
    let first = *inboxes.first()?;
    let listed = inboxes.iter().any(|it| it.smpp().is_some_and(|(sms, _)| !sms.numbers.is_empty()));
    (!listed && history.all(|it| it.company_id == first.company_id)).then_some(first)
}

fn has(inbox: &Inbox, destination: &str, matches: fn(&str, &str) -> bool) -> bool {
    inbox.smpp().is_some_and(|(sms, _)| sms.destinations().any(|number| matches(number, destination)))
}

/// SMS centres set the type of number at will, so a `+` says nothing.
fn is_same(number: &str, destination: &str) -> bool {
    number.trim_start_matches('+').eq_ignore_ascii_case(destination.trim_start_matches('+'))
}

/// Whether one is a national or a `00` form of the other.
fn is_form(number: &str, destination: &str) -> bool {
    let among_forms = |whole: &str, written: &str| {
        let whole = address::of_sender(InboxKind::Sms, &format!("+{}", whole.trim_start_matches('+')));
        address::forms(InboxKind::Sms, &whole).iter().any(|it| is_same(address::shown(it), written))
    };
    among_forms(number, destination) || (!number.starts_with('+') && among_forms(destination, number))
}
