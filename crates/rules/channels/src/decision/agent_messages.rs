//! Sending a message to an agent, and confirming it.

use trunkline_model::facts::ThreadFact;
use trunkline_model::vocabulary::{AgentId, CommandId};

use super::Decision;
use crate::agent_messages::UNREAD_COUNT_MAX;
use crate::rejection::Rejection;

impl Decision<'_> {
    /// Returns the message's number. `text` is checked and sealed already.
    pub fn send_agent_message(
        &mut self,
        agent_id: AgentId,
        command_id: CommandId,
        text: String,
        author: String,
    ) -> Result<u64, Rejection> {
        let messages = self.index().agent_messages(&agent_id, self.now);
        if let Some(first) =
            messages.iter().find(|it| it.command_id == command_id.as_str() && it.author == author)
        {
            return Ok(first.number);
        }
        if self.directory.agent(&agent_id, self.now).is_none() {
            return Err(Rejection::UnknownRecipient);
        }
        if messages.iter().filter(|it| it.read_at.is_none()).count() >= UNREAD_COUNT_MAX {
            return Err(Rejection::TooManyUnread { count_max: UNREAD_COUNT_MAX });
        }
        // Derived from the time, so that it differs from the numbers that a former cell gave the agent's messages.
        let mut number = self.now.0.unsigned_abs();
        while self.index().sequence(&ThreadFact::agent_message_stream(&agent_id, number)) > 0 {
            number += 1;
        }
        self.record_thread(ThreadFact::AgentMessageSent { agent_id, number, command_id, text, author });
        Ok(number)
    }

    /// Does nothing for a message that is read already or no longer listed.
    pub fn confirm_agent_message(
        &mut self,
        agent_id: AgentId,
        number: u64,
        login: &str,
    ) -> Result<(), Rejection> {
        if !self.directory.acts_as_agent(login, &agent_id, self.now) {
            return Err(Rejection::NotRecipient);
        }
        if self.index().unread_agent_messages(&agent_id, self.now).iter().any(|it| it.number == number) {
            self.record_thread(ThreadFact::AgentMessageRead { agent_id, number });
        }
        Ok(())
    }
}
