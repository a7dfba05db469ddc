//! Timesheets: the slices of agents' sessions, added up by account and by quarter-hour.
//!
//! Work is finished later than the time around it, and in an order that depends on the logs. No sum here depends on that order.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use crate::intervals::INTERVAL;
use trunkline_model::facts::AgentFact;
use trunkline_model::vocabulary::{AgentId, Channel, CompanyId, DeviceId, Millis, Timestamp};
use trunkline_work::{Between, Subject, Work, WorkActivity, WorkSlice};

/// An agent's time in all sessions, and the agent's devices.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Timesheet {
    /// Agent time. It adds up to the wall clock of the sessions.
    pub booked: BTreeMap<Account, Millis>,
    /// Contact time, of the accounts with a company.
    pub contact_time: BTreeMap<Account, Millis>,
    pub devices: BTreeSet<DeviceId>,
}

/// An agent's time within one quarter-hour.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Quarter {
    pub booked: BTreeMap<Account, Millis>,
    pub contact_time: BTreeMap<Account, Millis>,
    /// When the time was spent, in order and without overlap. Adherence needs that, and the sums do not tell it.
    pub spans: Vec<ActivitySpan>,
}

/// By the start of the quarter-hour, and agent.
pub type Quarters = BTreeMap<(Timestamp, AgentId), Quarter>;

/// What a slice is booked on.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Account {
    pub activity: WorkActivity,
    /// Of a pause; else empty.
    pub reason: String,
    /// `None` between contacts.
    pub channel: Option<Channel>,
    /// `None` between contacts.
    pub company_id: Option<CompanyId>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ActivitySpan {
    pub from: Timestamp,
    pub to: Timestamp,
    pub activity: SpanActivity,
}

/// The activities that adherence tells apart. Of concurrent ones the first in this order counts.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum SpanActivity {
    Outage,
    /// Work on a contact, from the first ring to the end of wrap-up.
    Engaged,
    /// With the reason.
    Paused(String),
    /// Idle, or on stand-by.
    Idle,
}

impl Timesheet {
    pub(super) fn track_devices(&mut self, fact: &AgentFact) {
        match fact {
            AgentFact::DeviceRegistered { device_id, .. } => _ = self.devices.insert(device_id.clone()),
            AgentFact::DeviceUnregistered { device_id, .. } => _ = self.devices.remove(device_id),
            _ => {}
        }
    }
}

impl Quarter {
    /// Adds the time of another one, without its spans.
    pub fn merge(&mut self, other: &Quarter) {
        for (sum, added) in [(&mut self.booked, &other.booked), (&mut self.contact_time, &other.contact_time)]
        {
            added.iter().for_each(|(account, span)| add(sum, account, *span));
        }
    }

    /// Adds the time and the spans of another one of the same agent.
    pub fn merge_with_spans(&mut self, other: &Quarter) {
        self.merge(other);
        other.spans.iter().for_each(|span| span.clone().add_to(&mut self.spans));
    }

    /// What it adds to the totals by which a store is compared with the logs, by company. Time between contacts has an empty one.
    pub fn totals(&self) -> impl Iterator<Item = (&str, (&'static str, u64))> {
        [("agent_time_ms", &self.booked), ("contact_time_ms", &self.contact_time)].into_iter().flat_map(
            |(name, spans)| {
                spans.iter().map(move |(account, span)| {
                    (account.company_id.as_ref().map_or("", CompanyId::as_str), (name, span.0.unsigned_abs()))
                })
            },
        )
    }
}

impl Account {
    pub(super) fn between_contacts(activity: WorkActivity, reason: &str) -> Self {
        Self { activity, reason: reason.to_owned(), channel: None, company_id: None }
    }

    /// Idle time between a hang-up and the release is no work for the company.
    pub(super) fn of_offer(subject: &Subject, activity: WorkActivity) -> Self {
        let worked = (activity != WorkActivity::Idle).then_some(subject);
        let (channel, company_id) = (worked.map(|it| it.channel), worked.map(|it| it.company_id.clone()));
        Self { activity, reason: String::new(), channel, company_id }
    }
}

impl ActivitySpan {
    /// Adds the span to others, which are in order and do not overlap.
    pub fn add_to(self, spans: &mut Vec<Self>) {
        let later = spans.split_off(spans.partition_point(|it| it.to <= self.from));
        let mut rest = self;
        for it in later {
            rest.part(rest.from, it.from).append_to(spans);
            it.part(it.from, rest.from).append_to(spans);
            let stronger = if rest.activity < it.activity { &rest } else { &it };
            stronger.part(rest.from.max(it.from), rest.to.min(it.to)).append_to(spans);
            it.part(rest.to, it.to).append_to(spans);
            rest.from = rest.from.max(it.to).min(rest.to);
        }
        rest.append_to(spans);
    }

    /// The part within `from..to`, which may be empty.
    fn part(&self, from: Timestamp, to: Timestamp) -> Self {
        Self { from: self.from.max(from), to: self.to.min(to), activity: self.activity.clone() }
    }

    fn append_to(self, spans: &mut Vec<Self>) {
        match spans.last_mut() {
            _ if self.from >= self.to => {}
            Some(last) if last.to == self.from && last.activity == self.activity => last.to = self.to,
            _ => spans.push(self),
        }
    }
}

/// A slice of a session, with its account.
pub(super) struct Booking<'a> {
    pub agent_id: &'a AgentId,
    account: Account,
    slice: WorkSlice,
    /// Whether the slice is part of the work for a contact.
    engaged: bool,
}

impl<'a> Booking<'a> {
    /// Work outside a session is in no timesheet.
    pub fn of_work(work: &'a Work) -> impl Iterator<Item = Self> {
        work.slices.iter().filter(|_| work.session_id.is_some()).map(|slice| Self {
            agent_id: &work.subject.agent_id,
            account: Account::of_offer(&work.subject, slice.activity),
            slice: *slice,
            engaged: work.subject.contact_id.is_some(),
        })
    }

    pub fn of_between(it: &'a Between) -> Self {
        let account = Account::between_contacts(it.slice.activity, &it.reason);
        Self { agent_id: &it.agent_id, account, slice: it.slice, engaged: false }
    }

    pub fn within(self, period: &Range<Timestamp>) -> Option<Self> {
        Some(Self { slice: self.slice.within(period.start, period.end)?, ..self })
    }

    pub fn add_to_sheet(&self, sheet: &mut Timesheet) {
        add(&mut sheet.booked, &self.account, self.slice.agent_ms());
        add(&mut sheet.contact_time, &self.account, self.contact_ms(&self.slice));
    }

    pub fn add_to_quarters(&self, quarters: &mut Quarters) {
        let has_share = self.slice.share.place < self.slice.share.at_once;
        let mut start = self.slice.from.floor_to(INTERVAL);
        while let Some(part) = self.slice.within(start, start + INTERVAL) {
            let quarter = quarters.entry((start, self.agent_id.clone())).or_default();
            add(&mut quarter.booked, &self.account, part.agent_ms());
            add(&mut quarter.contact_time, &self.account, self.contact_ms(&part));
            if has_share {
                ActivitySpan { from: part.from, to: part.to, activity: self.span_activity() }
                    .add_to(&mut quarter.spans);
            }
            start = start + INTERVAL;
        }
    }

    fn contact_ms(&self, slice: &WorkSlice) -> Millis {
        if self.account.company_id.is_some() { slice.contact_ms() } else { Millis::ZERO }
    }

    fn span_activity(&self) -> SpanActivity {
        match self.slice.activity {
            WorkActivity::Outage => SpanActivity::Outage,
            // The idle moment before the release too: a planned break follows the wrap-up, not the hang-up.
            _ if self.engaged => SpanActivity::Engaged,
            WorkActivity::Paused => SpanActivity::Paused(self.account.reason.clone()),
            _ => SpanActivity::Idle,
        }
    }
}

fn add(sum: &mut BTreeMap<Account, Millis>, account: &Account, span: Millis) {
    match sum.get_mut(account) {
        Some(total) => *total = *total + span,
        None if span > Millis::ZERO => _ = sum.insert(account.clone(), span),
        None => {}
    }
}

trunkline_model::saved_records! {
    Timesheet { booked, contact_time, devices }
    Account { activity, reason, channel, company_id }
}
