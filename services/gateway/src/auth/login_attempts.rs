//! Slows down password guessing: after some failures for a login, or from an address, each next attempt waits twice as
//! long. A whole office may share an address, so a failure counts against it only until it is corrected, or for an hour.

use std::collections::HashMap;
use std::hash::{BuildHasher, Hash, RandomState};
use std::net::{IpAddr, Ipv6Addr};
use std::time::Duration;

use trunkline_model::vocabulary::{Millis, Timestamp};
use trunkline_runtime::retry::Backoff;

/// The most logins, and addresses, that are tracked. Beyond that, the least recently active tenth is evicted.
const COUNT_MAX: usize = 10_000;
/// Failures older than this are forgotten.
const FORGOTTEN_AFTER: Millis = Millis(3_600_000);
/// A login has the shorter maximum wait, because a stranger can trigger it and lock the person out.
const PER_LOGIN: Throttle = Throttle { free_count: 5, wait_max: Duration::from_secs(60) };
const PER_ADDRESS: Throttle = Throttle { free_count: 50, wait_max: Duration::from_secs(600) };
/// Attempts to correct a failure that do not wait for their address. Without them an office could not work its failures off.
const CORRECTION_COUNT_MAX: u8 = 2;

struct Throttle {
    /// The number of failures that cause no wait.
    free_count: usize,
    wait_max: Duration,
}

impl Throttle {
    fn wait(&self, failure_count: usize, last_at: Timestamp, now: Timestamp) -> Millis {
        let Some(beyond) = failure_count.checked_sub(self.free_count) else { return Millis::ZERO };
        let wait = Backoff::doubling(Duration::from_secs(1), self.wait_max).pause(beyond as u32);
        (last_at + Millis(wait.as_millis() as i64)).since(now).max(Millis::ZERO)
    }
}

/// The failures of a login since its last success.
#[derive(Debug, Clone, Copy)]
struct LoginFailures {
    count: usize,
    last_at: Timestamp,
}

struct AddressFailure {
    login: LoginHash,
    /// Whether a person has the login. If not, the login itself was mistyped, or the guess was worthless.
    known: bool,
    at: Timestamp,
    correction_count: u8,
}

/// What was typed as a login may be long, or a password, so only its hash is kept.
type LoginHash = u64;

#[derive(Default)]
pub(crate) struct Attempts {
    hasher: RandomState,
    logins: HashMap<LoginHash, LoginFailures>,
    /// Oldest first. The waits bound each list to about 70.
    addresses: HashMap<IpAddr, Vec<AddressFailure>>,
}

impl Attempts {
    /// Counts an attempt as a failure until [`Attempts::right`] says otherwise, so that concurrent ones are counted too.
    /// `known` says whether a person has the login.
    ///
    /// # Errors
    /// How long to wait before the next one.
    pub(crate) fn begin(
        &mut self,
        login: &str,
        known: bool,
        address: IpAddr,
        now: Timestamp,
    ) -> Result<(), Millis> {
        let login = self.hasher.hash_one(login);
        make_room(&mut self.logins, |it| it.last_at);
        make_room(&mut self.addresses, |it| it.last().map_or(Timestamp(0), |last| last.at));
        let of_login = self.logins.get(&login).copied().filter(|it| now.since(it.last_at) <= FORGOTTEN_AFTER);
        let of_address = self.addresses.entry(subscriber(address)).or_default();
        of_address.retain(|it| now.since(it.at) <= FORGOTTEN_AFTER);
        let corrected =
            of_address.iter().position(|it| it.login == login && it.correction_count < CORRECTION_COUNT_MAX);
        let mut wait = of_login.map_or(Millis::ZERO, |it| PER_LOGIN.wait(it.count, it.last_at, now));
        if let (None, Some(last)) = (corrected, of_address.last()) {
            wait = wait.max(PER_ADDRESS.wait(of_address.len(), last.at, now));
        }
        if wait > Millis::ZERO {
            return Err(wait);
        }
        match corrected {
            Some(index) => of_address[index].correction_count += 1,
            None => of_address.push(AddressFailure { login, known, at: now, correction_count: 0 }),
        }
        self.logins
            .insert(login, LoginFailures { count: of_login.map_or(0, |it| it.count) + 1, last_at: now });
        Ok(())
    }

    /// The attempt had the right password. The address keeps only its failures for the logins of other people.
    pub(crate) fn right(&mut self, login: &str, address: IpAddr) {
        let login = self.hasher.hash_one(login);
        self.logins.remove(&login);
        if let Some(failures) = self.addresses.get_mut(&subscriber(address)) {
            failures.retain(|it| it.known && it.login != login);
        }
    }
}

fn make_room<K: Eq + Hash, V>(map: &mut HashMap<K, V>, last_at: impl Fn(&V) -> Timestamp) {
    if map.len() >= COUNT_MAX {
        let mut times: Vec<Timestamp> = map.values().map(&last_at).collect();
        let (_, quiet_since, _) = times.select_nth_unstable(COUNT_MAX / 10);
        map.retain(|_, it| last_at(it) > *quiet_since);
    }
}

/// One IPv6 subscriber has a whole /64.
fn subscriber(address: IpAddr) -> IpAddr {
    match address.to_canonical() {
        IpAddr::V6(it) => IpAddr::V6(Ipv6Addr::from_bits(it.to_bits() & !u128::from(u64::MAX))),
        v4 => v4,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECOND: Millis = Millis(1_000);

    fn ip(text: &str) -> IpAddr {
        text.parse().unwrap()
    }

    #[test]
    fn wrong_passwords_for_a_login_are_slowed_down_wherever_they_come_from() {
        let (mut attempts, mut now) = (Attempts::default(), Timestamp(0));
        for from in 0..5 {
            assert_eq!(attempts.begin("ada", true, ip(&format!("10.0.0.{from}")), now), Ok(()));
        }
        for wait in [1, 2, 4, 8, 16, 32, 60, 60] {
            let elsewhere = ip("10.9.9.9");
            assert_eq!(attempts.begin("ada", true, elsewhere, now), Err(Millis(wait * 1_000)));
            now = now + Millis(wait * 1_000);
            assert_eq!(attempts.begin("ada", true, elsewhere, now), Ok(()));
        }
        assert_eq!(attempts.begin("ines", true, ip("10.9.9.9"), now), Ok(()), "others sign in as ever");
        attempts.right("ada", ip("10.9.9.9"));
        assert_eq!(attempts.begin("ada", true, ip("10.9.9.9"), now), Ok(()), "the right password ends it");
    }

    #[test]
    fn an_address_that_tries_many_logins_is_slowed_down_also_with_the_many_addresses_of_ipv6() {
        let (mut attempts, now) = (Attempts::default(), Timestamp(0));
        for login in 0..50 {
            let address = ip(&format!("2001:db8::{login:x}"));
            assert_eq!(attempts.begin(&format!("guess{login}"), true, address, now), Ok(()));
        }
        assert_eq!(attempts.begin("guess", true, ip("2001:db8::ffff"), now), Err(SECOND));
        assert_eq!(attempts.begin("guess", true, ip("2001:db8:0:1::1"), now), Ok(()));
        let much_later = now + FORGOTTEN_AFTER + SECOND;
        assert_eq!(attempts.begin("guess", true, ip("2001:db8::1"), much_later), Ok(()));
        assert_eq!(
            attempts.begin("guess", true, ip("2001:db8::1"), much_later),
            Ok(()),
            "counted from the beginning"
        );
    }

    #[test]
    fn what_is_remembered_is_bounded() {
        let mut attempts = Attempts::default();
        for number in 0..COUNT_MAX as u32 + 10 {
            let address = IpAddr::from(number.to_be_bytes());
            assert_eq!(
                attempts.begin(&format!("guess{number}"), true, address, Timestamp(i64::from(number))),
                Ok(())
            );
        }
        for count in [attempts.logins.len(), attempts.addresses.len()] {
            assert!((COUNT_MAX / 2..=COUNT_MAX).contains(&count), "{count}");
        }
        let latest = attempts.hasher.hash_one(format!("guess{}", COUNT_MAX + 9));
        assert!(attempts.logins.contains_key(&latest));
    }

    #[test]
    fn corrected_typos_in_passwords_and_logins_never_slow_an_office_down() {
        let (mut attempts, office, now) = (Attempts::default(), ip("10.0.0.1"), Timestamp(0));
        for number in 0..500 {
            let login = format!("agent{}", number % 40);
            assert_eq!(attempts.begin(&format!("agnet{number}"), false, office, now), Ok(()));
            for _ in 0..4 {
                assert_eq!(attempts.begin(&login, true, office, now), Ok(()));
            }
            attempts.right(&login, office);
        }
    }

    #[test]
    fn people_who_all_mistype_at_once_can_correct_it_at_once() {
        let (mut attempts, office, now) = (Attempts::default(), ip("10.0.0.1"), Timestamp(0));
        let logins: Vec<_> = (0..50).map(|number| format!("agent{number}")).collect();
        for login in logins.iter().chain(&logins) {
            assert_eq!(attempts.begin(login, true, office, now), Ok(()));
        }
        attempts.right("agent0", office);
        assert_eq!(attempts.begin("ada", true, office, now), Ok(()));
    }

    #[test]
    fn failures_expire_by_their_own_age_while_people_keep_signing_in() {
        let (mut attempts, office) = (Attempts::default(), ip("10.0.0.1"));
        // For a week, a person gives up every two minutes.
        for number in 0..5_000 {
            let now = Timestamp(number * 120_000);
            assert_eq!(attempts.begin(&format!("agent{number}"), true, office, now), Ok(()));
            assert_eq!(attempts.begin("ada", true, office, now), Ok(()));
            attempts.right("ada", office);
        }
    }

    #[test]
    fn signing_in_between_guesses_does_not_buy_more_guesses() {
        let (mut attempts, address, now) = (Attempts::default(), ip("10.0.0.1"), Timestamp(0));
        for number in 0..50 {
            assert_eq!(attempts.begin("insider", true, address, now), Ok(()));
            attempts.right("insider", address);
            assert_eq!(attempts.begin(&format!("victim{number}"), true, address, now), Ok(()));
        }
        assert_eq!(attempts.begin("victim50", true, address, now), Err(SECOND));
        let again = [(); 3].map(|()| attempts.begin("victim0", true, address, now));
        assert_eq!(again, [Ok(()), Ok(()), Err(SECOND)]);
    }
}
