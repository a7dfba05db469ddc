//! The Bitrix24 connector: reports calls through the portal's methods `telephony.externalcall.*`.
//!
//! It has met only a stand-in, never a real portal.

use http::Request;
use serde_json::{Value, json};
use trunkline_model::facts::{EventType, Webhook};
use trunkline_model::vocabulary::Timestamp;
use trunkline_reporting_api::v1::ContactRecord;
use trunkline_webhooks_rules::Event;

use crate::courier::Postponed;
use crate::sender::{Failure, Sender};

const CALL_ID_LEN_MAX: usize = 200;

pub(crate) struct Portal<'a> {
    sender: &'a Sender,
    webhook: &'a Webhook,
    code: &'a str,
}

impl<'a> Portal<'a> {
    pub fn new(sender: &'a Sender, webhook: &'a Webhook, code: &'a str) -> Self {
        Self { sender, webhook, code }
    }

    /// Reports an event; `None` when it is of no use to the portal. `call_id` is the portal's id of the call, once it has one.
    pub async fn report(
        &self,
        event: &Event,
        contact: Option<&ContactRecord>,
        call_id: &mut Option<String>,
    ) -> Result<Option<Result<(), Failure>>, Postponed> {
        let Some(event_type) = event.event_type() else {
            return Ok(Some(self.call("profile", json!({})).await.map(drop)));
        };
        // The portal finds customers by number. A call that it knows is finished even if the number has been erased since.
        let reported = |it: &&ContactRecord| {
            it.channel == "voice" && it.cause != "blocked" && (call_id.is_some() || !it.caller.is_empty())
        };
        let Some(contact) = contact.filter(reported) else { return Ok(None) };
        Ok(match event_type {
            EventType::ContactConnected => {
                Some(self.show(contact, self.user(event.value("agentId")), call_id).await)
            }
            EventType::ContactEnded if contact.ended_at_ms == 0 => return Err(Postponed::reporting_lag()),
            EventType::ContactEnded => Some(self.finish(contact, call_id).await),
            _ => None,
        })
    }

    /// Shows the call's card to a user. A card is not shown once the call is over, as after an outage.
    async fn show(
        &self,
        contact: &ContactRecord,
        user: u32,
        call_id: &mut Option<String>,
    ) -> Result<(), Failure> {
        let live = contact.ended_at_ms == 0;
        match call_id.as_deref() {
            Some(known) if live => {
                self.call("telephony.externalcall.show", json!({ "CALL_ID": known, "USER_ID": user }))
                    .await?;
            }
            Some(_) => {}
            None => *call_id = Some(self.register(contact, user, live).await?),
        }
        Ok(())
    }

    async fn finish(&self, contact: &ContactRecord, call_id: &mut Option<String>) -> Result<(), Failure> {
        let user = self.user(&contact.agent_id);
        if call_id.is_none() {
            *call_id = Some(self.register(contact, user, false).await?);
        }
        // The portal's code for a missed call is 304.
        let status = if contact.connected_at_ms == 0 { "304" } else { "200" };
        let seconds = (contact.talked_ms + 500) / 1_000;
        let call = json!({ "CALL_ID": call_id, "USER_ID": user, "DURATION": seconds, "STATUS_CODE": status });
        self.call("telephony.externalcall.finish", call).await.map(drop)
    }

    /// Registers a call. Within 30 minutes, the portal answers a repeat with the same id.
    async fn register(&self, contact: &ContactRecord, user: u32, show: bool) -> Result<String, Failure> {
        let call_type = match contact.origin.as_str() {
            "manual_outbound" | "campaign" => 1,
            "callback" => 4,
            _ => 2,
        };
        let call = json!({
            "USER_ID": user,
            "PHONE_NUMBER": contact.caller,
            "LINE_NUMBER": contact.dialled,
            "TYPE": call_type,
            "CALL_START_DATE": Timestamp(contact.arrived_at_ms / 1_000 * 1_000).to_string(),
            "CRM_CREATE": u8::from(self.webhook.bitrix24.as_ref().is_some_and(|it| it.creates_leads)),
            "SHOW": u8::from(show),
        });
        let result = self.call("telephony.externalcall.register", call).await?;
        let call_id = result["CALL_ID"].as_str().filter(|it| it.len() <= CALL_ID_LEN_MAX).map(str::to_owned);
        call_id
            .ok_or_else(|| Failure { status: 200, reason: "the portal's answer has no CALL_ID".to_owned() })
    }

    fn user(&self, agent_id: &str) -> u32 {
        self.webhook.bitrix24.as_ref().map_or(0, |portal| {
            let own = portal.users.iter().find(|it| it.agent_id.as_str() == agent_id);
            own.map_or(portal.default_user_number, |it| it.user_number)
        })
    }

    async fn call(&self, method: &str, parameters: Value) -> Result<Value, Failure> {
        let url = format!("{}/{}/{method}.json", self.webhook.url.trim_end_matches('/'), self.code);
        let response = self.sender.send(Request::post(url), parameters.to_string().into()).await?;
        let mut answer: Value = serde_json::from_slice(response.body()).unwrap_or_default();
        match answer.get_mut("result").map(Value::take) {
            Some(result) if response.status().is_success() => Ok(result),
            _ => {
                // Only the error's code is kept: its description may quote a number.
                let is_code =
                    |it: &&str| it.len() <= 60 && it.bytes().all(|b| b.is_ascii_alphabetic() || b == b'_');
                let code = answer["error"].as_str().filter(is_code).unwrap_or("no result");
                let status = response.status().as_u16();
                Err(Failure { status, reason: format!("{method}: the portal answered {status}, {code}") })
            }
        }
    }
}
