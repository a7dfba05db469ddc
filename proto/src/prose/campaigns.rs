//! The sentences of the campaigns log.

use trunkline_model::facts::campaigns::{CampaignFact as Fact, SuppressionScope};

use super::short;

pub(super) fn campaign(fact: &Fact) -> String {
    match fact {
        Fact::CampaignSwitched { running: true, .. } => "started".to_owned(),
        Fact::CampaignSwitched { alarm, .. } if alarm.is_empty() => "paused".to_owned(),
        Fact::CampaignSwitched { alarm, .. } => format!("paused by the alarm {alarm}"),
        Fact::LeadsAdded { list_id, rows, .. } => format!("{} rows added to {}", rows.len(), short(list_id)),
        Fact::ListImported { list_id, taken_count, merged_count, refused_count, .. } => format!(
            "{} imported: {taken_count} taken, {merged_count} merged, {refused_count} refused",
            short(list_id)
        ),
        Fact::ListWithdrawn { list_id, .. } => format!("{} withdrawn", short(list_id)),
        Fact::LeadClosed { lead_id, reason, .. } => format!("{} closed: {}", short(lead_id), reason.as_str()),
        Fact::LeadReopened { lead_id, .. } => format!("{} reopened", short(lead_id)),
        Fact::LeadErased { lead_id, .. } => format!("{} erased", short(lead_id)),
        Fact::CallbackAgreed { lead_id, agent_id, due_at, .. } => {
            format!("{} agreed to call {} back at {due_at}", short(agent_id), short(lead_id))
        }
        Fact::ConsentRecorded { granted, given_at, .. } => {
            format!("consent {} at {given_at}", if *granted { "given" } else { "withdrawn" })
        }
        Fact::NumberSuppressed { source, scope, .. } => {
            format!("a number suppressed{}: {}", of_scope(scope), source.as_str())
        }
        Fact::SuppressionLifted { scope, .. } => format!("a suppression lifted{}", of_scope(scope)),
        Fact::DoNotCallFileChanged { scope, file, .. } => {
            format!(
                "do-not-call file {}{} {}, {} added",
                file.file_id,
                of_scope(scope),
                file.state.as_str(),
                file.added_count
            )
        }
        Fact::MoveAdvanced { step, .. } => super::move_step(step),
        Fact::OperatorListRestored { .. } => "the operator's do-not-call list restored".to_owned(),
        Fact::RegistryNumbersAdded { registry, number_digests, .. } => {
            format!("{} numbers added to the registry {registry}", number_digests.len())
        }
        Fact::RegistryLoaded { registry, dated_at, .. } => {
            format!("the registry {registry} of {dated_at} loaded")
        }
        Fact::AttemptPermitted { lead_id, mode, evidence, .. } => {
            format!("attempt {} at {} permitted, {}", evidence.attempt_number, short(lead_id), mode.as_str())
        }
        Fact::MachineMarked { attempt_id, agent_id, .. } => {
            format!("{} marked as a machine by {}", short(attempt_id), short(agent_id))
        }
        Fact::AttemptSettled { lead_id, outcome, wrap_up_code, .. } => match wrap_up_code.as_str() {
            "" => format!("attempt at {} settled: {}", short(lead_id), outcome.as_str()),
            code => format!("attempt at {} settled: {}, {code}", short(lead_id), outcome.as_str()),
        },
        Fact::NoticeFailed { lead_id, .. } => format!("the notice to {} has failed", short(lead_id)),
        Fact::PermitRenewed { lead_id, .. } => format!("the permit for {} renewed", short(lead_id)),
        Fact::PermitRevoked { lead_id, rule, .. } => {
            format!("the permit for {} revoked: {rule}", short(lead_id))
        }
        Fact::CallChecked { contact_id, stage, customer_requested, rule, .. } => {
            let decision = match rule.as_str() {
                "" if *customer_requested => "allowed at the customer's request".to_owned(),
                "" => "allowed".to_owned(),
                rule => format!("refused by {rule}"),
            };
            format!("{} checked ({}): {decision}", short(contact_id), stage.as_str())
        }
        Fact::ListConfigured { list_id, priority, paused, selection, .. } => format!(
            "list {} configured: priority {priority}{}{}",
            short(list_id),
            if *paused { ", paused" } else { "" },
            if selection.conditions.is_empty() { "" } else { ", filtered" },
        ),
        Fact::LeadsRecycled { list_id, lead_ids, attempt_count, .. } => {
            format!("{} leads of {} recycled for {attempt_count} attempts", lead_ids.len(), short(list_id))
        }
        Fact::CallLinked { contact_id, lead_id, .. } => {
            format!("{} linked to {}", short(contact_id), short(lead_id))
        }
        Fact::LinkedCallSettled { lead_id, result, wrap_up_code, .. } => {
            let result = match wrap_up_code.as_str() {
                _ if !result => "no result",
                "" => "connected",
                code => code,
            };
            format!("linked call of {} settled: {result}", short(lead_id))
        }
        Fact::WrongPersonMarked { lead_id, agent_id, .. } => {
            format!("a number of {} marked as another person's by {}", short(lead_id), short(agent_id))
        }
        Fact::LeadNumberAdded { lead_id, agent_id, .. } => {
            format!("a number added to {} by {}", short(lead_id), short(agent_id))
        }
        Fact::OtherCallCounted { contact_id, .. } => {
            format!("{} counts towards the limits of its number", short(contact_id))
        }
    }
}

fn of_scope(scope: &SuppressionScope) -> String {
    if *scope == SuppressionScope::Company { String::new() } else { format!(" ({})", scope.as_str()) }
}
