//! What media reports about a caller's conversation with a voice bot.

use crate::flow_query::Customer;
use trunkline_model::vocabulary::Millis;

/// How long a bot may take to accept the connection.
pub const BOT_CONNECT_WITHIN: Millis = Millis::from_secs(2);
/// How much of a bot's audio may wait to be played.
pub const BOT_QUEUED_MAX: Millis = Millis::from_secs(60);

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum BotEvent {
    Connected,
    /// The caller has spoken since the last such event.
    CallerSpoke,
    /// The caller has heard the bot speak since the last such event.
    BotSpoke,
    /// What the bot has learned so far. It replaces the previous note.
    Note(String),
    /// The bot is done. [`BotEvent::PlayedOut`] follows.
    Result(Box<Customer>),
    /// The bot has closed the stream in order, without a result. [`BotEvent::PlayedOut`] follows.
    Closed,
    /// The caller has heard the last of the bot's audio.
    PlayedOut,
    /// The reason goes into a fact, so it quotes nothing that the bot sent.
    Failed(String),
}
