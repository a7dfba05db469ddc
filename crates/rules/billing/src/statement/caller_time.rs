//! The report's side of a section for the time with bots or interpreters: what the price should count, by the contacts alone.

use super::account::Account;
use super::expected::{left_out, per_contact};
use super::rows::RowKind;
use super::scope::{PriceScope, contains};
use crate::tariff::usage::{Usage, UsageKind};
use trunkline_model::facts::WorkSpan;
use trunkline_model::vocabulary::Timestamp;
use trunkline_work::{ReportedCallerTime, ReportedContact, WorkActivity, WorkSlice};

pub(super) fn of_contact(scope: &PriceScope<'_>, contact: &ReportedContact, account: &mut Account) {
    let result = if per_contact(scope) { contact.wrap_up_code.as_str() } else { "" };
    let conversations =
        contact.caller_times.iter().filter(|it| scope.price.activities.contains(&it.activity));
    let conversations: Vec<_> = conversations.map(|it| (it, uncharged(scope, it, result))).collect();
    let start = |it: &ReportedCallerTime| {
        let (first, last) = it.slices.first().zip(it.slices.last())?;
        Some(scope.start_of((first.from, last.to))).filter(|at| contains(scope.tariff_run, *at))
    };
    let charged = conversations.iter().filter(|(it, why)| why.is_none() && talk(it).next().is_some());
    let first_start = charged.filter_map(|(it, _)| start(it)).min().filter(|_| per_contact(scope));
    let mut crossing = 0;
    for (conversation, why) in conversations {
        for part in talk(conversation).flat_map(|it| scope.cut(it, None)) {
            let ms = part.contact_ms().0;
            let counted = if contains(scope.report, part.from) { ms } else { 0 };
            account.add(RowKind::Counted, counted);
            let began_at = first_start.filter(|_| why.is_none()).or_else(|| start(conversation));
            let date = scope.date(&part, (began_at.unwrap_or(part.from), part.to));
            crossing += scope.place(account, date, ms) - counted;
            match why {
                _ if !scope.compares(date) => {}
                Some(why) => account.add(why, -ms),
                None => account.add_residual(Some(&conversation.queue_id), -ms),
            }
        }
    }
    account.add_crossing(crossing);
}

fn talk(conversation: &ReportedCallerTime) -> impl Iterator<Item = &WorkSlice> {
    conversation.slices.iter().filter(|it| it.activity != WorkActivity::Outage)
}

/// Why the price does not charge a conversation; `None` if it does.
fn uncharged(scope: &PriceScope<'_>, conversation: &ReportedCallerTime, result: &str) -> Option<RowKind> {
    if conversation.passed_on {
        return Some(RowKind::PassedOn);
    }
    left_out(scope, &conversation.queue_id, result).or_else(|| {
        let usage = Usage {
            name: String::new(),
            kind: UsageKind::Contact { served: false },
            at: Timestamp(0),
            queue_id: Some(conversation.queue_id.clone()),
            wrap_up_code: result.to_owned(),
            language: conversation.language.clone(),
            spans: vec![WorkSpan::new(conversation.activity, Timestamp(0), Timestamp(0))],
            sliced: true,
        };
        let tariff = scope.contract?.tariff.as_deref()?;
        (!usage.charged_by(tariff, &scope.price)).then_some(RowKind::OtherLanguages)
    })
}
