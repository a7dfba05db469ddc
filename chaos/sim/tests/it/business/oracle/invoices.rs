//! Invoice lines and credits.

use std::collections::BTreeMap;

use trunkline_model::facts::Activity;
use trunkline_model::vocabulary::{Millis, Timestamp};

use super::time::Span;
use crate::business::centre::{CONTACT_CENTS, Company, SALE_CENTS, TEAM, TEAM_MINUTE_CENTS};
use crate::business::diary::{Diary, Job};
use crate::business::figures::{Figures, Month, Subject};
use crate::business::story::{AccountStep, Episode, PriceModel, Pricing, Story};

const MINUTE_MS: i64 = 60_000;

/// The dearest contact of each invoice that charges one.
pub type DisputedItems = BTreeMap<(Company, Month), DisputedItem>;

pub struct DisputedItem {
    pub line_id: String,
    pub contact: usize,
}

/// A company's contract, and what it charges.
struct Bill {
    versions: Vec<(Timestamp, Pricing)>,
    /// By month, version and name of the price.
    lines: BTreeMap<(Month, usize, &'static str), Line>,
}

/// A price of `cents` for `per` milliseconds or pieces, and the quantity of each contact; team time has none.
struct Line {
    cents: i64,
    per: i64,
    quantities: BTreeMap<Option<usize>, i64>,
}

pub fn add_invoices(
    story: &Story,
    diary: &Diary,
    spans: &[Span<'_>],
    figures: &mut Figures,
) -> DisputedItems {
    let mut disputed = DisputedItems::new();
    for company in Company::ALL {
        let mut bill = Bill { versions: story.versions(company), lines: BTreeMap::new() };
        let spans = bill.cut_at_versions(spans);
        let own = |it: &&Span<'_>| it.job.is_some_and(|job| job.queue.company() == company);
        // The time of a contact is rounded once, and so is each stand-by. An offer that only rang is free.
        let mut pieces: BTreeMap<_, Vec<&Span<'_>>> = BTreeMap::new();
        for (span, job) in spans.iter().filter(own).filter_map(|it| Some((it, it.job?))) {
            if job.answered_at.is_some() || job.contact.is_none() {
                pieces.entry(job.contact.ok_or(&job.offer_id)).or_default().push(span);
            }
        }
        for (contact, spans) in pieces {
            bill.charge_one_price(contact.ok(), &spans);
            for of_experts in [false, true] {
                let in_queues = |it: &&&Span<'_>| (it.job.unwrap().queue == company.experts()) == of_experts;
                bill.charge_minutes(
                    contact.ok(),
                    &Vec::from_iter(spans.iter().filter(in_queues).copied()),
                    of_experts,
                );
            }
        }
        for contact in 0..diary.contacts.len() {
            let joined = |it: &&Job| it.contact == Some(contact) && it.joined_at.is_some();
            bill.charge_pieces(diary.jobs.iter().filter(joined).filter(|it| it.queue.company() == company));
        }
        let team = || spans.iter().filter(|it| (it.agent, company) == TEAM);
        // No part of a moment is charged in which the agent's time, or a share of it, is outage.
        let lost =
            |at| team().any(|it| it.activity == "outage" && it.share.is_some() && it.time.contains(&at));
        team().filter(|it| !lost(it.time.start)).for_each(|it| bill.charge_team(it));
        for month in Month::ALL {
            disputed.extend(bill.add_month(story, company, month, figures).map(|it| ((company, month), it)));
        }
    }
    disputed
}

impl Bill {
    /// The version in force, counted from 1.
    fn version_at(&self, at: Timestamp) -> (usize, Pricing) {
        let nth = self.versions.iter().rposition(|(from, _)| *from <= at).unwrap();
        (nth + 1, self.versions[nth].1)
    }

    fn cut_at_versions<'a>(&self, spans: &[Span<'a>]) -> Vec<Span<'a>> {
        let mut parts = Vec::new();
        for mut rest in spans.iter().cloned() {
            for &(at, _) in &self.versions {
                if rest.time.start < at && at < rest.time.end {
                    parts.push(Span { time: rest.time.start..at, ..rest.clone() });
                    rest.time.start = at;
                }
            }
            parts.push(rest);
        }
        parts
    }

    fn charge(
        &mut self,
        at: Timestamp,
        price: &'static str,
        (cents, per): (i64, i64),
        contact: Option<usize>,
        quantity: i64,
    ) {
        let key = (Month::of(at), self.version_at(at).0, price);
        let line = self.lines.entry(key).or_insert(Line { cents, per, quantities: BTreeMap::new() });
        *line.quantities.entry(contact).or_default() += quantity;
    }

    /// A contract with one price charges contact time. It rounds by the version under which the contact began.
    fn charge_one_price(&mut self, contact: Option<usize>, spans: &[&Span<'_>]) {
        let mut charged = Vec::new();
        for span in spans {
            let (at, pricing) = (span.time.start, self.version_at(span.time.start).1);
            let on_line = matches!(span.activity, "talk" | "hold" | "consult" | "written");
            let joined = span.job.unwrap().joined_at.is_some_and(|it| it <= at);
            match pricing.model {
                PriceModel::TalkTime if on_line && joined => charged.push((*span, "talk_time", pricing)),
                PriceModel::WorkTime if on_line || span.activity == "wrap_up" => {
                    charged.push((*span, "work_time", pricing))
                }
                _ => {}
            }
        }
        let Some(&(.., first)) = charged.iter().min_by_key(|it| it.0.time.start) else { return };
        let mut added = rounding(charged.iter().map(|it| it.0.contact_ms()).sum(), first.increments);
        charged.sort_by_key(|it| it.0.time.end);
        for (span, price, pricing) in charged.into_iter().rev() {
            let quantity = span.contact_ms() + std::mem::take(&mut added);
            self.charge(span.time.start, price, (pricing.minute_cents, MINUTE_MS), contact, quantity);
        }
    }

    /// Each version of a tariff counts and rounds the whole contact by its own terms, and charges the part in its own time. What
    /// rounding adds belongs to the last part.
    fn charge_minutes(&mut self, contact: Option<usize>, spans: &[&Span<'_>], of_experts: bool) {
        for (nth, (_, pricing)) in self.versions.clone().into_iter().enumerate() {
            let PriceModel::Tariff { counts, shared } = pricing.model else { continue };
            let counted = |it: &&&Span<'_>| {
                // Ringing is free if the tariffs end before the answer.
                let answered_at = it.job.unwrap().answered_at.unwrap_or(it.time.start).max(it.time.start);
                [it.time.start, answered_at]
                    .iter()
                    .all(|at| matches!(self.version_at(*at).1.model, PriceModel::Tariff { .. }))
                    && priced_as(it.activity).is_some_and(|it| counts.contains(&it))
            };
            let ms = |it: &Span<'_>| if shared { it.agent_ms() } else { it.contact_ms() };
            let mut parts: Vec<&Span<'_>> =
                spans.iter().filter(counted).copied().filter(|it| ms(it) > 0).collect();
            parts.sort_by_key(|it| it.time.end);
            let mut added = rounding(parts.iter().map(|it| ms(it)).sum(), pricing.increments);
            let (price, factor) = if of_experts { ("experts", 2) } else { ("minutes", 1) };
            for span in parts.into_iter().rev() {
                let quantity = ms(span) + std::mem::take(&mut added);
                if self.version_at(span.time.start).0 == nth + 1 {
                    self.charge(
                        span.time.start,
                        price,
                        (factor * pricing.minute_cents, MINUTE_MS),
                        contact,
                        quantity,
                    );
                }
            }
        }
    }

    /// A contact counts when its first agent was connected. Its result is the code of the last agent in charge that chose one,
    /// or else that of a conference member.
    fn charge_pieces<'a>(&mut self, joined: impl Iterator<Item = &'a Job>) {
        let (mut in_charge, members): (Vec<&Job>, Vec<_>) = joined.partition(|it| it.in_charge_at.is_some());
        in_charge.sort_by_key(|it| it.in_charge_at);
        let Some(&&Job { contact, in_charge_at: Some(at), .. }) = in_charge.first() else { return };
        if matches!(self.version_at(at).1.model, PriceModel::Tariff { .. }) {
            self.charge(at, "contacts", (CONTACT_CENTS, 1), contact, 1);
            if in_charge.iter().rev().chain(members.iter().rev()).find_map(|it| it.sale) == Some(true) {
                self.charge(at, "sales", (SALE_CENTS, 1), contact, 1);
            }
        }
    }

    fn charge_team(&mut self, span: &Span<'_>) {
        if matches!(self.version_at(span.time.start).1.model, PriceModel::Tariff { .. }) {
            self.charge(span.time.start, "team", (TEAM_MINUTE_CENTS, MINUTE_MS), None, span.agent_ms());
        }
    }

    /// States the lines of an invoice, and the account after the company's disputes and payments. Returns the dearest contact.
    fn add_month(
        &self,
        story: &Story,
        company: Company,
        month: Month,
        figures: &mut Figures,
    ) -> Option<DisputedItem> {
        let (mut charged_cents, mut dearest) = (0, None::<(i64, DisputedItem)>);
        for (&(_, version, price), line) in self.lines.iter().filter(|((of, ..), _)| *of == month) {
            let (line_id, quantity) = (company.line_id(version, price), line.quantities.values().sum());
            figures.add(Subject::InvoiceLine(month, line_id.clone()), "the quantity", quantity);
            figures.add(
                Subject::InvoiceLine(month, line_id.clone()),
                "the amount in cents",
                line.cost(quantity),
            );
            charged_cents += line.cost(quantity);
            for (contact, cents) in
                line.quantities.iter().filter_map(|(contact, it)| Some(((*contact)?, line.cost(*it))))
            {
                if cents > dearest.as_ref().map_or(0, |it| it.0) {
                    dearest = Some((cents, DisputedItem { line_id: line_id.clone(), contact }));
                }
            }
        }
        let took = |step| story.episodes.iter().any(|(_, it)| *it == Episode::Account(company, step));
        // However often a contact is disputed, it is credited once.
        let disputed = took(AccountStep::Dispute) || took(AccountStep::DisputeAcrossReissue);
        let credited_cents = dearest.as_ref().filter(|_| disputed).map_or(0, |it| it.0);
        let (account, net_cents) = (Subject::Account(company, month), charged_cents - credited_cents);
        figures.add(account.clone(), "the credit in cents", credited_cents);
        figures.add(account.clone(), "the sum of all documents in cents", net_cents);
        figures.add(
            account,
            "the outstanding amount in cents",
            if took(AccountStep::Payment) { 0 } else { net_cents },
        );
        dearest.map(|it| it.1)
    }
}

impl Line {
    /// In cents, rounded half-up.
    fn cost(&self, quantity: i64) -> i64 {
        (2 * quantity * self.cents + self.per) / (2 * self.per)
    }
}

/// What the increments add to a contact's time.
fn rounding(ms: i64, (first, next): (Millis, Millis)) -> i64 {
    if ms <= first.0 { first.0 - ms } else { (first.0 - ms).rem_euclid(next.0) }
}

fn priced_as(activity: &str) -> Option<Activity> {
    Some(match activity {
        "ring" | "dial" => Activity::Ring,
        "talk" | "written" => Activity::Talk,
        "hold" => Activity::Hold,
        "consult" => Activity::Consultation,
        "wrap_up" => Activity::WrapUp,
        "stand_by" => Activity::StandBy,
        _ => return None,
    })
}
