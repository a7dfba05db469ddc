//! Compares each promise with an independent recount, one check for each.

mod audio;
mod money;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::path::Path;

use serde::Serialize;
use serde_json::Value;
use trunkline_rig::Failure;
use trunkline_rig::http::{field, int, list, text};

use crate::facts::History;
use crate::plan::{AGENTS, COMPANIES, Intent, Plan, prompt_ms};
use crate::recount::{Recount, Recounted};
use crate::stage::Evidence;

/// How much talk time may differ from sipp's, in ms, without CPU stalls.
const TALK_OFF_MS_MAX: i64 = 20;

/// One promise, with its expected and actual value.
#[derive(Debug, Clone, Serialize)]
pub struct Check {
    pub name: String,
    pub expected: String,
    pub got: String,
    pub ok: bool,
}

impl Check {
    /// Both sides must be the same text.
    pub fn same(name: &str, expected: impl ToString, got: impl ToString) -> Self {
        let (expected, got) = (expected.to_string(), got.to_string());
        Self { name: name.to_owned(), ok: expected == got, expected, got }
    }

    /// Something that must succeed.
    pub fn done<T>(name: &str, done: Result<T, Failure>) -> Self {
        Self::same(name, "", done.err().map(|failure| failure.to_string()).unwrap_or_default())
    }

    /// A check whose result is given separately instead of by comparing the texts.
    pub fn holds(name: &str, expected: impl ToString, got: impl ToString, ok: bool) -> Self {
        Self { name: name.to_owned(), expected: expected.to_string(), got: got.to_string(), ok }
    }
}

#[derive(Debug)]
pub struct Findings<'a> {
    pub plan: &'a Plan,
    /// The results from sipp and the audio probes.
    pub evidence: &'a Evidence,
    /// The recount from sipp's logs.
    pub recount: Recount,
    /// The content of the cluster's logs.
    pub history: History,
    /// `GetContact` of every contact of a company, by contact id.
    pub records: BTreeMap<String, Value>,
    /// `ListIntervals`, by company.
    pub intervals: BTreeMap<&'static str, Value>,
    /// `GetReport` over all time, by company.
    pub reports: BTreeMap<&'static str, Value>,
    /// `ListTimesheets`.
    pub timesheets: Value,
    /// `GetRunningInvoice`, by company.
    pub invoices: BTreeMap<&'static str, Value>,
}

impl<'a> Findings<'a> {
    /// Recounts sipp's logs.
    pub fn new(plan: &'a Plan, evidence: &'a Evidence, history: History, prompt_dir: &Path) -> Self {
        let greeting_us =
            |prompt: &str| i64::try_from(prompt_ms(prompt_dir, prompt) * 1_000).unwrap_or(i64::MAX);
        let recount = Recount::of(plan, &evidence.callers, &evidence.agents, greeting_us);
        Self {
            plan,
            evidence,
            recount,
            history,
            records: BTreeMap::new(),
            intervals: BTreeMap::new(),
            reports: BTreeMap::new(),
            timesheets: Value::Null,
            invoices: BTreeMap::new(),
        }
    }

    /// A call's talk time may differ from sipp's by [`TALK_OFF_MS_MAX`] plus a measured stall: the machine's longest, or the wait
    /// for a processor between sipp's stamps and the node's, at the start and at the end of this conversation.
    fn talk_times(&self) -> Check {
        let (mut off_us_max, mut wrong) = (0, Vec::new());
        let Evidence { waits, withheld_ms, .. } = self.evidence;
        for (index, told) in self.told() {
            let (Some((from_us, to_us)), Some(contact)) = (told.talk, self.contact_of(index)) else {
                continue;
            };
            let off_us = ((contact.talked_ms - contact.outage_ms()) * 1_000 - (to_us - from_us)).abs();
            let waited_ms = waits.between(from_us / 1_000, contact.connected_at)
                + waits.between(to_us / 1_000, contact.connected_at + contact.talked_ms);
            let stalled_ms = waited_ms.max(*withheld_ms);
            off_us_max = off_us_max.max(off_us);
            if off_us > (TALK_OFF_MS_MAX + stalled_ms) * 1_000 {
                wrong
                    .push(format!("; call {index} by {} ms, with {stalled_ms} ms of stalls", off_us / 1_000));
            }
        }
        Check::holds(
            "talk time of each call is sipp's ACK to BYE within 20 ms",
            format!("<= {TALK_OFF_MS_MAX} ms off, beside stalls; the machine's longest was {withheld_ms} ms"),
            format!("{:.1} ms off at most{}", off_us_max as f64 / 1_000.0, wrong.concat()),
            wrong.is_empty(),
        )
    }

    /// The planned calls, each with its recount.
    fn told(&self) -> impl Iterator<Item = (usize, &Recounted)> {
        self.recount.calls.iter().enumerate().filter_map(|(index, call)| Some((index, call.as_ref()?)))
    }

    /// The contact that a planned call became.
    fn contact_of(&self, index: usize) -> Option<&crate::facts::Contact> {
        let prefix = format!("call-{index:02}-");
        self.history.contacts.values().find(|contact| contact.sip_call_id.starts_with(&prefix))
    }

    /// The outcome of each planned call without times, which two runs of one seed must share. In a short call, caller and agent
    /// hang up at about the same time, and the caller may leave before an agent is free.
    pub fn outcomes(&self) -> Vec<String> {
        let close = |index: usize| self.plan.calls[index].intent == Intent::TalkShortly;
        let outcome = |index: usize| match self.contact_of(index) {
            Some(it) if close(index) && ["completed", "abandoned"].contains(&it.cause.as_str()) => {
                format!(
                    "{} left after a short time, {} visits, {}",
                    it.company_id, it.visit_count, it.sip_status
                )
            }
            Some(it) => format!(
                "{} {} by {}, {} visits, {}",
                it.company_id, it.cause, it.ended_by, it.visit_count, it.sip_status
            ),
            None => "no contact".to_owned(),
        };
        (0..self.plan.calls.len()).map(outcome).collect()
    }

    pub fn checks(&self) -> Vec<Check> {
        let mut checks = self.signalling();
        checks.extend(self.contacts());
        checks.extend(self.reports());
        checks.extend(audio::checks(self));
        checks.extend(money::checks(self));
        checks
    }

    fn signalling(&self) -> Vec<Check> {
        let failed = |codes: Vec<i32>| codes.iter().filter(|code| **code != 0).count();
        let callers = failed(self.evidence.callers.iter().map(|log| log.code).collect());
        let phones = failed(self.evidence.agents.iter().map(|log| log.code).collect());
        let statuses = |cause: &str| {
            let all: Vec<u16> =
                self.told().filter(|(_, it)| it.cause == cause).map(|(_, it)| it.status).collect();
            format!("{all:?}")
        };
        let planned = |wanted: crate::plan::Intent, status: u16| {
            let count = self.plan.calls.iter().filter(|call| call.intent == wanted).count();
            format!("{:?}", vec![status; count])
        };
        vec![
            Check::same("every sipp caller ended as its scenario says", 0, callers),
            Check::same("every sipp phone ended as its scenario says", 0, phones),
            Check::same(
                "a blocked caller hears busy",
                planned(crate::plan::Intent::Blocked, 486),
                statuses("blocked"),
            ),
            Check::same(
                "an unknown number is not found",
                planned(crate::plan::Intent::Unknown, 404),
                statuses("unknown_number"),
            ),
            Check::same("no phone had two calls at once", 0, self.recount.overlap_count()),
        ]
    }

    fn contacts(&self) -> Vec<Check> {
        let mut expected = BTreeMap::<&str, usize>::new();
        let mut got = BTreeMap::<&str, usize>::new();
        self.told().for_each(|(_, it)| *expected.entry(it.cause).or_default() += 1);
        self.history.contacts.values().for_each(|it| *got.entry(&it.cause).or_default() += 1);
        let mut wrong = Vec::new();
        for (index, told) in self.told() {
            let Some(contact) = self.contact_of(index) else {
                wrong.push(format!("call {index} has no contact"));
                continue;
            };
            let agent = told.agent.map_or("", |agent| AGENTS[agent].id);
            let told_text = format!("{} by {} {agent}", told.cause, told.ended_by);
            let ours = format!("{} by {} {}", contact.cause, contact.ended_by, contact.agent_id);
            if told_text != ours {
                wrong.push(format!("call {index}: sipp {told_text}, contact {ours}"));
            }
        }
        let ended_once = self.history.contacts.values().filter(|it| it.ended_count == 1).count();
        let talks_agree =
            self.history.contacts.values().filter(|it| it.talked_ms != it.talk_between_facts_ms).count();
        let (declines, cancels) = (self.recount.refused_count(486), self.recount.cancelled_count());
        let crossed = self.recount.crossed_count(self.plan, &self.evidence.callers);
        let contacts = || self.history.contacts.values();
        let offers = (
            contacts().map(|it| it.declined_count).sum::<usize>(),
            contacts().map(|it| it.unanswered_count + it.withdrawn_count).sum::<usize>(),
        );
        vec![
            Check::same("every call is one contact", self.plan.calls.len(), self.history.contacts.len()),
            Check::same("every contact ended exactly once", self.plan.calls.len(), ended_once),
            Check::same("contacts by outcome", format!("{expected:?}"), format!("{got:?}")),
            Check::same("each contact's outcome, who ended it, who served it", "", wrong.join("; ")),
            self.talk_times(),
            Check::same("talk time is the time between its facts, to the ms", 0, talks_agree),
            Check::same("no call has an outage, in ms", 0, contacts().map(|it| it.outage_ms()).sum::<i64>()),
            Check::holds(
                "offers declined; unanswered or withdrawn",
                match crossed {
                    0 => format!("{:?}", (declines, cancels)),
                    _ => format!("{:?}, {crossed} of the declines across a BYE", (declines, cancels)),
                },
                format!("{offers:?}"),
                offers.0 + offers.1 == declines + cancels
                    && (declines - crossed..=declines).contains(&offers.0),
            ),
        ]
    }

    fn reports(&self) -> Vec<Check> {
        let mut differing = Vec::new();
        for contact in self.history.contacts.values().filter(|it| !it.company_id.is_empty()) {
            let answer = self.records.get(&contact.contact_id).unwrap_or(&Value::Null);
            let record = field(answer, "contact");
            let of_record = (text(record, "cause"), int(record, "talked_ms"), text(record, "sip_call_id"));
            if of_record != (&contact.cause, contact.talked_ms, &contact.sip_call_id) {
                differing.push(format!("{}: {of_record:?}", contact.contact_id));
            }
        }
        let cells: Vec<&Value> = self.intervals.values().flat_map(|it| list(it, "cells")).collect();
        let sum = |name: &str| cells.iter().map(|cell| int(cell, name)).sum::<i64>();
        let unbalanced = cells
            .iter()
            .filter(|cell| {
                let parts = ["answered_count", "abandoned_count", "flowed_out_count", "waiting_count"];
                int(cell, "entered_count") != parts.iter().map(|name| int(cell, name)).sum::<i64>()
            })
            .count();
        let queued = self.told().filter(|(_, it)| it.queued).count();
        let served = self.told().filter(|(_, it)| it.talk.is_some()).count();
        let abandoned = self.told().filter(|(_, it)| it.cause == "abandoned").count();
        let talked: i64 = self.history.contacts.values().map(|it| it.talked_ms).sum();
        let mut checks = vec![
            Check::same("REST gives each contact's record as its facts say", "", differing.join("; ")),
            Check::same(
                "entered = answered + abandoned + flowed out + waiting, in every cell",
                0,
                unbalanced,
            ),
            Check::same("visits in the interval report", queued, sum("entered_count")),
            Check::same("answered in the interval report", served, sum("answered_count")),
            Check::same("abandoned in the interval report", abandoned, sum("abandoned_count")),
            Check::same(
                "talk time in the interval report is the contacts', to the ms",
                talked,
                sum("talk_ms") + sum("hold_ms"),
            ),
        ];
        checks.push(self.report_of_each_company());
        checks.extend(self.timesheet());
        checks
    }

    fn report_of_each_company(&self) -> Check {
        let (mut counted, mut reported) = (Vec::new(), Vec::new());
        for company_id in company_ids() {
            let company_of = |index: usize| self.contact_of(index).map(|it| it.company_id.as_str());
            let queued =
                self.told().filter(|(index, it)| it.queued && company_of(*index) == Some(company_id));
            let queued: Vec<&Recounted> = queued.map(|(_, it)| it).collect();
            let answered = queued.iter().filter(|it| it.talk.is_some()).count();
            let gave_up = queued.iter().filter(|it| it.cause == "abandoned").count();
            counted.push(format!(
                "{company_id}: {} calls, {answered} answered, {gave_up} gave up",
                queued.len()
            ));
            let total = self.reports.get(company_id).map_or(&Value::Null, |it| field(it, "total"));
            let [entered, answered, abandoned] =
                ["entered_count", "answered_count", "abandoned_count"].map(|name| int(total, name));
            reported.push(format!("{company_id}: {entered} calls, {answered} answered, {abandoned} gave up"));
        }
        let name = "the report of each company is what sipp's logs tell of its calls";
        Check::same(name, counted.join("; "), reported.join("; "))
    }

    fn timesheet(&self) -> Vec<Check> {
        let mut booked = BTreeMap::<&str, i64>::new();
        for line in list(&self.timesheets, "lines") {
            *booked.entry(text(line, "agent_id")).or_default() += int(line, "duration_ms");
        }
        let mut wall = BTreeMap::<&str, i64>::new();
        for session in &self.history.sessions {
            *wall.entry(&session.agent_id).or_default() += session.to.unwrap_or(session.from) - session.from;
        }
        let shifts = AGENTS.iter().zip(&self.evidence.shifts);
        let shifts: Vec<_> =
            shifts.map(|(agent, it)| (it.length_ms(), *wall.get(agent.id).unwrap_or(&0))).collect();
        let agree = shifts.iter().filter(|(possible, told)| possible.contains(told)).count();
        vec![
            Check::same(
                "each agent's timesheet sums to the wall clock of its sessions, to the ms",
                format!("{wall:?}"),
                format!("{booked:?}"),
            ),
            Check::holds(
                "the sessions are as long as the clock outside says",
                format!("{:?}", shifts.iter().map(|(possible, _)| possible).collect::<Vec<_>>()),
                format!("{:?}", shifts.iter().map(|(_, told)| told).collect::<Vec<_>>()),
                agree == AGENTS.len(),
            ),
        ]
    }
}

pub fn company_ids() -> impl Iterator<Item = &'static str> {
    COMPANIES.iter().map(|company| company.id)
}
