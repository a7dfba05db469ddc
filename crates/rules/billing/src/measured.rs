//! Months of companies whose contract has a tariff: what the measured work costs.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::ledger::Ledger;
use crate::tariff::bill::{Bill, BillLine, LineKind};
use crate::tariff::breakdown::Breakdown;
use crate::tariff::quantity::{Charge, Portion};
use crate::tariff::surcharge::{Surcharges, WHOLE};
use crate::tariff::usage::{Usage, UsageKind};
use crate::term_results::Service;
use crate::terms::Terms;
use crate::work::Piece;
use crate::work::campaign::CountedAttempt;
use crate::work::delivery::DeliveryUpdate;
use crate::work::message::CountedMessage;
use trunkline_model::facts::{
    Activity, BillingFact, Contract, InvoiceLine, InvoiceLineKind, LineDetails, Measure, PassedCost, Price,
    Tariff, WorkSpan,
};
use trunkline_model::vocabulary::{
    AgentId, Channel, CompanyId, ContactId, EventId, Exact, ItemId, Millis, Money, QueueId, SessionId,
    Timestamp, percent,
};

/// A measured piece of work, a message, an attempt, or a cost that was recorded.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MeasuredWork {
    pub item_id: ItemId,
    pub company_id: CompanyId,
    pub contact_id: Option<ContactId>,
    pub agent_id: Option<AgentId>,
    pub session_id: Option<SessionId>,
    pub queue_id: Option<QueueId>,
    pub wrap_up_code: String,
    /// The language of an interpreter's time; empty for other work.
    pub language: String,
    pub spans: Vec<WorkSpan>,
    pub began_at: Timestamp,
    pub ended_at: Timestamp,
    pub causes: Vec<EventId>,
    pub channel: Channel,
    /// Whether its spans are work slices. The entries of earlier releases are priced as they were: their shares are divided
    /// span by span, and an outage changes neither what counts as a contact nor what a price may charge.
    pub sliced: bool,
    /// Set only for a cost.
    pub cost: Option<Box<PassedCost>>,
    /// Set only for a message, an attempt, the update of their delivery, or an exemption.
    pub piece: Option<Piece>,
}

impl MeasuredWork {
    /// The work that a fact records; `None` for other facts.
    pub fn of(fact: &BillingFact) -> Option<Self> {
        match fact.clone() {
            BillingFact::WorkMeasured {
                item_id,
                company_id,
                contact_id,
                agent_id,
                session_id,
                queue_id,
                wrap_up_code,
                spans,
                began_at,
                ended_at,
                causes,
                channel,
                sliced,
                language,
            } => Some(Self {
                item_id,
                company_id,
                contact_id,
                agent_id,
                session_id,
                queue_id,
                wrap_up_code,
                spans,
                began_at,
                ended_at,
                causes,
                channel,
                sliced,
                language,
                cost: None,
                piece: None,
            }),
            BillingFact::CostRecorded { item_id, company_id, cost, occurred_at } => Some(Self {
                item_id,
                company_id,
                contact_id: None,
                agent_id: None,
                session_id: None,
                queue_id: None,
                wrap_up_code: String::new(),
                language: String::new(),
                spans: Vec::new(),
                began_at: occurred_at,
                ended_at: occurred_at,
                causes: Vec::new(),
                channel: Channel::Voice,
                sliced: false,
                cost: Some(cost),
                piece: None,
            }),
            BillingFact::MessageCounted {
                item_id,
                company_id,
                contact_id,
                queue_id,
                channel,
                author,
                first_reply,
                occurred_at,
                causes,
            } => Some(Self {
                contact_id: Some(contact_id),
                queue_id: Some(queue_id),
                channel,
                ..Self::of_piece(
                    item_id,
                    company_id,
                    Piece::Message(CountedMessage { author, first_reply }),
                    (occurred_at, occurred_at),
                    causes,
                )
            }),
            BillingFact::ContactExempted {
                item_id,
                company_id,
                contact_id,
                result,
                began_at,
                ended_at,
                causes,
            } => Some(Self {
                contact_id: Some(contact_id),
                ..Self::of_piece(item_id, company_id, Piece::Exemption(result), (began_at, ended_at), causes)
            }),
            BillingFact::DeliveryUpdated {
                item_id,
                company_id,
                contact_id,
                revision,
                sent,
                answered,
                began_at,
                ended_at,
                causes,
            } => Some(Self {
                contact_id,
                ..Self::of_piece(
                    item_id,
                    company_id,
                    Piece::Delivery(DeliveryUpdate { revision, sent, answered }),
                    (began_at, ended_at),
                    causes,
                )
            }),
            BillingFact::AttemptCounted {
                item_id,
                company_id,
                contact_id,
                queue_id,
                wrap_up_code,
                first_attempt,
                first_reached,
                first_result,
                linked_call,
                occurred_at,
                causes,
            } => Some(Self {
                contact_id,
                queue_id: Some(queue_id),
                wrap_up_code,
                ..Self::of_piece(
                    item_id,
                    company_id,
                    Piece::Attempt(CountedAttempt {
                        first_attempt,
                        first_reached,
                        first_result,
                        linked_call,
                    }),
                    (occurred_at, occurred_at),
                    causes,
                )
            }),
            _ => None,
        }
    }

    fn of_piece(
        item_id: ItemId,
        company_id: CompanyId,
        piece: Piece,
        (began_at, ended_at): (Timestamp, Timestamp),
        causes: Vec<EventId>,
    ) -> Self {
        Self {
            item_id,
            company_id,
            contact_id: None,
            agent_id: None,
            session_id: None,
            queue_id: None,
            wrap_up_code: String::new(),
            language: String::new(),
            spans: Vec::new(),
            began_at,
            ended_at,
            causes,
            channel: Channel::Voice,
            sliced: false,
            cost: None,
            piece: Some(piece),
        }
    }

    /// Whether the customer was not reached: a phone still rang after the entry began, or an outage took the place of the whole
    /// conversation.
    pub(super) fn only_rang(&self) -> bool {
        let has = |activity: Activity| self.spans.iter().any(|it| it.activity == activity);
        self.spans.iter().any(|it| it.activity == Activity::Ring && it.to > self.began_at)
            || self.sliced
                && has(Activity::Lost)
                && ![Activity::Talk, Activity::Hold, Activity::Consultation].into_iter().any(has)
    }

    /// The start of its time. Ringing precedes `began_at`.
    pub(super) fn starts_at(&self) -> Timestamp {
        self.spans.first().filter(|_| self.sliced).map_or(self.began_at, |it| it.from.min(self.began_at))
    }

    /// Whether the agent lost the contact in an outage.
    pub(super) fn ends_in_outage(&self) -> bool {
        let last = self
            .spans
            .iter()
            .rev()
            .take_while(|it| matches!(it.activity, Activity::WrapUp | Activity::Lost))
            .last();
        self.sliced && self.agent_id.is_some() && last.is_some_and(|it| it.activity == Activity::Lost)
    }

    fn whole_ms(&self) -> Millis {
        self.spans.iter().map(|it| it.to.since(it.from)).sum()
    }

    /// Whether this is no work but a queue visit that ended with its media node. Only earlier releases wrote such entries.
    pub(super) fn is_lost_wait(&self) -> bool {
        self.contact_id.is_some() && self.agent_id.is_none() && self.piece.is_none() && self.spans.is_empty()
    }

    pub(super) fn usage(&self) -> Usage {
        Usage {
            name: self.item_id.to_string(),
            kind: match (&self.cost, self.piece, &self.contact_id, &self.agent_id) {
                (_, Some(piece), ..) => UsageKind::Piece(piece),
                (Some(cost), ..) => UsageKind::Passed {
                    price: cost.price_name.clone(),
                    value: cost.value().unwrap_or(Exact::ZERO),
                    currency: cost.charged_in(),
                },
                (None, None, Some(_), Some(_)) if self.channel != Channel::Voice => UsageKind::Written,
                (None, None, Some(_), agent_id) => {
                    UsageKind::Contact { served: agent_id.is_some() && !self.only_rang() }
                }
                (None, None, None, _) if self.queue_id.is_some() => UsageKind::StandBy,
                (None, None, None, _) => UsageKind::Session,
            },
            at: self.began_at,
            queue_id: self.queue_id.clone(),
            wrap_up_code: self.wrap_up_code.clone(),
            language: self.language.clone(),
            spans: self.spans.clone(),
            sliced: self.sliced,
        }
    }
}

/// A part of a line: what one piece of work is charged on it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MeasuredItem<'a> {
    pub line_id: String,
    pub work: &'a MeasuredWork,
    /// The charged time; zero when pieces are charged.
    pub billed_ms: Millis,
    pub amount: Exact,
    /// How a time price billed the work. The items of one price and piece of work share it.
    pub breakdown: Option<Arc<Breakdown>>,
}

impl MeasuredItem<'_> {
    /// The time that its price counts; for a price per piece, the time of the whole work.
    pub fn measured_ms(&self) -> Millis {
        self.breakdown.as_deref().map_or_else(|| self.work.whole_ms(), Breakdown::counted_ms)
    }
}

/// What a version of a contract charges for a month.
#[derive(Debug)]
pub(super) struct Charged<'a> {
    pub contract: &'a Contract,
    pub tariff: &'a Tariff,
    pub bill: Bill,
    /// The part of the month in which it was in force.
    pub period: (Timestamp, Timestamp),
    /// The SLA results that determine credits and bonuses; empty when the next version has the same credits and carries them.
    pub service: Service,
}

impl Charged<'_> {
    /// The terms about which nothing was published yet, although a credit or bonus depends on them.
    pub fn awaited(&self) -> impl Iterator<Item = &String> {
        self.service.awaited.iter()
    }

    /// Its lines, as on an invoice. A credit or bonus about which nothing was published yet has a line that says so.
    pub fn lines(&self, terms: &Terms, books: &[&Ledger]) -> impl Iterator<Item = InvoiceLine> {
        let measured = self.measured_by_line(books);
        let awaited = self.service.awaited.iter().map(|term| {
            let line_id = format!("{}/{}/{term}", self.contract.contract_id, self.contract.version);
            let description = format!("credit or bonus for {term}: no figures are published yet");
            let details = Some(Box::new(LineDetails::named(term)));
            InvoiceLine { details, ..InvoiceLine::new(line_id, InvoiceLineKind::Credit, description, 0) }
        });
        // The bill was computed with these surcharges, so they are valid.
        let surcharges = Surcharges::new(self.tariff, terms.time_zone(), terms.calendars()).ok();
        let lines = self.bill.lines.iter().map(move |line| {
            let timed = matches!(line.kind, LineKind::Time(_));
            let measured_ms = match line.kind {
                LineKind::Time(band) | LineKind::Pieces(band) => {
                    measured.get(&(line.name.as_str(), band, line.factor)).copied()
                }
                _ => None,
            };
            let count = |number: i64| u64::try_from(number).unwrap_or_default();
            let (line_id, description) = (self.line_id(line), self.description(line));
            InvoiceLine {
                item_count: line.item_count,
                measured_ms: measured_ms.unwrap_or_default(),
                billed_ms: Millis(if timed { line.quantity } else { 0 }),
                price_micros: line.price_micros,
                price_per_ms: Millis(if timed { line.per } else { 0 }),
                piece_count: if timed { 0 } else { count(line.quantity) },
                price_per_count: if timed { 0 } else { count(line.per) },
                factor_basis_points: u32::try_from(line.factor).unwrap_or_default(),
                details: Some(Box::new(self.details(line, surcharges.as_ref()))),
                ..InvoiceLine::new(line_id, kind_of(line.kind), description, line.amount_micros)
            }
        });
        lines.chain(awaited)
    }

    /// The sum of [`MeasuredItem::measured_ms`] by price, band and factor.
    fn measured_by_line(&self, books: &[&Ledger]) -> BTreeMap<(&str, usize, i64), Millis> {
        let mut sums: BTreeMap<_, Millis> = BTreeMap::new();
        for price in &self.tariff.prices {
            for charge in self.bill.charges.get(&price.name).into_iter().flatten() {
                let measured_ms = match price.measure.timed() {
                    true => Millis(charge.counted()),
                    false => work_of(charge, books).map_or(Millis::ZERO, MeasuredWork::whole_ms),
                };
                for portion in &charge.portions {
                    let sum = sums.entry((price.name.as_str(), portion.band, portion.factor)).or_default();
                    *sum = *sum + measured_ms;
                }
            }
        }
        sums
    }

    /// A zero line for each measured term. It supplies the latest figure to a correction that reverses a credit or bonus.
    pub fn measured_term_lines(&self) -> Vec<InvoiceLine> {
        let mut lines = Vec::new();
        for result in &self.service.kept {
            let term = result.term.as_str();
            let line_id = format!("{}/{}/{term}", self.contract.contract_id, self.contract.version);
            let description = format!("credit or bonus for {term}{}", self.reached(term));
            let details = Some(Box::new(LineDetails::named(term)));
            lines.push(InvoiceLine {
                details,
                ..InvoiceLine::new(line_id, InvoiceLineKind::Credit, description, 0)
            });
        }
        lines
    }

    fn line_id(&self, line: &BillLine) -> String {
        let part = match line.kind {
            LineKind::Time(band) | LineKind::Pieces(band) => part_of(band, line.factor),
            LineKind::Flat(band) => format!("/{}/flat", band + 1),
            _ => String::new(),
        };
        format!("{}/{}/{}{part}", self.contract.contract_id, self.contract.version, line.name)
    }

    fn description(&self, line: &BillLine) -> String {
        let price = Money { currency: self.contract.currency, micros: line.price_micros };
        let band = |band: usize| if band == 0 { String::new() } else { format!(", band {}", band + 1) };
        let factor = match line.factor {
            WHOLE => String::new(),
            factor => format!(", with a surcharge of {}", percent(factor - WHOLE)),
        };
        match line.kind {
            LineKind::Time(at) => {
                let per = line.per as f64 / 1000.0;
                format!("{} at {price} per {per} s{}{factor}", line.name, band(at))
            }
            LineKind::Pieces(at) if line.per == 1 => {
                format!("{} at {price} each{}{factor}", line.name, band(at))
            }
            LineKind::Pieces(at) => format!("{} at {price} per {}{}{factor}", line.name, line.per, band(at)),
            LineKind::Passed => format!("{}, {} of {price}", line.name, percent(line.factor)),
            LineKind::Flat(at) => format!("{}, once for reaching band {}", line.name, at + 1),
            LineKind::Fee => format!("{}, {} × {price}", line.name, line.quantity),
            LineKind::Minimum => format!("up to the minimum of {price}"),
            LineKind::Credit => format!("credit for {}{}", line.name, self.reached(&line.name)),
            LineKind::Bonus => format!("bonus for {}{}", line.name, self.reached(&line.name)),
        }
    }

    /// `: 77.4%, agreed 80%`.
    fn reached(&self, term: &str) -> String {
        let kept = self.service.kept.iter().find(|it| it.term == term);
        kept.map_or_else(String::new, |it| {
            format!(": {}, agreed {}", percent(it.reached_basis_points()), percent(it.target_basis_points))
        })
    }

    /// What each piece of work is charged, line by line.
    pub fn items<'a>(&self, books: &[&'a Ledger]) -> Vec<MeasuredItem<'a>> {
        let mut items = Vec::new();
        for price in &self.tariff.prices {
            for charge in self.bill.charges.get(&price.name).into_iter().flatten() {
                let Some(work) = work_of(charge, books) else { continue };
                let first = items.len();
                items.extend(charge.portions.iter().map(|it| self.item(price, work, it)));
                if price.measure.timed() {
                    let line_ids = items[first..].iter().map(|it| it.line_id.clone());
                    let breakdown = Arc::new(Breakdown::new(price, work, self.period, charge, line_ids));
                    items[first..].iter_mut().for_each(|it| it.breakdown = Some(breakdown.clone()));
                }
            }
        }
        items
    }

    fn item<'a>(&self, price: &Price, work: &'a MeasuredWork, portion: &Portion) -> MeasuredItem<'a> {
        let cost = work.cost.as_ref().filter(|_| price.measure == Measure::Passed);
        let (part, amount) = match cost {
            // All costs with one name share a line, whatever their dates.
            Some(cost) => {
                let charged = |it: Exact| it.part(i64::from(price.passed_basis_points), WHOLE);
                (String::new(), cost.value().and_then(charged))
            }
            None => (part_of(portion.band, portion.factor), portion.amount(price)),
        };
        MeasuredItem {
            line_id: format!("{}/{}/{}{part}", self.contract.contract_id, self.contract.version, price.name),
            work,
            billed_ms: Millis(if price.measure.timed() { portion.quantity } else { 0 }),
            amount: amount.unwrap_or(Exact::ZERO),
            breakdown: None,
        }
    }
}

fn work_of<'a>(charge: &Charge, books: &[&'a Ledger]) -> Option<&'a MeasuredWork> {
    let item_id: ItemId = charge.usage.parse().ok()?;
    books.iter().find_map(|it| it.measured(&item_id))
}

fn kind_of(kind: LineKind) -> InvoiceLineKind {
    match kind {
        LineKind::Time(_) => InvoiceLineKind::Time,
        LineKind::Pieces(_) => InvoiceLineKind::Pieces,
        LineKind::Passed => InvoiceLineKind::Passed,
        LineKind::Flat(_) => InvoiceLineKind::Flat,
        LineKind::Fee => InvoiceLineKind::Fee,
        LineKind::Minimum => InvoiceLineKind::Minimum,
        LineKind::Credit => InvoiceLineKind::Credit,
        LineKind::Bonus => InvoiceLineKind::Bonus,
    }
}

/// The suffix that distinguishes the lines of one price.
fn part_of(band: usize, factor: i64) -> String {
    let band = if band == 0 { String::new() } else { format!("/{}", band + 1) };
    let factor = if factor == WHOLE { String::new() } else { format!("/{}", percent(factor)) };
    format!("{band}{factor}")
}

trunkline_model::canonical! {
    checksum 976277
    records {
        MeasuredWork {
            item_id, company_id, contact_id, agent_id, session_id, queue_id, wrap_up_code, spans, began_at, ended_at, causes;
            channel, sliced: _, cost, piece, language
        } + {
            "language": Some(language).filter(|it| !it.is_empty()),
            "channel": (*channel != Channel::Voice).then_some(channel),
            "cost": cost.as_ref(),
            "message": if let Some(Piece::Message(it)) = piece { Some(it) } else { None },
            "exemption": if let Some(Piece::Exemption(it)) = piece { Some(it) } else { None },
            "attempt": if let Some(Piece::Attempt(it)) = piece { Some(it) } else { None },
            "delivery": if let Some(Piece::Delivery(it)) = piece { Some(it) } else { None }
        }
        CountedMessage { author, first_reply }
        CountedAttempt { first_attempt, first_reached, first_result; linked_call } + {
            "linked_call": linked_call.then_some(true)
        }
    }
}

trunkline_model::canonical! {
    checksum 569539
    records {
        DeliveryUpdate { revision, sent, answered }
    }
}
