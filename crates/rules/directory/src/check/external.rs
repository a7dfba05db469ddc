//! Checks for outbound calls: trunks, the time zones of external numbers, and callback terms.

use std::collections::BTreeSet;

use super::Check;
use crate::call_rules::check_rules;
use trunkline_model::facts::Trunk;
use trunkline_model::facts::calendar::time_zone;
use trunkline_model::vocabulary::{CallbackTerms, Millis, PhoneNumber, TrunkId};

/// More attempts than this would pester the customer.
const ATTEMPTS_MAX: u32 = 10;
const MINUTE: Millis = Millis(60_000);
const DAY: Millis = Millis(86_400_000);
const WEEK: Millis = Millis(7 * 86_400_000);

impl Check<'_> {
    pub(super) fn trunks(&mut self) {
        let operator = &self.wanted.operator;
        let mut seen = BTreeSet::new();
        for (index, trunk) in operator.wanted.trunks.iter().enumerate() {
            let path = format!("{}.trunks[{index}]", operator.path);
            if !seen.insert(&trunk.trunk_id) {
                self.problem(format!("{path}.id"), format!("trunk {} is defined twice", trunk.trunk_id));
            }
            if !names_a_host(&trunk.address) {
                let why = "expected a host and a port, as sip.example.net:5060 or with ;transport=tcp or ;transport=tls behind";
                self.problem(format!("{path}.address"), why);
            }
            if let Some(number) = &trunk.number
                && self.wanted.numbers.iter().all(|it| it.wanted.number != *number)
            {
                let why = format!("{} is in no company's `numbers`", number.reveal());
                self.problem(format!("{path}.number"), why);
            }
            let same_account = |it: &&Trunk| (&it.address, &it.user) == (&trunk.address, &trunk.user);
            if let Some(other) = operator.wanted.trunks[..index]
                .iter()
                .filter(same_account)
                .find(|it| it.number != trunk.number)
            {
                let why = format!("{} has the same address and user, and another `number`", other.trunk_id);
                self.problem(format!("{path}.number"), why);
            }
            if trunk.inbound_line_count > trunk.line_count {
                let why = format!(
                    "{} is more than the trunk's `lines`, {}",
                    trunk.inbound_line_count, trunk.line_count
                );
                self.problem(format!("{path}.inbound_lines"), why);
            }
        }
        let longest = operator.wanted.call_limits.or_default().external_ms_max;
        self.span(format!("{}.call_limits.external_call_max", operator.path), longest, Millis(1_000), DAY);
        let mut seen = BTreeSet::new();
        for (index, zone) in operator.wanted.number_zones.iter().enumerate() {
            let path = format!("{}.number_zones[{index}]", operator.path);
            let digits = zone.prefix.strip_prefix('+').unwrap_or_default();
            if !(1..=15).contains(&digits.len()) || !digits.bytes().all(|digit| digit.is_ascii_digit()) {
                self.problem(
                    format!("{path}.numbers"),
                    "expected how numbers begin: a plus and digits, as +1212",
                );
            } else if !seen.insert(&zone.prefix) {
                self.problem(format!("{path}.numbers"), format!("{} is listed twice", zone.prefix));
            }
            if let Err(why) = time_zone(&zone.time_zone) {
                self.problem(format!("{path}.time_zone"), why.to_string());
            }
        }
    }

    pub(super) fn callback(&mut self, path: &str, terms: &CallbackTerms) {
        self.prompt(format!("{path}.prompt"), &terms.prompt);
        if !(1..=ATTEMPTS_MAX).contains(&terms.attempts_max) {
            let why = format!("{} is outside 1 to {ATTEMPTS_MAX}", terms.attempts_max);
            self.problem(format!("{path}.attempts"), why);
        }
        self.span(format!("{path}.ring"), terms.ring_ms, Millis(5_000), Millis(120_000));
        self.span(format!("{path}.retry"), terms.retry_ms, MINUTE, DAY);
        self.span(format!("{path}.within"), terms.within_ms, MINUTE, WEEK);
        let hours = terms.hours;
        if hours.from_minute >= hours.until_minute || hours.until_minute > 1_440 {
            self.problem(format!("{path}.hours"), "expected a part of one day, as 08:00-21:00");
        }
        self.trunk(path, terms.trunk_id.as_ref());
    }

    pub(super) fn external_number(&mut self, path: &str, number: &PhoneNumber, trunk_id: Option<&TrunkId>) {
        if let Err(why) = check_rules(&self.wanted.operator.wanted.call_rules, number) {
            self.problem(format!("{path}.number"), why.to_string());
        }
        self.trunk(path, trunk_id);
    }

    pub(super) fn trunk(&mut self, path: &str, trunk_id: Option<&TrunkId>) {
        let trunks = &self.wanted.operator.wanted.trunks;
        match trunk_id {
            None if trunks.is_empty() => {
                let why = "a number outside is called through a trunk, and the operator has none: add one under \
                           operator.trunks";
                self.problem(path, why);
            }
            Some(trunk_id) if trunks.iter().all(|trunk| trunk.trunk_id != *trunk_id) => {
                self.problem(format!("{path}.trunk"), format!("no trunk {trunk_id} is defined"));
            }
            _ => {}
        }
    }
}

fn names_a_host(address: &str) -> bool {
    let (host, transport) = address.split_once(';').unwrap_or((address, "transport=udp"));
    let plain = |b: u8| b.is_ascii_alphanumeric() || matches!(b, b'.' | b'-' | b':' | b'[' | b']');
    let named = (1..=255).contains(&host.len()) && host.bytes().all(plain);
    named && ["transport=tls", "transport=tcp", "transport=udp"].contains(&transport)
}
