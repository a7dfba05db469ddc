//! Reads a cell such as `calls, chat 3` into an agent's channels.

use serde_json::{Value, json};
use trunkline_model::vocabulary::{Channel, ChannelRule, Channels};

use super::sheet::folded;
use super::{RowReader, entries, split_number};

/// Beside those of other lists. No channel has one in its name, as a skill may.
const SEPARATORS: [&str; 6] = ["/", "+", "&", " and ", " und ", " и "];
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
    let cell = SEPARATORS.iter().fold(row.get("channels").to_owned(), |cell, it| cell.replace(it, ","));
    for entry in entries(&cell) {
        let (word, capacity) = split_number(entry);
        let word = folded(word);
        let Some(&(channel, _)) = WORDS.iter().find(|it| it.1.split(' ').any(|it| it == word)) else {
            let reason = format!("{entry} is no channel: write them as `voice, chat 3, email, task`");
            row.refuse("channels", "CHANNEL_UNKNOWN", reason, entry, String::new());
            continue;
        };
        let known = current.iter().find(|it| it.channel == channel);
        let capacity = capacity.or(known.map(|it| it.capacity)).unwrap_or(1);
        let rule = ChannelRule { channel, capacity, interrupted_by: [].into() };
        if let Err(error) = Channels::new(rules.iter().chain([&rule]).cloned()) {
            row.refuse("channels", "CAPACITY_INVALID", error.to_string(), entry, String::new());
        } else {
            rules.push(rule);
        }
    }
    let served: Vec<Channel> = rules.iter().map(|it| it.channel).collect();
    for rule in &mut rules {
        let known = current.iter().filter(|it| it.channel == rule.channel).flat_map(|it| &it.interrupted_by);
        rule.interrupted_by = known.copied().filter(|it| served.contains(it)).collect();
    }
    (!rules.is_empty() && Channels::new(rules.clone()) != Channels::new(current.to_vec())).then_some(rules)
}

/// A channel as a document states it.
pub(super) fn json(rule: &ChannelRule) -> Value {
    let interrupted_by: Vec<_> = rule.interrupted_by.iter().map(|it| it.as_str()).collect();
    json!({ "channel": rule.channel.as_str(), "capacity": rule.capacity, "interrupted_by": interrupted_by })
}
