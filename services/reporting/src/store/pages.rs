//! Pages of closed contacts, by any combination of filters, with their total.

use std::cell::RefCell;
use std::collections::BTreeMap;

use redb::ReadableTable;
use trunkline_model::contact::Origin;
use trunkline_model::vocabulary::{AgentId, Channel, CompanyId, ContactId, Millis, QueueId, Timestamp};
use trunkline_reporting_rules::{ContactRecord, ContactWork, DrillDown, stays_with};
use trunkline_runtime_keys::KeyStore;

use super::chunks::{DAY_MS, HeadRow, day_of, intact, outcome_of, read_head, short};
use super::columns::{ABANDONED, ANSWERED, GONE, IndexRow, LEFT, Row as _, contains, ids, pack, result_key};
use super::names::Names;
use super::numbers::open_number;
use super::read::StoreSnapshot;
use super::stays::{self, StayDecoder};
use super::tables::{ChunkKey, HEADS, IDS, LINES, STAYS};
use super::{DatabaseError, bad_row, failed};
use crate::rows::{RowError, unseal};

#[derive(Debug, Clone, Default)]
pub struct ContactFilter {
    /// Arrived at or after this.
    pub from: Option<Timestamp>,
    /// Arrived before this.
    pub to: Option<Timestamp>,
    /// Was in this queue at any time.
    pub queue_id: Option<QueueId>,
    /// This agent took part.
    pub agent_id: Option<AgentId>,
    /// `answered`, `abandoned`, `left`, `live`, or the name of a cause; empty for any.
    pub outcome: String,
    /// Digits that the caller's number contains.
    pub caller: String,
    /// Whether `caller` must match the whole number.
    pub whole_caller: bool,
    /// Whether `caller` may also match the number of a callback.
    pub or_callback_number: bool,
    /// Opens sealed numbers for `caller`. It must hold the keys of the period in memory.
    pub keys: KeyStore,
    pub waited_min: Millis,
    pub waited_max: Option<Millis>,
    pub channel: Option<Channel>,
    pub origin: Option<Origin>,
    /// With this final result, which is empty for a contact without one.
    pub result: Option<String>,
    /// Counted by this figure. Mutable because it caches opening hours.
    pub drill_down: Option<RefCell<DrillDown>>,
}

/// Contacts of one page, newest first, and how many there are in all.
#[derive(Debug, Default)]
pub struct Page {
    /// When each arrived, and its id.
    pub contacts: Vec<(Timestamp, ContactId)>,
    /// All that match, on whatever page.
    pub total: u64,
}

fn outcome_code(word: &str) -> Option<u8> {
    [("answered", ANSWERED), ("abandoned", ABANDONED), ("left", LEFT)]
        .into_iter()
        .find_map(|(known, code)| (known == word).then_some(code))
}

impl ContactFilter {
    pub fn matches(&self, record: &ContactRecord, work: &ContactWork, now: Timestamp) -> bool {
        let outcome = || match (self.outcome.as_str(), record.end) {
            ("", _) => true,
            ("live", end) => end.is_none(),
            (_, None) => false,
            (word, Some(end)) => match outcome_code(word) {
                Some(code) => code == outcome_of(record),
                None => end.cause.as_str() == word,
            },
        };
        let waited = record.waited_ms();
        let in_queue = |it: &QueueId| {
            record.last_queue() == Some(it) || record.history.queues.iter().any(|visit| visit.queue_id == *it)
        };
        let took_part = |it: &AgentId| {
            stays_with(record, work, now)
                .iter()
                .flat_map(|stay| &stay.work)
                .any(|(agent_id, _)| agent_id == it)
        };
        self.in_time(record.arrived_at)
            && self.queue_id.as_ref().is_none_or(in_queue)
            && self.agent_id.as_ref().is_none_or(took_part)
            && self.channel.is_none_or(|it| it == record.channel)
            && self.origin.is_none_or(|it| it == record.history.origin)
            && self.result.as_deref().is_none_or(|it| it == record.result(work))
            && outcome()
            && (self.caller.is_empty() || self.has_number(record))
            && waited >= self.waited_min
            && self.waited_max.is_none_or(|it| waited <= it)
            && self
                .drill_down
                .as_ref()
                .is_none_or(|it| it.borrow_mut().counts(&mut stays_with(record, work, now)))
    }

    fn has_number(&self, record: &ContactRecord) -> bool {
        let matches = |number| self.called_from(open_number(&self.keys, number), pack(&self.caller));
        let company_id = record.company_id.as_ref().map_or("", CompanyId::as_str);
        (matches(record.caller.as_ref())
            || (self.or_callback_number && matches(record.callback_number.as_ref())))
            && !self.keys.is_erased(company_id, record.contact_id.as_str(), record.arrived_at)
    }

    /// Whether a caller's number matches the requested digits.
    fn called_from(&self, number: u64, digits: u64) -> bool {
        if self.whole_caller { number == digits } else { contains(number, digits) }
    }

    fn in_time(&self, at: Timestamp) -> bool {
        self.from.is_none_or(|from| from <= at) && self.to.is_none_or(|to| at < to)
    }
}

/// [`ContactFilter`] for lines. `None` when no line can match.
struct IndexFilter {
    queue: Option<u32>,
    agent: Option<u32>,
    outcome: Option<u8>,
    cause: Option<u32>,
    channel: Option<u8>,
    origin: Option<u8>,
    result: Option<u32>,
    /// Whether a contact's visits have to be read.
    needs_visits: bool,
    digits: u64,
    waited: std::ops::RangeInclusive<u32>,
}

impl IndexFilter {
    fn of(wanted: &ContactFilter, names: &Names) -> Option<Self> {
        let number = |id: Option<&str>| match id {
            None => Some(None),
            Some(text) => names.find(text).map(Some),
        };
        let outcome = outcome_code(&wanted.outcome);
        let cause = (!wanted.outcome.is_empty() && outcome.is_none()).then_some(wanted.outcome.as_str());
        Some(Self {
            queue: number(wanted.queue_id.as_ref().map(|it| it.as_str()))?,
            agent: number(wanted.agent_id.as_ref().map(|it| it.as_str()))?,
            outcome,
            cause: number(cause)?,
            channel: wanted.channel.map(|it| it as u8),
            origin: wanted.origin.map(|it| it as u8),
            result: wanted.result.as_deref().map(result_key),
            needs_visits: wanted.queue_id.is_some()
                || wanted.agent_id.is_some()
                || wanted.drill_down.is_some(),
            digits: pack(&wanted.caller),
            waited: short(wanted.waited_min.0)..=wanted.waited_max.map_or(u32::MAX, |it| short(it.0)),
        })
    }

    fn open(&self) -> bool {
        let Self { outcome, cause, channel, origin, result, needs_visits, digits, waited, .. } = self;
        (outcome, cause, channel, origin, result) == (&None, &None, &None, &None, &None)
            && (*needs_visits, *digits) == (false, 0)
            && *waited == (0..=u32::MAX)
    }

    fn takes(&self, line: &IndexRow) -> bool {
        line.outcome != GONE
            && self.channel.is_none_or(|it| it == line.source[0])
            && self.origin.is_none_or(|it| it == line.source[1])
            && self.result.is_none_or(|it| it == line.result)
            && self.outcome.is_none_or(|it| it == line.outcome)
            && self.cause.is_none_or(|it| it == line.cause)
            && self.waited.contains(&line.waited)
    }
}

impl StoreSnapshot {
    /// A company's matching closed contacts, newest first: at most `size` that arrived before `before` (arrival, then id), and
    /// the total number of matches.
    pub fn contacts(
        &self,
        company_id: &CompanyId,
        wanted: &ContactFilter,
        before: Option<&(Timestamp, ContactId)>,
        size: usize,
    ) -> Result<Page, DatabaseError> {
        self.noted(self.page(company_id, wanted, before, size))
    }

    fn page(
        &self,
        company_id: &CompanyId,
        wanted: &ContactFilter,
        before: Option<&(Timestamp, ContactId)>,
        size: usize,
    ) -> Result<Page, DatabaseError> {
        let mut page = Page::default();
        let Some(company) = self.names.find(company_id.as_str()) else { return Ok(page) };
        let Some(sieve) = IndexFilter::of(wanted, &self.names) else { return Ok(page) };
        if wanted.outcome == "live" {
            return Ok(page);
        }
        let heads = self.read.open_table(HEADS).map_err(failed("read"))?;
        let first = (company, wanted.from.map_or(i32::MIN, day_of), 0);
        // A figure counts a contact by its visits, which may begin days after its arrival.
        let visits = wanted.drill_down.as_ref().map(|it| it.borrow().visits_from()..it.borrow().period.end);
        let to = wanted.to.or(visits.as_ref().map(|it| it.end));
        let last = (company, to.map_or(i32::MAX, day_of), u32::MAX);
        let mut decoder = StayDecoder::new(&self.names, company_id);
        // The matches of the current day, whose chunks are not ordered by time.
        let mut day: (i32, Vec<(u32, ChunkKey, u32)>) = (i32::MAX, Vec::new());
        for entry in heads.range(first..=last).map_err(failed("read"))?.rev() {
            let (key, head) = entry.map_err(failed("read"))?;
            let (key, head): (ChunkKey, HeadRow) =
                (key.value(), unseal(head.value()).map_err(bad_row("a chunk"))?);
            if key.1 != day.0 {
                self.fill(&mut page, &mut day.1, before, size)?;
                day.0 = key.1;
            }
            let begin = i64::from(key.1) * DAY_MS;
            if visits.as_ref().is_some_and(|it| begin + i64::from(head.entered_max) < it.start.0) {
                continue;
            }
            let whole = wanted.in_time(Timestamp(begin)) && wanted.in_time(Timestamp(begin + DAY_MS - 1));
            let full = page.contacts.len() >= size || before.is_some_and(|(at, _)| at.0 < begin);
            if full && whole && sieve.open() && !self.hidden.contains_key(&key) {
                page.total += u64::from(head.line_count - head.gone_count);
                continue;
            }
            let by_visits =
                sieve.needs_visits.then(|| self.sift_visits(key, &head, (&sieve, wanted), &mut decoder));
            let by_visits = by_visits.transpose()?;
            self.sift(company_id, key, &head, (&sieve, wanted), |line, arrived| {
                if by_visits.as_ref().is_some_and(|it| it.get(line as usize) != Some(&true)) {
                    return;
                }
                page.total += 1;
                if !full {
                    day.1.push((arrived, key, line));
                }
            })?;
        }
        self.fill(&mut page, &mut day.1, before, size)?;
        Ok(page)
    }

    /// For each line of a chunk, whether the contact's visits match the requested queue, agent and figure.
    fn sift_visits(
        &self,
        key: ChunkKey,
        head: &HeadRow,
        (sieve, wanted): (&IndexFilter, &ContactFilter),
        decoder: &mut StayDecoder<'_>,
    ) -> Result<Vec<bool>, DatabaseError> {
        let mut taken = vec![false; head.line_count as usize];
        let table = self.read.open_table(STAYS).map_err(failed("read"))?;
        let Some(rows) = table.get(key).map_err(failed("read"))? else { return Ok(taken) };
        for contact in stays::contacts(intact(rows.value(), head.stays_sum)?) {
            let Some(slot) = taken.get_mut(contact.line as usize) else { continue };
            *slot = sieve.queue.is_none_or(|queue| contact.visits().any(|it| it.queue == queue))
                && sieve.agent.is_none_or(|agent| contact.has_agent(agent));
            if let Some(drill_down) = wanted.drill_down.as_ref().filter(|_| *slot) {
                *slot = drill_down.borrow_mut().counts(decoder.decode(contact, i64::from(key.1) * DAY_MS)?);
            }
        }
        Ok(taken)
    }

    /// Yields the line and arrival of each matching contact of a chunk.
    fn sift(
        &self,
        company_id: &CompanyId,
        key: ChunkKey,
        head: &HeadRow,
        (sieve, wanted): (&IndexFilter, &ContactFilter),
        mut each: impl FnMut(u32, u32),
    ) -> Result<(), DatabaseError> {
        let lines = self.read.open_table(LINES).map_err(failed("read"))?;
        let Some(lines) = lines.get(key).map_err(failed("read"))? else { return Ok(()) };
        let numbers =
            (sieve.digits != 0).then(|| self.numbers(&wanted.keys, company_id, (key, head))).transpose()?;
        let (begin, hidden) = (i64::from(key.1) * DAY_MS, self.hidden.get(&key));
        for (place, line) in IndexRow::all(intact(lines.value(), head.lines_sum)?).enumerate() {
            if !sieve.takes(&line) || !wanted.in_time(Timestamp(begin + i64::from(line.arrived))) {
                continue;
            }
            if hidden.is_some_and(|lines| lines.contains(&(place as u32))) {
                continue;
            }
            if let Some(numbers) = &numbers {
                let matches = |number: &u64| wanted.called_from(*number, sieve.digits);
                let called_back =
                    || wanted.or_callback_number && numbers.callbacks.get(&place).is_some_and(matches);
                if !numbers.callers.get(place).is_some_and(matches) && !called_back() {
                    continue;
                }
            }
            each(place as u32, line.arrived);
        }
        Ok(())
    }

    /// Puts the matches of one day on the page, as far as there is room.
    fn fill(
        &self,
        page: &mut Page,
        day: &mut Vec<(u32, ChunkKey, u32)>,
        before: Option<&(Timestamp, ContactId)>,
        size: usize,
    ) -> Result<(), DatabaseError> {
        let room = size.saturating_sub(page.contacts.len());
        let at = |arrived: u32, key: ChunkKey| Timestamp(i64::from(key.1) * DAY_MS + i64::from(arrived));
        let mut rows = std::mem::take(day);
        rows.retain(|(arrived, key, _)| before.is_none_or(|(before, _)| at(*arrived, *key) <= *before));
        rows.sort_unstable_by(|left, right| right.cmp(left));
        // Contacts of one instant are ordered by id, and so are those of the instant at which the page before ended.
        let ties = before
            .map_or(0, |(before, _)| rows.iter().take_while(|(it, key, _)| at(*it, *key) == *before).count());
        let enough = (room + ties).min(rows.len());
        let edge = enough.checked_sub(1).and_then(|last| rows.get(last)).map(|(arrived, ..)| *arrived);
        let enough =
            rows.iter().take_while(|(arrived, ..)| edge.is_some_and(|edge| *arrived >= edge)).count();
        rows.truncate(enough);
        let heads = self.read.open_table(HEADS).map_err(failed("read"))?;
        let table = self.read.open_table(IDS).map_err(failed("read"))?;
        let mut chunks: BTreeMap<ChunkKey, BTreeMap<u32, u32>> = BTreeMap::new();
        for (arrived, key, line) in rows {
            chunks.entry(key).or_default().insert(line, arrived);
        }
        let mut found = Vec::new();
        for (key, lines) in chunks {
            let Some(names) = table.get(key).map_err(failed("read"))? else { continue };
            let head = read_head(&heads, key)?;
            for (line, id) in ids(intact(names.value(), head.ids_sum)?).enumerate() {
                let Some(arrived) = lines.get(&(line as u32)) else { continue };
                let id = ContactId::parse(id).map_err(RowError::Id).map_err(bad_row("a contact"))?;
                found.push((at(*arrived, key), id));
            }
        }
        found.retain(|it| before.is_none_or(|before| it < before));
        found.sort_unstable_by(|left, right| right.cmp(left));
        page.contacts.extend(found.into_iter().take(room));
        Ok(())
    }
}
