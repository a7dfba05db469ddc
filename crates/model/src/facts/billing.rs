//! The facts of the billing log, which billing writes.

use super::{Activity, IssuedDocument, LogFact, PassedCost, RatedItem};
use crate::vocabulary::{
    AgentId, Channel, CompanyId, ContactId, ContractId, Currency, DisputeId, EventId, InvoiceId, ItemId,
    LogName, Millis, Money, QueueId, SessionId, Timestamp,
};

facts! {
    /// A fact about what a client company owes.
    #[derive(Debug, Clone, PartialEq, Eq)]
    #[allow(missing_docs, reason = "field meanings stand once, in proto/trunkline/billing/v1")]
    pub enum BillingFact {
        /// A piece of work was priced under one contract version. The item's id is a function of what it prices, so a
        /// second rating of the same work is the same item.
        UsageRated {
            item_id: ItemId,
            company_id: CompanyId,
            contract_id: ContractId,
            contract_version: u32,
            unit: UsageUnit,
            contact_id: Option<ContactId>,
            agent_id: Option<AgentId>,
            session_id: Option<SessionId>,
            /// As measured, between the two facts in `causes`.
            measured_ms: Millis,
            /// As charged: measured, raised to the first increment, then rounded up to a whole number of increments.
            billed_ms: Millis,
            /// Price of one `price_per_ms`.
            price: Money,
            price_per_ms: Millis,
            /// Which invoice period it falls in: when the work ended.
            occurred_at: Timestamp,
            /// The facts that bound the work.
            causes: Vec<EventId>,
        },
        /// A fact could not be priced, and why; it is not lost, and not billed.
        UsageUnrated { item_id: ItemId, company_id: CompanyId, reason: String, causes: Vec<EventId> },
        /// The operator decided about a suspended piece of work. What it costs, if anything, say the facts behind it in the same record.
        WorkReleased {
            item_id: ItemId,
            company_id: CompanyId,
            /// Whether it is charged; else it is free.
            charged: bool,
            /// How long it took, as measured, or else as the operator says.
            measured_ms: Millis,
            /// Which month it falls in.
            occurred_at: Timestamp,
            /// Why, in the operator's words.
            reason: String,
            /// The facts that bound the work, as far as there are some.
            causes: Vec<EventId>,
        },
        /// A piece of work was measured for a company whose contract has a tariff. What it costs depends on the whole month.
        WorkMeasured {
            item_id: ItemId,
            company_id: CompanyId,
            contact_id: Option<ContactId>,
            /// `None` of a caller's time without an agent: announcements, voicemail, numbers outside.
            agent_id: Option<AgentId>,
            session_id: Option<SessionId>,
            queue_id: Option<QueueId>,
            /// What the contact came to; empty when the agent did not say.
            wrap_up_code: String,
            /// What the time was spent with, in order.
            spans: Vec<WorkSpan>,
            /// When it began.
            began_at: Timestamp,
            /// When it ended.
            ended_at: Timestamp,
            /// The facts that bound the work.
            causes: Vec<EventId>,
            /// How the contact came; a call unless it was written.
            channel: Channel,
        },
        /// A cost was recorded that the company's contract passes on. The item's id follows from its reference, so a cost that is
        /// recorded again is the same item.
        CostRecorded {
            item_id: ItemId,
            company_id: CompanyId,
            cost: Box<PassedCost>,
            /// Which invoice period it falls in.
            occurred_at: Timestamp,
        },
        /// An invoice was issued; its number follows the one before it of its seller without a gap.
        InvoiceIssued {
            invoice_id: InvoiceId,
            company_id: CompanyId,
            number: u64,
            period_from: Timestamp,
            period_to: Timestamp,
            currency: Currency,
            /// Before VAT.
            total: Money,
            item_count: u64,
            /// There is one in everything that was ever written.
            document: Option<Box<IssuedDocument>>,
        },
        /// An issued invoice was corrected.
        CreditNoteIssued {
            invoice_id: InvoiceId,
            corrects: InvoiceId,
            company_id: CompanyId,
            number: u64,
            /// Before VAT; negative.
            total: Money,
            /// The fact that caused it, if it was not the operator's wish alone.
            cause: Option<EventId>,
            /// There is one in everything that was ever written.
            document: Option<Box<IssuedDocument>>,
        },
        /// A company objected to a line of an issued invoice, or to one contact on it.
        DisputeOpened {
            dispute_id: DisputeId,
            company_id: CompanyId,
            invoice_id: InvoiceId,
            line_id: String,
            contact_id: Option<ContactId>,
            /// Why, in the company's words.
            claim: String,
            /// Before VAT.
            claimed: Money,
            /// The first of the items that it is about, as they were.
            evidence: Vec<RatedItem>,
            /// How many items it is about.
            evidence_count: u64,
        },
        /// The operator answered a dispute: with nothing, it was refused.
        DisputeAnswered {
            dispute_id: DisputeId,
            company_id: CompanyId,
            answer: String,
            /// Before VAT.
            credited: Money,
            credit_note_id: Option<InvoiceId>,
        },
        /// A company took a dispute back.
        DisputeWithdrawn { dispute_id: DisputeId, company_id: CompanyId },
        /// A company objected to a line of a month that has no invoice yet, or to one contact on it.
        ChargeDisputed {
            dispute_id: DisputeId,
            company_id: CompanyId,
            /// `YYYY-MM`.
            month: String,
            line_id: String,
            contact_id: Option<ContactId>,
            claim: String,
            /// Before VAT.
            claimed: Money,
            evidence: Vec<RatedItem>,
            evidence_count: u64,
        },
        /// The operator marked an invoice as paid, or as unpaid again.
        InvoicePaymentMarked {
            invoice_id: InvoiceId,
            company_id: CompanyId,
            /// The place of this mark among those of the invoice, from 1.
            number: u64,
            /// `YYYY-MM-DD`; empty for unpaid.
            paid_on: String,
            reference: String,
        },
    }

    /// The company whose account it concerns.
    each company_id: CompanyId;
    /// The contact it is part of the story of.
    some contact_id: ContactId;
    /// The item that it decides about.
    some item_id: ItemId;
    /// The dispute that it is a part of.
    some dispute_id: DisputeId;
}

impl BillingFact {
    /// Whether it is about work. Issued documents and disputes have folds of their own.
    pub fn of_ledger(&self) -> bool {
        match self {
            Self::UsageRated { .. }
            | Self::UsageUnrated { .. }
            | Self::WorkMeasured { .. }
            | Self::CostRecorded { .. }
            | Self::WorkReleased { .. } => true,
            Self::InvoiceIssued { .. }
            | Self::CreditNoteIssued { .. }
            | Self::InvoicePaymentMarked { .. }
            | Self::ChargeDisputed { .. }
            | Self::DisputeOpened { .. }
            | Self::DisputeAnswered { .. }
            | Self::DisputeWithdrawn { .. } => false,
        }
    }
}

/// A part of a piece of work that was spent with one thing.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct WorkSpan {
    /// With what.
    pub activity: Activity,
    /// Its first instant.
    pub from: Timestamp,
    /// The first instant behind it.
    pub to: Timestamp,
    /// How many contacts the agent had at the same time, this one included.
    pub at_once: u32,
    /// The place of this one among them, from 0: so the milliseconds that cannot be divided go to one of them.
    pub place: u32,
}

impl WorkSpan {
    /// A span of an agent who had nothing else.
    pub fn new(activity: Activity, from: Timestamp, to: Timestamp) -> Self {
        Self { activity, from, to, at_once: 1, place: 0 }
    }
}

/// What is charged for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum UsageUnit {
    /// Time caller and agent heard each other.
    TalkTime,
    /// Time an agent worked for the company: talk, hold and wrap-up of one contact.
    WorkTime,
    /// Time an agent of the company's team was signed in.
    SignedInTime,
}

impl UsageUnit {
    /// Every unit, in declaration order.
    pub const ALL: [UsageUnit; 3] = [Self::TalkTime, Self::WorkTime, Self::SignedInTime];

    /// The word used in configuration and reports.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::TalkTime => "talk_time",
            Self::WorkTime => "work_time",
            Self::SignedInTime => "signed_in_time",
        }
    }
}

impl LogFact for BillingFact {
    const LOG: LogName = LogName::Billing;

    fn name(&self) -> &'static str {
        self.arm()
    }

    /// Documents are in the stream of their seller, where the place of a fact is its number. A cost is a stream of its own,
    /// and so are the payment marks of an invoice.
    fn stream(&self) -> String {
        if let Self::CostRecorded { item_id, .. } = self {
            return item_id.to_string();
        }
        if let Self::InvoicePaymentMarked { invoice_id, .. } = self {
            return invoice_id.to_string();
        }
        let document = match self {
            Self::InvoiceIssued { document, .. } | Self::CreditNoteIssued { document, .. } => {
                document.as_ref()
            }
            _ => None,
        };
        match (document, self.dispute_id()) {
            (Some(document), _) => document.seller.seller_id.to_string(),
            (None, Some(dispute_id)) => dispute_id.to_string(),
            (None, None) => self.company_id().to_string(),
        }
    }

    fn contact(&self) -> Option<&ContactId> {
        self.contact_id()
    }
}
