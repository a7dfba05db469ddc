//! The values of the rows: lists, attempts, and what a company knows about a number.

use trunkline_model::facts::campaigns::{AttemptOutcome, DialMode, ListRow, PermitEvidence, RowFate};
use trunkline_model::saved_records;
use trunkline_model::vocabulary::{
    AgentId, AttemptId, CampaignId, CompanyId, ContactId, Epoch, LeadId, ListId, Millis, NodeId, OfferId,
    Timestamp,
};

use crate::Place;
use crate::do_not_call::EntryHistories;

/// One upload, or the leads that a client adds by API.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ListRecord {
    pub list_id: ListId,
    pub campaign_id: CampaignId,
    pub company_id: CompanyId,
    pub title: String,
    pub columns: Vec<String>,
    pub opened_at: Timestamp,
    pub imported_at: Option<Timestamp>,
    pub withdrawn_at: Option<Timestamp>,
    pub last_line_number: u64,
    pub taken_count: u64,
    pub merged_count: u64,
    pub refused_count: u64,
    pub remarks: Vec<RemarkTally>,
}

impl ListRecord {
    /// Whether its leads may be called.
    pub fn is_callable(&self) -> bool {
        self.imported_at.is_some() && self.withdrawn_at.is_none()
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RowRecord {
    pub line_number: u64,
    pub fate: RowFate,
    pub lead_id: LeadId,
    /// Those of a refused row begin with the reason.
    pub remarks: Vec<String>,
    pub sealed_cells: String,
}

impl From<&ListRow> for RowRecord {
    fn from(row: &ListRow) -> Self {
        Self {
            line_number: row.line_number,
            fate: row.fate,
            lead_id: row.lead_id.clone(),
            remarks: row.remarks().cloned().collect(),
            sealed_cells: row.sealed_cells.clone(),
        }
    }
}

/// The rows of a list with one fate and one remark.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RemarkTally {
    pub fate: RowFate,
    pub remark: String,
    pub row_count: u64,
    pub first_line_number: u64,
}

impl RemarkTally {
    pub(crate) fn count(tallies: &mut Vec<Self>, row: &ListRow) {
        let (fate, first_line_number) = (row.fate, row.line_number);
        for remark in row.remarks() {
            match tallies.iter_mut().find(|it| it.fate == fate && it.remark == *remark) {
                Some(tally) => tally.row_count += 1,
                None => tallies.push(Self { fate, remark: remark.clone(), row_count: 1, first_line_number }),
            }
        }
    }
}

/// A refused row that has a readable address. Its cells are sealed under `lead_id`, although there is no such lead.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RefusedRow {
    pub lead_id: LeadId,
    pub campaign_id: CampaignId,
    pub list_id: ListId,
    pub line_number: u64,
    pub added_at: Timestamp,
}

/// A row that joined a lead.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct MergedRow {
    pub list_id: ListId,
    pub line_number: u64,
    pub replaces_values: bool,
}

/// A permit, and its result once it is settled.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AttemptRecord {
    pub attempt_id: AttemptId,
    pub lead_id: LeadId,
    pub campaign_id: CampaignId,
    pub company_id: CompanyId,
    pub number_digest: String,
    pub mode: DialMode,
    pub node_id: Option<NodeId>,
    pub node_epoch: Epoch,
    pub agent_id: Option<AgentId>,
    pub permitted_at: Timestamp,
    pub expires_at: Timestamp,
    pub evidence: PermitEvidence,
    pub machine: bool,
    pub settlement: Option<Settlement>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Settlement {
    pub settled_at: Timestamp,
    pub outcome: AttemptOutcome,
    pub counted: bool,
    pub agent_id: Option<AgentId>,
    pub wrap_up_code: String,
    pub sip_status: u16,
    pub ring_ms: Millis,
    pub talk_ms: Millis,
}

/// What the contacts and agents logs say about an attempt that is not settled.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct CallProgress {
    pub begun: bool,
    pub answered_at: Option<Timestamp>,
    pub ring_ms: Millis,
    /// With whether it counts.
    pub failure: Option<(AttemptOutcome, bool)>,
    pub sip_status: u16,
    pub retry_after_ms: Millis,
    pub abandoned: bool,
    pub opted_out: bool,
    pub queued: bool,
    /// Whether the call was sent to a queue or an external number, and no external number has answered.
    pub awaits_person: bool,
    /// The agents that talked, with their reservations.
    pub connected: Vec<(AgentId, OfferId)>,
    pub released: Vec<OfferId>,
    pub wrapping_up: Vec<OfferId>,
    pub wrap_up_code: String,
    pub ended_at: Option<Timestamp>,
    pub node_lost: bool,
    /// Whether the lead has ended the call.
    pub hung_up: bool,
    /// An agentless call's flow waits for the greeting, so an answer alone delivers nothing.
    pub flow_begun: bool,
    /// Whether the lead has heard anything; `None` until a prompt has ended. One without its file or value ends at once.
    pub audible: Option<bool>,
    /// When the agent left the call to the message for answering machines.
    pub message_requested_at: Option<Timestamp>,
}

impl CallProgress {
    /// Whether it rings, is about to, or is answered and has no agent yet.
    pub fn needs_agent(&self) -> bool {
        self.ended_at.is_none() && self.failure.is_none() && !self.abandoned && self.connected.is_empty()
    }

    /// The time from the answer to the call's end, without a message that played after its agent had left.
    pub fn talk_ms(&self) -> Option<Millis> {
        Some(self.message_requested_at.or(self.ended_at)?.since(self.answered_at?).max(Millis::ZERO))
    }

    /// Whether the call and every agent's wrap-up are over.
    pub fn is_over(&self) -> bool {
        let released = self.connected.iter().all(|(_, offer_id)| self.released.contains(offer_id));
        self.ended_at.is_some() && released && self.wrapping_up.is_empty()
    }
}

/// A call or notice in the history of a person or a number.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct PastCall {
    pub contact_id: ContactId,
    /// `None` for a call outside of campaigns.
    pub lead: Option<(CampaignId, LeadId)>,
    pub called_at: Timestamp,
    pub ended_at: Timestamp,
    pub outcome: AttemptOutcome,
    pub wrap_up_code: String,
    pub notice: bool,
    /// When the wait after its outcome ends. It is set only in the history of the number that was called.
    pub retry_at: Option<Timestamp>,
}

impl PastCall {
    /// A call that no campaign made.
    pub fn other(contact_id: ContactId, called_at: Timestamp, outcome: AttemptOutcome) -> Self {
        let (lead, wrap_up_code, notice, retry_at) = Default::default();
        Self { contact_id, lead, called_at, ended_at: called_at, outcome, wrap_up_code, notice, retry_at }
    }
}

/// A company's suppressions and consents of one number, oldest first.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct NumberRecord {
    pub suppressions: EntryHistories,
    pub consents: Vec<Consent>,
}

/// A consent that was given or withdrawn.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Consent {
    pub recorded_at: Timestamp,
    pub given_at: Timestamp,
    pub granted: bool,
    pub proof: String,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct CampaignSwitch {
    pub switched_at: Timestamp,
    pub running: bool,
    pub alarm: String,
}

/// The settled calls of a campaign's abandon budget.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct BudgetRecord {
    pub period: String,
    pub connected_count: u64,
    pub abandoned_count: u64,
}

/// The waiting leads of one list at one place, whose calling hours are checked together.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct LeadGroup {
    pub name: String,
    pub list_id: ListId,
    pub place: Place,
}

saved_records! {
    ListRecord {
        list_id, campaign_id, company_id, title, columns, opened_at, imported_at, withdrawn_at, last_line_number,
        taken_count, merged_count, refused_count, remarks
    }
    RowRecord { line_number, fate, lead_id, remarks, sealed_cells }
    RemarkTally { fate, remark, row_count, first_line_number }
    RefusedRow { lead_id, campaign_id, list_id, line_number, added_at }
    MergedRow { list_id, line_number, replaces_values }
    AttemptRecord {
        attempt_id, lead_id, campaign_id, company_id, number_digest, mode, node_id, node_epoch, agent_id,
        permitted_at, expires_at, evidence, machine, settlement
    }
    Settlement { settled_at, outcome, counted, agent_id, wrap_up_code, sip_status, ring_ms, talk_ms }
    CallProgress {
        begun, answered_at, ring_ms, failure, sip_status, abandoned, opted_out, queued, connected, released,
        wrapping_up, wrap_up_code, ended_at, node_lost, retry_after_ms, awaits_person, hung_up, flow_begun,
        audible, message_requested_at
    }
    PastCall { contact_id, lead, called_at, ended_at, outcome, wrap_up_code, notice, retry_at }
    NumberRecord { suppressions, consents }
    Consent { recorded_at, given_at, granted, proof }
    CampaignSwitch { switched_at, running, alarm }
    BudgetRecord { period, connected_count, abandoned_count }
    LeadGroup { name, list_id, place }
}
