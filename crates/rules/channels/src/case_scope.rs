//! Which cases an agent may read, change and own: those of the companies whose contacts the agent may get.

use trunkline_directory_rules::Directory;
use trunkline_model::facts::{Agent, Inbox, InboxKind};
use trunkline_model::vocabulary::{AgentId, Channel, CompanyId, InboxId, ThreadId, Timestamp};

use crate::index::Index;
use crate::records::ThreadRecord;
use crate::rejection::Rejection;

#[derive(Clone, Copy)]
pub struct CaseScope<'a> {
    pub directory: &'a Directory,
    pub now: Timestamp,
}

impl<'a> CaseScope<'a> {
    pub fn covers(self, agent_id: &AgentId, company_id: &CompanyId) -> bool {
        self.directory.works_for(agent_id, company_id, self.now) && self.admits(agent_id, company_id)
    }

    pub fn companies(self, agent_id: &AgentId) -> Vec<CompanyId> {
        let worked_for = self.directory.companies_worked_for(agent_id, self.now).into_iter();
        worked_for.filter(|it| self.admits(agent_id, it)).cloned().collect()
    }

    pub fn agents(self, company_id: &CompanyId) -> Vec<&'a Agent> {
        let mut agents = self.directory.agents_working_for(company_id, self.now);
        agents.retain(|it| self.admits(&it.agent_id, company_id));
        agents
    }

    /// A thread within an agent's scope.
    ///
    /// # Errors
    /// When there is none. A thread outside the scope does not exist for the agent.
    pub fn thread(
        self,
        index: Index<'_>,
        agent_id: &AgentId,
        thread_id: &ThreadId,
    ) -> Result<ThreadRecord, Rejection> {
        let thread =
            index.thread(thread_id).filter(|it| it.last_number > 0 && self.covers(agent_id, &it.company_id));
        thread.ok_or(Rejection::UnknownThread)
    }

    /// An inbox from which an agent may write first.
    ///
    /// # Errors
    /// Unless it is an e-mail inbox within the agent's scope, and the agent serves e-mail.
    pub fn mailbox(self, agent_id: &AgentId, inbox_id: &InboxId) -> Result<&'a Inbox, Rejection> {
        let inbox =
            self.directory.inbox(inbox_id, self.now).filter(|it| self.covers(agent_id, &it.company_id));
        let inbox = inbox.ok_or(Rejection::UnknownInbox)?;
        if inbox.kind() != InboxKind::Email {
            Err(Rejection::NotMail)
        } else if self.serves_channel(agent_id, Channel::Email) {
            Ok(inbox)
        } else {
            Err(Rejection::ChannelNotServed)
        }
    }

    pub(crate) fn serves_channel(self, agent_id: &AgentId, channel: Channel) -> bool {
        let agent = self.directory.agent(agent_id, self.now);
        agent.is_some_and(|it| it.channels.iter().any(|rule| rule.channel == channel))
    }

    fn admits(self, agent_id: &AgentId, company_id: &CompanyId) -> bool {
        let Self { directory, now } = self;
        let cell = directory.agent(agent_id, now).map(|it| it.cell);
        directory.last_company(company_id, now).is_some_and(|it| Some(it.cell) == cell)
            && directory.certified(agent_id, company_id, now)
    }
}
