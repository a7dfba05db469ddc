//! What a person is to a message. It decides what the person's export and erasure take.

use std::collections::BTreeSet;

use trunkline_model::facts::MessageKind;

/// The addresses in a message, as [`crate::address::shown`] has them.
#[derive(Debug, Clone)]
pub struct MessageParties {
    pub kind: MessageKind,
    pub sender: String,
    /// The sender's other addresses, also typed ones. In a bounce, those that it reports.
    pub aliases: Vec<String>,
    /// The further recipients of an e-mail.
    pub recipients: Vec<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PartyRole {
    /// The message is exported and erased.
    Sender,
    /// A bounce names the person. It is erased, and not exported, because it quotes another's mail.
    Reported,
    /// The message only loses the person's address.
    Recipient,
}

impl MessageParties {
    pub fn role_of(&self, person: &BTreeSet<String>) -> Option<PartyRole> {
        let has = |addresses: &[String]| addresses.iter().any(|it| person.contains(it));
        match self.kind {
            // A campaign's notice has its recipient as its sender.
            _ if (self.is_incoming() || self.kind == MessageKind::Receipt)
                && person.contains(&self.sender) =>
            {
                Some(PartyRole::Sender)
            }
            MessageKind::Automatic if has(&self.aliases) => Some(PartyRole::Reported),
            _ if has(&self.aliases) => Some(PartyRole::Sender),
            _ => has(&self.recipients).then_some(PartyRole::Recipient),
        }
    }

    /// Whether the thread's customer, whose address is `owner`, gave one of the person's addresses. The thread is then the person's.
    pub fn identifies(&self, owner: &str, person: &BTreeSet<String>) -> bool {
        // The e-mail with a chat's unread replies has the address that its visitor gave.
        (self.is_incoming() || self.kind == MessageKind::Receipt)
            && self.sender == owner
            && self.aliases.iter().any(|it| person.contains(it))
    }

    /// Whether it is an outgoing message whose first recipient is the person.
    pub fn is_to(&self, person: &BTreeSet<String>) -> bool {
        self.kind.is_outgoing() && self.recipients.first().is_some_and(|it| person.contains(it))
    }

    /// Whether it is an outgoing message that names recipients, and not the person among them.
    pub fn is_to_others(&self, person: &BTreeSet<String>) -> bool {
        let mut named = self.recipients.iter().chain([&self.sender]).filter(|it| !it.is_empty()).peekable();
        self.kind.is_outgoing() && named.peek().is_some() && !named.any(|it| person.contains(it))
    }

    /// Whether another customer than the person wrote it.
    pub fn is_from_other(&self, person: &BTreeSet<String>) -> bool {
        self.is_incoming() && !self.sender.is_empty() && !person.contains(&self.sender)
    }

    /// A note has a sender only if it names the thread's customer, and then counts as that person's.
    fn is_incoming(&self) -> bool {
        !self.kind.is_outgoing()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_person_has_what_they_sent_and_a_thread_only_if_its_customer_gave_their_address() {
        use MessageKind::{Agent, Automatic, Copy, Customer, Note, Receipt, Spam};
        use PartyRole::{Recipient, Reported, Sender};
        let bob = BTreeSet::from(["bob".to_owned()]);
        let list = |text: &str| text.split_whitespace().map(str::to_owned).collect();
        // In a thread of Ann's: Bob's role, whether the thread becomes his, and whether another customer wrote it.
        for (kind, sender, aliases, recipients, expected) in [
            (Customer, "ann", "", "", (None, false, true)),
            (Customer, "bob", "", "ann", (Some(Sender), false, false)),
            (Customer, "ann", "", "cy bob", (Some(Recipient), false, true)),
            (Receipt, "ann", "bob", "", (Some(Sender), true, false)),
            (Receipt, "bob", "", "", (Some(Sender), false, false)),
            (Spam, "bob", "", "", (Some(Sender), false, false)),
            (Copy, "bob", "", "", (Some(Sender), false, false)),
            (Note, "bob", "", "", (Some(Sender), false, false)),
            (Note, "", "", "", (None, false, false)),
            (Agent, "", "", "bob", (Some(Recipient), false, false)),
            (Automatic, "daemon", "bob", "", (Some(Reported), false, true)),
            (Customer, "ann", "bob", "", (Some(Sender), true, true)),
        ] {
            let it = MessageParties {
                kind,
                sender: sender.to_owned(),
                aliases: list(aliases),
                recipients: list(recipients),
            };
            assert_eq!(
                (it.role_of(&bob), it.identifies("ann", &bob), it.is_from_other(&bob)),
                expected,
                "{it:?}"
            );
        }
    }
}
