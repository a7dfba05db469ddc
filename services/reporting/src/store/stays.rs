//! The column of visits: how a contact's [`Stay`]s become rows, and how they are read back.
//!
//! A visit is one [`StayLine`]. Unless the agent that answered handled it alone, one [`WorkLine`] for each agent segment
//! follows, and then one [`ResponseLine`] for each response time. The rows of a contact are adjacent. Rows of store version 6 have no entry and no work lines.

use std::collections::BTreeMap;
use std::str::FromStr;

use trunkline_model::contact::QueueEntry;
use trunkline_model::facts::{CompletionResult, FlowOutReason};
use trunkline_model::vocabulary::{
    AgentId, Channel, CompanyId, IdError, Millis, QueueId, ResponseKind, Timestamp,
};
use trunkline_reporting_rules::{CountedVisit, Measured, ResponseTime, VisitExit, WorkTotals};

use super::chunks::short;
use super::columns::{CHANNEL_ONLY, GONE, RESPONSE, ResponseLine, Row as _, StayLine, WORK, WorkLine};
use super::names::Names;
use super::{DatabaseError, bad_row};
use crate::rows::{LEAVINGS, RowError};

/// The low three bits of [`StayLine::leaving`] hold the position in [`LEAVINGS`], and the next three that in [`QueueEntry::ALL`], from 1.
const ENTRY_SHIFT: u8 = 3;
/// Version 6 set this bit in the visits of callbacks and outbound calls.
const CALLED_BACK_V6: u8 = 0x80;

/// Appends the rows of a visit. `begin` is the beginning of the contact's day.
pub(super) fn put(rows: &mut Vec<u8>, names: &Names, stay: &CountedVisit, line: u32, begin: i64) {
    let it = &stay.measured;
    let leaving = LEAVINGS.iter().position(|leaving| *leaving == it.leaving).unwrap_or_default() as u8;
    let entry = QueueEntry::ALL.iter().position(|entry| *entry == stay.entry).unwrap_or_default() as u8 + 1;
    let visit = StayLine {
        line,
        queue: names.number(it.queue_id.as_str()),
        agent: names.number(it.agent_id.as_ref().map_or("", |it| it.as_str())),
        reason: names.number(stay.reason.map_or("", |it| it.as_str())),
        entered: short(it.entered_at.0 - begin),
        waited: short(it.waited_ms().0),
        rest: short(it.ended_at.since(it.left_at).0),
        talk: short(it.talk_ms.0),
        hold: short(it.hold_ms.0),
        wrap_up: short(it.wrap_up_ms.0),
        leaving: leaving | (entry << ENTRY_SHIFT),
    };
    visit.put(rows);
    let implied = stay.work == sole_work(it).as_slice();
    for (agent_id, work) in stay.work.iter().filter(|_| !implied) {
        let counts = [work.handled_count, work.transferred_count, work.consulted_count, work.held_count];
        let row = WorkLine {
            line,
            agent: names.number(agent_id.as_str()),
            talk: short(work.talk_ms.0),
            hold: short(work.hold_ms.0),
            consult: short(work.consult_ms.0),
            dialling: short(work.dialling_ms.0),
            wrap_up: short(work.wrap_up_ms.0),
            outage: short(work.outage_ms.0),
            counts: counts.map(|count| u8::from(count > 0)),
        };
        row.put(rows);
    }
    for time in &it.responses {
        let row = ResponseLine {
            line,
            agent: names.number(time.agent_id.as_ref().map_or("", |it| it.as_str())),
            kind: time.kind as u32,
            channel: it.channel as u32,
            from: short(time.from.0 - begin),
            duration: short(time.duration_ms().0),
            answered: time.answered,
            closed: time.closed.map_or(0, |it| it as u32 + 1),
        };
        row.put(rows);
    }
}

/// Appends a row with a contact's channel, after those of its visits.
pub(super) fn put_channel(rows: &mut Vec<u8>, channel: Channel, line: u32) {
    ResponseLine { line, kind: CHANNEL_ONLY, channel: channel as u32, ..ResponseLine::default() }.put(rows);
}

/// The work that a visit without work lines stands for.
fn sole_work(it: &Measured) -> Option<(AgentId, WorkTotals)> {
    Some((it.agent_id.clone()?, WorkTotals::of_sole_handler(it.talk_ms, it.hold_ms, it.wrap_up_ms)))
}

#[derive(Clone, Copy)]
pub(super) struct ContactRows<'a> {
    /// The contact's line in its chunk.
    pub line: u32,
    rows: &'a [u8],
}

/// The contacts of a column, without those that were opened again.
pub(super) fn contacts(mut rest: &[u8]) -> impl Iterator<Item = ContactRows<'_>> {
    let all = std::iter::from_fn(move || {
        let line = StayLine::all(rest).next()?.line;
        let count = StayLine::all(rest).take_while(|it| it.line == line).count();
        let (rows, behind) = rest.split_at(count * StayLine::WIDTH);
        rest = behind;
        Some(ContactRows { line, rows })
    });
    all.filter(|it| it.rows.last() != Some(&GONE))
}

impl ContactRows<'_> {
    pub fn visits(self) -> impl Iterator<Item = StayLine> {
        StayLine::all(self.rows).filter(|it| ![WORK, RESPONSE].contains(&it.leaving))
    }

    /// Whether the agent with this number took part.
    pub fn has_agent(self, agent: u32) -> bool {
        let of_row = |row: &[u8]| match row.last() {
            Some(&WORK) => WorkLine::get(row).agent,
            Some(&RESPONSE) => ResponseLine::get(row).agent,
            _ => StayLine::get(row).agent,
        };
        self.rows.as_chunks::<{ StayLine::WIDTH }>().0.iter().any(|row| of_row(row) == agent)
    }
}

/// Decodes the visits of one company's contacts. Each name is parsed once.
pub(super) struct StayDecoder<'a> {
    names: &'a Names,
    company_id: &'a CompanyId,
    queues: Vec<Option<QueueId>>,
    agents: Vec<Option<AgentId>>,
    reasons: BTreeMap<u32, Option<FlowOutReason>>,
    stays: Vec<CountedVisit>,
}

impl<'a> StayDecoder<'a> {
    pub fn new(names: &'a Names, company_id: &'a CompanyId) -> Self {
        let (queues, agents, reasons, stays) = Default::default();
        Self { names, company_id, queues, agents, reasons, stays }
    }

    /// The visits of a contact, in order. `begin` is the beginning of its day.
    pub fn decode(
        &mut self,
        contact: ContactRows<'_>,
        begin: i64,
    ) -> Result<&mut [CountedVisit], DatabaseError> {
        self.stays.clear();
        let mut follows_visit = false;
        for row in contact.rows.as_chunks::<{ StayLine::WIDTH }>().0 {
            if row.last() == Some(&RESPONSE) {
                self.response(ResponseLine::get(row), begin)?;
                continue;
            }
            let is_visit = row.last() != Some(&WORK);
            if is_visit {
                let stay = self.visit(StayLine::get(row), begin)?;
                self.stays.push(stay);
            } else {
                let row = WorkLine::get(row);
                let agent_id = parsed(self.names, &mut self.agents, row.agent)?;
                let stay =
                    self.stays.last_mut().ok_or(RowError::Field("work")).map_err(bad_row("a visit"))?;
                if follows_visit {
                    stay.work.clear();
                }
                stay.work.push((agent_id, work(&row)));
            }
            follows_visit = is_visit;
        }
        Ok(&mut self.stays)
    }

    /// Adds a response time to the last visit, and sets the channel of all visits so far.
    fn response(&mut self, row: ResponseLine, begin: i64) -> Result<(), DatabaseError> {
        let bad = |field| bad_row("a response time")(RowError::Field(field));
        let channel = *Channel::ALL.get(row.channel as usize).ok_or_else(|| bad("channel"))?;
        self.stays.iter_mut().for_each(|stay| stay.measured.channel = channel);
        if row.kind == CHANNEL_ONLY {
            return Ok(());
        }
        let from = Timestamp(begin + i64::from(row.from));
        let result =
            |index: u32| CompletionResult::ALL.get(index as usize).copied().ok_or_else(|| bad("result"));
        let time = ResponseTime {
            kind: *ResponseKind::ALL.get(row.kind as usize).ok_or_else(|| bad("kind"))?,
            from,
            to: from + millis(row.duration),
            answered: row.answered,
            closed: row.closed.checked_sub(1).map(result).transpose()?,
            agent_id: (row.agent != 0)
                .then(|| parsed(self.names, &mut self.agents, row.agent))
                .transpose()?,
        };
        self.stays.last_mut().ok_or_else(|| bad("visit"))?.measured.responses.push(time);
        Ok(())
    }

    fn visit(&mut self, row: StayLine, begin: i64) -> Result<CountedVisit, DatabaseError> {
        let bad = |field| bad_row("a visit")(RowError::Field(field));
        let entered_at = Timestamp(begin + i64::from(row.entered));
        let left_at = entered_at + millis(row.waited);
        let agent_id = (row.agent != 0).then(|| parsed(self.names, &mut self.agents, row.agent));
        let measured = Measured {
            queue_id: parsed(self.names, &mut self.queues, row.queue)?,
            entered_at,
            left_at,
            ended_at: left_at + millis(row.rest),
            leaving: *LEAVINGS.get(usize::from(row.leaving & 7)).ok_or_else(|| bad("leaving"))?,
            agent_id: agent_id.transpose()?,
            talk_ms: millis(row.talk),
            hold_ms: millis(row.hold),
            wrap_up_ms: millis(row.wrap_up),
            threshold_ms: Millis::ZERO,
            in_progress: false,
            channel: self.stays.last().map_or(Channel::Voice, |it| it.measured.channel),
            responses: Vec::new(),
        };
        let reason = *self.reasons.entry(row.reason).or_insert_with(|| {
            let word = self.names.text(row.reason);
            FlowOutReason::ALL.into_iter().find(|reason| reason.as_str() == word)
        });
        let entry = match usize::from((row.leaving >> ENTRY_SHIFT) & 7).checked_sub(1) {
            Some(position) => *QueueEntry::ALL.get(position).ok_or_else(|| bad("entry"))?,
            None => {
                let answered_before = self.stays.last().map(|it| it.measured.leaving == VisitExit::Answered);
                crate::rows::entry_v6(row.leaving & CALLED_BACK_V6 != 0, answered_before)
            }
        };
        let work = sole_work(&measured).into_iter().collect();
        Ok(CountedVisit { company_id: self.company_id.clone(), measured, reason, entry, work })
    }
}

fn millis(stored: u32) -> Millis {
    Millis(i64::from(stored))
}

fn work(row: &WorkLine) -> WorkTotals {
    let [handled_count, transferred_count, consulted_count, held_count] = row.counts.map(u64::from);
    WorkTotals {
        talk_ms: millis(row.talk),
        hold_ms: millis(row.hold),
        consult_ms: millis(row.consult),
        dialling_ms: millis(row.dialling),
        wrap_up_ms: millis(row.wrap_up),
        outage_ms: millis(row.outage),
        handled_count,
        transferred_count,
        consulted_count,
        held_count,
        unfinished_count: 0,
    }
}

/// The id with this number. `known` has those that were parsed before, by number.
fn parsed<T: Clone + FromStr<Err = IdError>>(
    names: &Names,
    known: &mut Vec<Option<T>>,
    number: u32,
) -> Result<T, DatabaseError> {
    let index = number as usize;
    if let Some(Some(id)) = known.get(index) {
        return Ok(id.clone());
    }
    let id: T = names.text(number).parse().map_err(RowError::Id).map_err(bad_row("a name"))?;
    known.resize(known.len().max(index + 1), None);
    known[index] = Some(id.clone());
    Ok(id)
}

#[cfg(test)]
mod tests {
    use trunkline_model::samples::id;
    use trunkline_reporting_rules::{Figures, Scope};

    use super::super::Store;
    use super::*;

    #[test]
    fn the_rows_of_version_6_are_read_as_an_overflow_a_transfer_and_a_callback() {
        let dir = tempfile::tempdir().unwrap();
        let (store, _) = Store::open(&dir.path().join("store.redb")).unwrap();
        let [first, second, agent] = ["que_a", "que_b", "agt_a"].map(|it| store.names.number(it));
        let answered = StayLine { queue: second, agent, talk: 7, leaving: 1, ..StayLine::default() };
        let mut column = Vec::new();
        for row in [
            StayLine { queue: first, waited: 100, leaving: 4, ..StayLine::default() },
            StayLine { entered: 100, waited: 20, ..answered },
            StayLine { entered: 200, ..answered },
            StayLine { line: 1, leaving: GONE, ..answered },
            StayLine { line: 2, leaving: 0x81, ..answered },
        ] {
            row.put(&mut column);
        }
        let (company_id, mut figures) = (id("cmp_a"), Figures::default());
        let mut decoder = StayDecoder::new(&store.names, &company_id);
        for contact in contacts(&column) {
            figures.add_contact(decoder.decode(contact, 0).unwrap(), Scope::COMPANY);
        }
        let Figures { visits, requeued, callbacks, answered_wait_ms, work, .. } = figures;
        assert_eq!([visits.entered, visits.answered, requeued.answered, callbacks.answered], [1; 4]);
        assert_eq!((answered_wait_ms, work.talk_ms, work.handled_count), (Millis(120), Millis(21), 2));
    }
}
