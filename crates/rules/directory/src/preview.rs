//! Previews a configuration change, including its effect on revisions that are scheduled for later.

use std::collections::{BTreeMap, BTreeSet};

use crate::check::{check, check_access};
use crate::describe::{difference, difference_again};
use crate::plan::compare;
use crate::{
    ApplyRevision, Change, DesiredState, Directory, Located, Plan, Problem, Rejection, WantedContract,
    past_holidays, plan,
};
use trunkline_model::facts::{Agent, DefinitionKind, DirectoryFact, Person, Proposal};
use trunkline_model::vocabulary::Timestamp;

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ChangePreview {
    /// When it would take effect.
    pub effective_at: Timestamp,
    /// What would change: what is removed first.
    pub changes: Vec<Change>,
    /// The facts of the revision after its `RevisionApplied`; none when nothing would change.
    pub facts: Vec<DirectoryFact>,
    /// What planned revisions do to these changes when their time comes.
    pub notices: Vec<Problem>,
    /// The proposals in which the changes with an approver wait, new or not.
    pub proposals: Vec<Proposal>,
}

/// A revision that is scheduled for a given time.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Planned {
    /// The last revision of that date.
    pub revision: u64,
    pub author: String,
    pub effective_at: Timestamp,
    /// What changes then, by all revisions of that date.
    pub changes: Vec<Change>,
}

impl Directory {
    /// What is planned for later than `now`, by date.
    pub fn planned(&self, now: Timestamp) -> Vec<Planned> {
        let mut planned = self.planned_dates(now);
        for it in &mut planned {
            it.changes = compare(&self.without(it.effective_at), self, it.effective_at);
        }
        planned
    }

    /// Previews a command at `now`.
    pub fn foresee(&self, now: Timestamp, order: &ApplyRevision) -> Result<ChangePreview, Rejection> {
        let withdrawn_at = order.withdraws.map(|revision| self.planned_for(revision, now)).transpose()?;
        // A document that replaces a scheduled one takes effect when that one would have.
        let instead_at = withdrawn_at.filter(|_| order.wanted.is_some());
        let effective_at = order.effective_at.or(instead_at).unwrap_or(now);
        if effective_at < now {
            return Err(Rejection::EffectiveInThePast { effective_at });
        }
        let (mut after, mut facts) = (self.clone(), Vec::new());
        after.take(&DirectoryFact::RevisionApplied {
            revision: self.revision() + 1,
            author: order.author.clone(),
            effective_at,
            source_sha256: order.source_sha256.clone(),
        });
        if let Some(effective_at) = withdrawn_at {
            let fact = DirectoryFact::RevisionWithdrawn { effective_at };
            after.take(&fact);
            facts.push(fact);
        }
        let mut planned = match &order.wanted {
            Some(wanted) => {
                plan(&after, wanted, effective_at, order.cell_count).map_err(Rejection::Problems)?
            }
            None => Plan::default(),
        };
        if let (None, Some(at)) = (&order.wanted, withdrawn_at) {
            planned.changes = compare(self, &after, at);
        }
        let held = after
            .hold_for_approval(order, (now, effective_at), withdrawn_at, &mut planned)
            .map_err(Rejection::Problems)?;
        let Plan { changes, facts: mut planned } = planned;
        planned.extend(after.moves_by(&planned, effective_at));
        planned.iter().for_each(|fact| after.take(fact));
        facts.extend(planned);
        let mut problems = self.broken_later(&after, effective_at, order.cell_count);
        problems.extend(self.undone_moves(&after, now));
        if !problems.is_empty() {
            return Err(Rejection::Problems(problems));
        }
        let notices =
            order.wanted.iter().flat_map(|it| after.changed_later(self, it, &changes, effective_at));
        let past = order.wanted.iter().flat_map(|it| past_holidays(it, self, effective_at));
        let moves = order.wanted.iter().flat_map(|it| self.move_notices(it, effective_at));
        let notices = notices.chain(held.notices).chain(past).chain(moves).collect();
        Ok(ChangePreview { effective_at, notices, changes, facts, proposals: held.proposals })
    }

    /// The time for which a revision is scheduled.
    fn planned_for(&self, revision: u64, now: Timestamp) -> Result<Timestamp, Rejection> {
        let found = self.planned_revisions(now).find(|(number, _)| *number == revision);
        found.map(|(_, it)| it.effective_at).ok_or(Rejection::NotPlanned { revision })
    }

    fn without(&self, effective_at: Timestamp) -> Self {
        let mut without = self.clone();
        without.withdraw(effective_at, 0);
        without
    }

    /// The new problems in the configurations that are scheduled for later.
    pub(super) fn broken_later(
        &self,
        after: &Self,
        effective_at: Timestamp,
        cell_count: u32,
    ) -> Vec<Problem> {
        self.found_later(after, effective_at, |directory, at| directory.problems_at(at, cell_count))
    }

    /// As [`Directory::broken_later`], by another check.
    pub(super) fn found_later(
        &self,
        after: &Self,
        effective_at: Timestamp,
        problems_of: impl Fn(&Self, Timestamp) -> Vec<Problem>,
    ) -> Vec<Problem> {
        let mut problems = after.unapproved_later(effective_at);
        for Planned { revision, effective_at: at, .. } in after.planned_dates(effective_at) {
            let found = problems_of(after, at);
            let before =
                if found.is_empty() { BTreeSet::new() } else { problems_of(self, at).into_iter().collect() };
            for it in found.into_iter().filter(|it| !before.contains(it)) {
                let reason = format!(
                    "revision {revision}, planned from {at} on, would no longer fit: {}: {}; change or withdraw it \
                     first (--withdraw {revision})",
                    it.path, it.reason
                );
                problems.push(Problem { path: String::new(), reason, other: None });
            }
        }
        problems
    }

    /// Changes of a document that a planned revision was to change as well, at their place in the document.
    fn changed_later(
        &self,
        old: &Self,
        wanted: &DesiredState,
        changes: &[Change],
        effective_at: Timestamp,
    ) -> Vec<Problem> {
        let dates = self.planned_dates(effective_at);
        if dates.is_empty() {
            return Vec::new();
        }
        let places: BTreeMap<_, _> =
            wanted.definitions().map(|(path, fact)| (fact.subject(), path)).collect();
        let mut notices = Vec::new();
        for change in
            changes.iter().filter(|it| it.subject != DefinitionKind::Contract && it.approver.is_none())
        {
            let (kind, key) = (change.subject, &change.key);
            let was = old.definition(kind, key, effective_at);
            let mut before = self.definition(kind, key, effective_at);
            for &Planned { revision, effective_at: at, .. } in &dates {
                let then = self.definition(kind, key, at);
                let what = match (&was, &before, &then) {
                    (Some(was), None, _) => match self.again(was, effective_at, at) {
                        Some(name) => format!("comes back on {at} as {name}: withdraw revision {revision}"),
                        None if old.definition(kind, key, at).is_some_and(|it| it != *was) => {
                            format!("stays removed; revision {revision} was to change it on {at}")
                        }
                        None => continue,
                    },
                    (_, Some(_), None) => {
                        format!("changes again on {at}, as planned in revision {revision}: it is removed")
                    }
                    (was, Some(before), Some(then)) => {
                        let what = match was {
                            Some(was) => difference_again(was, before, then),
                            None => difference(before, then),
                        };
                        if what.is_empty() {
                            continue;
                        }
                        format!("changes again on {at}, as planned in revision {revision}: {what}")
                    }
                    (None, None, _) => continue,
                };
                let subject = Some((kind, key.clone()));
                let path = places.get(&subject).copied().unwrap_or_default().to_owned();
                let reason = format!("{} {key} {what}", kind.as_str());
                notices.push(Problem { path, reason, other: None });
                before = then;
            }
        }
        notices
    }

    /// The name under which an API key or SIP user that was removed at `now` would be valid again at `at`.
    fn again(&self, removed: &DirectoryFact, now: Timestamp, at: Timestamp) -> Option<String> {
        let name = |at| match removed {
            DirectoryFact::ApiKeyDefined(it) => self.api_key(&it.key_sha256, at).map(|it| it.name.clone()),
            DirectoryFact::AgentDefined(it) => {
                self.agent_by_sip_user(&it.sip_user, at).map(|it| it.agent_id.to_string())
            }
            _ => None,
        };
        name(at).filter(|_| name(now).is_none())
    }

    /// The dates after `now` with scheduled revisions, without their changes.
    fn planned_dates(&self, now: Timestamp) -> Vec<Planned> {
        let mut dates: Vec<Planned> = Vec::new();
        for (revision, it) in self.planned_revisions(now) {
            let (author, effective_at) = (it.author.clone(), it.effective_at);
            dates.retain(|before| before.effective_at != effective_at);
            dates.push(Planned { revision, author, effective_at, changes: Vec::new() });
        }
        dates.sort_by_key(|it| it.effective_at);
        dates
    }

    /// The problems of the configuration in force at an instant.
    fn problems_at(&self, at: Timestamp, cell_count: u32) -> Vec<Problem> {
        self.wanted_at(at).map_or_else(Vec::new, |wanted| check(self, &wanted, at, cell_count))
    }

    /// The problems of the API keys and of one person. Each first sign-in is a revision, which must not cost a check of all agents.
    pub(super) fn access_problems(&self, login: &str, at: Timestamp, cell_count: u32) -> Vec<Problem> {
        let people: Vec<&Person> = match self.person(login, at) {
            Some(it) if !it.subject.is_empty() => self.people_by_subject(&it.subject, at).collect(),
            person => person.into_iter().collect(),
        };
        let agent_ids: BTreeSet<_> = people.iter().filter_map(|it| it.agent_id.as_ref()).collect();
        let agents = agent_ids.into_iter().filter_map(|it| self.agent(it, at));
        let wanted = self.wanted_with(agents.collect(), people, at);
        wanted.map_or_else(Vec::new, |wanted| check_access(self, &wanted, at, cell_count))
    }

    /// The configuration in force at an instant; `None` before the first revision. Applied then, it changes nothing. The place of a
    /// definition is its kind and key, as `queue que_sales`.
    pub fn configuration(&self, at: Timestamp) -> Option<DesiredState> {
        let mut wanted = self.wanted_at(at)?;
        wanted.contracts.retain(|it| {
            !self.contract_planned(&it.wanted.contract.contract_id, it.wanted.contract.version, at)
        });
        Some(wanted)
    }

    /// The configuration in force at an instant, as a document would have it. The place of a definition is its name.
    fn wanted_at(&self, at: Timestamp) -> Option<DesiredState> {
        self.wanted_with(self.agents(at).collect(), self.people(at).collect(), at)
    }

    fn wanted_with(&self, agents: Vec<&Agent>, people: Vec<&Person>, at: Timestamp) -> Option<DesiredState> {
        fn named<'a, T: Clone + 'a>(
            all: impl Iterator<Item = &'a T>,
            name: impl Fn(&T) -> String,
        ) -> Vec<Located<T>> {
            all.map(|it| Located { path: name(it), wanted: it.clone() }).collect()
        }
        let operator = self.operator(at)?.clone();
        let contracts = self.contract_ids(at).flat_map(|contract_id| self.contract_versions(contract_id));
        let contracts = contracts.map(|contract| Located {
            path: format!("contract {}", contract.contract_id),
            wanted: WantedContract::dated(contract.clone()),
        });
        Some(DesiredState {
            operator: Located { path: "operator".to_owned(), wanted: operator },
            skills: named(self.skills(at), |it| format!("skill {}", it.skill_id)),
            calendars: named(self.calendars(at), |it| format!("calendar {}", it.calendar_id)),
            companies: named(self.companies(at), |it| format!("company {}", it.company_id)),
            queues: named(self.queues(at), |it| format!("queue {}", it.queue_id)),
            flows: named(self.flows(at), |it| format!("flow {}", it.flow_id)),
            numbers: named(self.numbers(at), |it| format!("number {}", it.number.reveal())),
            agents: named(agents.into_iter(), |it| format!("agent {}", it.agent_id)),
            contracts: contracts.collect(),
            api_keys: named(self.api_keys(at), |it| format!("api_key {}", it.name)),
            blocklist: named(self.blocklist(at), |it| format!("blocklist_entry {}", it.key())),
            people: named(people.into_iter(), |it| format!("person {}", it.login)),
            teams: named(self.teams(at), |it| format!("team {}", it.team_id)),
            prompts: named(self.prompts(at), |it| format!("prompt {}", it.name)),
            inboxes: named(self.inboxes(at), |it| format!("inbox {}", it.inbox_id)),
            canned_replies: named(self.canned_replies(at), |it| format!("canned_reply {}", it.reply_id)),
            scripts: named(self.scripts(at), |it| format!("script {}", it.script_id)),
        })
    }
}
