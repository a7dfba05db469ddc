//! Cuts a piece of work where its price, its payer or the month changes.
//!
//! **Items are never billed twice.** The id of an item is a function of the work and of the part that it prices:
//!
//! - work that one contract version prices as a whole, in one month, has the item `<kind>-<name>`: the letter `t` (talk), `w` (work),
//!   `s` (session) or `l` (a caller's line without an agent), and the name of the offer, session or contact;
//! - a part has the item `<kind><offset>-<name>`, with the milliseconds between the beginning of the work and of the part. The
//!   offset stays when another part gets a price later;
//! - work that has the item of the whole has no parts. So what was rated before work was cut stays as it was.

use crate::terms::Terms;
use crate::work::{Window, Work};
use trunkline_model::facts::Contract;
use trunkline_model::vocabulary::{CompanyId, ItemId, Millis, Month, Timestamp};

/// A part of a piece of work with one price.
#[derive(Debug)]
pub(super) struct Part<'a> {
    pub item_id: ItemId,
    pub company_id: &'a CompanyId,
    pub contract: &'a Contract,
    pub from: Timestamp,
    pub window: Window,
    pub measured: Millis,
    /// Its last instant when it was cut there, else when the work ended.
    pub occurred_at: Timestamp,
}

/// The window of a whole piece of work.
const ALL_TIME: Window = (Timestamp(i64::MIN), Timestamp(i64::MAX));

/// A part before it is known whether another one follows.
struct Cut<'a> {
    from: Timestamp,
    to: Timestamp,
    price: Option<(&'a CompanyId, &'a Contract)>,
    month: Option<Month>,
}

/// Time of a piece of work that has no price.
#[derive(Debug, Clone, Copy)]
pub(super) struct Gap<'a> {
    pub company_id: &'a CompanyId,
    pub month: Month,
    /// Whether the company had no contract at all.
    pub free: bool,
    pub from: Timestamp,
    pub to: Timestamp,
}

impl Gap<'_> {
    pub fn window(&self, work: &Work) -> Window {
        window(work, self.from, self.to)
    }
}

/// The time whose slices belong to a part. The first and the last are open-ended: ringing precedes the first fact of a piece of
/// work, and a conversation can outlast its reservation.
fn window(work: &Work, from: Timestamp, to: Timestamp) -> Window {
    (if from == work.began_at { ALL_TIME.0 } else { from }, if to == work.ended_at { ALL_TIME.1 } else { to })
}

/// The priced parts of a piece of work, in order of time, also those without any time. A tariff cuts at the end of a month and at a new version by itself, so under
/// one the work stays whole there.
///
/// Each part is priced by the contract in force at its beginning, as far as that was known when the work ended; where nothing was known,
/// by the first contract that became known for it. So the price is a function of the facts alone.
pub(super) fn parts<'a>(terms: &'a Terms, work: &'a Work) -> Vec<Part<'a>> {
    cut(terms, work).0
}

/// The unpriced time that [`parts`] omits, month by month.
pub(super) fn gaps<'a>(terms: &'a Terms, work: &'a Work) -> Vec<Gap<'a>> {
    cut(terms, work).1
}

fn cut<'a>(terms: &'a Terms, work: &'a Work) -> (Vec<Part<'a>>, Vec<Gap<'a>>) {
    let (from, to) = (work.began_at, work.ended_at);
    let zone = terms.time_zone();
    let mut edges = terms.changes(work, from, to);
    let mut month = Month::of(from, zone);
    while let Some((_, end)) = month.and_then(|it| it.bounds(zone)).filter(|(_, end)| *end < to) {
        edges.push(end);
        month = month.and_then(Month::next);
    }
    edges.retain(|it| from < *it && *it < to);
    edges.push(to);
    edges.sort_unstable();
    edges.dedup();

    let mut cuts: Vec<Cut<'a>> = Vec::new();
    let mut gaps: Vec<Gap<'a>> = Vec::new();
    let mut begin = from;
    for end in edges {
        let payer = work.company_id.as_ref().or_else(|| terms.team_at(work, begin));
        let price = payer.and_then(|it| Some((it, terms.price_at(it, work.unit, begin, to)?)));
        let month = Month::of(begin, zone);
        if let Some((company_id, month)) = payer.zip(month).filter(|_| price.is_none()) {
            let gap = Gap { company_id, month, free: terms.free_at(company_id, begin), from: begin, to: end };
            let same = |it: &&mut Gap<'_>| {
                it.to == begin && (it.company_id, it.month, it.free) == (gap.company_id, gap.month, gap.free)
            };
            match gaps.last_mut().filter(same) {
                Some(last) => last.to = end,
                None => gaps.push(gap),
            }
        }
        match cuts.last_mut().filter(|it| same(it, price, month)) {
            Some(last) => last.to = end,
            None => cuts.push(Cut { from: begin, to: end, price, month }),
        }
        begin = end;
    }
    let whole = cuts.len() == 1;
    let priced = cuts.into_iter().filter_map(|it| {
        let (company_id, contract) = it.price?;
        let mut window = window(work, it.from, it.to);
        if it.from == from && contract.tariff.is_some() {
            window.0 = tariff_begins(terms, work, company_id, contract).unwrap_or(window.0);
        }
        let item_id = if whole { work.item_id.clone() } else { part_id(&work.item_id, it.from.since(from))? };
        let occurred_at = if it.to == to { to } else { it.to - Millis(1) };
        Some(Part {
            item_id,
            company_id,
            contract,
            from: it.from,
            window,
            measured: work.within(window),
            occurred_at,
        })
    });
    (priced.collect(), gaps)
}

/// When a contract got its tariff, if that was while the agent's phone rang. The ringing before is free, and counts for no increment.
fn tariff_begins(
    terms: &Terms,
    work: &Work,
    company_id: &CompanyId,
    contract: &Contract,
) -> Option<Timestamp> {
    let rings_at = work.activities.first().map(|it| it.from).filter(|it| *it < work.began_at)?;
    let begins = |at: &Timestamp| {
        let before = terms.price_at(company_id, work.unit, *at - Millis(1), work.ended_at);
        before.is_none_or(|it| it.tariff.is_none() || it.contract_id != contract.contract_id)
    };
    terms.changes(work, rings_at, work.began_at + Millis(1)).into_iter().filter(begins).max()
}

/// Whether a part continues with this price in this month.
fn same(before: &Cut<'_>, price: Option<(&CompanyId, &Contract)>, month: Option<Month>) -> bool {
    match (before.price, price) {
        (None, None) => true,
        (Some((company, contract)), Some((next_company, next))) => {
            company == next_company
                && contract.contract_id == next.contract_id
                && (contract.tariff.is_some() && next.tariff.is_some()
                    || contract.version == next.version && before.month == month)
        }
        _ => false,
    }
}

/// The item id of a part, derived from the id of the whole work. `None` when the name leaves no room for the offset.
pub(super) fn part_id(whole: &ItemId, offset: Millis) -> Option<ItemId> {
    let (kind, name) = whole.as_str().split_once('_')?.1.split_once('-')?;
    ItemId::from_name(&format!("{kind}{}-{name}", offset.0)).ok()
}
