//! The sentences of the threads log.

use trunkline_model::facts::{ArticleUse, ThreadFact as Fact};

use super::short;

pub(super) fn thread(fact: &Fact) -> String {
    match fact {
        Fact::ThreadOpened { inbox_id, customer_id, .. } => {
            format!("opened at {} with {}", short(inbox_id), short(customer_id))
        }
        Fact::MessageAdded { number, kind, byte_count, .. } => {
            format!("message {number} added: {}, {byte_count} bytes", kind.as_str())
        }
        Fact::MessageStatusChanged { number, status, reason, .. } => match reason.as_str() {
            "" => format!("message {number} is {}", status.as_str()),
            reason => format!("message {number} is {}: {reason}", status.as_str()),
        },
        Fact::CaseChanged { case_number, status, .. } => format!("case {case_number} is {}", status.as_str()),
        Fact::CustomerLinkChanged { other_customer_id, linked, agent_id, .. } => {
            let change = if *linked { "linked with" } else { "unlinked from" };
            format!("{change} {} by {}", short(other_customer_id), short(agent_id))
        }
        Fact::OptOutChanged { inbox_id, opted_out, .. } => {
            format!("opted {} at {}", if *opted_out { "out" } else { "in" }, short(inbox_id))
        }
        Fact::InboxAdvanced { position, .. } => format!("read up to {position}"),
        Fact::ThreadInterrupted { next_contact_id, .. } => {
            format!("goes on in another cell as {}", short(next_contact_id))
        }
        Fact::MoveAdvanced { step, .. } => super::move_step(step),
        Fact::ThreadRouted { queue_id, priority, .. } => {
            let queue =
                queue_id.as_ref().map_or_else(|| "the inbox's queue".to_owned(), |it| short(it).to_string());
            format!(
                "routed to {queue}{}",
                priority.map(|it| format!(" with priority {it}")).unwrap_or_default()
            )
        }
        Fact::ThreadMergeChanged { target_thread_id, agent_id, .. } => match target_thread_id {
            Some(target_id) => format!("merged into {} by {}", short(target_id), short(agent_id)),
            None => format!("separated by {}", short(agent_id)),
        },
        Fact::ThreadSplit { source_thread_id, source_number, agent_id, .. } => {
            format!(
                "split from message {source_number} of {} by {}",
                short(source_thread_id),
                short(agent_id)
            )
        }
        Fact::ThreadCustomerChanged { customer_id, .. } => {
            format!("customer changed to {}", short(customer_id))
        }
        Fact::SenderBlockChanged { blocked, agent_id, .. } => {
            format!("{} by {}", if *blocked { "blocked" } else { "unblocked" }, short(agent_id))
        }
        Fact::CustomerImported { other_customer_ids, .. } => {
            let links = other_customer_ids.iter().map(|it| format!(", linked with {}", short(it)));
            std::iter::once("imported".to_owned()).chain(links).collect()
        }
        Fact::ArticleRevised { version, approval_required: true, .. } => {
            format!("version {version} waits for approval")
        }
        Fact::ArticleRevised { version, .. } => format!("version {version} saved"),
        Fact::ArticleVersionDecided { version, outcome, .. } => {
            format!("version {version} {}", outcome.as_str())
        }
        Fact::NewsRead { version, agent_id, .. } => format!("version {version} read by {}", short(agent_id)),
        Fact::ArticleUsed { agent_id, kind, .. } => match kind {
            ArticleUse::Opened => format!("opened by {}", short(agent_id)),
            ArticleUse::Helpful => format!("found helpful by {}", short(agent_id)),
            ArticleUse::Unhelpful => format!("found unhelpful by {}", short(agent_id)),
        },
        Fact::ArticleSearchFailed { .. } => "a search found no article".to_owned(),
        Fact::ThreadErased { .. } => "erased".to_owned(),
        Fact::AgentMessageSent { number, .. } => format!("was sent message {number}"),
        Fact::AgentMessageRead { number, .. } => format!("read message {number}"),
    }
}
