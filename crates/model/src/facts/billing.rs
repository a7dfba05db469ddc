//! The facts of the billing log, which billing writes.

use super::{
    Activity, CompletionResult, FilePart, IssuedDocument, LogFact, MessageAuthor, PassedCost, RatedItem,
};
use crate::vocabulary::{
    AgentId, Channel, CompanyId, ContactId, ContractId, Currency, DisputeId, EventId, InvoiceId, ItemId,
    LogName, Millis, Money, QueueId, SessionId, Timestamp,
};

facts! {
    /// A fact about what a client company owes.
    #[derive(Debug, Clone, PartialEq, Eq)]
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
            /// The outage within the work; no part of `measured_ms`.
            outage_ms: Millis,
            /// Whether its time is a sum of work slices. Earlier releases measured by other rules, and their items keep that measure.
            sliced: bool,
            /// Price of one `price_per_ms`.
            price: Money,
            price_per_ms: Millis,
            /// When the work ended; determines the invoice period.
            occurred_at: Timestamp,
            /// The facts that bound the work.
            causes: Vec<EventId>,
        },
        /// A fact could not be priced, and why; it is not lost, and not billed.
        UsageUnrated { item_id: ItemId, company_id: CompanyId, reason: String, causes: Vec<EventId> },
        /// The operator resolved a suspended piece of work. Any charge follows as further facts in the same record.
        WorkReleased {
            item_id: ItemId,
            company_id: CompanyId,
            /// Whether it is charged; else it is free.
            charged: bool,
            /// The duration, as measured or else as entered by the operator.
            measured_ms: Millis,
            /// Determines the invoice month.
            occurred_at: Timestamp,
            /// Why, in the operator's words.
            reason: String,
            /// The facts that mark the start and end of the work, if any.
            causes: Vec<EventId>,
        },
        /// A piece of work was measured for a company whose contract has a tariff. What it costs depends on the whole month.
        WorkMeasured {
            item_id: ItemId,
            company_id: CompanyId,
            contact_id: Option<ContactId>,
            /// `None` for a caller's time without an agent: announcements, voicemail, external numbers.
            agent_id: Option<AgentId>,
            session_id: Option<SessionId>,
            queue_id: Option<QueueId>,
            /// The disposition; empty when the agent chose none.
            wrap_up_code: String,
            /// The time by activity, in order.
            spans: Vec<WorkSpan>,
            began_at: Timestamp,
            ended_at: Timestamp,
            /// The facts that bound the work.
            causes: Vec<EventId>,
            /// The contact's channel; a call unless it is a digital contact.
            channel: Channel,
            /// As in [`BillingFact::UsageRated`].
            sliced: bool,
            /// The language of an interpreter's time; empty for other work.
            language: String,
        },
        /// A message was counted for a company whose tariff has a price for it.
        MessageCounted {
            item_id: ItemId,
            company_id: CompanyId,
            contact_id: ContactId,
            queue_id: QueueId,
            channel: Channel,
            author: MessageAuthor,
            first_reply: bool,
            occurred_at: Timestamp,
            causes: Vec<EventId>,
        },
        /// An attempt of a campaign was counted for a company whose tariff has a price for it.
        AttemptCounted {
            item_id: ItemId,
            company_id: CompanyId,
            /// `None` for a notice by SMS or e-mail.
            contact_id: Option<ContactId>,
            queue_id: QueueId,
            wrap_up_code: String,
            first_attempt: bool,
            first_reached: bool,
            first_result: bool,
            /// Whether it is a lead's conversation in a call that no campaign made, and so no attempt.
            linked_call: bool,
            occurred_at: Timestamp,
            causes: Vec<EventId>,
        },
        /// A contact was spam or needed no answer, so its other entries are free under every price.
        ContactExempted {
            item_id: ItemId,
            company_id: CompanyId,
            contact_id: ContactId,
            result: CompletionResult,
            /// The contact's arrival. The entry lasts as long as the contact, so every month of the contact finds it.
            began_at: Timestamp,
            ended_at: Timestamp,
            causes: Vec<EventId>,
        },
        /// A reply or a notice that was counted has not arrived, or has after all. Its entry with the highest revision holds.
        DeliveryUpdated {
            /// The item of the reply or attempt, followed by `-d` and the revision.
            item_id: ItemId,
            company_id: CompanyId,
            /// `None` for a notice.
            contact_id: Option<ContactId>,
            revision: u64,
            /// Unless it counts as sent, the message is free.
            sent: bool,
            /// Whether it or a later reply of an agent counts as sent. Otherwise its conversation is free too.
            answered: bool,
            /// The time of the counted item, so that its month finds the entry.
            began_at: Timestamp,
            ended_at: Timestamp,
            causes: Vec<EventId>,
        },
        /// A pass-through cost was recorded for the company. The item id is derived from the cost's reference, so recording it
        /// again gives the same item.
        CostRecorded {
            item_id: ItemId,
            company_id: CompanyId,
            cost: Box<PassedCost>,
            /// Determines the invoice period.
            occurred_at: Timestamp,
        },
        /// An invoice was issued. Each seller's invoice numbers have no gaps.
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
        CreditNoteIssued {
            invoice_id: InvoiceId,
            corrects: InvoiceId,
            company_id: CompanyId,
            number: u64,
            /// Before VAT; negative.
            total: Money,
            /// The fact that caused it; `None` when the operator issued it on its own initiative.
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
            /// A snapshot of the first disputed items.
            evidence: Vec<RatedItem>,
            /// The total number of disputed items.
            evidence_count: u64,
        },
        /// The operator answered a dispute; an answer that grants nothing is a refusal.
        DisputeAnswered {
            dispute_id: DisputeId,
            company_id: CompanyId,
            answer: String,
            /// Before VAT.
            credited: Money,
            credit_note_id: Option<InvoiceId>,
        },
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
            /// The sequence number of this mark for the invoice, from 1.
            number: u64,
            /// `YYYY-MM-DD`; empty for unpaid.
            paid_on: String,
            reference: String,
        },
        /// A part of a file of an invoice or credit note. It counts only if the document is issued, before or after it.
        DocumentFileStored {
            invoice_id: InvoiceId,
            company_id: CompanyId,
            /// The sequence number of this part among those of all files of the document, from 1.
            number: u64,
            part: FilePart,
        },
    }

    each company_id: CompanyId;
    some contact_id: ContactId;
    some item_id: ItemId;
    some dispute_id: DisputeId;
}

impl BillingFact {
    /// Whether the fact belongs to the work ledger. Issued documents and disputes have their own folds.
    pub fn of_ledger(&self) -> bool {
        match self {
            Self::UsageRated { .. }
            | Self::UsageUnrated { .. }
            | Self::WorkMeasured { .. }
            | Self::MessageCounted { .. }
            | Self::AttemptCounted { .. }
            | Self::ContactExempted { .. }
            | Self::DeliveryUpdated { .. }
            | Self::CostRecorded { .. }
            | Self::WorkReleased { .. } => true,
            Self::InvoiceIssued { .. }
            | Self::CreditNoteIssued { .. }
            | Self::InvoicePaymentMarked { .. }
            | Self::DocumentFileStored { .. }
            | Self::ChargeDisputed { .. }
            | Self::DisputeOpened { .. }
            | Self::DisputeAnswered { .. }
            | Self::DisputeWithdrawn { .. } => false,
        }
    }
}

/// A part of a piece of work with a single activity.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct WorkSpan {
    pub activity: Activity,
    /// The start, inclusive.
    pub from: Timestamp,
    /// The end, exclusive.
    pub to: Timestamp,
    /// How many contacts shared the agent's time.
    pub at_once: u32,
    /// This contact's index among them, from 0. From `at_once` on it has no share, as a chat has none during a call.
    pub place: u32,
}

impl WorkSpan {
    pub fn new(activity: Activity, from: Timestamp, to: Timestamp) -> Self {
        Self { activity, from, to, at_once: 1, place: 0 }
    }
}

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

    /// Documents are in their seller's stream, where a fact's sequence is the document number. Each cost has its own stream, as
    /// do the payment marks and the files of a document.
    fn stream(&self) -> String {
        if let Self::CostRecorded { item_id, .. } = self {
            return item_id.to_string();
        }
        if let Self::InvoicePaymentMarked { invoice_id, .. } = self {
            return invoice_id.to_string();
        }
        if let Self::DocumentFileStored { invoice_id, .. } = self {
            return format!("{invoice_id}/files");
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
