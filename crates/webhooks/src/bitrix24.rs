//! The Bitrix24 connector: reports calls through the portal's methods `telephony.externalcall.*`.
//!
//! It has met only a stand-in, never a real portal.

use std::collections::BTreeMap;
use std::time::Duration;

use http::Request;
use parking_lot::Mutex;
use serde_json::{Value, json};
use tokio::time::Instant;
use trunkline_model::facts::{EventType, Webhook};
use trunkline_model::vocabulary::Timestamp;
use trunkline_reporting_api::v1::ContactRecord;
use trunkline_webhooks_rules::Event;

use crate::courier::Postponed;
use crate::sender::{Failure, Sender};

const CALL_ID_LEN_MAX: usize = 200;
/// The portal's type of an inbound call.
const INBOUND: u8 = 2;
/// A portal takes two requests a second, after a burst of 50. Some of that is left to the client's other programs.
const REQUEST_INTERVAL: Duration = Duration::from_millis(500);
const BURST_COUNT: u32 = 40;

/// For each portal, the time by which its leaky bucket is empty.
#[derive(Default)]
pub(crate) struct PortalLimits(Mutex<BTreeMap<String, Instant>>);

impl PortalLimits {
    /// Takes the next turn at the portal of a URL, and returns the wait for it.
    fn take_turn(&self, url: &str, now: Instant) -> Duration {
        let mut portals = self.0.lock();
        portals.retain(|_, empty_at| *empty_at > now);
        let empty_at = portals.entry(url.split('/').nth(2).unwrap_or_default().to_lowercase()).or_insert(now);
        *empty_at += REQUEST_INTERVAL;
        (*empty_at - now).saturating_sub(REQUEST_INTERVAL * BURST_COUNT)
    }
}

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
            EventType::ContactTransferred => self.hide(event, contact, call_id.as_deref()).await,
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

    /// Closes the card of the agent that has transferred the call, unless the next agent is the same user of the portal.
    async fn hide(
        &self,
        event: &Event,
        contact: &ContactRecord,
        call_id: Option<&str>,
    ) -> Option<Result<(), Failure>> {
        let (user, to_agent_id) = (self.user(event.value("agentId")), event.value("toAgentId"));
        let stays = !to_agent_id.is_empty() && self.user(to_agent_id) == user;
        let call_id = call_id.filter(|_| contact.ended_at_ms == 0 && !stays)?;
        Some(
            self.call("telephony.externalcall.hide", json!({ "CALL_ID": call_id, "USER_ID": user }))
                .await
                .map(drop),
        )
    }

    async fn finish(&self, contact: &ContactRecord, call_id: &mut Option<String>) -> Result<(), Failure> {
        let user = self.user(&contact.agent_id);
        if call_id.is_none() {
            *call_id = Some(self.register(contact, user, false).await?);
        }
        // The portal's codes: 304 is a missed call, and 480 an outbound call without an answer.
        let status = match (contact.connected_at_ms, call_type(contact)) {
            (0, INBOUND) => "304",
            (0, _) => "480",
            _ => "200",
        };
        let seconds = (contact.talked_ms + 500) / 1_000;
        let call = json!({ "CALL_ID": call_id, "USER_ID": user, "DURATION": seconds, "STATUS_CODE": status });
        self.call("telephony.externalcall.finish", call).await.map(drop)
    }

    /// Registers a call. Within 30 minutes, the portal answers a repeat with the same id. Without `EXTERNAL_CALL_ID`, it takes
    /// another call from the same number for such a repeat.
    async fn register(&self, contact: &ContactRecord, user: u32, show: bool) -> Result<String, Failure> {
        let call = json!({
            "EXTERNAL_CALL_ID": contact.contact_id,
            "USER_ID": user,
            "PHONE_NUMBER": contact.caller,
            "LINE_NUMBER": contact.dialled,
            "TYPE": call_type(contact),
            "CALL_START_DATE": Timestamp(contact.arrived_at_ms / 1_000 * 1_000).to_string(),
            "CRM_CREATE": u8::from(self.webhook.bitrix24.as_ref().is_some_and(|it| it.creates_leads)),
            "SHOW": u8::from(show),
        });
        let result = self.call("telephony.externalcall.register", call).await?;
        let call_id = result["CALL_ID"].as_str().filter(|it| it.len() <= CALL_ID_LEN_MAX).map(str::to_owned);
        call_id.ok_or_else(|| Failure::new(200, "the portal's answer has no CALL_ID".to_owned()))
    }

    fn user(&self, agent_id: &str) -> u32 {
        self.webhook.bitrix24.as_ref().map_or(0, |portal| {
            let own = portal.users.iter().find(|it| it.agent_id.as_str() == agent_id);
            own.map_or(portal.default_user_number, |it| it.user_number)
        })
    }

    async fn call(&self, method: &str, parameters: Value) -> Result<Value, Failure> {
        let url = format!("{}/{}/{method}.json", self.webhook.url.trim_end_matches('/'), self.code);
        tokio::time::sleep(self.sender.portal_limits.take_turn(&self.webhook.url, Instant::now())).await;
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
                let failure = Failure::new(status, format!("{method}: the portal answered {status}, {code}"));
                Err(failure.with_pause(response.headers(), status == 429 || code == "QUERY_LIMIT_EXCEEDED"))
            }
        }
    }
}

fn call_type(contact: &ContactRecord) -> u8 {
    match contact.origin.as_str() {
        "manual_outbound" | "campaign" => 1,
        "callback" => 4,
        _ => INBOUND,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn after_a_burst_a_portal_gets_two_requests_a_second() {
        let (limits, now) = (PortalLimits::default(), Instant::now());
        let wait = |url, seconds| limits.take_turn(url, now + Duration::from_secs(seconds)).as_millis();
        assert!((0..40).all(|_| wait("https://a.example/rest/1/", 0) == 0));
        assert_eq!(
            [wait("https://a.example/rest/2/", 0), wait("https://a.example/rest/1/", 0)],
            [500, 1_000]
        );
        assert_eq!([wait("https://b.example/rest/1/", 0), wait("https://a.example/rest/1/", 2)], [0, 0]);
    }
}
