//! Describes the facts of the audit log.

use trunkline_model::facts::AuditFact;

use super::words;

/// Without the person and the address: `trunkline audit` has them.
pub(super) fn audit(fact: &AuditFact) -> String {
    match fact {
        AuditFact::ActionAudited(it) => {
            let about = if it.entry.company_id.is_empty() {
                String::new()
            } else {
                format!(" of {}", it.entry.company_id)
            };
            format!("entry {}: {}{about} by a {}", it.number, words(&it.entry.action), it.entry.actor_kind)
        }
    }
}
