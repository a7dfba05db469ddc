//! The steps of flows.

use serde_saphyr::Spanned;

use super::{Destination, DocumentSchema, Text};
use crate::keys::{NEEDED, NOTHING, parts};

parts! {
    /// A step of a flow. It has one of the keys from `say` to `bot`.
    FlowStep at "companies[].flows[].steps[]" {
        /// Its name, by which other steps lead to it.
        name: Text = NEEDED, "1 to 40 of a-z, A-Z, 0-9, `-`, `_`";
        /// The caller hears this.
        say: Option<Text> = NOTHING, "prompt";
        /// The caller presses a key. `on` says which leads where.
        menu: Option<Spanned<Menu>> = NOTHING, "keys";
        /// The caller types digits. Agents see them.
        digits: Option<Spanned<Digits>> = NOTHING, "keys";
        /// The caller rates the contact. `on` may say which rating leads where.
        rating: Option<Spanned<Rating>> = NOTHING, "keys";
        /// Business hours decide: `on` has `open` or `closed`.
        hours: Option<Text> = NOTHING, "`cal_…`";
        /// From now on the caller hears prompts from the folder of this language.
        language: Option<Text> = NOTHING, "code, as `de`";
        /// From now on this is added to the priority of queues. The smallest is served first.
        priority: Option<DocumentSchema> = NOTHING, "-1000 to 1000";
        /// Branches on the prefix of a number: the caller's, the one that was dialled, or the digits typed last.
        number: Option<Text> = NOTHING, "`caller`, `dialled` or `digits`";
        /// A CRM lookup of the caller. Its answer selects the branch.
        lookup: Option<Spanned<Lookup>> = NOTHING, "keys";
        /// The caller talks to a voice bot. Its answer selects the branch.
        bot: Option<Spanned<Bot>> = NOTHING, "keys";
        /// Where the caller goes, by the outcome of the step.
        on: Vec<Spanned<StepWay>> = NOTHING, "list";
        /// The step that follows otherwise. Without `next` and `to`, it is the next one of the list, and the flow's queue after
        /// the last.
        next: Option<Text> = NOTHING, "name of a step";
        /// Where the caller goes otherwise, out of the flow.
        to: Option<Spanned<Destination>> = NOTHING, "destination";
    }

    /// The branch for one outcome of a step. It has either `next` or `to`.
    StepWay at "companies[].flows[].steps[].on[]" {
        /// The outcome: a key; `open`, `closed`; a number's prefix; a lookup's answer, or `failed`; a bot's answer; `nothing`
        /// when no digits were typed.
        is: Text = NEEDED, "text";
        /// The step that follows.
        next: Option<Text> = NOTHING, "name of a step";
        /// Where the caller goes, out of the flow.
        to: Option<Spanned<Destination>> = NOTHING, "destination";
    }

    /// A question that is answered by a key.
    Menu at "companies[].flows[].steps[].menu" {
        /// What the caller hears. A key cuts it short.
        prompt: Option<Text> = NOTHING, "prompt";
        /// How long the caller has for a key after the prompt.
        wait: Option<Text> = "5s", "span, 1s to 1m";
        /// How often the caller is asked.
        tries: Option<DocumentSchema> = "3", "1 to 10";
    }

    /// A question that is answered by digits. `#` ends them, `*` begins anew.
    Digits at "companies[].flows[].steps[].digits" {
        /// What the caller hears. A key cuts it short.
        prompt: Option<Text> = NOTHING, "prompt";
        /// How many digits there are at least.
        least: Option<DocumentSchema> = "1", "1 to 30";
        /// How many there are at most. The last one ends the step.
        most: DocumentSchema = NEEDED, "1 to 30";
        /// How long the caller has for each.
        wait: Option<Text> = "5s", "span, 1s to 1m";
        /// How often the caller is asked.
        tries: Option<DocumentSchema> = "3", "1 to 10";
        /// Whether the digits are never stored or shown to an agent, as for a card number.
        secret: bool = "false", "`true` or `false`";
    }

    /// A question for a rating, which counts for CSAT or NPS.
    Rating at "companies[].flows[].steps[].rating" {
        /// `csat` takes 1 to 5, and `nps` 0 to 10.
        scale: Text = NEEDED, "`csat` or `nps`";
        /// What the caller hears. A key cuts it short.
        prompt: Option<Text> = NOTHING, "prompt";
        /// How long the caller has for a key after the prompt.
        wait: Option<Text> = "5s", "span, 1s to 1m";
        /// How often the caller is asked.
        tries: Option<DocumentSchema> = "3", "1 to 10";
    }

    /// A CRM lookup over HTTP.
    Lookup at "companies[].flows[].steps[].lookup" {
        /// The URL of the lookup.
        url: Text = NEEDED, "`https://crm.example.net/callers`";
        /// The timeout of the lookup.
        wait: Option<Text> = "2s", "span, 200ms to 10s";
    }

    /// A voice bot, over Twilio's Media Streams protocol. The company must have `speech.allow_bots`.
    Bot at "companies[].flows[].steps[].bot" {
        /// The bot's WebSocket URL.
        url: Text = NEEDED, "`wss://bots.example.net/orders`";
        /// What the bot gets as `customParameters`, besides the data of the call.
        parameters: Vec<Spanned<BotParameter>> = NOTHING, "list, at most 20";
        /// After this much silence of both parties, the caller goes to the flow's queue.
        silence: Option<Text> = "10s", "span, 3s to 1m";
        /// After this time in all, the caller goes to the flow's queue.
        limit: Option<Text> = "5m", "span, 10s to 30m";
        /// The answer of a bot that closes the stream without a result. Without it, that is a failure.
        close_answer: Option<Text> = NOTHING, "word, as `resolved`";
    }

    /// A custom parameter of a voice bot.
    BotParameter at "companies[].flows[].steps[].bot.parameters[]" {
        /// Its name.
        name: Text = NEEDED, "1 to 40 of a-z, A-Z, 0-9, `-`, `_`";
        /// Its value. It is stored in the clear, so it must not be a secret.
        value: Text = NEEDED, "text, at most 500 characters";
    }
}
