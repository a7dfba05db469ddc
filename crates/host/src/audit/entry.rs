//! Derives the company, subject and detail of an audit entry from the request and response of an audited RPC.

use prost::Message;
use prost_reflect::{DynamicMessage, ReflectMessage, Value};
use trunkline_model::facts::AuditEntry;
use trunkline_model::vocabulary::{Currency, Millis, Money};
use trunkline_proto::agent_state::v1::{ForcePresenceRequest, PresenceWanted};
use trunkline_proto::billing::v1::{Dispute, Invoice, RecordCostsResponse, ReleaseWorkResponse};
use trunkline_proto::directory::v1::{
    ApplyChangeSetResponse, ApplyDirectoryResponse, Change, ChangeAgentSkillsResponse, ChangeKind,
    WithdrawRevisionResponse,
};
use trunkline_proto::reporting::v1::Erasure;

/// The subject is the first of these fields that the request has.
const SUBJECT_FIELDS: [&str; 12] = [
    "list_id",
    "campaign_id",
    "contact_id",
    "export_id",
    "invoice_id",
    "login",
    "name",
    "dispute_id",
    "item_id",
    "agent_id",
    "proposal_id",
    "trial_id",
];
/// The most changed definitions that are listed by name; the rest are only counted.
const CHANGES_NAMED_MAX: usize = 10;

/// The entry for a successful call, without action and actor. `response` is absent for a file. `None` when the response
/// says that nothing was done.
pub fn describe_call(request: &DynamicMessage, response: Option<&DynamicMessage>) -> Option<AuditEntry> {
    let mut entry = AuditEntry {
        company_id: text(request, "company_id").unwrap_or_default(),
        subject: SUBJECT_FIELDS.into_iter().find_map(|it| text(request, it)).unwrap_or_default(),
        ..AuditEntry::default()
    };
    let Some(response) = response else { return Some(entry) };
    let problems = response.get_field_by_name("problems");
    let refused = problems.is_some_and(|it| it.as_list().is_some_and(|it| !it.is_empty()));
    let dry_run = request.get_field_by_name("dry_run").is_some_and(|it| *it == Value::Bool(true));
    let revision = number(response, "revision");
    if refused || dry_run || revision == Some(number(request, "base_revision").unwrap_or_default()) {
        return None;
    }
    if let Some(revision) = revision {
        entry.subject = format!("revision {revision}");
    }
    if let Some(invoice) = nested::<Invoice>(response, "invoice") {
        (entry.detail, entry.subject) = (describe_invoice(&invoice), invoice.invoice_id);
    } else if let Some(credit_note) = nested::<Invoice>(response, "credit_note") {
        entry.detail = format!("credit note {}", describe_invoice(&credit_note));
    } else if let Some(dispute) = nested::<Dispute>(response, "dispute") {
        (entry.detail, entry.subject) = (describe_dispute(&dispute), dispute.dispute_id);
    } else if let Some(erasure) = nested::<Erasure>(response, "erasure") {
        let whose = if erasure.everyone { "every customer" } else { "one person" };
        entry.detail =
            format!("{whose}; contacts: {}, threads: {}", erasure.contact_count, erasure.thread_count);
        entry.subject = erasure.erasure_id;
    } else {
        entry.detail = describe_other(request, response).unwrap_or_default();
    }
    if let Some(reason) = ["reason", "claim", "answer"].into_iter().find_map(|it| text(request, it)) {
        entry.detail = format!("{}; reason: {reason}", entry.detail);
    }
    Some(entry)
}

/// What a revision changed, as `removed api_key old, changed queue que_a and 12 more`.
pub fn describe_changes(changes: &[Change]) -> String {
    let describe = |change: &Change| {
        let verb = match change.kind() {
            ChangeKind::Added => "added",
            ChangeKind::Changed | ChangeKind::Unspecified => "changed",
            ChangeKind::Retired => "removed",
        };
        match change.subject_kind.as_str() {
            // Its key is a caller's number, which does not belong in a log that is never erased.
            "blocklist_entry" => format!("{verb} blocklist_entry"),
            kind => format!("{verb} {kind} {}", change.subject_key),
        }
    };
    let named = changes.iter().take(CHANGES_NAMED_MAX).map(describe).collect::<Vec<_>>().join(", ");
    match changes.len().saturating_sub(CHANGES_NAMED_MAX) {
        0 => named,
        more => format!("{named} and {more} more"),
    }
}

fn describe_invoice(it: &Invoice) -> String {
    let (net, total) = (amount(it.net_micros, &it.currency), amount(it.total_micros, &it.currency));
    let paid = if it.paid_on.is_empty() { String::new() } else { format!(", paid on {}", it.paid_on) };
    format!("{} for {}: {net} net, {total} with VAT{paid}", it.number, it.month)
}

fn describe_dispute(it: &Dispute) -> String {
    let of = if it.month.is_empty() {
        format!("invoice {}", it.invoice_id)
    } else {
        format!("month {}", it.month)
    };
    let claimed = format!("{of}: {} net claimed", amount(it.claimed_micros, ""));
    match (it.answer.is_empty(), it.credited_micros) {
        (true, _) => claimed,
        (false, 0) => format!("{claimed}, refused"),
        (false, micros) if !it.month.is_empty() => format!("{claimed}, {} granted", amount(micros, "")),
        (false, micros) => format!("{claimed}, {} credited by {}", amount(micros, ""), it.credit_note_id),
    }
}

fn describe_other(request: &DynamicMessage, response: &DynamicMessage) -> Option<String> {
    Some(match response.descriptor().name() {
        "ApplyDirectoryResponse" => {
            describe_changes(&response.transcode_to::<ApplyDirectoryResponse>().ok()?.changes)
        }
        "ApplyChangeSetResponse" => {
            describe_changes(&response.transcode_to::<ApplyChangeSetResponse>().ok()?.changes)
        }
        "ChangeAgentSkillsResponse" => {
            describe_changes(&response.transcode_to::<ChangeAgentSkillsResponse>().ok()?.changes)
        }
        "WithdrawRevisionResponse" => {
            describe_changes(&response.transcode_to::<WithdrawRevisionResponse>().ok()?.changes)
        }
        "SwitchCampaignResponse" => {
            let running = request.get_field_by_name("running").is_some_and(|it| *it == Value::Bool(true));
            (if running { "started" } else { "paused" }).to_owned()
        }
        "RecordCostsResponse" => {
            let it: RecordCostsResponse = response.transcode_to().ok()?;
            format!("{} new, {} known", it.recorded_count, it.known_count)
        }
        "ReleaseWorkResponse" => match response.transcode_to::<ReleaseWorkResponse>().ok()? {
            it if it.charged => format!("{} charged", Millis(it.measured_ms)),
            _ => "free".to_owned(),
        },
        "ForcePresenceResponse" => {
            let it: ForcePresenceRequest = request.transcode_to().ok()?;
            match it.presence() {
                PresenceWanted::Ready => "ready".to_owned(),
                PresenceWanted::SignedOut => "signed out".to_owned(),
                PresenceWanted::NotReady => format!("not ready ({})", it.not_ready_reason),
                PresenceWanted::Unspecified => return None,
            }
        }
        _ => return None,
    })
}

/// As `119.00 EUR`. A dispute has no currency of its own: it is that of its invoice.
fn amount(micros: i64, currency: &str) -> String {
    if let Ok(currency) = Currency::parse(currency) {
        return Money { currency, micros }.to_string();
    }
    let fraction = format!("{:06}", micros % 1_000_000);
    format!("{}.{:0<2}", micros / 1_000_000, fraction.trim_end_matches('0'))
}

fn text(message: &DynamicMessage, field: &str) -> Option<String> {
    message.get_field_by_name(field)?.as_str().filter(|text| !text.is_empty()).map(str::to_owned)
}

fn number(message: &DynamicMessage, field: &str) -> Option<u64> {
    message.get_field_by_name(field)?.as_u64()
}

fn nested<T: Message + Default>(message: &DynamicMessage, field: &str) -> Option<T> {
    message.get_field_by_name(field)?.as_message()?.transcode_to().ok()
}
