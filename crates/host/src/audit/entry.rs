//! Derives the company, subject and detail of an audit entry from the request and response of an audited RPC.
//!
//! Fields are read by name, which no release may change. With the generated types, every service would be rebuilt for a change of any API.

use prost_reflect::{DynamicMessage, ReflectMessage, Value};
use trunkline_model::card_number::mask_typed_cards;
use trunkline_model::facts::AuditEntry;
use trunkline_model::vocabulary::{Currency, Millis, Money};

/// The subject is the first of these fields that the request has.
const SUBJECT_FIELDS: [&str; 16] = [
    "list_id",
    "campaign_id",
    "contact_id",
    "thread_id",
    "export_id",
    "invoice_id",
    "login",
    "name",
    "dispute_id",
    "item_id",
    "agent_id",
    "proposal_id",
    "trial_id",
    "inbox_id",
    "article_id",
    "import_id",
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
    // An agent's request about a thread names no company.
    if entry.company_id.is_empty() && request.has_field_by_name("thread_id") {
        entry.company_id = text(response, "company_id").unwrap_or_default();
    }
    let problems = response.get_field_by_name("problems");
    let refused = problems.is_some_and(|it| it.as_list().is_some_and(|it| !it.is_empty()));
    let revision = number(response, "revision");
    if refused
        || flag(request, "dry_run")
        || revision == Some(number(request, "base_revision").unwrap_or_default())
    {
        return None;
    }
    if let Some(import_id) = text(response, "import_id") {
        entry.subject = import_id;
    }
    if let Some(revision) = revision {
        entry.subject = format!("revision {revision}");
    }
    if let Some(invoice) = nested(response, "invoice") {
        (entry.detail, entry.subject) = (describe_invoice(&invoice), shown(&invoice, "invoice_id"));
    } else if let Some(credit_note) = nested(response, "credit_note") {
        entry.detail = format!("credit note {}", describe_invoice(&credit_note));
    } else if let Some(dispute) = nested(response, "dispute") {
        (entry.detail, entry.subject) = (describe_dispute(&dispute), shown(&dispute, "dispute_id"));
    } else if let Some(it) = nested(response, "erasure") {
        let whose = if flag(&it, "everyone") { "every customer" } else { "one person" };
        let (contact_count, thread_count) = (shown(&it, "contact_count"), shown(&it, "thread_count"));
        entry.detail = format!(
            "{whose}; contacts: {contact_count}, threads: {thread_count}, leads: {}",
            shown(&it, "lead_count")
        );
        entry.subject = shown(&it, "erasure_id");
    } else if let Some(it) =
        nested(response, "result").filter(|it| it.descriptor().name() == "SettingsResult")
    {
        let waits = if flag(&it, "waiting") { "; waits for approval" } else { "" };
        entry.detail = format!("{}{waits}", text(&it, "summary")?);
        if let Some(revision @ 1..) = number(&it, "revision") {
            entry.subject = format!("revision {revision}");
        }
    } else {
        entry.detail = describe_other(request, response).unwrap_or_default();
    }
    if let Some(reason) = ["reason", "claim", "answer"].into_iter().find_map(|it| text(request, it)) {
        // A gateway has the request as its client sent it.
        entry.detail = format!("{}; reason: {}", entry.detail, mask_typed_cards(&reason));
    }
    Some(entry)
}

/// What a revision changed, as `removed api_key old, changed queue que_a and 12 more`. A change is the name of its `ChangeKind`, and
/// the kind and key of its subject.
pub fn describe_changes(changes: impl ExactSizeIterator<Item = [String; 3]>) -> String {
    let describe = |[kind, subject_kind, subject_key]: [String; 3]| {
        let verb = match kind.as_str() {
            "CHANGE_KIND_ADDED" => "added",
            "CHANGE_KIND_RETIRED" => "removed",
            _ => "changed",
        };
        match subject_kind.as_str() {
            // Its key is a caller's number, which does not belong in a log that is never erased.
            "blocklist_entry" => format!("{verb} blocklist_entry"),
            kind => format!("{verb} {kind} {subject_key}"),
        }
    };
    let more = changes.len().saturating_sub(CHANGES_NAMED_MAX);
    let named = changes.take(CHANGES_NAMED_MAX).map(describe).collect::<Vec<_>>().join(", ");
    if more == 0 { named } else { format!("{named} and {more} more") }
}

fn describe_invoice(it: &DynamicMessage) -> String {
    let [net, total] =
        ["net_micros", "total_micros"].map(|field| amount(signed(it, field), &shown(it, "currency")));
    let paid = text(it, "paid_on").map(|day| format!(", paid on {day}")).unwrap_or_default();
    format!("{} for {}: {net} net, {total} with VAT{paid}", shown(it, "number"), shown(it, "month"))
}

fn describe_dispute(it: &DynamicMessage) -> String {
    let month = text(it, "month").map(|month| format!("month {month}"));
    let of = month.clone().unwrap_or_else(|| format!("invoice {}", shown(it, "invoice_id")));
    let claimed = format!("{of}: {} net claimed", amount(signed(it, "claimed_micros"), ""));
    match (text(it, "answer"), signed(it, "credited_micros")) {
        (None, _) => claimed,
        (_, 0) => format!("{claimed}, refused"),
        (_, micros) if month.is_some() => format!("{claimed}, {} granted", amount(micros, "")),
        (_, micros) => {
            format!("{claimed}, {} credited by {}", amount(micros, ""), shown(it, "credit_note_id"))
        }
    }
}

fn describe_other(request: &DynamicMessage, response: &DynamicMessage) -> Option<String> {
    Some(match response.descriptor().name().strip_suffix("Response")? {
        "ApplyDirectory" | "ApplyChangeSet" | "ChangeAgentSkills" | "WithdrawRevision" => {
            let changes = response.get_field_by_name("changes")?;
            let changes: Vec<_> = changes.as_list()?.iter().filter_map(Value::as_message).collect();
            let fields = ["kind", "subject_kind", "subject_key"];
            describe_changes(changes.into_iter().map(|it| fields.map(|field| shown(it, field))))
        }
        "ChangeCampaignSettings" => shown(response, "summary"),
        "SwitchCampaign" => (if flag(request, "running") { "started" } else { "paused" }).to_owned(),
        "ConfigureList" => {
            let changes = [
                ("priority", format!("priority {}", shown(request, "priority"))),
                ("paused", (if flag(request, "paused") { "paused" } else { "resumed" }).to_owned()),
                ("selection", "filter and order".to_owned()),
            ];
            changes
                .into_iter()
                .filter(|it| request.has_field_by_name(it.0))
                .map(|it| it.1)
                .collect::<Vec<_>>()
                .join(", ")
        }
        "ImportDoNotCallFile" | "ImportOperatorListFile" => format!("file {}", shown(response, "file_id")),
        "UndoDoNotCallFile" | "UndoOperatorListFile" => format!("file {}", shown(request, "file_id")),
        "AddOperatorEntries" => format!("{} added", shown(response, "added_count")),
        "RecycleLeads" => format!("{} recycled", shown(&nested(response, "counts")?, "recycled_count")),
        "UndoRecycling" => format!("{} closed again", shown(response, "closed_count")),
        "LinkCustomer" => text(request, "unlink_customer_id").map_or("linked", |_| "unlinked").to_owned(),
        "BlockSender" => (if flag(request, "blocked") { "blocked" } else { "unblocked" }).to_owned(),
        "DecideArticle" => {
            format!(
                "version {} {}",
                shown(request, "version"),
                if flag(request, "approved") { "approved" } else { "rejected" }
            )
        }
        "OverrideArticle" => format!("version {}", shown(request, "version")),
        "ImportCustomers" => {
            format!(
                "{} added, {} replaced",
                shown(response, "added_count"),
                shown(response, "replaced_count")
            )
        }
        "RecordCosts" => {
            format!("{} new, {} known", shown(response, "recorded_count"), shown(response, "known_count"))
        }
        "ReleaseWork" if flag(response, "charged") => {
            format!("{} charged", Millis(signed(response, "measured_ms")))
        }
        "ReleaseWork" => "free".to_owned(),
        "ForcePresence" => match shown(request, "presence").as_str() {
            "PRESENCE_WANTED_READY" => "ready".to_owned(),
            "PRESENCE_WANTED_SIGNED_OUT" => "signed out".to_owned(),
            "PRESENCE_WANTED_NOT_READY" => {
                format!("not ready ({})", mask_typed_cards(&shown(request, "not_ready_reason")))
            }
            _ => return None,
        },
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

fn signed(message: &DynamicMessage, field: &str) -> i64 {
    message.get_field_by_name(field).and_then(|it| it.as_i64()).unwrap_or_default()
}

fn flag(message: &DynamicMessage, field: &str) -> bool {
    message.get_field_by_name(field).is_some_and(|it| *it == Value::Bool(true))
}

/// A text, a count, or the name of an enum's value.
fn shown(message: &DynamicMessage, field: &str) -> String {
    let field = message.descriptor().get_field_by_name(field).expect("a released field keeps its name");
    match &*message.get_field(&field) {
        Value::String(text) => text.clone(),
        Value::EnumNumber(number) => {
            let value = field.kind().as_enum().and_then(|it| it.get_value(*number));
            value.map(|it| it.name().to_owned()).unwrap_or_default()
        }
        other => other.as_u64().or(other.as_u32().map(u64::from)).unwrap_or_default().to_string(),
    }
}

fn nested(message: &DynamicMessage, field: &str) -> Option<DynamicMessage> {
    message.get_field_by_name(field)?.as_message().cloned()
}
