//! Runs the commands of the knowledge base.

use trunkline_knowledge_rules::{KnowledgeBase, KnowledgeRejection};
use trunkline_model::facts::ThreadFact;
use trunkline_model::vocabulary::CompanyId;

use super::Decision;

impl Decision<'_> {
    /// Returns whether the command had a fact.
    pub fn change_knowledge(
        &mut self,
        company_id: &CompanyId,
        command: impl FnOnce(KnowledgeBase<'_>) -> Result<Option<ThreadFact>, KnowledgeRejection>,
    ) -> Result<bool, KnowledgeRejection> {
        let fact = command(KnowledgeBase {
            rows: &*self.rows,
            directory: self.directory,
            company_id,
            now: self.now,
        })?;
        Ok(fact.map(|it| self.record_thread(it)).is_some())
    }
}
