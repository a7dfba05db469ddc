//! Converts the facts of the billing log.

use trunkline_model::facts::{
    Activity, BillingFact, ChargedDay, ExchangeRate, FileFormat, FilePart, InvoiceLine, InvoiceLineKind,
    IssuedDocument, LineDetails, PassedCost, RatedItem, ServiceCredit, UsageUnit, VatSum, WorkFate, WorkPart,
    WorkSpan,
};
use trunkline_model::vocabulary::{Channel, CompanyId, ItemId, Timestamp};

use super::{DecodeError, Field};
use crate::billing::v1 as wire;

facts! {
    BillingFact as billing_fact, body Billing, schema version 14 by version_of;
    UsageRated {
        item_id, company_id, contract_id, contract_version, unit, contact_id, agent_id, session_id, measured_ms,
        billed_ms, outage_ms, sliced, price, price_per_ms, causes | occurred_at as occurred_at_ms
    }
    WorkMeasured {
        item_id, company_id, contact_id, agent_id, session_id, queue_id, wrap_up_code, spans, causes, channel, sliced, language
        | began_at as began_at_ms, ended_at as ended_at_ms
    }
    MessageCounted {
        item_id, company_id, contact_id, queue_id, channel, author, first_reply, causes | occurred_at as occurred_at_ms
    }
    AttemptCounted {
        item_id, company_id, contact_id, queue_id, wrap_up_code, first_attempt, first_reached, first_result, linked_call, causes
        | occurred_at as occurred_at_ms
    }
    ContactExempted { item_id, company_id, contact_id, result, causes | began_at as began_at_ms, ended_at as ended_at_ms }
    DeliveryUpdated {
        item_id, company_id, contact_id, revision, sent, answered, causes | began_at as began_at_ms, ended_at as ended_at_ms
    }
    UsageUnrated { item_id, company_id, reason, causes }
    WorkReleased { item_id, company_id, charged, measured_ms, reason, causes | occurred_at as occurred_at_ms }
    CostRecorded { item_id, company_id, cost | occurred_at as occurred_at_ms }
    InvoiceIssued {
        invoice_id, company_id, number, currency, total, item_count, document
        | period_from as period_from_ms, period_to as period_to_ms
    }
    CreditNoteIssued { invoice_id, corrects, company_id, number, total, cause, document }
    DisputeOpened {
        dispute_id, company_id, invoice_id, line_id, contact_id, claim, claimed, evidence, evidence_count
    }
    DisputeAnswered { dispute_id, company_id, answer, credited, credit_note_id }
    DisputeWithdrawn { dispute_id, company_id }
    ChargeDisputed {
        dispute_id, company_id, month, line_id, contact_id, claim, claimed, evidence, evidence_count
    }
    InvoicePaymentMarked { invoice_id, company_id, number, paid_on, reference }
    DocumentFileStored { invoice_id, company_id, number, part }
}

/// Version 2: work is measured for tariffs. A reader before it would leave it out of invoices.
/// Version 3: issued documents say everything that is on them, there are disputes, and some work has no agent.
/// Version 4: digital contacts have a price of their own, costs are passed on, and suspended work is released. A reader before it would leave
/// them out of invoices.
/// Version 5: a document has an XML profile or VAT category O. A reader before it would write the wrong XML, or none.
/// Version 6: invoices are marked as paid, and a month is disputed before its invoice. A reader before it does not know these facts.
/// Version 7: messages are counted. A reader before it would leave them out of invoices.
/// Version 8: attempts of campaigns are counted, and stand-by is measured. A reader before it would leave them out of invoices.
/// Version 8: overflow to a client's centre is an activity. A reader before it does not know it.
/// Version 9: a span may have no share of its agent. A reader before it would charge too much.
/// Version 9: the files of documents are stored. A reader before it does not know the fact.
/// Version 9: contacts are exempted. A reader before it would charge them.
/// Version 10: messages that did not arrive are free. A reader before it would charge them.
/// Version 11: leads are reached by linked calls. A reader before it would charge those as attempts.
/// Version 12: parties have Russian details, and acts are stored. A reader before it would drop the details from credit notes.
/// Version 13: callers talk to voice bots. A reader before it does not know that activity.
/// Version 14: interpreters join calls. A reader before it does not know that activity.
fn version_of(fact: &BillingFact) -> u32 {
    match fact {
        BillingFact::WorkMeasured { language, .. } if !language.is_empty() => 14,
        BillingFact::WorkMeasured { spans, .. } if spans.iter().any(|it| it.activity == Activity::Bot) => 13,
        BillingFact::DocumentFileStored { part, .. } if part.format == FileFormat::Act => 12,
        BillingFact::InvoiceIssued { document: Some(it), .. }
        | BillingFact::CreditNoteIssued { document: Some(it), .. }
            if it.extended() =>
        {
            12
        }
        BillingFact::AttemptCounted { linked_call: true, .. } => 11,
        BillingFact::DeliveryUpdated { .. } => 10,
        BillingFact::ContactExempted { .. } => 9,
        BillingFact::DocumentFileStored { .. } => 9,
        BillingFact::WorkMeasured { spans, .. } if spans.iter().any(|it| it.place >= it.at_once.max(1)) => 9,
        BillingFact::AttemptCounted { .. } => 8,
        BillingFact::WorkMeasured { spans, .. }
            if spans.iter().any(|it| it.activity == Activity::StandBy) =>
        {
            8
        }
        BillingFact::WorkMeasured { spans, .. }
            if spans.iter().any(|it| it.activity == Activity::Overflow) =>
        {
            8
        }
        BillingFact::MessageCounted { .. } => 7,
        BillingFact::ChargeDisputed { .. } | BillingFact::InvoicePaymentMarked { .. } => 6,
        BillingFact::InvoiceIssued { document: Some(it), .. }
        | BillingFact::CreditNoteIssued { document: Some(it), .. }
            if super::parties::has_profile_or_category_o(&it.invoicing) =>
        {
            5
        }
        BillingFact::UsageRated { .. }
        | BillingFact::UsageUnrated { .. }
        | BillingFact::InvoiceIssued { document: None, .. }
        | BillingFact::CreditNoteIssued { document: None, .. } => 1,
        BillingFact::CostRecorded { .. } => 4,
        BillingFact::WorkMeasured { channel, .. } if *channel != Channel::Voice => 4,
        BillingFact::WorkMeasured { agent_id: Some(_), .. } => 2,
        BillingFact::WorkMeasured { agent_id: None, .. }
        | BillingFact::InvoiceIssued { .. }
        | BillingFact::CreditNoteIssued { .. }
        | BillingFact::DisputeOpened { .. }
        | BillingFact::DisputeAnswered { .. }
        | BillingFact::DisputeWithdrawn { .. } => 3,
        BillingFact::WorkReleased { .. } => 4,
    }
}

message!(IssuedDocument {
    printed_number,
    seller,
    invoicing,
    company_name,
    month,
    time_zone,
    issued_on,
    due_on,
    lines,
    vat,
    tax_micros,
    days,
    items_hash,
    items_sequence,
    balance,
    pinned,
    corrected_number,
    corrected_issued_on,
    reason,
    request_key,
    cancelling
});

optional_boxed!(IssuedDocument);

message!(FilePart { format, offset, byte_count, content });
values!(FileFormat as wire::FileFormat [Pdf, Ubl, Csv, Act]);

impl Field for Vec<u8> {
    type Wire = bytes::Bytes;

    fn to_wire(&self) -> Self::Wire {
        bytes::Bytes::copy_from_slice(self)
    }

    fn from_wire(wire: Self::Wire, _: &'static str) -> Result<Self, DecodeError> {
        Ok(wire.to_vec())
    }
}

message!(PassedCost { price_name, reference, description, amount, exchange });
message!(ExchangeRate { currency, billionths, date });

impl Field for Box<PassedCost> {
    type Wire = Option<wire::PassedCost>;

    fn to_wire(&self) -> Self::Wire {
        self.as_ref().to_wire()
    }

    fn from_wire(wire: Self::Wire, field: &'static str) -> Result<Self, DecodeError> {
        Field::from_wire(wire, field).map(Box::new)
    }
}

optional!(ExchangeRate);

message!(InvoiceLine {
    line_id,
    kind,
    description,
    item_count,
    measured_ms,
    billed_ms,
    piece_count,
    price_micros,
    price_per_ms,
    price_per_count,
    factor_basis_points,
    amount_micros,
    corrected_month,
    vat_category,
    vat_rate_milli_percent,
    details;
    name, explanation, quantity, unit, unit_price, price_per
});
repeated!(InvoiceLine);
message!(LineDetails {
    subject,
    surcharges,
    added_basis_points,
    band_above_ms,
    band_up_to_ms,
    band_above_count,
    band_up_to_count,
    volume_priced,
    activities,
    day_count,
    period_day_count,
    base_micros,
    minimum_micros,
    service_credit,
    unshared
});
message!(ServiceCredit {
    measured_basis_points,
    target_basis_points,
    point_basis_points,
    whole_points,
    limit_basis_points,
    total_limit_basis_points,
    applied_billionths
});

optional_boxed!(LineDetails);

optional!(ServiceCredit);

values!(InvoiceLineKind as wire::InvoiceLineKind [Time, Pieces, Passed, Flat, Fee, Minimum, Credit, Bonus]);
message!(VatSum { category, rate_milli_percent, taxable_micros, tax_micros, reason });
repeated!(VatSum);
message!(ChargedDay { date, amount_micros });
repeated!(ChargedDay);
message!(RatedItem {
    item_id, line_id, contact_id, agent_id, measured_ms, billed_ms, exact_amount
    | occurred_at as occurred_at_ms, causes as cause_event_ids; breakdown
});
repeated!(RatedItem);

message!(WorkPart { fate, reason, work_count, measured_ms });
repeated!(WorkPart);
values!(WorkFate as wire::WorkFate [Charged, Free, Suspended]);

/// Converts the parts of a month's time for responses.
pub fn work_parts(parts: &Vec<WorkPart>) -> Vec<wire::WorkPart> {
    parts.to_wire()
}

pub fn invoice_lines(lines: &Vec<InvoiceLine>) -> Vec<wire::InvoiceLine> {
    lines.to_wire()
}

/// Converts a span that a price counts, for responses.
pub fn counted_span(activity: Activity, from: Timestamp, to: Timestamp) -> wire::CountedSpan {
    wire::CountedSpan { activity: activity.to_wire(), from_ms: from.0, to_ms: to.0 }
}

pub fn vat_sums(sums: &Vec<VatSum>) -> Vec<wire::VatSum> {
    sums.to_wire()
}

pub fn recorded_cost(
    item_id: &ItemId,
    company_id: &CompanyId,
    cost: &PassedCost,
    occurred_at: Timestamp,
) -> wire::CostRecorded {
    let (item_id, company_id) = (item_id.to_wire(), company_id.to_wire());
    wire::CostRecorded { item_id, company_id, cost: cost.to_wire(), occurred_at_ms: occurred_at.0 }
}

pub fn rated_items(items: &Vec<RatedItem>) -> Vec<wire::RatedItem> {
    items.to_wire()
}

message!(WorkSpan { activity, place | from as from_ms, to as to_ms, at_once as contact_count });
repeated!(WorkSpan);
values!(UsageUnit as wire::UsageUnit [TalkTime, WorkTime, SignedInTime]);
