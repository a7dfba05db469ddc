//! The desk of a simulated chat agent: it follows the agent's work list, and passes each item to its chat.

use std::sync::Arc;

use serde_json::{Value, json};

use super::Chats;
use crate::gateway::{Gateway, Problem, count, list, text};

/// A chat at an agent's desk.
#[derive(Debug, Clone)]
pub(super) struct WorkItem {
    pub agent_id: String,
    pub contact_id: String,
    /// Whether the agent has yet to take it.
    pub offered: bool,
    pub last_number: u64,
}

impl WorkItem {
    /// The path and the body of a command.
    pub(super) fn request(&self, verb: &str) -> (String, Value) {
        (format!("/v1/contacts/{}:{verb}", self.contact_id), json!({"agentId": self.agent_id}))
    }

    pub(super) async fn command(&self, gateway: &Gateway, verb: &str) -> Result<(), Problem> {
        let (path, body) = self.request(verb);
        gateway.post(&path, &body).await.map(drop)
    }

    /// Frees the agent of a chat whose visitor has gone. A refusal means that it has ended or moved on.
    pub(super) async fn dismiss(&self, gateway: &Gateway) {
        if self.offered {
            let _ = self.command(gateway, "take").await;
        }
        let _ = self.command(gateway, "complete").await;
    }
}

impl Chats {
    /// Runs until it is dropped, or the gateway refuses the work list.
    pub(crate) async fn follow_desk(self: Arc<Self>, agent_id: String) {
        let on_event = |event: &Value| list(&event["items"]).for_each(|it| self.show(&agent_id, it));
        let refusal = self
            .gateway
            .watch(&format!("/v1/agents/{agent_id}/work:watch"), Problem::unsettled, on_event)
            .await;
        self.generator.abort(format!("The test stopped, because a desk was refused: {}.", refusal.text));
    }

    fn show(&self, agent_id: &str, listed: &Value) {
        if listed["companyId"] != self.company_id {
            let why = "A chat that is no test chat was offered to a simulated agent. It was not taken, and the test stopped.";
            return self.generator.abort(why.to_owned());
        }
        let item = WorkItem {
            agent_id: agent_id.to_owned(),
            contact_id: text(listed, "contactId"),
            offered: listed["offered"] == true,
            last_number: count(&listed["lastNumber"]),
        };
        let name = text(listed, "customerName");
        if let Some(chat) = self.live.lock().get(&name) {
            chat.send_replace(Some(item));
        } else if !name.is_empty() {
            let gateway = self.gateway.clone();
            tokio::spawn(async move { item.dismiss(&gateway).await });
        }
    }
}
