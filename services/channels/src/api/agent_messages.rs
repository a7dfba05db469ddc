//! `AgentMessageService`: supervisors' messages to agents (ADR 0086).

use tonic::{Request, Response, Status};
use trunkline_channels_api::v1 as api;
use trunkline_channels_api::v1::agent_message_service_server::AgentMessageService;
use trunkline_channels_rules::Rejection;
use trunkline_channels_rules::agent_messages::{checked_text, retain_readable};
use trunkline_model::vocabulary::{AgentId, CommandId, ContactId};

use super::{ChannelsApi, id, text};
use crate::port::{Port, refused};

/// Messages belong to no contact and are never erased one by one, so they share this leaf of each day's key tree.
const KEY_LEAF: &str = "ctc_agent-messages";

impl ChannelsApi {
    fn of_recipient(&self, agent_id: &str) -> Result<(Port, AgentId), Status> {
        let agent_id: AgentId = id(agent_id)?;
        let cell = self.0.context().with_directory(|it, now| Some(it.last_agent(&agent_id, now)?.cell));
        Ok((self.0.port(self.0.known(cell, || refused(Rejection::UnknownRecipient))?)?, agent_id))
    }
}

#[tonic::async_trait]
impl AgentMessageService for ChannelsApi {
    async fn send_agent_message(
        &self,
        request: Request<api::SendAgentMessageRequest>,
    ) -> Result<Response<api::SendAgentMessageResponse>, Status> {
        let it = request.get_ref();
        let (port, agent_id) = self.of_recipient(&it.agent_id)?;
        let (command_id, author) = (id::<CommandId>(&it.command_id)?, text("author", &it.author, 0..=320)?);
        let (platform, clear) = (port.platform(), checked_text(&it.text).map_err(refused)?);
        let sealed = platform.keys.seal(None, &id::<ContactId>(KEY_LEAF)?, platform.clock.now(), &clear);
        // The next owner of the cell needs the key.
        Box::pin(platform.keys.flush()).await?;
        let number =
            port.decide(move |it| it.send_agent_message(agent_id, command_id, sealed, author)).await?;
        Ok(Response::new(api::SendAgentMessageResponse { number }))
    }

    async fn list_agent_messages(
        &self,
        request: Request<api::ListAgentMessagesRequest>,
    ) -> Result<Response<api::ListAgentMessagesResponse>, Status> {
        let api::ListAgentMessagesRequest { agent_id, unread, author } = request.into_inner();
        let (port, agent_id) = self.of_recipient(&agent_id)?;
        let now = port.platform().clock.now();
        let mut records = port.read(|index| match unread {
            true => index.unread_agent_messages(&agent_id, now),
            false => index.agent_messages(&agent_id, now),
        })?;
        port.context().with_directory(|it, now| retain_readable(&mut records, it, now, &author, &agent_id));
        let mut messages = Vec::with_capacity(records.len());
        for record in records {
            let name =
                port.context().with_directory(|it, now| Some(it.person(&record.author, now)?.name.clone()));
            let text = Box::pin(port.platform().keys.open(&record.text)).await?;
            messages.push(api::AgentMessage {
                number: record.number,
                text,
                sender_name: name.filter(|it| !it.is_empty()).unwrap_or(record.author),
                sent_at_ms: record.sent_at.0,
                read_at_ms: record.read_at.map_or(0, |it| it.0),
            });
        }
        Ok(Response::new(api::ListAgentMessagesResponse { messages }))
    }

    async fn confirm_agent_message(
        &self,
        request: Request<api::ConfirmAgentMessageRequest>,
    ) -> Result<Response<api::ConfirmAgentMessageResponse>, Status> {
        let api::ConfirmAgentMessageRequest { agent_id, number, author } = request.into_inner();
        let (port, agent_id) = self.of_recipient(&agent_id)?;
        port.decide(move |it| it.confirm_agent_message(agent_id, number, &author)).await?;
        Ok(Response::new(api::ConfirmAgentMessageResponse {}))
    }
}

#[cfg(test)]
mod tests {
    use trunkline_model::facts::DirectoryFact;
    use trunkline_model::samples;
    use trunkline_model::vocabulary::{Millis, is_sealed};
    use trunkline_runtime_host::cell_host::testing::TestCluster;

    use super::*;
    use crate::{ChannelsConfig, Context};

    #[tokio::test]
    async fn a_message_is_stored_once_and_sealed_outlives_the_disk_and_ends_with_its_key() {
        let mut cluster = TestCluster::new([DirectoryFact::AgentDefined(samples::agent("anna"))]);
        let service = |platform: &_| Context::new(ChannelsConfig::default(), None, platform).unwrap();
        let [agent_id, command_id, text, author] =
            ["agt_anna", "cmd_1", "Call Ms Weber", "sven"].map(String::from);
        let list = api::ListAgentMessagesRequest { agent_id: agent_id.clone(), ..Default::default() };
        let message = api::SendAgentMessageRequest { agent_id, command_id, text, author };
        let channels = ChannelsApi(cluster.start(service).await);
        channels.send_agent_message(Request::new(message.clone())).await.unwrap();

        let channels = ChannelsApi(cluster.start(service).await);
        let texts = async || {
            let listed = channels.list_agent_messages(Request::new(list.clone())).await.unwrap();
            listed.into_inner().messages.into_iter().map(|it| it.text).collect::<Vec<_>>()
        };
        assert_eq!(texts().await, ["Call Ms Weber"]);
        channels.send_agent_message(Request::new(message)).await.unwrap();
        let ((port, anna), now) = (channels.of_recipient("agt_anna").unwrap(), cluster.platform.clock.now());
        assert!(is_sealed(&port.read(|it| it.agent_messages(&anna, now)).unwrap()[0].text));
        let (later, _) = trunkline_runtime::clock::Clock::manual(now + Millis::from_secs(2 * 86_400));
        cluster.platform.keys.expire(None, later.agreed().unwrap(), &[]).await.unwrap();
        assert_eq!(texts().await, [""]);
    }
}
