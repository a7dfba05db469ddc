//! A supervisor's change of the skills of some agents: one revision that takes effect at once.

use std::collections::BTreeSet;

use crate::{Change, Directory, Problem};
use trunkline_model::facts::DirectoryFact;
use trunkline_model::vocabulary::{AgentId, SkillId, SkillLevel, Timestamp};

/// Skills to give to agents and to take from them. Their other skills stay.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SkillChange {
    pub agents: BTreeSet<AgentId>,
    /// Skills to add, or to set to another level.
    pub set: Vec<SkillLevel>,
    pub removed: Vec<SkillId>,
}

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct SkillRevision {
    /// The facts, `RevisionApplied` first; none when nothing differs.
    pub facts: Vec<DirectoryFact>,
    pub changes: Vec<Change>,
    /// The agents that are not defined. They do not block the others.
    pub unknown: Vec<AgentId>,
}

impl Directory {
    /// Decides a change of skills.
    ///
    /// # Errors
    /// When a skill is not defined, a planned revision would no longer fit, or `author` is the login of a limited supervisor and the
    /// change would reach another company.
    pub fn change_skills(
        &self,
        now: Timestamp,
        author: &str,
        change: &SkillChange,
        cell_count: u32,
    ) -> Result<SkillRevision, Vec<Problem>> {
        if let Some(unknown) = change.set.iter().find(|it| self.skill(&it.skill_id, now).is_none()) {
            let reason = format!("no skill {} is defined", unknown.skill_id);
            return Err(vec![Problem { path: String::new(), reason, other: None }]);
        }
        // Checked here and not by a gateway, whose copy may lack the change before this one.
        let supervision = self.person(author, now).and_then(|it| self.supervision(it, now));
        let mut result = SkillRevision::default();
        for agent_id in &change.agents {
            let Some(before) = self.agent(agent_id, now) else {
                result.unknown.push(agent_id.clone());
                continue;
            };
            let mut after = before.clone();
            after.skills.retain(|it| !change.removed.contains(&it.skill_id));
            for skill in &change.set {
                match after.skills.iter_mut().find(|it| it.skill_id == skill.skill_id) {
                    Some(known) => known.level = skill.level,
                    None => after.skills.push(skill.clone()),
                }
            }
            if supervision.as_ref().is_some_and(|it| self.restaffs_others(it, [before, &after], now)) {
                let reason = format!(
                    "nothing was changed: another client's queue uses this skill of {agent_id}; ask an administrator"
                );
                return Err(vec![Problem { path: String::new(), reason, other: None }]);
            }
            if after != *before {
                let (before, after) =
                    (DirectoryFact::AgentDefined(before.clone()), DirectoryFact::AgentDefined(after));
                result.changes.extend(Change::between(Some(&before), Some(&after)));
                result.facts.push(after);
            }
        }
        if result.facts.is_empty() {
            return Ok(result);
        }
        let (revision, author) = (self.revision() + 1, author.to_owned());
        let begin = DirectoryFact::RevisionApplied {
            revision,
            author,
            effective_at: now,
            source_sha256: String::new(),
        };
        result.facts.insert(0, begin);
        if self.planned_revisions(now).next().is_some() {
            let mut after = self.clone();
            result.facts.iter().for_each(|fact| after.take(fact));
            let problems = self.broken_later(&after, now, cell_count);
            if !problems.is_empty() {
                return Err(problems);
            }
        }
        Ok(result)
    }
}
