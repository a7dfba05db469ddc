//! Rules for inboxes that share an account at an SMS centre. The account has one bind, which the owner of one cell holds.

use std::collections::BTreeMap;

use trunkline_model::facts::{Inbox, SmppAccountKey};
use trunkline_model::vocabulary::{Cell, CompanyId};

use super::Check;
use crate::Located;

/// Why two inboxes cannot share an account.
#[derive(PartialEq)]
enum Conflict<'a> {
    Cells,
    Destination(&'a str),
}

impl Check<'_> {
    /// A conflict that is in force already is let through, because it would refuse every other change too.
    pub(super) fn smpp_accounts(&mut self) {
        let (wanted, directory, at) = (self.wanted, self.directory, self.effective_at);
        let cells: BTreeMap<&CompanyId, Cell> =
            wanted.companies.iter().map(|it| (&it.wanted.company_id, it.wanted.cell)).collect();
        let mut accounts: BTreeMap<SmppAccountKey, Vec<&Inbox>> = BTreeMap::new();
        for Located { path, wanted: inbox } in &wanted.inboxes {
            let Some((_, account)) = inbox.smpp() else { continue };
            let others = accounts.entry(account).or_default();
            let found = others.iter().find_map(|other| {
                let found = conflicts(inbox, other, |it| cells.get(it).copied());
                let in_force = directory.inbox(&inbox.inbox_id, at).zip(directory.inbox(&other.inbox_id, at));
                let known = in_force
                    .map(|(one, other)| conflicts(one, other, |it| Some(directory.company(it, at)?.cell)))
                    .unwrap_or_default();
                Some((&other.inbox_id, found.into_iter().find(|it| !known.contains(it))?))
            });
            match found {
                Some((other_id, Conflict::Cells)) => self.problem(
                    format!("{path}.sms.account"),
                    format!("{other_id} has this SMPP account in another cell: an account's inboxes must be in one cell"),
                ),
                Some((other_id, Conflict::Destination(number))) => self.problem(
                    format!("{path}.sms.sender"),
                    format!("{other_id} of another company receives at `{number}` on the same SMPP account"),
                ),
                None => {}
            }
            others.push(inbox);
        }
    }
}

fn conflicts<'a>(
    one: &'a Inbox,
    other: &Inbox,
    cell_of: impl Fn(&CompanyId) -> Option<Cell>,
) -> Vec<Conflict<'a>> {
    let shared = one.smpp().zip(other.smpp()).filter(|(one, other)| one.1 == other.1);
    let Some(((ours, _), (theirs, _))) = shared.filter(|_| one.company_id != other.company_id) else {
        return Vec::new();
    };
    let same = |one: &str, other: &str| one.trim_start_matches('+') == other.trim_start_matches('+');
    // No customer can write to a name.
    let numbers = ours.destinations().filter(|it| !it.contains(char::is_alphabetic));
    let of_both = numbers.filter(|number| theirs.destinations().any(|it| same(number, it)));
    let apart = (cell_of(&one.company_id) != cell_of(&other.company_id)).then_some(Conflict::Cells);
    apart.into_iter().chain(of_both.map(Conflict::Destination)).collect()
}
