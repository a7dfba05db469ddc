//! The sentences of the threads log.

use trunkline_model::facts::ThreadFact as Fact;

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
        Fact::ThreadErased { .. } => "erased".to_owned(),
        Fact::AgentMessageSent { number, .. } => format!("was sent message {number}"),
        Fact::AgentMessageRead { number, .. } => format!("read message {number}"),
    }
}
