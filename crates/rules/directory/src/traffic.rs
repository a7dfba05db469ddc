//! Divides new calls and agents' phones among sites.
//!
//! Each caller and each agent has a *point* from 0 to 99, and each site has one point per percent of its share. A site that gets
//! a call with another site's point declines it, and the carrier tries the other site. Two sites must never decline the same
//! call. So a site declines only what the other one is certain to accept, even if their clocks or their views differ by some
//! seconds.

use std::collections::BTreeMap;

use trunkline_model::facts::SiteShare;
use trunkline_model::vocabulary::{Millis, Timestamp};

/// All points, and all percents.
const WHOLE: u32 = 100;
/// By how much the clocks of two sites may differ.
const SEAM: Millis = Millis(5_000);
/// How many sites may have a share.
const SITE_COUNT_MAX: usize = 50;
/// The longest name of a site, in characters.
const SITE_LEN_MAX: usize = 64;

/// The division of traffic among sites. It moves from the previous shares to the target in whole percents.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Traffic {
    from: BTreeMap<String, u32>,
    to: BTreeMap<String, u32>,
    since: Timestamp,
    at_once: bool,
    percent_per_minute: u32,
}

/// Why shares cannot be used.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum TrafficError {
    #[error("no site has a share")]
    Empty,
    #[error("{SITE_COUNT_MAX} sites at most can have a share")]
    TooMany,
    #[error("the shares add up to {sum} %, not to 100 %")]
    NotWhole { sum: u64 },
    #[error("site {site} has two shares")]
    Twice { site: String },
    #[error("`{site}` is not the name of a site: expected 1 to {SITE_LEN_MAX} characters without spaces")]
    Name { site: String },
    #[error("the pace is {percent_per_minute} % a minute: expected 1 to 100")]
    Pace { percent_per_minute: u32 },
}

/// Checks the shares of a new division.
pub fn check_traffic(shares: &[SiteShare], percent_per_minute: u32) -> Result<(), TrafficError> {
    let mut sites = std::collections::BTreeSet::new();
    for SiteShare { site, .. } in shares {
        let length = site.chars().count();
        if !(1..=SITE_LEN_MAX).contains(&length)
            || site.chars().any(|it| it.is_whitespace() || it.is_control())
        {
            return Err(TrafficError::Name { site: site.chars().take(SITE_LEN_MAX).collect() });
        }
        if !sites.insert(site) {
            return Err(TrafficError::Twice { site: site.clone() });
        }
    }
    let sum: u64 = shares.iter().map(|it| u64::from(it.percent)).sum();
    match shares.len() {
        0 => Err(TrafficError::Empty),
        count if count > SITE_COUNT_MAX => Err(TrafficError::TooMany),
        _ if sum != u64::from(WHOLE) => Err(TrafficError::NotWhole { sum }),
        _ if !(1..=WHOLE).contains(&percent_per_minute) => Err(TrafficError::Pace { percent_per_minute }),
        _ => Ok(()),
    }
}

/// The point of a caller or an agent, by digits or an id. It never changes.
pub fn traffic_point(name: &str) -> u32 {
    // FNV-1a: the same in every version and at every site.
    let mixed = name.bytes().fold(0xcbf2_9ce4_8422_2325_u64, |hash, byte| {
        (hash ^ u64::from(byte)).wrapping_mul(0x0000_0100_0000_01b3)
    });
    // The finaliser of MurmurHash3, so that consecutive numbers spread over all points.
    let mixed = (mixed ^ (mixed >> 33)).wrapping_mul(0xff51_afd7_ed55_8ccd);
    ((mixed >> 33) % u64::from(WHOLE)) as u32
}

impl Traffic {
    /// Moves from the division in force, if there is one, to new shares.
    pub(super) fn moved(
        before: Option<&Self>,
        shares: &[SiteShare],
        percent_per_minute: u32,
        at_once: bool,
        at: Timestamp,
    ) -> Self {
        let to: BTreeMap<_, _> = shares.iter().map(|it| (it.site.clone(), it.percent)).collect();
        let from = before.map_or_else(|| to.clone(), |before| before.shares(at));
        Self { from, to, since: at, at_once, percent_per_minute }
    }

    /// The share of each site at an instant, in percent.
    pub fn shares(&self, at: Timestamp) -> BTreeMap<String, u32> {
        let moved = match self.at_once && at >= self.since {
            true => WHOLE,
            false => self.percents_in(at.since(self.since)),
        };
        let (mut given, mut taken) = (moved, moved);
        let mut shares = BTreeMap::new();
        for site in self.from.keys().chain(self.to.keys()) {
            if shares.contains_key(site) {
                continue;
            }
            let of = |all: &BTreeMap<String, u32>| all.get(site).copied().unwrap_or(0);
            let (from, to) = (of(&self.from), of(&self.to));
            let less = from.saturating_sub(to).min(given);
            let more = to.saturating_sub(from).min(taken);
            (given, taken) = (given - less, taken - more);
            shares.insert(site.clone(), from - less + more);
        }
        shares
    }

    pub fn wanted(&self) -> &BTreeMap<String, u32> {
        &self.to
    }

    pub fn percent_per_minute(&self) -> u32 {
        self.percent_per_minute
    }

    fn percents_in(&self, time: Millis) -> u32 {
        let moved = time.0.max(0).saturating_mul(i64::from(self.percent_per_minute)) / 60_000;
        u32::try_from(moved).unwrap_or(WHOLE).min(WHOLE)
    }

    /// The site that takes this point, when a site other than `own` is certain to.
    ///
    /// `up` lists each site that takes calls, with its uninterrupted uptime. A site that returns after an outage regains its
    /// share at the usual pace, and the others cover for it until then.
    pub fn elsewhere(
        &self,
        own: &str,
        point: u32,
        at: Timestamp,
        up: &BTreeMap<String, Millis>,
    ) -> Option<String> {
        let site = self.taker(point, at, up)?;
        let certain =
            [at - SEAM, at + SEAM].iter().all(|near| self.taker(point, *near, up).as_ref() == Some(&site));
        (certain && site != own).then_some(site)
    }

    fn taker(&self, point: u32, at: Timestamp, up: &BTreeMap<String, Millis>) -> Option<String> {
        let shares = self.shares(at);
        let mut left = point;
        let (site, _) = shares.iter().find(|(_, share)| match left.checked_sub(**share) {
            Some(less) => {
                left = less;
                false
            }
            None => true,
        })?;
        let back = |site: &String| up.get(site).map(|up| self.percents_in(*up));
        if left < back(site)? {
            return Some(site.clone());
        }
        let settled =
            |(site, share): &(&String, &u32)| **share > 0 && back(site).is_some_and(|back| back >= **share);
        shares.iter().find(settled).map(|(site, _)| site.clone())
    }
}

trunkline_model::canonical! {
    checksum 585947
    records { Traffic { from, to, since, at_once, percent_per_minute } }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const MINUTE: i64 = 60_000;
    const LONG: Millis = Millis(1_000 * MINUTE);

    fn shares(text: &str) -> Vec<SiteShare> {
        let share = |it: &str| {
            let (site, percent) = it.split_once('=').unwrap();
            SiteShare { site: site.to_owned(), percent: percent.parse().unwrap() }
        };
        text.split_whitespace().map(share).collect()
    }

    fn told(shares: &BTreeMap<String, u32>) -> String {
        shares.iter().map(|(site, percent)| format!("{site}={percent}")).collect::<Vec<_>>().join(" ")
    }

    fn up(sites: &[(&str, Millis)]) -> BTreeMap<String, Millis> {
        sites.iter().map(|(site, up)| ((*site).to_owned(), *up)).collect()
    }

    #[test]
    fn shares_move_by_whole_percents_at_the_wanted_pace_or_at_once() {
        let first = Traffic::moved(None, &shares("north=60 south=40"), 10, false, Timestamp(0));
        assert_eq!(told(&first.shares(Timestamp(0))), "north=60 south=40", "there was no other division");
        let moves =
            Traffic::moved(Some(&first), &shares("north=57 south=40 west=3"), 2, false, Timestamp(MINUTE));
        for (after, expected) in [
            (0, "north=60 south=40 west=0"),
            (29_999, "north=60 south=40 west=0"),
            (30_000, "north=59 south=40 west=1"),
            (MINUTE, "north=58 south=40 west=2"),
            (90_000, "north=57 south=40 west=3"),
            (100 * MINUTE, "north=57 south=40 west=3"),
        ] {
            assert_eq!(told(&moves.shares(Timestamp(MINUTE + after))), expected, "after {after} ms");
        }
        // A new command starts from the shares that the last one has reached.
        let back = Traffic::moved(Some(&moves), &shares("north=100"), 1, true, Timestamp(MINUTE + 30_000));
        assert_eq!(told(&back.shares(Timestamp(MINUTE + 30_000))), "north=100 south=0 west=0");
    }

    #[test]
    fn shares_that_cannot_be_used_are_refused_with_the_reason() {
        for (text, pace, said) in [
            ("", 10, "no site has a share"),
            ("north=60 south=50", 10, "the shares add up to 110 %, not to 100 %"),
            ("north=50 north=50", 10, "site north has two shares"),
            ("=100", 10, "`` is not the name of a site: expected 1 to 64 characters without spaces"),
            ("north=100", 0, "the pace is 0 % a minute: expected 1 to 100"),
            ("north=4294967295 south=4294967295", 10, "the shares add up to 8589934590 %, not to 100 %"),
        ] {
            assert_eq!(check_traffic(&shares(text), pace).unwrap_err().to_string(), said, "{text}");
        }
        assert_eq!(check_traffic(&shares("north=100 south=0"), 1), Ok(()));
    }

    #[test]
    fn a_site_that_returns_takes_its_share_back_at_the_usual_pace() {
        let traffic = Traffic::moved(None, &shares("north=50 south=50"), 10, false, Timestamp(0));
        let declined = |own: &str, south_up: i64| {
            let up = up(&[("north", LONG), ("south", Millis(south_up))]);
            let at = Timestamp(LONG.0);
            (0..WHOLE).filter(|point| traffic.elsewhere(own, *point, at, &up).is_some()).count()
        };
        // The north declines what the south takes, and the south what it does not take yet.
        for (south_up, north, south) in
            [(0, 0, 100), (MINUTE, 10, 90), (3 * MINUTE, 30, 70), (5 * MINUTE, 50, 50)]
        {
            assert_eq!(
                (declined("north", south_up), declined("south", south_up)),
                (north, south),
                "{south_up} ms"
            );
        }
        // Nothing is declined in favour of a site that is down, or when all sites have just started.
        let alone = up(&[("north", LONG)]);
        assert!((0..WHOLE).all(|point| traffic.elsewhere("north", point, Timestamp(9), &alone).is_none()));
        let begun = up(&[("north", Millis(1)), ("south", Millis(1))]);
        for own in ["north", "south"] {
            assert!((0..WHOLE).all(|point| traffic.elsewhere(own, point, Timestamp(9), &begun).is_none()));
        }
    }

    #[test]
    fn callers_have_points_of_all_kinds() {
        let mut counts = [0; WHOLE as usize];
        (0..10_000)
            .for_each(|number| counts[traffic_point(&format!("{}", 30_000_000 + number)) as usize] += 1);
        assert!(counts.iter().all(|count| (50..200).contains(count)), "{counts:?}");
    }

    proptest! {
        /// Two sites whose clocks and views differ by some seconds never decline the same call.
        #[test]
        fn no_call_is_declined_by_both_sites(
            before in 0u32..=100, after in 0u32..=100, pace in 1u32..=100, at_once: bool, point in 0u32..100,
            at in 0i64..20 * MINUTE, clocks in -4_000i64..4_000, north_up in 0i64..15 * MINUTE, south_up in 0i64..15 * MINUTE,
            old_news in 0i64..3_000,
        ) {
            let divided = |north: u32| shares(&format!("north={north} south={}", 100 - north));
            let first = Traffic::moved(None, &divided(before), pace, false, Timestamp(0));
            let traffic = Traffic::moved(Some(&first), &divided(after), pace, at_once, Timestamp(MINUTE));
            let older = |up: i64| Millis((up - old_news).max(0));
            let north = up(&[("north", Millis(north_up)), ("south", older(south_up))]);
            let south = up(&[("north", older(north_up)), ("south", Millis(south_up))]);
            let here = traffic.elsewhere("north", point, Timestamp(at), &north);
            let there = traffic.elsewhere("south", point, Timestamp(at + clocks), &south);
            prop_assert!(here.is_none() || there.is_none(), "{here:?} {there:?}");
        }
    }
}
