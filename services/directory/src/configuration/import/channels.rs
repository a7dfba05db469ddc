//! Reads a cell such as `calls, chat 3` into an agent's channels.

use serde_json::{Value, json};
use trunkline_model::vocabulary::{Channel, ChannelRule, Channels};

use super::sheet::folded;
use super::{RowReader, entries, split_number};

/// The words for each channel, as [`folded`] makes them.
const WORDS: [(Channel, &str); 4] = [
    (Channel::Voice, "voice call calls phone telefon anrufe голос звонок звонки телефон"),
    (Channel::Chat, "chat chats чат чаты"),
    (Channel::Email, "email emails mail почта элпочта электроннаяпочта письмо письма"),
    (Channel::Task, "task tasks aufgaben задача задачи"),
];

/// The channels of a row; `None` when it changes nothing. What a cell does not say of a channel stays as in `current`.
pub(super) fn read(row: &mut RowReader<'_>, current: &[ChannelRule]) -> Option<Vec<ChannelRule>> {
    let mut rules: Vec<ChannelRule> = Vec::new();
    for entry in entries(row.get("channels")) {
        let (word, capacity) = split_number(entry);
        let word = folded(word);
        let Some(&(channel, _)) = WORDS.iter().find(|it| it.1.split(' ').any(|it| it == word)) else {
            let reason = format!("{entry} is no channel: write voice, chat, email or task");
            row.refuse("channels", "CHANNEL_UNKNOWN", reason, entry, String::new());
            continue;
        };
        let known = current.iter().find(|it| it.channel == channel);
        let capacity = capacity.or(known.map(|it| it.capacity)).unwrap_or(1);
        let mut rule = ChannelRule { channel, capacity, interrupted_by: [].into() };
        if let Err(error) = Channels::new([rule.clone()]) {
            row.refuse("channels", "CAPACITY_INVALID", error.to_string(), entry, String::new());
        } else if rules.iter().all(|it| it.channel != channel) {
            rule.interrupted_by.extend(known.iter().flat_map(|it| &it.interrupted_by));
            rules.push(rule);
        }
    }
    let served: Vec<Channel> = rules.iter().map(|it| it.channel).collect();
    for rule in &mut rules {
        rule.interrupted_by.retain(|it| served.contains(it));
    }
    (!rules.is_empty() && Channels::new(rules.clone()) != Channels::new(current.to_vec())).then_some(rules)
}

/// A channel as a document states it.
pub(super) fn json(rule: &ChannelRule) -> Value {
    let interrupted_by: Vec<_> = rule.interrupted_by.iter().map(|it| it.as_str()).collect();
    json!({ "channel": rule.channel.as_str(), "capacity": rule.capacity, "interrupted_by": interrupted_by })
}
