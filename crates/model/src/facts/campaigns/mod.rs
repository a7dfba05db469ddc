//! The facts of the campaigns log, which the dialler writes. Numbers and the cells of lists are sealed, or are keyed digests.

/// Gives an enum without data its words, a list of its values, and its saved form.
macro_rules! words {
    ($($name:ident { $($arm:ident $word:literal),* })*) => {$(
        impl $name {
            pub const ALL: &'static [Self] = &[$(Self::$arm),*];

            /// The word used in documents, exports and metrics.
            pub const fn as_str(self) -> &'static str {
                match self {
                    $(Self::$arm => $word,)*
                }
            }

            pub fn parse(word: &str) -> Option<Self> {
                Self::ALL.iter().copied().find(|it| it.as_str() == word)
            }
        }

        $crate::saved_choices! { $name { $($arm),* } }
    )*};
}

mod attempt;
mod definition;
mod do_not_call;
mod lead;
mod selection;

pub use attempt::*;
pub use definition::*;
pub use do_not_call::*;
pub use lead::*;
pub use selection::*;

use super::{LogFact, MoveStep};
use crate::vocabulary::{
    AgentId, AttemptId, CampaignId, Cell, CompanyId, ContactId, Epoch, LeadId, ListId, LogName, Millis,
    NodeId, QueueId, Timestamp,
};

/// The stream of the facts without a company. They are in cell 0.
pub const OPERATOR_STREAM: &str = "operator";

facts! {
    /// A fact about a campaign, its leads, or a do-not-call list.
    #[derive(Debug, Clone, PartialEq, Eq)]
    #[allow(clippy::large_enum_variant, reason = "most facts are permits")]
    pub enum CampaignFact {
        CampaignSwitched { campaign_id: CampaignId, company_id: CompanyId, running: bool, alarm: String },
        LeadsAdded { list_id: ListId, campaign_id: CampaignId, company_id: CompanyId, rows: Vec<ListRow> },
        /// A list is complete, and its leads may be called.
        ListImported {
            list_id: ListId,
            campaign_id: CampaignId,
            company_id: CompanyId,
            title: String,
            columns: Vec<String>,
            taken_count: u64,
            merged_count: u64,
            refused_count: u64,
        },
        /// The client took a list back.
        ListWithdrawn { list_id: ListId, campaign_id: CampaignId, company_id: CompanyId },
        /// A lead is not called any more.
        LeadClosed { lead_id: LeadId, campaign_id: CampaignId, company_id: CompanyId, reason: CloseReason },
        /// A closed lead waits again.
        LeadReopened { lead_id: LeadId, campaign_id: CampaignId, company_id: CompanyId },
        /// A lead's numbers and cells were erased.
        LeadErased { lead_id: LeadId, campaign_id: CampaignId, company_id: CompanyId },
        /// An agent agreed on a time for the next call.
        CallbackAgreed {
            lead_id: LeadId,
            campaign_id: CampaignId,
            company_id: CompanyId,
            agent_id: AgentId,
            due_at: Timestamp,
            /// Whether that agent is to make it.
            personal: bool,
        },
        /// A person gave or withdrew consent.
        ConsentRecorded {
            company_id: CompanyId,
            number_digest: String,
            granted: bool,
            given_at: Timestamp,
            proof: String,
        },
        /// A number was put on a do-not-call list. With a company, the scope `Operator` is its copy of the operator's entry.
        NumberSuppressed {
            company_id: Option<CompanyId>,
            scope: SuppressionScope,
            number_digest: String,
            sealed_number: String,
            source: SuppressionSource,
            /// The file whose undoing lifts the entry; may be empty.
            file_id: String,
        },
        /// A number was taken off that list.
        SuppressionLifted { company_id: Option<CompanyId>, scope: SuppressionScope, number_digest: String },
        DoNotCallFileChanged { company_id: Option<CompanyId>, scope: SuppressionScope, file: DoNotCallFile },
        /// The operator's do-not-call list has the entries again that a recovery lost.
        OperatorListRestored { recovered_at: Timestamp },
        /// A part of a copy of a do-not-call registry.
        RegistryNumbersAdded {
            company_id: CompanyId,
            registry: String,
            dated_at: Timestamp,
            number_digests: Vec<String>,
        },
        /// A copy of a registry is complete, and replaces the older ones.
        RegistryLoaded { company_id: CompanyId, registry: String, dated_at: Timestamp },
        /// One call or notice is allowed. It locks the person and the numbers until it is settled.
        AttemptPermitted {
            attempt_id: AttemptId,
            lead_id: LeadId,
            campaign_id: CampaignId,
            company_id: CompanyId,
            contact_id: ContactId,
            person_digest: String,
            number_digest: String,
            mode: DialMode,
            node_id: Option<NodeId>,
            node_epoch: Epoch,
            agent_id: Option<AgentId>,
            expires_at: Timestamp,
            evidence: PermitEvidence,
        },
        /// The agent said that a machine answered.
        MachineMarked { attempt_id: AttemptId, campaign_id: CampaignId, company_id: CompanyId, agent_id: AgentId },
        /// An attempt is over, with its wrap-up.
        AttemptSettled {
            attempt_id: AttemptId,
            lead_id: LeadId,
            campaign_id: CampaignId,
            company_id: CompanyId,
            queue_id: QueueId,
            contact_id: ContactId,
            outcome: AttemptOutcome,
            counted: bool,
            agent_id: Option<AgentId>,
            wrap_up_code: String,
            sip_status: u16,
            ring_ms: Millis,
            talk_ms: Millis,
            first_attempt: bool,
            first_reached: bool,
            first_result: bool,
            retry_at: Option<Timestamp>,
        },
        /// A notice that was settled as sent has failed. Its attempt is undelivered from now on, and no longer counts.
        NoticeFailed {
            attempt_id: AttemptId,
            lead_id: LeadId,
            campaign_id: CampaignId,
            company_id: CompanyId,
            queue_id: QueueId,
            settled_at: Timestamp,
        },
        /// A call outside of campaigns, such as a callback, counts towards the limits of a number.
        OtherCallCounted {
            company_id: CompanyId,
            contact_id: ContactId,
            number_digest: String,
            called_at: Timestamp,
            connected: bool,
        },
        /// The rules still allow an attempt that leaves after its permit has expired. It belongs to this time from now on.
        PermitRenewed {
            attempt_id: AttemptId,
            lead_id: LeadId,
            campaign_id: CampaignId,
            company_id: CompanyId,
            number_digest: String,
            evidence: PermitEvidence,
        },
        /// The rules no longer allow an attempt that has not left.
        PermitRevoked { attempt_id: AttemptId, lead_id: LeadId, campaign_id: CampaignId, company_id: CompanyId, rule: String },
        /// The gate has decided on an agent's own call or a scheduled callback. `rule` is empty if it is allowed.
        CallChecked {
            company_id: CompanyId,
            contact_id: ContactId,
            number_digest: String,
            agent_id: Option<AgentId>,
            stage: CallStage,
            customer_requested: bool,
            rule: String,
        },
        ListConfigured {
            list_id: ListId,
            campaign_id: CampaignId,
            company_id: CompanyId,
            priority: u32,
            paused: bool,
            selection: LeadSelection,
        },
        /// Closed leads wait again, each for `attempt_count` further attempts.
        LeadsRecycled {
            list_id: ListId,
            campaign_id: CampaignId,
            company_id: CompanyId,
            lead_ids: Vec<LeadId>,
            attempt_count: u32,
        },
        /// A call that no campaign made is a lead's. It replaces an earlier link of the contact.
        CallLinked {
            contact_id: ContactId,
            lead_id: LeadId,
            campaign_id: CampaignId,
            company_id: CompanyId,
            own_queue: bool,
            /// Whether an agent has said that a machine answered.
            machine: bool,
        },
        /// A linked call is over, with its wrap-up.
        LinkedCallSettled {
            contact_id: ContactId,
            lead_id: LeadId,
            campaign_id: CampaignId,
            company_id: CompanyId,
            queue_id: QueueId,
            inbound: bool,
            /// Whether the person talked to an agent about the campaign.
            conversation: bool,
            /// Whether that conversation is the lead's latest result.
            result: bool,
            wrap_up_code: String,
            first_reached: bool,
            first_result: bool,
            retry_at: Option<Timestamp>,
        },
        /// An agent said that a number of a lead is another person's.
        WrongPersonMarked {
            contact_id: ContactId,
            lead_id: LeadId,
            campaign_id: CampaignId,
            company_id: CompanyId,
            agent_id: AgentId,
            number_digest: String,
        },
        /// An agent gave a lead another number. The row has neither a line nor cells.
        LeadNumberAdded { lead_id: LeadId, campaign_id: CampaignId, company_id: CompanyId, agent_id: AgentId, row: ListRow },
        MoveAdvanced { company_id: CompanyId, cell: Cell, step: MoveStep },
    }

    some company_id: CompanyId;
    some campaign_id: CampaignId;
    some contact_id: ContactId;
}

impl LogFact for CampaignFact {
    const LOG: LogName = LogName::Campaigns;

    fn name(&self) -> &'static str {
        self.arm()
    }

    fn stream(&self) -> String {
        if let Self::MoveAdvanced { company_id, cell, .. } = self {
            return format!("{company_id}/{cell}");
        }
        let owner = self.company_id().map_or(OPERATOR_STREAM, CompanyId::as_str);
        self.campaign_id().map_or(owner, CampaignId::as_str).to_owned()
    }

    fn contact(&self) -> Option<&ContactId> {
        self.contact_id()
    }
}
