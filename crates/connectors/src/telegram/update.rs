//! Reads the message of an update.

use serde_json::Value;

use crate::files::prefix;
use crate::{Notice, ProviderEvent, ProviderMessage, RemoteFile};

pub(super) const UPDATE_TYPES: [&str; 2] = ["message", "edited_message"];
/// How the fields begin that make a message Telegram's note about a chat. A type that is not known counts as the customer's.
const SERVICE_FIELDS: [&str; 20] = [
    "boost_added",
    "channel_chat_created",
    "chat_background_set",
    "connected_website",
    "delete_chat_photo",
    "direct_message_price_changed",
    "forum_topic_",
    "general_forum_topic_",
    "giveaway_c",
    "group_chat_created",
    "left_chat_",
    "message_auto_delete_timer_changed",
    "migrate_",
    "new_chat_",
    "paid_message_price_changed",
    "pinned_message",
    "proximity_alert_triggered",
    "supergroup_chat_created",
    "video_chat_",
    "write_access_allowed",
];
/// How much of a quoted message is repeated, in bytes.
const QUOTATION_LEN_MAX: usize = 400;

pub(super) fn read(bot_id: &str, body: &[u8]) -> Option<ProviderEvent> {
    let Ok(update) = serde_json::from_slice::<Value>(body) else { return Some(ProviderEvent::Unreadable) };
    let message = UPDATE_TYPES.iter().find_map(|it| update.get(it))?;
    // A live location is edited every few seconds.
    let moves = message["location"].is_object() && message["edit_date"].is_i64();
    if moves || message["from"]["is_bot"] == true {
        return None;
    }
    Some(message_of(bot_id, message).map_or(ProviderEvent::Unreadable, ProviderEvent::Message))
}

fn message_of(bot_id: &str, message: &Value) -> Option<ProviderMessage> {
    let (chat_id, from) = (message["chat"]["id"].as_i64()?, &message["from"]);
    let edited_at = message["edit_date"].as_i64();
    let words =
        |values: [&Value; 3]| values.iter().filter_map(|it| it.as_str()).collect::<Vec<_>>().join(" ");
    let (contact, location) = (&message["contact"], &message["location"]);
    let service = message.as_object()?.keys().find(|key| SERVICE_FIELDS.iter().any(|it| key.starts_with(it)));
    let written = with_links(&message["text"], &message["entities"])
        .or_else(|| with_links(&message["caption"], &message["caption_entities"]))
        .or_else(|| message["sticker"]["emoji"].as_str().map(str::to_owned))
        .or_else(|| service.map(|it| format!("[{}]", it.replace('_', " "))));
    let text = match written {
        Some(text) => text,
        None if location.is_object() => format!("geo:{},{}", location["latitude"], location["longitude"]),
        None => words([&contact["first_name"], &contact["last_name"], &contact["phone_number"]]),
    };
    let largest_photo = message["photo"].as_array().and_then(|sizes| sizes.last());
    let other_file = ["document", "video", "audio", "voice", "video_note", "animation"]
        .iter()
        .find_map(|it| message.get(it));
    let file = largest_photo.or(other_file).filter(|_| edited_at.is_none()).and_then(|it| {
        Some(RemoteFile {
            id: it["file_id"].as_str()?.to_owned(),
            name: it["file_name"].as_str().unwrap_or_default().to_owned(),
        })
    });
    // Telegram vouches for a shared number only if it is the sender's own.
    let own_number = contact["phone_number"].as_str().filter(|_| contact["user_id"] == from["id"]);
    Some(ProviderMessage {
        id: format!("{bot_id}:{chat_id}:{}:{}", message["message_id"].as_i64()?, edited_at.unwrap_or(0)),
        address: chat_id.to_string(),
        name: words([&from["first_name"], &from["last_name"], &Value::Null]),
        aliases: (own_number.map(|it| format!("+{}", it.trim_start_matches('+'))).into_iter())
            .chain(from["username"].as_str().map(|it| format!("@{it}")))
            .collect(),
        sent_at_s: edited_at.or(message["date"].as_i64()),
        notice: (text.is_empty() && file.is_none()).then_some(Notice::Unsupported),
        text: (quotation(message) + &text).trim_end_matches('\n').to_owned(),
        files: file.into_iter().collect(),
        edited: edited_at.is_some(),
        automatic: service.is_some(),
        overtaken: false,
    })
}

/// A text with the address of each linked word behind that word. Entities count in UTF-16 units.
fn with_links(text: &Value, entities: &Value) -> Option<String> {
    let link = |it: &Value| {
        let end = it["offset"].as_u64()?.checked_add(it["length"].as_u64()?)?;
        Some((end, format!(" ({})", it["url"].as_str()?)))
    };
    let links: Vec<(u64, String)> = entities.as_array().into_iter().flatten().filter_map(link).collect();
    let (mut whole, mut at) = (String::new(), 0);
    for character in text.as_str()?.chars() {
        whole.push(character);
        at += character.len_utf16() as u64;
        whole.extend(links.iter().filter(|(end, _)| *end == at).map(|(_, url)| url.as_str()));
    }
    Some(whole)
}

/// The passage that a message quotes, or else the start of the message that it answers, as lines that begin with `>`.
fn quotation(message: &Value) -> String {
    let answered = &message["reply_to_message"];
    let quoted = [&message["quote"]["text"], &answered["text"], &answered["caption"]];
    let quoted = quoted.into_iter().find_map(Value::as_str).unwrap_or_default();
    let start = prefix(quoted, QUOTATION_LEN_MAX);
    let shown = format!("{start}{}", if start.len() < quoted.len() { "…" } else { "" });
    shown.lines().flat_map(|line| ["> ", line, "\n"]).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn links_and_quotations_stay_and_a_note_about_the_chat_asks_for_nothing() {
        let link = json!([{"type": "text_link", "offset": 3, "length": 4, "url": "https://shop.example/7"}]);
        for (mut message, expected) in [
            (json!({"text": "🙂 this one", "entities": link}), "🙂 this (https://shop.example/7) one"),
            (
                json!({"text": "Yes", "reply_to_message": {"text": "Red?\nOr blue?"}}),
                "> Red?\n> Or blue?\nYes",
            ),
            (
                json!({"text": "Yes", "quote": {"text": "blue"}, "reply_to_message": {"text": "Or blue?"}}),
                "> blue\nYes",
            ),
            (json!({"pinned_message": {"text": "Hi"}}), "automatic [pinned message]"),
            (json!({"new_chat_members": []}), "automatic [new chat members]"),
            (json!({"poll": {}}), ""),
        ] {
            (message["message_id"], message["chat"]) = (json!(1), json!({"id": 5}));
            let read = message_of("1", &message).unwrap();
            assert_eq!(format!("{}{}", if read.automatic { "automatic " } else { "" }, read.text), expected);
        }
        assert_eq!(read("1", br#"{"message": {"text": "Hi"}}"#), Some(ProviderEvent::Unreadable));
        assert_eq!(read("1", br#"{"my_chat_member": {}}"#), None);
    }
}
