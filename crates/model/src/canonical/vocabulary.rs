//! The canonical bytes of ids, times, money and the other types that are not written field by field.

use std::collections::BTreeMap;

use crate::kernel::NamedTuple;
use crate::vocabulary::*;

/// For types whose text is public syntax, in the API or in the operator's document, and so never changes.
macro_rules! as_written {
    ($($name:ident),*) => {
        crate::canonical! { custom { $($name = |it| format_args!("{}", it);)* } }
    };
}
as_written! {
    AgentId, CalendarId, CampaignId, CannedReplyId, CommandId, CompanyId, ContactId, ContractId, DeviceId, EventId, ExamId,
    FlowId, FormId, InboxId, ItemId, NodeId, OfferId, OperatorId, ProposalId, QueueId, RuleSetId, ScorecardId, ScriptId, SellerId,
    SessionId, SiteId, SkillId, StaffGroupId, TeamId, TrialId, TrunkId, ViewId, WebhookId, InterpreterLineId, WorkRuleId, LeaveTypeId,
    Currency, Key, SkillLevel, Condition, Clause
}

crate::canonical! {
    custom {
        Timestamp = |Timestamp(ms)| format_args!("@{ms}");
        Millis = |Millis(ms)| format_args!("{ms}ms");
        Cell = |Cell(number)| NamedTuple("Cell", &[number]);
        Epoch = |Epoch(number)| NamedTuple("Epoch", &[number]);
        Channels = |it| NamedTuple("Channels", &[&it.rules().map(|it| (it.channel, it)).collect::<BTreeMap<_, _>>()]);
        Money = |Money { currency, micros }| format_args!("{} {currency}", amount_v1(*micros, currency.as_str()));
        PhoneNumber = |it| format_args!("{}", masked_v1(it));
    }
}

/// The decimals are a copy of ISO 4217 as version 1 found it, so that an amendment of the standard changes no digest.
fn amount_v1(micros: i64, currency: &str) -> String {
    let decimals_min = match currency {
        "BIF" | "CLP" | "DJF" | "GNF" | "ISK" | "JPY" | "KMF" | "KRW" | "PYG" | "RWF" | "UGX" | "UYI"
        | "VND" | "VUV" | "XAF" | "XOF" | "XPF" => 0,
        "BHD" | "IQD" | "JOD" | "KWD" | "LYD" | "OMR" | "TND" => 3,
        "CLF" | "UYW" => 4,
        _ => 2,
    };
    let (sign, magnitude) = (if micros < 0 { "-" } else { "" }, micros.unsigned_abs());
    let fraction = format!("{:06}", magnitude % 1_000_000);
    let fraction = &fraction[..fraction.trim_end_matches('0').len().max(decimals_min)];
    format!("{sign}{}{}{fraction}", magnitude / 1_000_000, if fraction.is_empty() { "" } else { "." })
}

/// Version 1 has only the last two digits. A digest that must tell numbers apart adds them itself.
fn masked_v1(number: &PhoneNumber) -> String {
    if number.is_sealed() {
        return "(encrypted)".to_owned();
    }
    let digits = number.reveal();
    format!("{}…{}", if number.is_e164() { "+" } else { "" }, &digits[digits.len() - 2..])
}
