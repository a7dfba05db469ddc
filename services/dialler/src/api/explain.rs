//! A lead, its attempts and its verdict as clients see them.

use tonic::Status;
use trunkline_dialler_api::v1 as api;
use trunkline_dialler_rules::{
    Answer, AttemptRecord, CallCheck, CampaignAt, CampaignStatus, Index, LeadRecord, NoticeDelivery,
    RECOVERY_ALARM, RuleCheck, Suppression, verdict,
};
use trunkline_model::vocabulary::{Millis, Timestamp};
use trunkline_proto::convert::{campaigns as convert, delivery_status_number};

use super::campaigns::DUE_COUNT_MAX;
use crate::port::Port;

/// For the past, the attempts of this time show how busy the campaign was.
const RECENT_MS: Millis = Millis::from_secs(60);

pub(super) async fn lead_view(
    port: &Port,
    lead: &LeadRecord,
    at: Timestamp,
) -> Result<api::LeadView, Status> {
    let values = port.values(&port.read(|index| index.value_rows(lead))?).await?;
    let state = lead.state_at(at);
    Ok(api::LeadView {
        lead_id: lead.lead_id.to_string(),
        campaign_id: lead.campaign_id.to_string(),
        company_id: lead.company_id.to_string(),
        list_id: lead.list_id.to_string(),
        line_number: lead.line_number,
        name: values.name(),
        numbers: port.numbers(&lead.numbers).await?,
        wrong_numbers: port.numbers(&lead.numbers_of(&state.wrong_numbers)).await?,
        cells: values.0.into_iter().map(|(column, text)| api::LeadCell { column, text }).collect(),
        regions: lead.place.regions.clone(),
        time_zones: lead.place.zones.keys().cloned().collect(),
        attempt_count: state.attempt_count,
        callback_at_ms: state.callback.map_or(0, |it| it.0),
    })
}

/// A lead's attempts up to an instant, newest first.
pub(super) fn attempts(index: Index<'_>, lead: &LeadRecord, at: Timestamp) -> Vec<AttemptRecord> {
    let found =
        lead.state_at(at).attempts.into_iter().rev().filter_map(|(attempt_id, _)| index.attempt(&attempt_id));
    found
        .map(|it| AttemptRecord { settlement: it.settlement.filter(|it| it.settled_at <= at), ..it })
        .collect()
}

pub(super) fn attempt_view(it: AttemptRecord, notice: Option<NoticeDelivery>) -> api::AttemptView {
    api::AttemptView {
        attempt_id: it.attempt_id.to_string(),
        contact_id: it.attempt_id.contact_id().to_string(),
        permitted_at_ms: it.permitted_at.0,
        outcome: it.settlement.as_ref().map_or(0, |it| convert::outcome_number(it.outcome)),
        wrap_up_code: it.settlement.map(|it| it.wrap_up_code).unwrap_or_default(),
        evidence: convert::permit_evidence(&it.evidence),
        delivery_status: notice.as_ref().map_or(0, |it| delivery_status_number(it.status)),
        delivery_reason: notice.map(|it| it.reason).unwrap_or_default(),
    }
}

pub(super) async fn suppression_view(port: &Port, it: Suppression) -> Result<api::SuppressedNumber, Status> {
    let (source, suppressed_at_ms) = (convert::suppression_source_number(it.source), it.suppressed_at.0);
    let campaign_id = it.scope.campaign_id().map(ToString::to_string).unwrap_or_default();
    Ok(api::SuppressedNumber {
        number: port.open(&it.sealed_number).await?,
        campaign_id,
        source,
        suppressed_at_ms,
    })
}

pub(super) fn call_check_view(it: CallCheck) -> api::CallCheck {
    api::CallCheck {
        checked_at_ms: it.checked_at.0,
        contact_id: it.contact_id.map(|it| it.to_string()).unwrap_or_default(),
        stage: convert::call_stage_number(it.stage),
        customer_requested: it.customer_requested,
        rule: it.rule,
    }
}

fn finding(it: RuleCheck) -> api::RuleFinding {
    let (used_count, used_count_max) = it.counts.unwrap_or_default();
    api::RuleFinding {
        rule: it.rule.as_str().to_owned(),
        passed: it.answer == Answer::Yes,
        text: it.text,
        rule_set_id: it.rule_set_id.map(|it| it.to_string()).unwrap_or_default(),
        used_count,
        used_count_max,
        at_ms: if let Answer::NotBefore(at) = it.answer { at.0 } else { it.at.map_or(0, |it| it.0) },
    }
}

/// The verdict on a lead at an instant, or else now.
pub(super) async fn explain(
    port: &Port,
    lead: &LeadRecord,
    at: Timestamp,
    present: bool,
) -> Result<api::LeadExplanation, Status> {
    let (view, status) = (lead_view(port, lead, at).await?, present.then(|| port.status(&lead.campaign_id)));
    port.context().with_directory(|directory, _| {
        port.read(|index| {
            let subject = CampaignAt::of(directory, &lead.company_id, &lead.campaign_id, at);
            let with_notice = |it: AttemptRecord| {
                let notice = index.notice(&it.attempt_id);
                attempt_view(it, notice)
            };
            let attempts = attempts(index, lead, at).into_iter().map(with_notice).collect();
            let mut judged = judge(index, subject, lead, status);
            let paused =
                judged.answer == "not_now" && index.switch(&lead.campaign_id, at).alarm == RECOVERY_ALARM;
            if let Some(lost_at) = port.keys_lost_at().filter(|it| paused && *it <= at) {
                judged.summary =
                    format!("{}; the opt-outs until {lost_at} were lost with their keys", judged.summary);
            } else if let Some(recovery) = port.lossy_recovery().filter(|it| paused && it.at_ms <= at.0) {
                let lost_since = Timestamp(recovery.known_until_ms);
                judged.summary =
                    format!("{}; a recovery lost the records since {lost_since}", judged.summary);
            }
            api::LeadExplanation { lead: Some(view), attempts, ..judged }
        })
    })
}

fn judge(
    index: Index<'_>,
    subject: Option<CampaignAt<'_>>,
    lead: &LeadRecord,
    status: Option<CampaignStatus>,
) -> api::LeadExplanation {
    let said = |answer: &str, summary: String| api::LeadExplanation {
        answer: answer.to_owned(),
        summary,
        ..Default::default()
    };
    let Some(subject) = subject else {
        return said("not_now", "not now: the campaign is not defined".to_owned());
    };
    let verdict = verdict(index, subject, lead);
    let objections = verdict.objections();
    let explanation = match (verdict.answer, status) {
        (Answer::Yes, Some(status)) => {
            let ahead_count =
                index.due_leads(subject, DUE_COUNT_MAX).iter().take_while(|it| **it != lead.lead_id).count();
            let summary = format!(
                "allowed; leads that come first: {ahead_count}; dialling is limited by: {}",
                status.constraint.as_str()
            );
            api::LeadExplanation { ahead_count: ahead_count as u64, ..said("yes", summary) }
        }
        (Answer::Yes, None) => {
            let count = index
                .attempts(&lead.campaign_id, subject.at - RECENT_MS, subject.at, None, DUE_COUNT_MAX)
                .len();
            said("yes", format!("allowed; attempts of the campaign in the minute before: {count}"))
        }
        (Answer::NotBefore(at), _) => api::LeadExplanation {
            next_at_ms: at.0,
            ..said("not_before", format!("not before {at}: {objections}"))
        },
        (Answer::NotNow, _) => said("not_now", format!("not now: {objections}")),
        (Answer::Never(reason), _) => api::LeadExplanation {
            close_reason: convert::close_reason_number(reason),
            ..said("never", format!("never: {objections}"))
        },
    };
    api::LeadExplanation { findings: verdict.checks.into_iter().map(finding).collect(), ..explanation }
}
