//! The report's side of a section: what a price should count, by reporting's figures and slices alone.

use super::account::Account;
use super::rows::RowKind;
use super::scope::{Period, PriceScope, contains};
use crate::tariff::usage::{Usage, UsageKind, priced_segments, served_at};
use trunkline_model::facts::{Activity, Measure, PricedPer, UsageUnit};
use trunkline_model::vocabulary::{Channel, QueueId, Timestamp};
use trunkline_work::{HandledTotals, ReportedContact, ReportedWork, WorkActivity, WorkSlice};

/// The figure of a report from which the section of a price starts.
pub(super) fn counted(scope: &PriceScope<'_>, totals: &HandledTotals) -> i64 {
    match scope.price.measure.timed() {
        true => totals.handle_ms().0,
        false => i64::try_from(totals.handled_count).unwrap_or(i64::MAX),
    }
}

pub(super) fn of_contact(scope: &PriceScope<'_>, contact: &ReportedContact, account: &mut Account) {
    let (from, to) = (scope.month.0.min(scope.report.0), scope.month.1.max(scope.report.1));
    let rings_at = |it: &ReportedWork| it.slices.first().map_or(it.accepted_at, |it| it.from);
    let touches =
        contact.work.iter().any(|it| rings_at(it) < to) && contact.work.iter().any(|it| from <= bounds(it).1);
    if !touches && contact.counted == HandledTotals::default() {
        return;
    }
    let (here, elsewhere) = (counted(scope, &contact.counted), counted(scope, &contact.elsewhere));
    account.add(RowKind::Counted, here);
    account.add_residual(None, -here - elsewhere);
    let (all, in_report) = match scope.price.measure.timed() {
        true => time(scope, contact, account),
        false => pieces(scope, contact, account),
    };
    account.add_crossing(elsewhere - (all - in_report));
}

/// Returns the contact's handle time, and the part of it that the price dates in the report's month.
fn time(scope: &PriceScope<'_>, contact: &ReportedContact, account: &mut Account) -> (i64, i64) {
    for (queue_id, ms) in &contact.queues {
        account.add_residual(None, ms.0);
        account.add_residual(Some(queue_id), -ms.0);
    }
    let (mut all, mut in_report) = (0, 0);
    let groups = priced_groups(scope, contact);
    for (group, work) in groups.iter().flat_map(|group| group.iter().map(move |it| (group, *it))) {
        let left_out = left_out(scope, &work.queue_id, result_of(scope, contact, work));
        let last =
            work.slices.iter().rfind(|it| scope.unit() != Some(UsageUnit::TalkTime) || it.activity.on_line());
        let lasts = (
            start(scope, contact, group).unwrap_or(work.accepted_at),
            last.map_or(work.accepted_at, |it| it.to),
        );
        for part in work.slices.iter().flat_map(|it| scope.cut(it, work.joined_at)) {
            let (ms, date) = (part.contact_ms().0, scope.date(&part, lasts));
            let (activity, reported) =
                (part.activity.priced_as(), if part.activity.handles() { ms } else { 0 });
            all += reported;
            in_report += scope.place(account, date, reported);
            account.add_residual(Some(&work.queue_id), reported);
            match left_out {
                _ if !scope.compares(date) => {}
                Some(why) => account.add(why, -reported),
                None if !counts(scope, work, &part) => account.add(RowKind::NotCounted(activity), -reported),
                None => {
                    account.add(RowKind::Added(activity), ms - reported);
                    // The items of a contract with one price name no queue.
                    account.add_residual(scope.unit().is_none().then_some(&work.queue_id), -ms);
                }
            }
        }
    }
    (all, in_report)
}

fn counts(scope: &PriceScope<'_>, work: &ReportedWork, part: &WorkSlice) -> bool {
    match (scope.unit(), part.activity) {
        (_, WorkActivity::Outage | WorkActivity::Idle) => false,
        (Some(UsageUnit::TalkTime), it) => it.on_line() && work.joined_at.is_some_and(|at| at <= part.from),
        (Some(_), it) => it.handles(),
        // The ledger has no entry for work that is answered after the last tariff.
        (None, _) if scope.tariff_run.1 <= work.accepted_at => false,
        (None, it) => scope.price.activities.contains(&it.priced_as()),
    }
}

/// Returns 1 if an agent handled the contact, and 1 if the price dates that in the report's month.
fn pieces(scope: &PriceScope<'_>, contact: &ReportedContact, account: &mut Account) -> (i64, i64) {
    let Some(tariff) = scope.contract.and_then(|it| it.tariff.as_deref()) else { return (0, 0) };
    let charged_before =
        |work: &ReportedWork| scope.charged_before.iter().any(|it| contains(*it, bounds(work).0));
    let counted_at = |work: &ReportedWork| {
        if charged_before(work) { bounds(work).0 } else { scope.start_of(bounds(work)) }
    };
    let under_tariffs = |work: &ReportedWork| contains(scope.tariff_run, counted_at(work));
    let handlers = || contact.work.iter().filter(|it| it.handling);
    let any_under_tariffs =
        handlers().any(under_tariffs) && !(per_contact(scope) && handlers().any(charged_before));
    let usage = |work: &&ReportedWork| Usage {
        name: String::new(),
        kind: if contact.channel == Channel::Voice {
            UsageKind::Contact { served: true }
        } else {
            UsageKind::Written
        },
        at: counted_at(work),
        queue_id: Some(work.queue_id.clone()),
        wrap_up_code: result_of(scope, contact, work).to_owned(),
        language: String::new(),
        spans: Vec::new(),
        sliced: true,
    };
    let mut first = None;
    for group in priced_groups(scope, contact) {
        let handlers = group.iter().filter(|it| it.handling && under_tariffs(it) == any_under_tariffs);
        let (lost, heard): (Vec<_>, Vec<_>) =
            handlers.partition(|it| contact.channel == Channel::Voice && all_outage(it));
        let unserved = heard.is_empty();
        let priced_once: &[Usage] =
            &if unserved { lost } else { heard }.into_iter().map(usage).collect::<Vec<_>>();
        let Some(date) = served_at(priced_once) else { continue };
        let in_report = scope.place(account, date, 1);
        if first.is_none() {
            first = Some((1, in_report));
            account.add_residual(None, 1);
        } else {
            account.add(RowKind::FurtherAgents, in_report);
        }
        let has_result = |it: &Usage| scope.price.wrap_up_codes.contains(&it.wrap_up_code);
        match priced_segments(tariff, &scope.price, priced_once) {
            _ if !scope.compares(date) => {}
            _ if unserved => account.add(RowKind::Outage, -1),
            Some((_, priced)) => account.add_residual(priced.first().and_then(|it| it.queue_id.as_ref()), -1),
            None if scope.price.measure == Measure::Messages && contact.channel == Channel::Voice => {
                account.add(RowKind::OtherChannels, -1);
            }
            None if scope.price.wrap_up_codes.is_empty() || priced_once.iter().any(has_result) => {
                account.add(RowKind::OtherQueues, -1);
            }
            None => account.add(RowKind::OtherResults, -1),
        }
    }
    first.unwrap_or_default()
}

/// Whether an outage took the place of the whole conversation. Reports count such a call, and no price does.
fn all_outage(work: &ReportedWork) -> bool {
    let has = |wanted: fn(WorkActivity) -> bool| work.slices.iter().any(|it| wanted(it.activity));
    has(|it| it == WorkActivity::Outage) && !has(WorkActivity::on_line)
}

/// Adds an agent's timesheet, as far as the agent was in the `team`. Returns whether it has a session that ends after
/// `settled_until` and bears on the month.
pub(super) fn of_agent(
    scope: &PriceScope<'_>,
    slices: &[WorkSlice],
    team: &[Period],
    settled_until: Timestamp,
    account: &mut Account,
) -> bool {
    let (mut crossing, mut unsettled) = (0, false);
    for (session, &(from, to)) in slices
        .chunk_by(|one, next| one.to == next.from)
        .flat_map(|it| team.iter().map(move |period| (it, period)))
    {
        let signed_out_at = session.last().map_or(from, |it| it.to);
        let session: Vec<WorkSlice> = session.iter().filter_map(|it| it.within(from, to)).collect();
        let Some((first, last)) = session.first().zip(session.last()) else { continue };
        unsettled |= first.from < scope.month.1 && settled_until < signed_out_at;
        let lasts = (scope.start_of((first.from, last.to)), signed_out_at);
        for part in session.iter().flat_map(|it| scope.cut(it, None)) {
            let ms = part.contact_ms().0;
            let counted = if contains(scope.report, part.from) { ms } else { 0 };
            if counted > 0 {
                account.began_at = Some(account.began_at.map_or(part.from, |it| it.min(part.from)));
            }
            account.add(RowKind::Counted, counted);
            if part.activity.priced_as() == Activity::Lost {
                account.add(RowKind::Outage, -counted);
                continue;
            }
            let date = scope.date(&part, lasts);
            crossing += scope.place(account, date, ms) - counted;
            account.add_residual(None, if scope.compares(date) { -ms } else { 0 });
        }
    }
    account.add_crossing(crossing);
    unsettled
}

/// From the start of the conversation, or without one from the answer, to the end of the last slice.
pub(super) fn bounds(work: &ReportedWork) -> Period {
    let on_line = work.slices.iter().find(|it| it.activity.on_line()).map(|it| it.from);
    let start = on_line.into_iter().chain(work.joined_at).min().unwrap_or(work.accepted_at);
    (start, work.slices.last().map_or(start, |it| it.to))
}

/// The work of a contact in the groups that are each priced as one. Per segment, an agent who takes over after an outage
/// continues the interrupted segment.
fn priced_groups<'a>(scope: &PriceScope<'_>, contact: &'a ReportedContact) -> Vec<Vec<&'a ReportedWork>> {
    if per_contact(scope) {
        return vec![contact.work.iter().collect()];
    }
    let mut groups: Vec<Vec<&ReportedWork>> = Vec::new();
    let mut interrupted: Option<(usize, Timestamp)> = None;
    for work in &contact.work {
        let continued = interrupted.take_if(|(_, since)| *since <= bounds(work).0);
        let index = continued.map_or(groups.len(), |(index, _)| index);
        groups.resize_with(groups.len().max(index + 1), Vec::new);
        groups[index].push(work);
        let worked = work.slices.iter().rev().filter(|it| it.activity != WorkActivity::Idle);
        let after =
            worked.take_while(|it| matches!(it.activity, WorkActivity::WrapUp | WorkActivity::Outage));
        if let Some(outage) = after.last().filter(|it| it.activity == WorkActivity::Outage) {
            interrupted = Some((index, outage.from));
        }
    }
    groups
}

pub(super) fn per_contact(scope: &PriceScope<'_>) -> bool {
    scope.contract.is_none_or(|it| it.priced_per == PricedPer::Contact)
}

/// The result by which work is priced: that of its contact, unless each agent's work is priced by itself.
fn result_of<'a>(scope: &PriceScope<'_>, contact: &'a ReportedContact, work: &'a ReportedWork) -> &'a str {
    if per_contact(scope) && contact.work.len() > 1 { &contact.wrap_up_code } else { &work.wrap_up_code }
}

/// Why a price does not cover work in this queue with this result; `None` if it does.
pub(super) fn left_out(scope: &PriceScope<'_>, queue_id: &QueueId, result: &str) -> Option<RowKind> {
    let (queues, results) = (&scope.price.queues, &scope.price.wrap_up_codes);
    if !queues.is_empty() && !queues.contains(queue_id) {
        return Some(RowKind::OtherQueues);
    }
    (!results.is_empty() && !results.iter().any(|it| it == result)).then_some(RowKind::OtherResults)
}

/// When the first work of a group began that the price covers.
fn start(scope: &PriceScope<'_>, contact: &ReportedContact, group: &[&ReportedWork]) -> Option<Timestamp> {
    let covered = group.iter().filter(|it| {
        left_out(scope, &it.queue_id, result_of(scope, contact, it)).is_none()
            && (it.handling || it.slices.iter().any(|part| counts(scope, it, part)))
    });
    let automated_at = scope.automated_at.get(&contact.contact_id).copied().filter(|_| per_contact(scope));
    let starts = covered.map(|it| scope.start_of(bounds(it))).chain(automated_at);
    starts.filter(|it| contains(scope.tariff_run, *it)).min()
}
