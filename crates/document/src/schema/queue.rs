//! The schema of queues: whom they serve, how, and their exits.

use serde_saphyr::Spanned;

use super::{Alerts, DocumentSchema, Text};
use crate::keys::{NEEDED, NOTHING, parts};

parts! {
    /// Where contacts wait.
    Queue at "companies[].queues[]" {
        /// Its id.
        id: Text = NEEDED, "`que_…`";
        /// Its name.
        name: Text = NEEDED, "text";
        /// What an agent needs: all of these. Each is a skill, at some level, or not, or one of several.
        required_skills: Vec<Text> = NOTHING, "list of `skl_a`, `skl_a >= 5`, `skl_a 3-7`, `not skl_a`, `skl_a or skl_b`";
        /// A smaller one is served first.
        priority: Option<DocumentSchema> = "0", "-1000 to 1000";
        /// How long an agent's phone rings.
        offer_timeout: Text = NEEDED, "span, 1s to 5m";
        /// How long wrap-up may take; 0s for none.
        wrap_up: Option<Text> = "0s", "span, at most 8h";
        /// How long a contact may wait before it leaves the queue; 0s for no limit.
        wait_max: Option<Text> = "0s", "span, at most 24h";
        /// How many contacts may wait. More are turned away; 0 for no limit.
        waiting_count_max: Option<DocumentSchema> = "0", "count";
        /// After how many missed offers in a row an agent is not ready; 0 for never.
        miss_count_max: Option<DocumentSchema> = "0", "count";
        /// How long an agent that missed a contact is not offered it again.
        reoffer_after: Option<Text> = "30s", "span, at most 1h";
        /// How wrap-up ends. `timed`: at its deadline or when the agent says so; `timed_forced`: not before its deadline;
        /// `mandatory`: only when the agent says so; `on_request`: as timed, if the agent asked for it during the
        /// conversation; `none`: there is none.
        wrap_up_mode: Option<Text> = "timed", "`timed`, `timed_forced`, `mandatory`, `on_request` or `none`";
        /// Whether the agent must choose a wrap-up code.
        wrap_up_code: Option<Text> = "optional", "`optional` or `required`";
        /// By how much an agent may put off the end of wrap-up, altogether.
        wrap_up_extension_max: Option<Text> = "0s", "span, at most 8h";
        /// The reason for which an agent that missed too many offers is not ready.
        miss_reason: Option<Text> = "missed offers", "text";
        /// After how long it is ready again by itself; 0s for when it says so.
        miss_return: Option<Text> = "0s", "span, at most 24h";
        /// A smaller tier is served first, whatever the priorities.
        tier: Option<DocumentSchema> = "0", "0 to 100";
        /// Its contacts are served as if they had arrived this much earlier.
        head_start: Option<Text> = "0s", "span, at most 24h";
        /// How the priority of a contact changes while it waits.
        ageing: Option<Spanned<Ageing>> = NOTHING, "keys";
        /// What changes after a contact has waited for some time, in ascending order.
        steps: Vec<Spanned<Step>> = NOTHING, "list";
        /// Agents who fulfil the first of these come first, whatever the strategy; then those who fulfil the second, and so on.
        prefer: Vec<Text> = NOTHING, "list, as `required_skills`";
        /// Which of the agents who could serve a contact gets it.
        strategy: Option<Text> = "longest_idle", "`longest_idle`, `fewest_contacts`, `least_talk_time`, `round_robin`, `random`, `linear`, `most_skilled` or `fewest_skills`";
        /// What idle time is counted from.
        idle_since: Option<Text> = "available", "`available`, `last_contact`, `sign_in` or `last_inbound`";
        /// At how many agents' phones a contact rings at once. The first agent to answer gets it.
        ring: Option<Spanned<Ring>> = NOTHING, "keys";
        /// Whether a caller gets the agent again that it talked to last.
        last_agent: Option<Spanned<LastAgent>> = NOTHING, "keys";
        /// Whether agents may take contacts out of turn.
        pullable: bool = "false", "`true` or `false`";
        /// Other exits from the queue, each cause once.
        exits: Vec<Spanned<Exit>> = NOTHING, "list";
        /// Overflow to or from the client's own contact centre.
        client_centre: Option<Spanned<super::staffing::ClientCentre>> = NOTHING, "keys";
        /// What it is for.
        channel: Option<Text> = "voice", "`voice`, `chat`, `email` or `task`";
        /// A contact answered within this counts for the service level. 0s for the threshold of the company.
        service_level_threshold: Option<Text> = "0s", "span, at most 168h";
        /// Whether conversations are recorded. `on_request`: when the agent asks for it.
        recording: Option<Text> = "never", "`never`, `on_request` or `always`";
        /// The page that opens when an agent answers. [Integrations](configure/integrations.md#screen-pop) lists the variables.
        screen_pop: Option<Text> = NOTHING, "`https://crm.example/find?phone={caller}`";
        /// What waiting callers are told, over the music.
        announcements: Vec<Spanned<Announcement>> = NOTHING, "list, at most 10";
        /// When the floor raises alerts about it.
        alerts: Option<Spanned<Alerts>> = NOTHING, "keys";
    }

    /// Something that a waiting caller is told.
    Announcement at "companies[].queues[].announcements[]" {
        /// How long after the caller came to the queue.
        after: Text = NEEDED, "span, at most 24h";
        /// How often from then on; 0s for once.
        every: Option<Text> = "0s", "span, at least 10s";
        /// What is said.
        prompt: Text = NEEDED, "prompt";
    }

    /// Ringing at several phones.
    Ring at "companies[].queues[].ring" {
        /// At how many phones it begins.
        at_once: Option<DocumentSchema> = "1", "1 to 32";
        /// After how long one more phone rings, each time; 0s for never.
        one_more_every: Option<Text> = "0s", "span, shorter than `offer_timeout`";
        /// At how many phones it rings at most. Without it, as many as `at_once`.
        most: Option<DocumentSchema> = NOTHING, "1 to 32";
    }

    /// An exit from a queue. It has either `when` or `key`.
    Exit at "companies[].queues[].exits[]" {
        /// When it opens. `nobody_can`: no agent has the skills; `nobody_signed_in`: nor is any of them signed in;
        /// `nobody_ready`: or all of them are paused; `queue_full`: the queue's `waiting_count_max` is reached;
        /// `waited_too_long`: the queue's `wait_max` is.
        when: Option<Text> = NOTHING, "`nobody_can`, `nobody_signed_in`, `nobody_ready`, `queue_full` or `waited_too_long`";
        /// The key that a waiting caller presses.
        key: Option<Text> = NOTHING, "`0` to `9`, `\"*\"`, `\"#\"`, `A` to `D`";
        /// For how long the cause must last. Only with the causes that begin with `nobody`.
        after: Option<Text> = "0s", "span, at most 24h";
        /// Where the contact goes. Without it, it ends.
        to: Option<Spanned<Destination>> = NOTHING, "destination";
    }

    /// A destination: one of these keys.
    Destination at "destination" {
        /// Another queue of the company, in which the contact keeps its waiting time.
        queue: Option<Text> = NOTHING, "`que_…`";
        /// Another flow of the company, with its hours, greeting and queue.
        flow: Option<Text> = NOTHING, "`flw_…`";
        /// An external number.
        number: Option<Spanned<OutsideNumber>> = NOTHING, "keys";
        /// The caller hangs up, keeps its place, and is called back. Only from an exit by key.
        callback: Option<Spanned<Callback>> = NOTHING, "keys";
        /// The caller leaves a message.
        voicemail: Option<Spanned<Voicemail>> = NOTHING, "keys";
        /// The end of the contact, after this prompt.
        end: Option<Text> = NOTHING, "prompt or `\"\"`";
    }

    /// A message. It ends when the caller hangs up, presses #, or is silent for 5s.
    Voicemail at "destination.voicemail" {
        /// What the caller hears before the tone.
        prompt: Option<Text> = NOTHING, "prompt";
        /// How long the message may be.
        max: Option<Text> = "3m", "span, 5s to 10m";
    }

    /// An external number that is called.
    OutsideNumber at "destination.number" {
        /// The number.
        number: Text = NEEDED, "telephone number";
        /// The trunk that it is called through. Without it, the operator's first.
        trunk: Option<Text> = NOTHING, "`trk_…`";
        /// How long it rings.
        ring: Option<Text> = "30s", "span, 5s to 5m";
        /// Where the caller goes when the call is not answered. Without it, the contact ends.
        otherwise: Option<Box<Spanned<Destination>>> = NOTHING, "destination";
    }

    /// The promise of a callback. It needs a trunk.
    Callback at "destination.callback" {
        /// What the caller hears before it hangs up.
        prompt: Option<Text> = NOTHING, "prompt";
        /// Whether the agent is called first and hears the caller's phone ring, or the caller first, who then waits at the
        /// front of the queue.
        first: Option<Text> = "agent", "`agent` or `caller`";
        /// How often the caller is called at most.
        attempts: Option<DocumentSchema> = "3", "1 to 10";
        /// How long it takes from one attempt to the next.
        retry: Option<Text> = "15m", "span, 1m to 24h";
        /// How long the caller's phone rings.
        ring: Option<Text> = "30s", "span, 5s to 2m";
        /// How long the promise is kept.
        within: Option<Text> = "24h", "span, 1m to 7d";
        /// When the caller may be called, by the clock where it is.
        hours: Option<Text> = "00:00-24:00", "`08:00-21:00`";
        /// The trunk that it is called through. Without it, the operator's first.
        trunk: Option<Text> = NOTHING, "`trk_…`";
    }

    /// A priority that changes while a contact waits.
    Ageing at "companies[].queues[].ageing" {
        /// How often it changes.
        every: Text = NEEDED, "span, 1s to 24h";
        /// By how much it becomes smaller each time.
        by: Option<DocumentSchema> = "1", "1 to `most`";
        /// By how much altogether.
        most: DocumentSchema = NEEDED, "1 to 1000";
    }

    /// The agent that a caller talked to last.
    LastAgent at "companies[].queues[].last_agent" {
        /// How long ago that may be.
        within: Text = NEEDED, "span, 1m to 90d";
        /// How long the caller waits for that agent alone.
        r#for: Text = NEEDED, "span, 1s to 1h";
        /// Whether it waits also while the agent has another contact.
        wait_if_busy: bool = "false", "`true` or `false`";
    }

    /// What changes for a contact that has waited for some time.
    Step at "companies[].queues[].steps[]" {
        /// After how long.
        after: Text = NEEDED, "span, 1s to 24h";
        /// What an agent needs from then on.
        required_skills: Option<Vec<Text>> = NOTHING, "list, as in the queue";
        /// The priority from then on.
        priority: Option<DocumentSchema> = NOTHING, "-1000 to 1000";
        /// Short for `to: { queue: … }`.
        overflow: Option<Text> = NOTHING, "`que_…`";
        /// Where it goes. Only in the last step.
        to: Option<Spanned<Destination>> = NOTHING, "destination";
    }
}
