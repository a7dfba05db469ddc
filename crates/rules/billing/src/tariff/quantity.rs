//! How much of a piece of work a price charges, and why the rest is free.

use std::collections::BTreeMap;

use crate::tariff::bands::steps;
use crate::tariff::surcharge::{Surcharges, WHOLE};
use crate::tariff::usage::{Usage, UsageKind, counts};
use trunkline_model::facts::{Activity, Boundary, Measure, Price, Simultaneous, WorkSpan};
use trunkline_model::vocabulary::{Exact, Millis, Timestamp};
use trunkline_work::Share;

/// A price's charge for the part of one piece of work that falls into a period.
///
/// Nothing is lost: `measured + added = charged + free`, in milliseconds or pieces.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Charge {
    pub usage: String,
    /// When its contact began, as far as the price is concerned.
    pub at: Timestamp,
    pub measured: i64,
    /// What rounding added; negative when it took off.
    pub added: i64,
    /// What is not charged, and why.
    pub free: BTreeMap<Free, i64>,
    /// What is charged, in order of time.
    pub portions: Vec<Portion>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Free {
    NoAnswerNeeded,
    Spam,
    /// A reply or a notice did not arrive.
    Undelivered,
    /// No price counts an outage.
    Outage,
    /// The price does not count this activity.
    NotCounted,
    /// Other contacts of the agent pay for it.
    Shared,
    /// The price begins later in a contact.
    Before,
    /// The price ends earlier in a contact.
    Beyond,
    Short,
    Allowance,
}

impl Free {
    /// The word used in reports.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::NoAnswerNeeded => "no_answer_needed",
            Self::Spam => "spam",
            Self::Undelivered => "undelivered",
            Self::Outage => "outage",
            Self::NotCounted => "not_counted",
            Self::Shared => "shared",
            Self::Before => "before",
            Self::Beyond => "beyond",
            Self::Short => "short",
            Self::Allowance => "allowance",
        }
    }

    pub const fn reason(self) -> &'static str {
        match self {
            Self::NoAnswerNeeded => "the contact needed no answer",
            Self::Spam => "the contact was spam",
            Self::Undelivered => "the message was not delivered",
            Self::Outage => "an outage is not charged",
            Self::NotCounted => "the price does not count this activity",
            Self::Shared => "other contacts of the agent pay for it",
            Self::Before => "the price begins later in a contact",
            Self::Beyond => "the price ends earlier in a contact",
            Self::Short => "short contacts are free",
            Self::Allowance => "within what is free each month",
        }
    }

    /// Whether it is a reason for time that the price counts.
    pub const fn counted(self) -> bool {
        !matches!(self, Self::Outage | Self::NotCounted)
    }
}

/// A charged part of a piece of work that has one price.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Portion {
    pub quantity: i64,
    /// The price multiplier, in hundredths of a percent.
    pub factor: i64,
    /// The band that it is in, from 0.
    pub band: usize,
}

/// A part of a counted span within which nothing changes.
struct Piece {
    segment: usize,
    to: Timestamp,
    within: bool,
    factor: i64,
    measured: i64,
    own: i64,
}

impl Portion {
    /// The exact amount; `None` on 128-bit overflow.
    pub fn amount(&self, price: &Price) -> Option<Exact> {
        let unit = steps(price).get(self.band).map_or(price.price, |it| it.price);
        let product = i128::from(unit.micros).checked_mul(i128::from(self.quantity))?;
        let per = i128::from(price.per()).checked_mul(i128::from(WHOLE))?;
        Exact::new(product.checked_mul(i128::from(self.factor))?, per)
    }
}

impl Charge {
    pub fn charged(&self) -> i64 {
        self.portions.iter().map(|it| it.quantity).sum()
    }

    /// The measured time of the activities that the price counts.
    pub fn counted(&self) -> i64 {
        self.measured - self.free.iter().filter(|(why, _)| !why.counted()).map(|(_, ms)| ms).sum::<i64>()
    }

    pub(crate) fn add_free(&mut self, why: Free, quantity: i64) {
        if quantity != 0 {
            *self.free.entry(why).or_default() += quantity;
        }
    }

    /// Makes it the charge for `count` such pieces of work.
    pub(crate) fn repeat(&mut self, count: i64) {
        let portions = self.portions.iter_mut().map(|it| &mut it.quantity);
        let quantities = [&mut self.measured, &mut self.added].into_iter().chain(self.free.values_mut());
        quantities.chain(portions).for_each(|it| *it *= count);
    }

    fn add_portion(&mut self, quantity: i64, factor: i64) {
        match self.portions.last_mut() {
            _ if quantity == 0 => {}
            Some(last) if last.factor == factor => last.quantity += quantity,
            _ => self.portions.push(Portion { quantity, factor, band: 0 }),
        }
    }
}

/// The time of all segments of a contact that decides whether it is short, before any rounding. A price by the piece that
/// names no activities counts those of contact time.
pub(crate) fn counted(price: &Price, contact: &[Usage]) -> Millis {
    let usual = Measure::ContactTime.activities();
    let activities = if price.activities.is_empty() { &usual } else { &price.activities };
    let of_usage = |usage: &Usage| {
        let spans = usage.spans.iter().filter(|it| counts(activities, it.activity, usage.sliced));
        spans.map(|it| own(price, usage, it, (it.from, it.to))).sum::<Millis>()
    };
    contact.iter().map(of_usage).sum()
}

/// The contact's own time between two instants of one of its spans.
fn own(price: &Price, usage: &Usage, span: &WorkSpan, (from, to): (Timestamp, Timestamp)) -> Millis {
    match price.simultaneous {
        Simultaneous::Each => Share::WHOLE.of(from, to),
        Simultaneous::Shared if usage.sliced => Share::of_span(span).of(from, to),
        // The two divisions differ by a millisecond, which can move an invoiced contact into another increment.
        Simultaneous::Shared => {
            let ms = i128::from(to.since(from).0.max(0));
            let up_to = |place: u32| ms * i128::from(place) / i128::from(span.at_once.max(1));
            Millis(i64::try_from(up_to(span.place.saturating_add(1)) - up_to(span.place)).unwrap_or_default())
        }
    }
}

/// What `price` charges for the segments of one contact within `period` (from, and to exclusive): a charge for each segment
/// that has a part in there. `at` dates the contact.
///
/// Time is rounded and capped once for all segments, and what rounding adds belongs to the part that ends last. `free` says
/// why the whole contact is free, if it is.
pub(crate) fn charge(
    price: &Price,
    at: Timestamp,
    segments: &[&Usage],
    period: (Timestamp, Timestamp),
    surcharges: &Surcharges,
    free: Option<Free>,
) -> Vec<Charge> {
    let within = |at: Timestamp| period.0 <= at && at < period.1;
    let blank = |usage: &&Usage| Charge {
        usage: usage.name.clone(),
        at,
        measured: 0,
        added: 0,
        free: BTreeMap::new(),
        portions: Vec::new(),
    };
    if !price.measure.timed() {
        let pieces = segments.iter().filter(|_| within(at)).map(|usage| {
            let count = if let UsageKind::Messages { count, .. } = usage.kind { i64::from(count) } else { 1 };
            let mut charge = Charge { measured: count, ..blank(usage) };
            match free {
                Some(why) => charge.add_free(why, count),
                None => charge.add_portion(count, surcharges.factor_at(at)),
            }
            charge
        });
        return pieces.collect();
    }
    let at_start = (price.boundary == Boundary::Start).then(|| (within(at), surcharges.factor_at(at)));
    let mut charges: Vec<Charge> = segments.iter().map(blank).collect();
    let mut pieces = Vec::new();
    let spans =
        segments.iter().enumerate().flat_map(|(nth, usage)| usage.spans.iter().map(move |it| (nth, it)));
    for (segment, span) in spans.filter(|(_, it)| it.from < it.to) {
        let counts = counts(&price.activities, span.activity, segments[segment].sliced);
        let mut cuts = match at_start {
            Some(_) => Vec::new(),
            None if counts => surcharges.changes(span.from, span.to),
            None => Vec::new(),
        };
        if at_start.is_none() {
            cuts.extend([period.0, period.1].into_iter().filter(|it| span.from < *it && *it < span.to));
            cuts.sort_unstable();
            cuts.dedup();
        }
        cuts.push(span.to);
        let mut from = span.from;
        for to in cuts {
            let measured = to.since(from).0;
            let (within, factor) = at_start
                .unwrap_or_else(|| (within(from), if counts { surcharges.factor_at(from) } else { WHOLE }));
            if counts {
                pieces.push(Piece {
                    segment,
                    to,
                    within,
                    factor,
                    measured,
                    own: own(price, segments[segment], span, (from, to)).0,
                });
            } else if within {
                charges[segment].measured += measured;
                let why = if span.activity == Activity::Lost { Free::Outage } else { Free::NotCounted };
                charges[segment].add_free(why, measured);
            }
            from = to;
        }
    }
    pieces.sort_by_key(|it| it.to);
    spread(price, &pieces, free, &mut charges);
    charges.retain(|it| it.measured != 0 || it.added != 0);
    charges
}

/// Spreads what a contact is charged over its parts; `charges` are by segment.
fn spread(price: &Price, pieces: &[Piece], free: Option<Free>, charges: &mut [Charge]) {
    let total: i64 = pieces.iter().map(|it| it.own).sum();
    let mut before = price.after_ms.0.clamp(0, total);
    let most = if price.length_ms_max.0 > 0 { price.length_ms_max.0 } else { i64::MAX };
    let mut open = if free.is_some() { 0 } else { (total - before).min(most) };
    let mut billed = crate::tariff::steps::rounded(&price.steps, Millis(open)).0.min(most);
    for piece in pieces {
        let skipped = if free.is_some() { 0 } else { piece.own.min(before) };
        before -= skipped;
        let counts = (piece.own - skipped).min(open);
        open -= counts;
        // The last counted part takes the remainder, including what rounding added.
        let charged = if counts > 0 && open == 0 { billed } else { counts.min(billed) };
        billed -= charged;
        if !piece.within {
            continue;
        }
        let charge = &mut charges[piece.segment];
        charge.measured += piece.measured;
        charge.added += charged - counts;
        charge.add_free(Free::Shared, piece.measured - piece.own);
        charge.add_free(Free::Before, skipped);
        let rest = piece.own - skipped - counts;
        charge.add_free(free.unwrap_or(Free::Beyond), rest);
        charge.add_portion(charged, piece.factor);
    }
}
