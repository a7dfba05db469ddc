//! Converts the facts of the campaigns log.

use trunkline_model::facts::campaigns::{
    AttemptCause, AttemptOutcome, CallStage, Campaign, CampaignFact, CloseReason, Comparison, DialMode,
    DoNotCallFile, DoNotCallFileState, LeadCondition, LeadNumber, LeadSelection, ListRow, PermitEvidence,
    RowFate, RuleSet, SuppressionScope, SuppressionSource, UnreadableRow,
};

use crate::campaigns::v1 as wire;

facts! {
    CampaignFact as campaign_fact, body Campaigns, schema version 6 by version_of;
    CampaignSwitched { campaign_id, company_id, running, alarm }
    LeadsAdded { list_id, campaign_id, company_id, rows }
    ListImported { list_id, campaign_id, company_id, title, columns, taken_count, merged_count, refused_count }
    ListWithdrawn { list_id, campaign_id, company_id }
    LeadClosed { lead_id, campaign_id, company_id, reason }
    LeadReopened { lead_id, campaign_id, company_id }
    LeadErased { lead_id, campaign_id, company_id }
    CallbackAgreed { lead_id, campaign_id, company_id, agent_id, personal | due_at as due_at_ms }
    ConsentRecorded { company_id, number_digest, granted, proof | given_at as given_at_ms }
    NumberSuppressed { company_id, number_digest, sealed_number, source, scope, file_id }
    SuppressionLifted { company_id, number_digest, scope }
    DoNotCallFileChanged { company_id, scope, file }
    OperatorListRestored { | recovered_at as recovered_at_ms }
    RegistryNumbersAdded { company_id, registry, number_digests | dated_at as dated_at_ms }
    RegistryLoaded { company_id, registry | dated_at as dated_at_ms }
    AttemptPermitted {
        attempt_id, lead_id, campaign_id, company_id, contact_id, person_digest, number_digest, mode, node_id,
        node_epoch, agent_id, evidence
        | expires_at as expires_at_ms
    }
    MachineMarked { attempt_id, campaign_id, company_id, agent_id }
    AttemptSettled {
        attempt_id, lead_id, campaign_id, company_id, queue_id, contact_id, outcome, counted, agent_id,
        wrap_up_code, sip_status, ring_ms, talk_ms, first_attempt, first_reached, first_result
        ; retry_at as retry_at_ms
    }
    NoticeFailed { attempt_id, lead_id, campaign_id, company_id, queue_id | settled_at as settled_at_ms }
    OtherCallCounted { company_id, contact_id, number_digest, connected | called_at as called_at_ms }
    PermitRenewed { attempt_id, lead_id, campaign_id, company_id, number_digest, evidence }
    PermitRevoked { attempt_id, lead_id, campaign_id, company_id, rule }
    CallChecked { company_id, contact_id, number_digest, agent_id, stage, customer_requested, rule }
    ListConfigured { list_id, campaign_id, company_id, priority, paused, selection }
    LeadsRecycled { list_id, campaign_id, company_id, lead_ids, attempt_count }
    CallLinked { contact_id, lead_id, campaign_id, company_id, own_queue, machine }
    LinkedCallSettled {
        contact_id, lead_id, campaign_id, company_id, queue_id, inbound, conversation, result, wrap_up_code,
        first_reached, first_result
        ; retry_at as retry_at_ms
    }
    WrongPersonMarked { contact_id, lead_id, campaign_id, company_id, agent_id, number_digest }
    LeadNumberAdded { lead_id, campaign_id, company_id, agent_id, row }
    MoveAdvanced { company_id, cell, step }
}

/// Version 2: notices are undelivered. A reader before it knows neither the fact nor the values.
/// Version 3 has the decisions of the gate.
/// Version 4 has the settings of lists, recycling, linked calls, and agents' corrections and own callbacks.
/// Version 5 has do-not-call files, and the lists of campaigns and of the operator.
/// Version 6 has the moves of companies.
fn version_of(fact: &CampaignFact) -> u32 {
    match fact {
        CampaignFact::MoveAdvanced { .. } => 6,
        CampaignFact::DoNotCallFileChanged { .. } | CampaignFact::OperatorListRestored { .. } => 5,
        CampaignFact::NumberSuppressed { file_id, .. } if !file_id.is_empty() => 5,
        CampaignFact::NumberSuppressed { scope, .. } | CampaignFact::SuppressionLifted { scope, .. }
            if *scope != SuppressionScope::Company =>
        {
            5
        }
        CampaignFact::ListConfigured { .. }
        | CampaignFact::LeadsRecycled { .. }
        | CampaignFact::CallLinked { .. }
        | CampaignFact::LinkedCallSettled { .. }
        | CampaignFact::WrongPersonMarked { .. }
        | CampaignFact::LeadNumberAdded { .. }
        | CampaignFact::CallbackAgreed { personal: true, .. } => 4,
        CampaignFact::PermitRenewed { .. }
        | CampaignFact::PermitRevoked { .. }
        | CampaignFact::CallChecked { .. } => 3,
        CampaignFact::NoticeFailed { .. }
        | CampaignFact::AttemptSettled { outcome: AttemptOutcome::Undelivered, .. }
        | CampaignFact::LeadClosed { reason: CloseReason::Undelivered, .. } => 2,
        _ => 1,
    }
}

message!(ListRow {
    line_number, fate, lead_id, remark, sealed_cells, person_digest, numbers, regions, time_zones, email_digest,
    other_remarks, replaces_values, zone_sources
    | consent_at as consent_at_ms
});
repeated!(ListRow);
message!(LeadNumber { digest, sealed });
repeated!(LeadNumber);
message!(LeadSelection { conditions, order_column, descending });
message!(LeadCondition { column, comparison, values });
repeated!(LeadCondition);
message!(DoNotCallFile {
    file_id, title, state, row_count, read_count, added_count, stopped_count, unreadable_count, unreadable_rows
    | begun_at as begun_at_ms
});
message!(UnreadableRow { line_number, remark });
repeated!(UnreadableRow);
message!(PermitEvidence {
    cause, attempt_number, directory_revision, rule_sets, local_times, agent_required, period, limit_basis_points,
    connected_count, abandoned_count, uncovered_count, zone_sources
    | registry_dated_at as registry_dated_at_ms, consent_at as consent_at_ms
});

values!(DialMode as wire::DialMode [Agentless, Preview, Progressive, Predictive]);
values!(AttemptCause as wire::AttemptCause [Callback, Retry, NewLead]);
values!(AttemptOutcome as wire::AttemptOutcome [
    Connected, Answered, Sent, Machine, Abandoned, Busy, Unanswered, WrongNumber, Declined, Unwanted,
    Blocked, Failed, NotPlaced, Unknown, Undelivered
]);
values!(CallStage as wire::CallStage [Request, Due, Dial]);
values!(Comparison as wire::Comparison [Is, IsNot, StartsWith, AtLeast, AtMost]);
values!(RowFate as wire::RowFate [Taken, Merged, Refused]);
values!(CloseReason as wire::CloseReason [
    Result, Delivered, OutOfAttempts, WrongNumber, Suppressed, Registered, NoConsent, Withdrawn, Erased,
    Undelivered
]);
values!(SuppressionSource as wire::SuppressionSource [Client, Agent, OptOut, Network, Operator]);
values!(DoNotCallFileState as wire::DoNotCallFileState [Importing, Imported, Undoing, Undone]);

impl super::Field for SuppressionScope {
    type Wire = String;
    fn to_wire(&self) -> String {
        self.as_str().to_owned()
    }
    fn from_wire(wire: String, field: &'static str) -> Result<Self, super::DecodeError> {
        Self::parse(&wire).map_err(|source| super::DecodeError::BadId { field, source })
    }
}

pub fn do_not_call_file(it: &DoNotCallFile) -> Option<wire::DoNotCallFile> {
    super::Field::to_wire(it)
}

pub fn permit_evidence(evidence: &PermitEvidence) -> Option<wire::PermitEvidence> {
    super::Field::to_wire(evidence)
}

pub fn lead_selection(it: &LeadSelection) -> Option<wire::LeadSelection> {
    super::Field::to_wire(it)
}

/// `None` when a comparison is missing or unknown.
pub fn read_lead_selection(it: wire::LeadSelection) -> Option<LeadSelection> {
    super::Field::from_wire(Some(it), "selection").ok()
}

pub fn campaign(it: &Campaign) -> Option<crate::directory::v1::Campaign> {
    super::Field::to_wire(it)
}

pub fn rule_set(it: &RuleSet) -> Option<crate::directory::v1::RuleSet> {
    super::Field::to_wire(it)
}

pub fn outcome_number(it: AttemptOutcome) -> i32 {
    super::Field::to_wire(&it)
}

pub fn close_reason_number(it: CloseReason) -> i32 {
    super::Field::to_wire(&it)
}

pub fn suppression_source_number(it: SuppressionSource) -> i32 {
    super::Field::to_wire(&it)
}

pub fn call_stage_number(it: CallStage) -> i32 {
    super::Field::to_wire(&it)
}
