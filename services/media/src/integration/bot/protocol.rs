//! The messages of Media Streams, and the two that Trunkline adds: `note` and `result`.

use std::collections::BTreeMap;

use base64::Engine as _;
use base64::engine::general_purpose::{PAD, STANDARD};
use base64::engine::{DecodePaddingMode, GeneralPurpose};
use serde_json::{Value, json};
use tokio_tungstenite::tungstenite::Message;
use trunkline_media_rules::Customer;
use trunkline_model::vocabulary::Key;

use crate::integration::crm_lookup::{ANSWER_BYTES_MAX, customer};

pub(super) const MESSAGE_BYTES_MAX: usize = 1 << 20;
const MARK_LEN_MAX: usize = 256;
const ANY_PADDING: GeneralPurpose = GeneralPurpose::new(
    &base64::alphabet::STANDARD,
    PAD.with_decode_padding_mode(DecodePaddingMode::Indifferent),
);

/// What a bot is told about its call.
pub(crate) struct BotCall {
    pub url: String,
    pub stream_id: String,
    pub contact_id: String,
    pub company_id: String,
    pub parameters: BTreeMap<String, String>,
}

/// Writes and numbers the messages to a bot.
pub(super) struct Encoder<'a> {
    call: &'a BotCall,
    message_count: u64,
    frame_count: u64,
}

impl<'a> Encoder<'a> {
    pub fn new(call: &'a BotCall) -> Self {
        Self { call, message_count: 0, frame_count: 0 }
    }

    /// `connected` and `start`.
    pub fn opening(&mut self) -> [Message; 2] {
        let start = json!({
            "streamSid": self.call.stream_id,
            "accountSid": self.call.company_id,
            "callSid": self.call.contact_id,
            "tracks": ["inbound"],
            "customParameters": self.call.parameters,
            "mediaFormat": {"encoding": "audio/x-mulaw", "sampleRate": 8_000, "channels": 1},
        });
        [
            Message::text(r#"{"event":"connected","protocol":"Call","version":"1.0.0"}"#),
            self.event("start", start),
        ]
    }

    pub fn media(&mut self, frame: &[u8]) -> Message {
        let timestamp = (self.frame_count * 20).to_string();
        self.frame_count += 1;
        let (chunk, payload) = (self.frame_count.to_string(), STANDARD.encode(frame));
        self.event(
            "media",
            json!({"track": "inbound", "chunk": chunk, "timestamp": timestamp, "payload": payload}),
        )
    }

    pub fn dtmf(&mut self, key: Key) -> Message {
        self.event("dtmf", json!({"track": "inbound_track", "digit": key.as_str()}))
    }

    pub fn mark(&mut self, name: &str) -> Message {
        self.event("mark", json!({"name": name}))
    }

    pub fn stop(&mut self) -> Message {
        self.event("stop", json!({"accountSid": self.call.company_id, "callSid": self.call.contact_id}))
    }

    fn event(&mut self, event: &str, fields: Value) -> Message {
        self.message_count += 1;
        let mut message = json!({"event": event, "sequenceNumber": self.message_count.to_string(), "streamSid": self.call.stream_id});
        message[event] = fields;
        Message::text(message.to_string())
    }
}

#[derive(Debug, PartialEq)]
pub(super) enum BotMessage {
    /// µ-law.
    Media(Vec<u8>),
    Mark(String),
    Clear,
    Note(String),
    Result(Box<Customer>),
    /// Frameworks send messages of their own on the same socket.
    Other,
}

impl BotMessage {
    /// # Errors
    /// What is wrong, for the contact's story. It never quotes the message.
    pub fn parse(text: &str) -> Result<Self, String> {
        let message: Value =
            serde_json::from_str(text).map_err(|error| format!("the bot's message is not JSON: {error}"))?;
        let event = message.as_object().ok_or("the bot's message is not a JSON object")?.get("event");
        let event = event.and_then(Value::as_str).unwrap_or_default();
        let field = |name: &str| {
            message[event][name]
                .as_str()
                .ok_or_else(|| format!("the bot's `{event}` has no text `{event}.{name}`"))
        };
        match event {
            "media" => ANY_PADDING
                .decode(field("payload")?.replace(['\r', '\n'], ""))
                .map(Self::Media)
                .map_err(|_| "the bot's `media.payload` is not base64".to_owned()),
            "mark" if field("name")?.len() > MARK_LEN_MAX => {
                Err(format!("the bot's `mark.name` has more than {MARK_LEN_MAX} bytes"))
            }
            "mark" => Ok(Self::Mark(field("name")?.to_owned())),
            "clear" => Ok(Self::Clear),
            "note" | "result" if text.len() > ANSWER_BYTES_MAX => {
                Err(format!("the bot's `{event}` has more than {} KiB", ANSWER_BYTES_MAX >> 10))
            }
            "note" => Ok(Self::Note(field("text")?.to_owned())),
            "result" => {
                let keys = message[event].as_object().ok_or("the bot's `result` has no object `result`")?;
                customer(keys)
                    .map(|it| Self::Result(Box::new(it)))
                    .map_err(|reason| format!("in the bot's result, {reason}"))
            }
            _ => Ok(Self::Other),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_message_is_read_or_its_fault_is_named_without_quoting_it() {
        let failed = |reason: &str| Err(reason.to_owned());
        let result = Customer {
            priority: -5,
            values: vec![("priority".to_owned(), "-5".to_owned())],
            ..Customer::default()
        };
        let long =
            |event: &str, key: &str, len| json!({"event": event, event: {key: "x".repeat(len)}}).to_string();
        for (text, expected) in [
            (
                r#"{"event": "media", "streamSid": "MZ1", "media": {"payload": "/38="}}"#,
                Ok(BotMessage::Media(vec![255, 127])),
            ),
            (r#"{"event": "media", "media": {"payload": "/3\n8\n"}}"#, Ok(BotMessage::Media(vec![255, 127]))),
            (r#"{"event": "mark", "mark": {"name": "end"}}"#, Ok(BotMessage::Mark("end".to_owned()))),
            (r#"{"event": "clear"}"#, Ok(BotMessage::Clear)),
            (r#"{"event": "note", "note": {"text": "Anna"}}"#, Ok(BotMessage::Note("Anna".to_owned()))),
            (r#"{"event": "result", "result": {"priority": -5}}"#, Ok(BotMessage::Result(Box::new(result)))),
            (r#"{"label": "rtvi-ai", "type": "bot-ready"}"#, Ok(BotMessage::Other)),
            (r#"{"event": 7}"#, Ok(BotMessage::Other)),
            ("Anna", failed("the bot's message is not JSON: expected value at line 1 column 1")),
            (r#"["Anna"]"#, failed("the bot's message is not a JSON object")),
            (
                r#"{"event": "media", "media": "Anna"}"#,
                failed("the bot's `media` has no text `media.payload`"),
            ),
            (
                r#"{"event": "media", "media": {"payload": "Anna!"}}"#,
                failed("the bot's `media.payload` is not base64"),
            ),
            (r#"{"event": "result", "answer": "done"}"#, failed("the bot's `result` has no object `result`")),
            (
                r#"{"event": "result", "result": {"priority": "Anna"}}"#,
                failed("in the bot's result, `priority` is not a number"),
            ),
            (&long("mark", "name", 257), failed("the bot's `mark.name` has more than 256 bytes")),
            (&long("note", "text", 16 << 10), failed("the bot's `note` has more than 16 KiB")),
        ] {
            assert_eq!(BotMessage::parse(text), expected, "{text:.80}");
        }
    }
}
