//! Slows down the guessing of SIP passwords, without locking the real phone out.
//!
//! Each failure is charged to some budgets, and a password is not checked while one of them is spent. A phone that has proved its
//! password is charged to a budget of its own, which a stranger cannot name.

use std::collections::{BTreeMap, VecDeque};

use trunkline_model::vocabulary::{Millis, Timestamp};

/// With more budgets in use, only known phones are checked.
const BUDGET_COUNT_MAX: usize = 100_000;
/// An agent has up to five phones, and each is known in three ways.
const KNOWN_COUNT_MAX: usize = 16;
const PRUNED_EVERY: Millis = Millis(60_000);

/// A request with a password.
#[derive(Debug, Clone)]
pub struct PasswordAttempt {
    pub account: String,
    /// The IPv4 address or the IPv6 network that it comes from.
    pub source: String,
    pub port: u16,
    /// What stays the same when the phone gets another address. Empty for nothing.
    pub device: String,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Budget {
    Device { account: String, device: String },
    Flow { account: String, source: String, port: u16 },
    AccountAtSource { account: String, source: String },
    Source(String),
    Account(String),
}

impl Budget {
    /// How many failures may come at once, and the time after which one is forgiven. One phone with an outdated password spends
    /// neither its office's budget nor its account's.
    fn rate(&self) -> (i64, Millis) {
        match self {
            Self::Device { .. } | Self::Flow { .. } | Self::AccountAtSource { .. } => (10, Millis(60_000)),
            Self::Account(_) => (40, Millis(10_000)),
            Self::Source(_) => (100, Millis(5_000)),
        }
    }
}

impl PasswordAttempt {
    /// The ways in which its phone may be known, the narrowest first.
    fn identities(&self) -> impl Iterator<Item = Budget> {
        let Self { account, source, port, device } = self.clone();
        let device = (!device.is_empty()).then(|| Budget::Device { account: account.clone(), device });
        let flow = Budget::Flow { account: account.clone(), source: source.clone(), port };
        device.into_iter().chain([flow, Budget::AccountAtSource { account, source }])
    }
}

#[derive(Debug, Default)]
pub struct PasswordThrottle {
    /// When all failures of each budget are forgiven.
    forgiven_at: BTreeMap<Budget, Timestamp>,
    /// By account, the newest first.
    known: BTreeMap<String, VecDeque<Budget>>,
    pruned_at: Option<Timestamp>,
}

impl PasswordThrottle {
    /// How long it takes until the attempt's password is checked. `None` when it is checked now.
    pub fn wait(&mut self, now: Timestamp, attempt: &PasswordAttempt) -> Option<Millis> {
        if self.pruned_at.is_none_or(|at| now.since(at) >= PRUNED_EVERY) {
            self.forgiven_at.retain(|_, at| *at > now);
            self.pruned_at = Some(now);
        }
        if self.forgiven_at.len() >= BUDGET_COUNT_MAX && self.known_as(attempt).is_none() {
            return Some(PRUNED_EVERY);
        }
        let wait = |budget: Budget| {
            let (count, every) = budget.rate();
            Some(Millis(self.forgiven_at.get(&budget)?.0 - now.0 - (count - 1) * every.0))
        };
        self.budgets(attempt).into_iter().filter_map(wait).max().filter(|it| *it > Millis::ZERO)
    }

    pub fn failed(&mut self, now: Timestamp, attempt: &PasswordAttempt) {
        for budget in self.budgets(attempt) {
            let (_, every) = budget.rate();
            let at = self.forgiven_at.entry(budget).or_insert(now);
            *at = (*at).max(now) + every;
        }
    }

    /// The phone has proved its password.
    pub fn granted(&mut self, attempt: &PasswordAttempt) {
        let known = self.known.entry(attempt.account.clone()).or_default();
        for identity in attempt.identities() {
            known.retain(|it| *it != identity);
            known.push_front(identity);
        }
        known.truncate(KNOWN_COUNT_MAX);
    }

    fn known_as(&self, attempt: &PasswordAttempt) -> Option<Budget> {
        let known = self.known.get(&attempt.account)?;
        attempt.identities().find(|it| known.contains(it))
    }

    fn budgets(&self, attempt: &PasswordAttempt) -> Vec<Budget> {
        if let Some(own) = self.known_as(attempt) {
            return vec![own];
        }
        let (account, source) = (attempt.account.clone(), attempt.source.clone());
        let both = Budget::AccountAtSource { account: account.clone(), source: source.clone() };
        vec![both, Budget::Source(source), Budget::Account(account)]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: Timestamp = Timestamp(1_000_000);

    fn attempt(account: &str, source: &str, port: u16, device: &str) -> PasswordAttempt {
        PasswordAttempt {
            account: account.to_owned(),
            source: source.to_owned(),
            port,
            device: device.to_owned(),
        }
    }

    /// Makes a wrong guess every 10 ms. Returns how many were checked.
    fn guess(throttle: &mut PasswordThrottle, count: i64, of: impl Fn(i64) -> PasswordAttempt) -> usize {
        let checked = |nth: &i64| {
            let (now, attempt) = (NOW + Millis(nth * 10), of(*nth));
            let checked = throttle.wait(now, &attempt).is_none();
            if checked {
                throttle.failed(now, &attempt);
            }
            checked
        };
        (0..count).filter(checked).count()
    }

    #[test]
    fn guesses_are_limited_by_source_and_by_account() {
        // In ten minutes.
        for (account_count, source_count, expected) in [(1, 1, 19), (1, 5_000, 99), (5_000, 1, 219)] {
            let of = |nth: i64| {
                let (account, source) = (nth % account_count, nth % source_count);
                attempt(&account.to_string(), &source.to_string(), nth as u16, &nth.to_string())
            };
            assert_eq!(guess(&mut PasswordThrottle::default(), 60_000, of), expected);
        }
    }

    #[test]
    fn one_stranger_locks_out_no_phone_and_many_lock_out_no_known_one() {
        let mut throttle = PasswordThrottle::default();
        throttle.granted(&attempt("anna", "home", 5060, "desk phone"));
        let end = NOW + Millis(600_000 - 10);
        guess(&mut throttle, 60_000, |nth| attempt("anna", "stranger", nth as u16, ""));
        assert_eq!(throttle.wait(end, &attempt("anna", "hotel", 1, "laptop")), None);

        guess(&mut throttle, 60_000, |nth| attempt("anna", &nth.to_string(), 1, ""));
        assert!(throttle.wait(end, &attempt("anna", "hotel", 1, "laptop")).is_some());
        assert_eq!(throttle.wait(end, &attempt("anna", "home", 6000, "laptop")), None);
        assert_eq!(throttle.wait(end, &attempt("anna", "new address", 1, "desk phone")), None);
    }

    #[test]
    fn a_phone_with_an_outdated_password_locks_out_no_other_at_its_address() {
        let mut throttle = PasswordThrottle::default();
        throttle.granted(&attempt("anna", "office", 5060, "desk phone"));
        let outdated = attempt("anna", "office", 7000, "softphone");
        assert_eq!(guess(&mut throttle, 100, |_| outdated.clone()), 10);
        let now = NOW + Millis(1_000);
        assert_eq!(throttle.wait(now, &outdated), Some(Millis(59_000)));
        assert_eq!(throttle.wait(now, &attempt("anna", "office", 5060, "")), None, "the desk phone dials");
        assert_eq!(throttle.wait(now, &attempt("ben", "office", 5061, "new phone")), None);
    }

    #[test]
    fn memory_is_bounded_and_known_phones_go_on_at_the_bound() {
        let mut throttle = PasswordThrottle::default();
        let phone = attempt("anna", "home", 5060, "");
        throttle.granted(&phone);
        for stranger in (0..BUDGET_COUNT_MAX).map(|nth| attempt(&nth.to_string(), &nth.to_string(), 1, "")) {
            if throttle.wait(NOW, &stranger).is_none() {
                throttle.failed(NOW, &stranger);
            }
        }
        assert!(throttle.forgiven_at.len() < BUDGET_COUNT_MAX + 3);
        assert_eq!(throttle.wait(NOW, &phone), None);
        assert_eq!(throttle.wait(NOW + PRUNED_EVERY, &attempt("ben", "hotel", 1, "")), None);
    }
}
