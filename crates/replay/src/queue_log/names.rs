//! Matches phone names to member names, so that each member has one name.
//!
//! `ADDMEMBER` and `REMOVEMEMBER` name the member's phone (`PJSIP/101`), while call events name the member (`Anna`), unless
//! Asterisk's `log_membername_as_agent` is on. No line links the two. A phone and a member, neither of which has lines of the
//! other kind, are matched if the member's name contains the phone's, or else if the phone was in the queue each time that the
//! member was called there. Members who came and went at the same times may be confused with each other, which changes no
//! figure.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_model::vocabulary::{Millis, Timestamp};

use super::presence::Times;
use super::{Event, QueueEvent};
use crate::day::Shift;

/// The log counts whole seconds.
const SECOND: Millis = Millis::from_secs(1);

/// The queues a telephone was in, and when.
type Phones<'a> = BTreeMap<&'a str, BTreeMap<&'a str, Vec<Shift>>>;
/// When members were called, and in which queue.
type Calls<'a> = BTreeMap<&'a str, Vec<(&'a str, Timestamp)>>;

/// Renames the phones in the events to their members. Returns each matched pair of names.
pub(super) fn join(events: &mut [Event]) -> Vec<(String, String)> {
    let (phones, calls) = (phones(events), calls(events));
    let phones: Phones<'_> = phones.into_iter().filter(|(name, _)| !calls.contains_key(name)).collect();
    let placed: BTreeSet<&str> = events.iter().filter(|it| places(it)).map(|it| it.member.as_str()).collect();
    let calls: Calls<'_> = calls.into_iter().filter(|(name, _)| !placed.contains(name)).collect();
    let members = matched(&phones, &calls);
    let mut owners: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for (member, phone) in &members {
        owners.entry(phone).or_default().push(member);
    }
    // Several members may have used one phone in turn.
    for (member, calls) in
        calls.iter().filter(|(name, calls)| !members.contains_key(*name) && !calls.is_empty())
    {
        if let Some(phone) = owners.keys().copied().find(|phone| covers(&phones[phone], calls)) {
            owners.entry(phone).or_default().push(member);
        }
    }
    let renamed = |event: &Event| {
        let owners = owners.get(event.member.as_str())?;
        let time = time_of(event, &phones[event.member.as_str()]);
        let active = |member: &&&str| {
            time.is_some_and(|time| calls[**member].iter().any(|(_, at)| within(&time, *at)))
        };
        owners.iter().find(active).or(owners.first()).map(|it| (*it).to_owned())
    };
    let names: Vec<Option<String>> = events.iter().map(renamed).collect();
    let joined = owners.iter().flat_map(|(phone, members)| {
        members.iter().map(move |member| ((*phone).to_owned(), (*member).to_owned()))
    });
    let joined = joined.collect();
    for (event, name) in events.iter_mut().zip(names) {
        if let Some(name) = name {
            event.member = name;
        }
    }
    joined
}

/// Whether a line records that its member joined or left.
fn places(event: &Event) -> bool {
    matches!(
        event.what,
        QueueEvent::Added { .. } | QueueEvent::Removed | QueueEvent::SignedIn | QueueEvent::SignedOut { .. }
    )
}

fn phones(events: &[Event]) -> Phones<'_> {
    let mut phones: BTreeMap<&str, BTreeMap<&str, Times>> = BTreeMap::new();
    let (Some(first), Some(last)) = (events.first(), events.last()) else { return Phones::new() };
    for event in
        events.iter().filter(|event| matches!(event.what, QueueEvent::Added { .. } | QueueEvent::Removed))
    {
        let times = phones.entry(&event.member).or_default().entry(&event.queue);
        match event.what {
            QueueEvent::Added { .. } => times.or_default().begin(event.at),
            // It has been present since the beginning of the log.
            _ => times.or_insert_with(|| Times::since(first.at)).end(event.at),
        }
    }
    let told = phones.into_iter().map(|(name, queues)| {
        let times = queues.into_iter().map(|(queue, times)| (queue, times.told(last.at)));
        (name, times.collect())
    });
    told.collect()
}

fn calls(events: &[Event]) -> Calls<'_> {
    let mut calls = Calls::new();
    for event in events {
        let rang = match event.what {
            QueueEvent::Connected { rang, .. }
            | QueueEvent::RangOut { rang }
            | QueueEvent::RingCancelled { rang } => rang,
            QueueEvent::Completed { .. } => {
                calls.entry(&event.member).or_default();
                continue;
            }
            _ => continue,
        };
        let at = event.at - rang.unwrap_or(Millis::ZERO);
        calls.entry(&event.member).or_default().push((event.queue.as_str(), at));
    }
    calls
}

fn within(time: &Shift, at: Timestamp) -> bool {
    time.from - SECOND <= at && at <= time.until + SECOND
}

/// Whether a phone was in the queue at each of these calls.
fn covers(phone: &BTreeMap<&str, Vec<Shift>>, calls: &[(&str, Timestamp)]) -> bool {
    calls
        .iter()
        .all(|(queue, at)| phone.get(queue).is_some_and(|times| times.iter().any(|time| within(time, *at))))
}

/// The phone's period in a queue that an event begins, ends or falls within.
fn time_of(event: &Event, phone: &BTreeMap<&str, Vec<Shift>>) -> Option<Shift> {
    let mut times = phone.iter().filter(|(queue, _)| event.queue.is_empty() || **queue == event.queue);
    times.find_map(|(_, times)| {
        let its = |time: &&Shift| match event.what {
            QueueEvent::Added { .. } => time.from <= event.at && event.at < time.until,
            _ => time.from < event.at && event.at <= time.until,
        };
        times.iter().find(its).copied()
    })
}

/// The phone of each member that has one.
fn matched<'a>(phones: &Phones<'a>, calls: &Calls<'a>) -> BTreeMap<&'a str, &'a str> {
    let mut phone_of = BTreeMap::new();
    let named = |phone: &str, member: &str| {
        let number = phone.split_once('/').map_or(phone, |(_, rest)| rest);
        let number = number.split(['@', '/']).next().unwrap_or(number);
        let mut words = member.split(|it: char| !it.is_alphanumeric());
        words.any(|word| !word.is_empty() && word.eq_ignore_ascii_case(number))
    };
    for member in calls.keys() {
        let mut candidates = phones.keys().filter(|phone| named(phone, member));
        if let (Some(phone), None) = (candidates.next(), candidates.next())
            && calls.keys().filter(|member| named(phone, member)).count() == 1
        {
            phone_of.insert(*member, *phone);
        }
    }
    let taken: BTreeSet<&str> = phone_of.values().copied().collect();
    let mut could: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for (member, calls) in
        calls.iter().filter(|(name, calls)| !phone_of.contains_key(*name) && !calls.is_empty())
    {
        let free = phones.iter().filter(|(phone, _)| !taken.contains(*phone));
        let could_be = free.filter(|(_, queues)| covers(queues, calls)).map(|(phone, _)| *phone);
        could.insert(member, could_be.collect());
    }
    // Maximum bipartite matching of members to phones (Kuhn 1955).
    let mut member_of = BTreeMap::new();
    for member in could.keys() {
        place(member, &could, &mut member_of, &mut BTreeSet::new());
    }
    phone_of.extend(member_of.into_iter().map(|(phone, member)| (member, phone)));
    phone_of
}

/// Finds a phone for a member, reassigning other members along an augmenting path if necessary.
fn place<'a>(
    member: &'a str,
    could: &BTreeMap<&'a str, Vec<&'a str>>,
    member_of: &mut BTreeMap<&'a str, &'a str>,
    tried: &mut BTreeSet<&'a str>,
) -> bool {
    for phone in &could[member] {
        if tried.insert(phone) {
            let other = member_of.get(phone).copied();
            if other.is_none_or(|other| place(other, could, member_of, tried)) {
                member_of.insert(phone, member);
                return true;
            }
        }
    }
    false
}
