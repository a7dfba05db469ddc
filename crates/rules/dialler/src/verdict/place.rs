//! The rules that hold for all leads of a campaign at one place.

use jiff::tz::TimeZone;
use trunkline_directory_rules::{Directory, days_text};
use trunkline_model::facts::Company;
use trunkline_model::facts::campaigns::{Campaign, DialMode, RuleSet};
use trunkline_model::vocabulary::{AgentId, CampaignId, CompanyId, Timestamp};

use super::hours::{Schedule, clock_text, date_in, next_open};
use super::{Answer, PERMIT_MS, Rule, RuleCheck};
use crate::index::Index;
use crate::{Place, ZoneSource};

#[derive(Clone, Copy)]
pub struct CampaignAt<'a> {
    pub directory: &'a Directory,
    pub company: &'a Company,
    pub campaign: &'a Campaign,
    pub at: Timestamp,
}

/// Whether `inner` is `outer` or one of its states.
fn contains(outer: &str, inner: &str) -> bool {
    inner.strip_prefix(outer).is_some_and(|rest| rest.is_empty() || rest.starts_with('-'))
}

impl<'a> CampaignAt<'a> {
    /// A company's campaign as it is defined at an instant.
    pub fn of(
        directory: &'a Directory,
        company_id: &CompanyId,
        campaign_id: &CampaignId,
        at: Timestamp,
    ) -> Option<Self> {
        let (company, campaign) =
            directory.company(company_id, at).zip(directory.campaign(company_id, campaign_id, at))?;
        Some(Self { directory, company, campaign, at })
    }

    /// Whether an agent has the cell, the certification and the skills for the campaign's calls.
    pub(crate) fn is_served_by(self, agent_id: &AgentId) -> bool {
        let Self { directory, company, campaign, at } = self;
        directory.agent(agent_id, at).zip(directory.queue(&campaign.queue_id, at)).is_some_and(
            |(agent, queue)| {
                company.cell == agent.cell
                    && directory.certified(agent_id, &company.company_id, at)
                    && directory.can_serve(agent, queue, at)
            },
        )
    }

    /// The zones in which a place's calling hours must be open; none if they are not known.
    pub fn zones_of(self, place: &Place) -> Vec<String> {
        self.rules_of(place).known_zones()
    }

    /// The zone of the budget's day, and of leads that have neither a number nor a region.
    pub fn zone(&self) -> TimeZone {
        let operator = self.directory.operator(self.at).map_or("", |it| it.time_zone.as_str());
        let name =
            if self.campaign.time_zone.is_empty() { operator } else { self.campaign.time_zone.as_str() };
        TimeZone::get(name).unwrap_or(TimeZone::UTC)
    }

    /// The rule sets of the campaign's purpose that are in force. A rule set's dates are those of its first zone.
    fn in_force(self) -> impl Iterator<Item = &'a RuleSet> {
        self.directory.rule_sets(self.at).iter().filter(move |it| {
            let dated = || {
                let zone = it.time_zones.first().and_then(|it| TimeZone::get(it).ok());
                let today = date_in(&zone.unwrap_or_else(|| self.zone()), self.at).to_string();
                it.first_date <= today && (it.last_date.is_empty() || today <= it.last_date)
            };
            let undated = it.first_date.is_empty() && it.last_date.is_empty();
            (it.purposes.is_empty() || it.purposes.contains(&self.campaign.purpose)) && (undated || dated())
        })
    }

    /// The abandon limit, in basis points. The campaign has one budget, so the strictest rule set of its purpose sets it.
    pub fn abandon_limit(self) -> u32 {
        self.in_force()
            .map(|it| it.abandon_limit_basis_points)
            .fold(self.campaign.abandon_limit_basis_points, u32::min)
    }

    /// The rules of a place. A lead whose state is not known gets the rule sets of every state of its country.
    pub(crate) fn rules_of(self, place: &Place) -> PlaceRules<'a> {
        let overlaps = |own: &String| place.regions.iter().any(|it| contains(own, it) || contains(it, own));
        let rule_sets: Vec<&RuleSet> =
            self.in_force().filter(|it| it.regions.is_empty() || it.regions.iter().any(overlaps)).collect();
        // The length of the region that contains the lead's says how specific a rule set is.
        let fit = |rules: &RuleSet, region: &str| {
            let longest = rules.regions.iter().filter(|own| contains(own, region)).map(String::len).max();
            longest.or(rules.regions.is_empty().then_some(0))
        };
        let (mut located, mut uncovered, mut zone_known) = (place.clone(), rule_sets.is_empty(), true);
        for region in place.regions.iter().map(String::as_str).chain(place.regions.is_empty().then_some("")) {
            uncovered |= rule_sets.iter().all(|it| fit(it, region).is_none());
            if place.zones.is_empty() {
                let with_zones = rule_sets.iter().filter(|it| !it.time_zones.is_empty());
                let nearest =
                    with_zones.filter_map(|it| Some((fit(it, region)?, it))).max_by_key(|(fit, _)| *fit);
                let stated = nearest.map_or(&[][..], |it| &it.1.time_zones);
                zone_known &= located.add_region(region, stated, self.at) || region.is_empty();
            }
        }
        let (mut zones, mut zone_sources): (Vec<_>, Vec<_>) = located
            .zones
            .iter()
            .filter_map(|(name, source)| Some((TimeZone::get(name).ok()?, *source)))
            .unzip();
        zone_known &= zones.len() == located.zones.len();
        if zones.is_empty() {
            (zones, zone_sources) = (vec![self.zone()], vec![ZoneSource::Campaign]);
        }
        let uncovered = uncovered.then(|| place.regions.join(", "));
        PlaceRules { subject: self, rule_sets, zones, zone_sources, zone_known, uncovered }
    }
}

pub(crate) struct PlaceRules<'a> {
    pub subject: CampaignAt<'a>,
    pub rule_sets: Vec<&'a RuleSet>,
    /// Never empty.
    pub zones: Vec<TimeZone>,
    /// One for each zone.
    pub zone_sources: Vec<ZoneSource>,
    /// Otherwise `zones` serve only to show times, and no calling hours are open.
    zone_known: bool,
    /// The place's regions, if one of them has no rule set.
    uncovered: Option<String>,
}

impl PlaceRules<'_> {
    /// Whether a recorded message may be left. It has the rules of an agentless call, also when an agent starts it.
    pub fn allows_recorded_message(&self, consented: bool) -> bool {
        self.rule_sets.iter().all(|it| {
            (it.modes.is_empty() || it.modes.contains(&DialMode::Agentless))
                && (consented || !it.consent_modes.contains(&DialMode::Agentless))
                && !(it.opt_out_key_required && self.subject.campaign.opt_out_key.is_empty())
        })
    }

    /// An instant by the clock of the first zone.
    pub fn clock(&self, at: Timestamp) -> String {
        clock_text(&self.zones[0], at)
    }

    /// The first instant from `from` on at which a permit may be given, and when the hours end then. The hours must last as long
    /// as the permit does.
    pub fn next_open(&self, from: Timestamp) -> Option<(Timestamp, Timestamp)> {
        let own = Schedule { weekly: &self.subject.campaign.hours, holidays: &[], holiday_span: (0, 0) };
        let legal = self.rule_sets.iter().map(|it| Schedule {
            weekly: &it.hours,
            holidays: &it.holidays,
            holiday_span: (it.holiday_from_minute, it.holiday_to_minute),
        });
        let schedules: Vec<Schedule<'_>> = legal.chain([own]).filter(Schedule::restricts).collect();
        let (opens_at, closes_at) = next_open(&schedules, &self.zones, from)?;
        if opens_at + PERMIT_MS < closes_at {
            return Some((opens_at, closes_at));
        }
        // A span that ends at midnight may go on in the next day's.
        let (next_at, closes_next_at) = next_open(&schedules, &self.zones, closes_at)?;
        Some((if next_at == closes_at { opens_at } else { next_at }, closes_next_at))
    }

    /// The names of its zones; none if they are not known.
    pub fn known_zones(&self) -> Vec<String> {
        self.zones
            .iter()
            .filter(|_| self.zone_known)
            .map(|it| it.iana_name().unwrap_or("UTC").to_owned())
            .collect()
    }

    /// What forbids all calls to the place, or else its hours.
    pub fn check_place(&self, index: Index<'_>) -> RuleCheck {
        self.check_campaign(index)
            .into_iter()
            .find(|it| it.answer != Answer::Yes)
            .unwrap_or_else(|| self.check_hours())
    }

    pub fn check_hours(&self) -> RuleCheck {
        let at = self.subject.at;
        let named = |(zone, source): (&TimeZone, &ZoneSource)| {
            format!("{} ({})", zone.iana_name().unwrap_or("UTC"), source.as_str())
        };
        let zones = self.zones.iter().zip(&self.zone_sources).map(named).collect::<Vec<_>>().join(", ");
        match self.next_open(at) {
            open if !self.zone_known && open.is_none_or(|it| it.1.0 < i64::MAX) => {
                RuleCheck::new(Rule::Hours, Answer::NotNow, "the lead's time zone is not known".to_owned())
            }
            None => RuleCheck::new(
                Rule::Hours,
                Answer::NotNow,
                format!("no calling hours within a month in {zones}"),
            ),
            Some((opens_at, _)) if opens_at > at => {
                let text = format!("outside the calling hours until {} in {zones}", self.clock(opens_at));
                RuleCheck::new(Rule::Hours, Answer::NotBefore(opens_at), text)
            }
            Some((_, Timestamp(i64::MAX))) => {
                RuleCheck::new(Rule::Hours, Answer::Yes, "no hours are set".to_owned())
            }
            Some((_, closes_at)) => RuleCheck::new(
                Rule::Hours,
                Answer::Yes,
                format!("open until {} in {zones}", self.clock(closes_at)),
            )
            .at(closes_at),
        }
    }

    /// What the rule sets ask of the campaign's settings and of the company's registry copies.
    pub fn check_campaign(&self, index: Index<'_>) -> Vec<RuleCheck> {
        let (CampaignAt { company, campaign, at, .. }, mut checks) = (self.subject, Vec::new());
        if let Some(regions) = &self.uncovered {
            let place = if regions.is_empty() { "a lead without a region" } else { regions.as_str() };
            let text = format!("no rule set covers {} for {place}", campaign.purpose.as_str());
            checks.push(RuleCheck::new(Rule::Coverage, Answer::NotNow, text));
        }
        let calls = campaign.inbox_id.is_none();
        let caller_id = campaign.caller_id.as_ref().map_or("", |it| it.reveal());
        let has_caller_id = campaign.caller_ids().any(|it| self.allows_caller_id(it));
        let plays = matches!(campaign.mode, DialMode::Agentless | DialMode::Predictive);
        for rules in &self.rule_sets {
            let mut demand = |broken: bool, rule: Rule, text: String| {
                checks.extend(broken.then(|| RuleCheck::new(rule, Answer::NotNow, text).of(rules)));
            };
            let forbidden = !rules.modes.is_empty() && !rules.modes.contains(&campaign.mode);
            demand(forbidden, Rule::Mode, format!("the mode {} is not allowed", campaign.mode.as_str()));
            if !calls {
                continue;
            }
            demand(
                campaign.ring_ms < rules.ring_ms_min,
                Rule::Ring,
                format!("calls must ring for {}", days_text(rules.ring_ms_min)),
            );
            let foreign =
                !rules.prefixes.is_empty() && !rules.prefixes.iter().any(|it| caller_id.starts_with(it));
            demand(
                foreign && !has_caller_id,
                Rule::CallerId,
                "the caller id is outside the allowed ranges".to_owned(),
            );
            let keyless = rules.opt_out_key_required && plays && campaign.opt_out_key.is_empty();
            demand(keyless, Rule::OptOutKey, "the campaign needs an opt-out key".to_owned());
            if rules.registry.is_empty() {
                continue;
            }
            let (registry, age_max) = (&rules.registry, rules.registry_age_ms_max);
            let check = match index.registry_date(&company.company_id, registry, at) {
                None => RuleCheck::new(
                    Rule::RegistryAge,
                    Answer::NotNow,
                    format!("no copy of the registry {registry} is loaded"),
                ),
                Some(dated_at) => {
                    let (answer, age) = if at.since(dated_at) > age_max {
                        (Answer::NotNow, "older than")
                    } else {
                        (Answer::Yes, "within")
                    };
                    let text = format!(
                        "the copy of {registry} of {} is {age} {}",
                        self.clock(dated_at),
                        days_text(age_max)
                    );
                    RuleCheck::new(Rule::RegistryAge, answer, text).at(dated_at)
                }
            };
            checks.push(check.of(rules));
        }
        checks
    }
}
