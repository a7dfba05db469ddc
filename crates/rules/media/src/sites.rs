//! The choice of site: which sites take calls, and which calls and phones this site leaves to another.
//!
//! A site whose nodes do not answer counts as lost, and this site takes everything that arrives here. The shares are in
//! [`trunkline_directory_rules::Traffic`].

use std::collections::BTreeMap;

use trunkline_directory_rules::{Directory, traffic_point};
use trunkline_model::vocabulary::{AgentId, Millis, Timestamp};

/// A site that takes no calls for less than this, as during an election, does not count as lost.
const PAUSE_MAX: Millis = Millis(10_000);
/// How many of a caller's last digits are used: carriers write the beginning of a number in different ways.
const DIGIT_COUNT: usize = 8;
/// How many redirected phones are remembered. The oldest are forgotten first.
const PHONE_COUNT_MAX: usize = 10_000;

#[derive(Debug, Default)]
pub struct Sites {
    /// This node's site. Empty when none is configured.
    name: String,
    /// Since when this site takes calls, and when it last did.
    own: Option<(Timestamp, Timestamp)>,
    /// Since when the other sites do.
    others: BTreeMap<String, Timestamp>,
    /// When an agent's phone was last sent to another site.
    redirected: BTreeMap<AgentId, Timestamp>,
}

impl Sites {
    pub fn new(name: String) -> Self {
        Self { name, ..Self::default() }
    }

    /// For how long this site has taken calls.
    pub fn own_uptime(&self, now: Timestamp) -> Millis {
        self.own.map_or(Millis::ZERO, |(since, _)| now.since(since))
    }

    fn uptimes(&self, now: Timestamp) -> BTreeMap<String, Millis> {
        let own = self.own.map(|(since, _)| (self.name.clone(), since));
        let others = self.others.iter().map(|(site, since)| (site.clone(), *since));
        others.chain(own).map(|(site, since)| (site, now.since(since))).collect()
    }

    /// Notes whether this node takes calls.
    pub fn note_own(&mut self, open: bool, now: Timestamp) {
        self.own = match self.own {
            Some((since, _)) if open => Some((since, now)),
            None if open => Some((now, now)),
            own => own.filter(|(_, last)| now.since(*last) <= PAUSE_MAX),
        };
    }

    /// Notes the site and the uptime of every other node that takes calls.
    pub fn note_others(&mut self, nodes: impl IntoIterator<Item = (String, Millis)>, now: Timestamp) {
        self.others.clear();
        for (site, uptime) in nodes.into_iter().filter(|(site, _)| !site.is_empty()) {
            let since = now - uptime;
            if site != self.name {
                // The latest of its nodes counts: another one may be as new.
                let known = self.others.entry(site).or_insert(since);
                *known = since.max(*known);
            } else if let Some((ours, _)) = &mut self.own {
                // This node is new, and its site is not.
                *ours = since.min(*ours);
            }
        }
    }

    fn elsewhere(&self, directory: &Directory, key: &str, now: Timestamp) -> Option<String> {
        let traffic = directory.traffic().filter(|_| !self.name.is_empty())?;
        traffic.elsewhere(&self.name, traffic_point(key), now, &self.uptimes(now))
    }

    /// The site that takes a new call, if it is another one. A caller without a number is taken where the call arrives.
    pub fn site_of_call(&self, directory: &Directory, caller: &str, now: Timestamp) -> Option<String> {
        let digits: String = caller.chars().filter(char::is_ascii_digit).collect();
        self.elsewhere(directory, &digits[digits.len().checked_sub(DIGIT_COUNT)?..], now)
    }

    /// The site at which an agent's phone should register, if it is another one. A phone that asks here again without having
    /// registered elsewhere knows no other site, and is accepted. `registered_at` is the agent's latest registration.
    pub fn site_of_phone(
        &mut self,
        directory: &Directory,
        agent_id: &AgentId,
        registered_at: Option<Timestamp>,
        now: Timestamp,
    ) -> Option<String> {
        let site = self.elsewhere(directory, agent_id.as_str(), now)?;
        if self.redirected.get(agent_id).is_some_and(|before| registered_at.is_none_or(|at| at <= *before)) {
            return None;
        }
        if self.redirected.len() >= PHONE_COUNT_MAX
            && let Some(oldest) = self.redirected.iter().min_by_key(|(_, at)| **at).map(|(it, _)| it.clone())
        {
            self.redirected.remove(&oldest);
        }
        self.redirected.insert(agent_id.clone(), now);
        Some(site)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_site_is_as_old_as_its_oldest_node_here_and_as_its_newest_elsewhere() {
        let (mut sites, now) = (Sites::new("north".to_owned()), Timestamp(100_000));
        sites.note_own(true, now);
        let others = [("north", 50_000), ("south", 60_000), ("south", 10_000), ("", 9)];
        sites.note_others(others.map(|(site, up)| (site.to_owned(), Millis(up))), now);
        assert_eq!(format!("{:?}", sites.uptimes(now)), r#"{"north": 50000ms, "south": 10000ms}"#);
        // A short pause is ignored. After a long one the site counts as newly returned.
        sites.note_own(false, now + Millis(9_000));
        assert_eq!(sites.own_uptime(now + Millis(9_000)), Millis(59_000));
        sites.note_own(false, now + Millis(11_000));
        sites.note_own(true, now + Millis(12_000));
        assert_eq!(sites.own_uptime(now + Millis(12_000)), Millis::ZERO);
    }
}
