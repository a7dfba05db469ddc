//! What differs for a company between two configurations, within the scopes that need its approval.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_model::facts::calendar::parse_date;
use trunkline_model::facts::{
    ApprovalScope, Calendar, Company, DefinitionKind, DirectoryFact, Exam, Flow, Holiday, HoursChange,
    OpeningSpan, Script,
};
use trunkline_model::vocabulary::{
    CalendarId, CompanyId, Destination, FlowId, Millis, StepAction, StepTarget, Timestamp,
};

use crate::{Directory, Problem};

/// The company inside which a document has a definition.
pub fn company_of(fact: &DirectoryFact) -> Option<&CompanyId> {
    match fact {
        DirectoryFact::QueueDefined(it) => Some(&it.company_id),
        DirectoryFact::FlowDefined(it) => Some(&it.company_id),
        DirectoryFact::NumberDefined(it) => Some(&it.company_id),
        DirectoryFact::ContractDefined(it) => Some(&it.company_id),
        DirectoryFact::ScriptDefined(it) => Some(&it.company_id),
        DirectoryFact::InboxDefined(it) => Some(&it.company_id),
        DirectoryFact::CannedReplyDefined(it) => Some(&it.company_id),
        _ => None,
    }
}

#[derive(Clone, Copy)]
pub(super) struct ConfigurationAt<'a>(pub &'a Directory, pub Timestamp);

/// The differences that need a company's approval.
#[derive(Default)]
pub(super) struct CoveredChanges {
    /// Each with the key of its definition.
    pub keys: BTreeSet<(ApprovalScope, String)>,
    pub hours: Vec<HoursChange>,
}

impl CoveredChanges {
    /// The scopes in force `before` count. A company that is new or removed is not asked.
    pub(super) fn between(
        before: ConfigurationAt<'_>,
        after: ConfigurationAt<'_>,
        company_id: &CompanyId,
    ) -> Self {
        let mut changes = Self::default();
        let (Some(old), Some(new)) =
            (before.0.company(company_id, before.1), after.0.company(company_id, after.1))
        else {
            return changes;
        };
        if !old.approvals.is_empty() && controls_differ(old, new) {
            changes.keys.insert((ApprovalScope::Approvals, company_id.to_string()));
        }
        if old.approvals.contains(&ApprovalScope::WrapUpCodes) && old.wrap_up_codes != new.wrap_up_codes {
            changes.keys.insert((ApprovalScope::WrapUpCodes, company_id.to_string()));
        }
        if old.approvals.contains(&ApprovalScope::Forms) && old.evaluation_forms != new.evaluation_forms {
            changes.keys.insert((ApprovalScope::Forms, company_id.to_string()));
        }
        if old.approvals.contains(&ApprovalScope::Scripts) {
            let (old, new) = (before.scripts(company_id), after.scripts(company_id));
            let differing = old.keys().chain(new.keys()).filter(|key| old.get(*key) != new.get(*key));
            changes.keys.extend(differing.map(|key| (ApprovalScope::Scripts, key.clone())));
        }
        if old.approvals.contains(&ApprovalScope::Hours) {
            changes.hours = hours_changes(before, after, company_id);
            changes.keys.extend(changes.hours.iter().map(|it| (ApprovalScope::Hours, it.key.clone())));
        }
        changes
    }
}

/// Whether the list of scopes differs, or the company's trial, or the rules of its exam. A first exam or trial needs no approval, and
/// neither do the questions, which the readers of a proposal must not see.
fn controls_differ(old: &Company, new: &Company) -> bool {
    let rules = |it: &Exam| Exam { title: String::new(), version: 0, questions: Vec::new(), ..it.clone() };
    old.approvals != new.approvals
        || (old.trial.is_some() && old.trial != new.trial)
        || (old.exam.is_some() && old.exam.as_deref().map(rules) != new.exam.as_deref().map(rules))
}

/// The calendars that each flow and inbox checks.
type Hours = BTreeMap<(DefinitionKind, String), Vec<Calendar>>;

impl<'a> ConfigurationAt<'a> {
    fn scripts(self, company_id: &CompanyId) -> BTreeMap<String, &'a Script> {
        let scripts = self.0.scripts(self.1).filter(|it| it.company_id == *company_id);
        scripts.map(|it| (it.script_id.to_string(), it)).collect()
    }

    pub(super) fn hours(self, company_id: &CompanyId) -> Hours {
        let Self(directory, at) = self;
        let calendars = |ids: Vec<&CalendarId>| -> Vec<Calendar> {
            ids.into_iter().filter_map(|id| directory.calendar_for(company_id, id, at)).cloned().collect()
        };
        let flows = directory.flows(at).filter(|it| it.company_id == *company_id).map(|flow| {
            let mut found = Vec::new();
            self.gather(flow, &mut BTreeSet::new(), &mut found);
            ((DefinitionKind::Flow, flow.flow_id.to_string()), found)
        });
        let inboxes = directory.inboxes(at).filter(|it| it.company_id == *company_id);
        let inboxes = inboxes.map(|it| {
            ((DefinitionKind::Inbox, it.inbox_id.to_string()), calendars(it.calendar_id.iter().collect()))
        });
        flows.chain(inboxes).collect()
    }

    /// Adds the calendars that a caller of a flow can meet, also in the flows that it leads to. Where a caller reaches agents although
    /// a calendar is closed, a calendar that is always open follows. Returns whether the flow depends on any hours.
    fn gather(self, flow: &'a Flow, seen: &mut BTreeSet<&'a FlowId>, found: &mut Vec<Calendar>) -> bool {
        let Self(directory, at) = self;
        if !seen.insert(&flow.flow_id) {
            return true;
        }
        let mut checks: Vec<(&CalendarId, Vec<&Destination>)> = Vec::new();
        checks.extend(flow.calendar_id.iter().map(|it| (it, flow.closed_to.iter().collect::<Vec<_>>())));
        for step in &flow.steps {
            if let StepAction::Hours { calendar_id } = &step.act {
                checks.push((calendar_id, destinations(flow, vec![step.way(StepAction::CLOSED)])));
            }
        }
        let mut depends = !checks.is_empty();
        for (calendar_id, when_closed) in checks {
            add(found, directory.calendar_for(&flow.company_id, calendar_id, at).cloned());
            for to in when_closed {
                let served = match to {
                    Destination::Queue(_) => true,
                    Destination::Flow(flow_id) => {
                        directory.flow(flow_id, at).is_some_and(|next| !self.gather(next, seen, found))
                    }
                    _ => false,
                };
                add(found, served.then(|| constant_hours(true)));
            }
        }
        let targets = flow.steps.iter().flat_map(|step| step.all_ways().map(|(_, way)| way)).collect();
        for to in destinations(flow, targets) {
            if let Destination::Flow(flow_id) = to
                && let Some(next) = directory.flow(flow_id, at)
            {
                depends |= self.gather(next, seen, found);
            }
        }
        depends
    }
}

fn add(found: &mut Vec<Calendar>, calendar: Option<Calendar>) {
    if let Some(calendar) = calendar
        && !found.contains(&calendar)
    {
        found.push(calendar);
    }
}

/// Where a caller can leave a flow, from these targets on.
fn destinations<'a>(flow: &'a Flow, mut targets: Vec<&'a StepTarget>) -> Vec<&'a Destination> {
    let (mut found, mut seen) = (Vec::new(), BTreeSet::new());
    while let Some(target) = targets.pop() {
        match target {
            StepTarget::To(to) => found.push(to),
            StepTarget::Step(name) => {
                if let Some(step) = flow.steps.iter().find(|it| it.name == *name)
                    && seen.insert(name)
                {
                    targets.extend(step.all_ways().map(|(_, way)| way));
                }
            }
        }
    }
    found
}

/// Hours that no calendar of the configuration states: always open, or never.
fn constant_hours(open: bool) -> Calendar {
    let days =
        (1..=7).filter(|_| open).map(|weekday| OpeningSpan { weekday, from_minute: 0, to_minute: 1_440 });
    Calendar {
        calendar_id: CalendarId::from_name("constant-hours").expect("letters and a dash are an id"),
        name: String::new(),
        time_zone: "UTC".to_owned(),
        open: days.collect(),
        closed_dates: Vec::new(),
        open_dates: Vec::new(),
        special_days: Vec::new(),
    }
}

/// A new flow or inbox counts when its hours are new to the company. A number counts when it moves to a flow with other
/// hours. A number or inbox that the company loses is never open again.
fn hours_changes(
    before: ConfigurationAt<'_>,
    after: ConfigurationAt<'_>,
    company_id: &CompanyId,
) -> Vec<HoursChange> {
    let (old, new) = (before.hours(company_id), after.hours(company_id));
    let same = |one: &[Calendar], other: &[Calendar]| same_hours(one, other, after.1);
    let mut changes = Vec::new();
    for (place, after) in &new {
        let unchanged = match old.get(place) {
            Some(before) => same(before, after),
            None => old.values().any(|before| same(before, after)),
        };
        if !unchanged {
            let before = old.get(place).cloned().unwrap_or_default();
            changes.push(HoursChange { kind: place.0, key: place.1.clone(), before, after: after.clone() });
        }
    }
    for number in after.0.numbers(after.1).filter(|it| it.company_id == *company_id) {
        let moved_from = before.0.number(&number.number, before.1).filter(|it| it.flow_id != number.flow_id);
        let was = moved_from.and_then(|it| old.get(&(DefinitionKind::Flow, it.flow_id.to_string())));
        if let (Some(was), Some(is)) = (was, new.get(&(DefinitionKind::Flow, number.flow_id.to_string())))
            && !same(was, is)
        {
            let key = number.number.reveal().to_owned();
            changes.push(HoursChange {
                kind: DefinitionKind::Number,
                key,
                before: was.clone(),
                after: is.clone(),
            });
        }
    }
    for number in before.0.numbers(before.1).filter(|it| it.company_id == *company_id) {
        if after.0.number(&number.number, after.1).is_none_or(|it| it.company_id != *company_id) {
            let was =
                old.get(&(DefinitionKind::Flow, number.flow_id.to_string())).cloned().unwrap_or_default();
            let key = number.number.reveal().to_owned();
            changes.push(HoursChange {
                kind: DefinitionKind::Number,
                key,
                before: was,
                after: vec![constant_hours(false)],
            });
        }
    }
    for (place, was) in &old {
        if place.0 == DefinitionKind::Inbox && !new.contains_key(place) {
            changes.push(HoursChange {
                kind: place.0,
                key: place.1.clone(),
                before: was.clone(),
                after: vec![constant_hours(false)],
            });
        }
    }
    changes
}

/// Whether calendars are open at the same times from `at` on, whatever their ids, names and the way their spans are cut.
pub(super) fn same_hours(one: &[Calendar], other: &[Calendar], at: Timestamp) -> bool {
    // Yesterday in UTC is not after today in any zone.
    let yesterday: String = (at - Millis(86_400_000)).to_string().chars().take(10).collect();
    let effective = |it: &Calendar| {
        let weekly = it.open.iter().map(|span| (span.weekday.to_string(), span.from_minute, span.to_minute));
        let is_over = |text: &&String| {
            text.parse::<Holiday>()
                .ok()
                .zip(parse_date(&yesterday).ok())
                .is_some_and(|(it, day)| it.ends_before(day))
        };
        let closed: BTreeSet<String> =
            it.closed_dates.iter().filter(|text| !is_over(text)).cloned().collect();
        let is_closed = |date: &str| parse_date(date).is_ok_and(|date| it.closed_on(date));
        let dated = it.open_dates.iter().filter(|span| span.date >= yesterday && !is_closed(&span.date));
        let dated = dated.map(|span| (span.date.clone(), span.from_minute, span.to_minute));
        (it.time_zone.clone(), merged(weekly.chain(dated).collect()), closed)
    };
    one.iter().map(effective).eq(other.iter().map(effective))
}

/// Joins the spans of a day that touch or overlap.
fn merged(mut spans: Vec<(String, u16, u16)>) -> Vec<(String, u16, u16)> {
    spans.sort();
    spans.dedup_by(|(day, from, to), (kept_day, _, kept_to)| {
        let joins = day == kept_day && *from <= *kept_to;
        if joins {
            *kept_to = (*kept_to).max(*to);
        }
        joins
    });
    spans
}

impl Directory {
    /// What the revisions that are planned after `since` would change without approval. Each was approved or free when it was
    /// made, but a later one can make a company use a calendar that it changes, or begin to ask for approval.
    pub(crate) fn unapproved_later(&self, since: Timestamp) -> Vec<Problem> {
        let dates: BTreeMap<Timestamp, u64> =
            self.planned_revisions(since).map(|(number, it)| (it.effective_at, number)).collect();
        let mut problems = Vec::new();
        for (at, revision) in dates {
            let (before, after) = (ConfigurationAt(self, at - Millis(1)), ConfigurationAt(self, at));
            for company_id in
                self.companies(before.1).filter(|it| !it.approvals.is_empty()).map(|it| &it.company_id)
            {
                let approved = self.approved_keys(company_id, at);
                for (scope, key) in CoveredChanges::between(before, after, company_id).keys {
                    if !approved.contains(&key) {
                        let reason = format!(
                            "revision {revision}, planned from {at} on, would change {key} ({}) without the approval of {company_id}; \
                             withdraw it first (--withdraw {revision})",
                            scope.as_str()
                        );
                        problems.push(Problem { path: String::new(), reason, other: None });
                    }
                }
            }
        }
        problems
    }

    /// The keys of the definitions whose change at an instant a company has approved, or an administrator has forced.
    fn approved_keys(&self, company_id: &CompanyId, at: Timestamp) -> BTreeSet<String> {
        let mut keys = BTreeSet::new();
        for record in self.proposals().filter(|it| it.proposal.company_id == *company_id) {
            if record.decision.as_ref().is_some_and(|it| it.outcome.applied() && it.effective_at == at) {
                keys.extend(
                    record.proposal.facts.iter().filter_map(DirectoryFact::subject).map(|(_, key)| key),
                );
                keys.extend(record.proposal.hours.iter().map(|it| it.key.clone()));
            }
        }
        keys
    }
}
