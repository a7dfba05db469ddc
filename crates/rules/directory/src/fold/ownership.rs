//! Keeps the changes that were made in the portal when a document is applied.
//!
//! The owner of a field is derived from the log: it is the portal while the last change of the field came from a revision without a
//! document. A document leaves such fields alone and says so (docs/adr/0040). People and API keys have their own rule, in `access.rs`.

use std::collections::{BTreeMap, BTreeSet};

use super::Directory;
use crate::describe::difference;
use crate::rebase::Rebase;
use crate::versions::{Divergence, Table};
use crate::{DesiredState, Located, Problem, WantedContract};
use trunkline_model::facts::DirectoryFact;
use trunkline_model::vocabulary::Timestamp;

/// After a large import, each of thousands of agents would have a notice.
const NOTICE_COUNT_MAX: usize = 30;

struct Merge<'a> {
    directory: &'a Directory,
    at: Timestamp,
    known_revision: u64,
    forced: bool,
    notices: Vec<Problem>,
}

impl DesiredState {
    /// Merges the portal's changes after `known_revision`, and returns a notice wherever the document differs. A document may
    /// remove a definition that a document made, even after the portal has changed it. A `forced` one overrides the definitions
    /// that it states, and still removes nothing that the portal added.
    pub fn keep_portal_changes(
        &mut self,
        directory: &Directory,
        at: Timestamp,
        known_revision: u64,
        forced: bool,
    ) -> Vec<Problem> {
        let mut merge = Merge { directory, at, known_revision, forced, notices: Vec::new() };
        let mut operator = vec![self.operator.clone()];
        merge.table(&mut operator, &directory.operators, DirectoryFact::OperatorDefined);
        if let Some(operator) = operator.into_iter().next() {
            self.operator = operator;
        }
        merge.table(&mut self.skills, &directory.skills, DirectoryFact::SkillDefined);
        merge.table(&mut self.teams, &directory.teams, DirectoryFact::TeamDefined);
        merge.table(&mut self.prompts, &directory.prompts, DirectoryFact::PromptDefined);
        merge.table(&mut self.calendars, &directory.calendars, DirectoryFact::CalendarDefined);
        merge.table(&mut self.companies, &directory.companies, DirectoryFact::CompanyDefined);
        merge.table(&mut self.queues, &directory.queues, DirectoryFact::QueueDefined);
        merge.table(&mut self.flows, &directory.flows, DirectoryFact::FlowDefined);
        merge.table(&mut self.numbers, &directory.numbers, DirectoryFact::NumberDefined);
        merge.table(&mut self.scripts, &directory.scripts, DirectoryFact::ScriptDefined);
        merge.table(&mut self.inboxes, &directory.inboxes, DirectoryFact::InboxDefined);
        merge.table(&mut self.canned_replies, &directory.canned_replies, DirectoryFact::CannedReplyDefined);
        merge.table(&mut self.blocklist, &directory.blocklist, DirectoryFact::BlocklistEntryDefined);
        merge.contracts(&mut self.contracts);
        merge.table(&mut self.agents, &directory.agents, DirectoryFact::AgentDefined);
        let mut notices = merge.notices;
        if notices.len() > NOTICE_COUNT_MAX {
            let reason =
                format!("{} more definitions stay as the portal has them", notices.len() - NOTICE_COUNT_MAX);
            notices.truncate(NOTICE_COUNT_MAX);
            notices.push(Problem { path: String::new(), reason, other: None });
        }
        notices
    }
}

impl Merge<'_> {
    fn protected(&self, revision: u64) -> bool {
        revision > self.known_revision
            && self.directory.revisions.get(&revision).is_some_and(|it| !it.documented)
    }

    fn notice(&mut self, path: &str, what: &str, revision: u64, result: &str) {
        let author = self.directory.revisions.get(&revision).map_or("", |it| it.author.as_str());
        let reason = format!("{what} in the portal by {author} (revision {revision}) and {result}");
        self.notices.push(Problem { path: path.to_owned(), reason, other: None });
    }

    fn table<T: Rebase>(
        &mut self,
        wanted: &mut Vec<Located<T>>,
        table: &Table<T>,
        fact: fn(T) -> DirectoryFact,
    ) {
        let diverged = table
            .versions()
            .filter_map(|(key, it)| Some((key, it.divergence(self.at, |it| self.protected(it))?)));
        let mut diverged: BTreeMap<&str, Divergence<'_, T>> = diverged.collect();
        if diverged.is_empty() {
            return;
        }
        let subject =
            |it: &T| fact(it.clone()).subject().map(|(kind, key)| (kind.as_str(), key)).unwrap_or_default();
        wanted.retain_mut(|Located { path, wanted }| {
            let (kind, key) = subject(wanted);
            let Some(Divergence { base, current, revision }) = diverged.remove(key.as_str()) else {
                return true;
            };
            if self.forced {
                return true;
            }
            let Some(current) = current else {
                self.notice(
                    path,
                    &format!("{kind} {key} was removed"),
                    revision,
                    "stays removed without --force",
                );
                return false;
            };
            let mut merged = current.clone();
            if let Some(base) = &base {
                merged.carry(base, wanted);
            }
            if merged != *wanted {
                let kept = difference(&fact(wanted.clone()), &fact(merged.clone()));
                self.notice(
                    path,
                    &format!("{kind} {key} was changed"),
                    revision,
                    &format!("stays so without --force ({kept})"),
                );
                *wanted = merged;
            }
            true
        });
        for Divergence { base, current, revision } in diverged.into_values() {
            if let (None, Some(current)) = (base, current) {
                let (kind, key) = subject(current);
                self.notice("", &format!("{kind} {key} was added"), revision, "stays");
                wanted.push(Located { path: format!("{kind} {key}"), wanted: current.clone() });
            }
        }
    }

    fn contracts(&mut self, wanted: &mut Vec<Located<WantedContract>>) {
        let directory = self.directory;
        for (contract_id, history) in &directory.contracts {
            let listed =
                wanted.iter().map(|it| &it.wanted.contract).filter(|it| it.contract_id == *contract_id);
            let listed: BTreeSet<u32> = listed.map(|it| it.version).collect();
            let brought = |version| {
                directory.contract_revisions.get(&(contract_id.clone(), version)).copied().unwrap_or(0)
            };
            let (revision, agreed) = history.agreed.last_change(self.at).unwrap_or((brought(1), true));
            if !agreed {
                if !self.forced && self.protected(revision) && !listed.is_empty() {
                    self.notice(
                        "",
                        &format!("contract {contract_id} was ended"),
                        revision,
                        "stays so without --force",
                    );
                    wanted.retain(|it| it.wanted.contract.contract_id != *contract_id);
                }
                continue;
            }
            let whole = listed.is_empty();
            if whole && !self.protected(revision) {
                continue;
            }
            for (version, (revision_at, contract)) in &history.versions {
                let portal = if whole { revision } else { brought(*version) };
                if *revision_at <= self.at && !listed.contains(version) && self.protected(portal) {
                    self.notice(
                        "",
                        &format!("version {version} of {contract_id} was added"),
                        portal,
                        "stays",
                    );
                    let version = WantedContract::dated(contract.clone());
                    wanted.push(Located { path: format!("contract {contract_id}"), wanted: version });
                }
            }
        }
    }
}
