//! The schema of campaigns and rule sets.

use serde_saphyr::Spanned;

use super::{DocumentSchema, Text};
use crate::keys::{NEEDED, NOTHING, parts};

parts! {
    /// Outbound work on the company's lists. It is paused until it is started ([Campaigns](configure/campaigns.md)).
    Campaign at "companies[].campaigns[]" {
        /// Its id.
        id: Text = NEEDED, "`cpg_…`";
        /// What the portal calls it.
        name: Option<Text> = NOTHING, "text";
        /// The queue whose skills, wrap-up, recording and prices its calls have.
        queue: Text = NEEDED, "`que_…`";
        /// With a lead's place, it selects the rule sets.
        purpose: Text = NEEDED, "`sales`, `survey`, `notice` or `debt`";
        /// How its calls are placed.
        mode: Option<Text> = "progressive", "`agentless`, `preview`, `progressive` or `predictive`";
        /// The zone of the abandon budget's day, and of leads with neither a number nor a region. Without it, the operator's.
        time_zone: Option<Text> = NOTHING, "IANA name";
        /// When it calls, in the lead's zone. The hours of the rule sets apply too.
        hours: Option<Vec<Text>> = NOTHING, "list of `mon-fri 09:00-20:00`";
        /// The number that leads see. A campaign that calls needs it.
        caller_id: Option<Text> = NOTHING, "number";
        /// The numbers that some leads see instead.
        caller_id_pool: Option<Vec<Spanned<PooledCallerId>>> = NOTHING, "list, at most 500";
        /// The only trunk that it uses.
        trunk: Option<Text> = NOTHING, "`trk_…`";
        /// How long a call rings, from its first ringing.
        ring: Option<Text> = "25s", "span, 1s to 2m";
        /// The most attempts at a lead. An agreed callback is made beyond them.
        attempts: Option<DocumentSchema> = "6", "count, 1 to 100";
        /// The waits between attempts.
        retry: Option<Spanned<Retry>> = NOTHING, "keys";
        /// The wrap-up codes that close a lead. Without it, every conversation does.
        closes_on: Option<Vec<Text>> = NOTHING, "list of codes";
        /// The wrap-up codes that are the campaign's goal. They close a lead too.
        successes: Option<Vec<Text>> = NOTHING, "list of codes";
        /// The wrap-up codes that limits count as `refusals`.
        refusals: Option<Vec<Text>> = NOTHING, "list of codes";
        /// The wrap-up codes that put all numbers of the lead on the company's do-not-call list.
        do_not_call_on: Option<Vec<Text>> = NOTHING, "list of codes";
        /// The abandon limit. A stricter limit of a rule set wins.
        abandoned_max: Option<Text> = "2 %", "`2 %`, at most 10 %";
        /// What an abandoned call hears. A predictive campaign needs it.
        abandon_prompt: Option<Text> = NOTHING, "prompt";
        /// The key that puts the number on the do-not-call list, during the flow or the abandon prompt.
        opt_out_key: Option<Text> = NOTHING, "`\"9\"`";
        /// What confirms the opt-out.
        opt_out_prompt: Option<Text> = NOTHING, "prompt";
        /// The message for [answering machines](configure/answering-machines.md). Agents leave it; in an agentless call it replaces the flow.
        machine_prompt: Option<Text> = NOTHING, "prompt";
        /// Whether an agentless call waits for the end of the greeting, and agents get a hint.
        machine_detection: Option<Text> = "enabled", "`enabled` or `disabled`";
        /// How many agents of the queue stay ready for inbound contacts.
        keep_free: Option<DocumentSchema> = "0", "count";
        /// The most attempts at once.
        lines: Option<DocumentSchema> = "60", "count, 1 to 10000";
        /// The most attempts that begin in a second.
        per_second: Option<DocumentSchema> = "10", "count, 1 to 1000";
        /// Agentless calls pause while this many of them wait in a queue; 0 for no limit.
        waiting_max: Option<DocumentSchema> = "5", "count";
        /// The flow that an agentless call enters.
        flow: Option<Text> = NOTHING, "`flw_…`";
        /// The SMS or e-mail inbox that sends notices instead of calls.
        inbox: Option<Text> = NOTHING, "`inb_…`";
        /// The subject of a notice by e-mail.
        subject: Option<Text> = NOTHING, "text";
        /// The notice. `{name}` stands for the lead's value of that column.
        text: Option<Text> = NOTHING, "text";
    }

    /// A caller id for some leads. The longest matching prefix counts ([Caller ids](configure/campaigns.md#caller-ids)).
    PooledCallerId at "companies[].campaigns[].caller_id_pool[]" {
        /// The number.
        number: Text = NEEDED, "number";
        /// The beginnings of the numbers to which it is shown.
        prefixes: Vec<Text> = NEEDED, "list of `\"+4989\"`, 1 to 100";
    }

    /// The wait before the next attempt, by the last outcome.
    Retry at "companies[].campaigns[].retry" {
        /// The line was busy.
        busy: Option<Text> = "15m", "span or `never`";
        /// The call rang out, or its end is unknown.
        unanswered: Option<Text> = "3h", "span or `never`";
        /// An agent met an answering machine, or one did not get the notice.
        machine: Option<Text> = "1d", "span or `never`";
        /// The call was rejected or blocked.
        declined: Option<Text> = "1d", "span or `never`";
        /// The call was abandoned.
        abandoned: Option<Text> = "1d", "span or `never`";
        /// A conversation ended with a code that does not close the lead.
        connected: Option<Text> = "1d", "span or `never`";
        /// Our side or the carrier failed.
        failed: Option<Text> = "5m", "span or `never`";
    }

    /// Rules for outbound calls. All rule sets that match a lead apply, and a lead that none matches is not called
    /// ([Calling rules](configure/campaigns.md#calling-rules)).
    RuleSet at "operator.rule_sets[]" {
        /// Its id.
        id: Text = NEEDED, "`rul_…`";
        /// The built-in rule set whose values it starts from. No lawyer has checked the presets.
        preset: Option<Text> = NOTHING, "`us-sales`, `de-sales`, …";
        /// An earlier rule set of the list whose values it starts from.
        extends: Option<Text> = NOTHING, "`rul_…`";
        /// What the portal calls it.
        name: Option<Text> = NOTHING, "text";
        /// The law or agreement that it follows.
        source: Option<Text> = NOTHING, "text";
        /// The lawyer's check, with its date. Without it, the rule set is shown as unchecked.
        review: Option<Text> = NOTHING, "text";
        /// The countries and states of its leads. Without it, all.
        regions: Option<Vec<Text>> = NOTHING, "list, as `GB` or `US-FL`";
        /// The purposes of its campaigns. Without it, all.
        purposes: Option<Vec<Text>> = NOTHING, "list";
        /// Its first day.
        from: Option<Text> = NOTHING, "`2027-01-01`";
        /// Its last day.
        until: Option<Text> = NOTHING, "`2027-12-31`";
        /// The zones that must all be open for a lead whose zone is not known. Without them, all of its country's.
        time_zones: Option<Vec<Text>> = NOTHING, "list of IANA names";
        /// When leads may be called, in their zone. Without it, always.
        hours: Option<Vec<Text>> = NOTHING, "list of `daily 08:00-21:00`";
        /// The days without calls.
        holidays: Option<Vec<Text>> = NOTHING, "list, as `12-25`, `2027-05-10`, `easter+1`, `01-01..01-08`";
        /// The hours in which calls are allowed on holidays.
        holiday_hours: Option<Text> = NOTHING, "`09:00-20:00`";
        /// How often a person may be called.
        limits: Option<Vec<Spanned<CallLimit>>> = NOTHING, "list";
        /// The allowed modes. Without it, all.
        modes: Option<Vec<Text>> = NOTHING, "list";
        /// The modes that need the person's consent.
        consent_for: Option<Vec<Text>> = NOTHING, "list";
        /// The shortest ring time that a campaign may have.
        ring_min: Option<Text> = NOTHING, "span";
        /// The abandon limit.
        abandoned_max: Option<Text> = NOTHING, "`3 %`";
        /// For this long after an abandoned call, the person is called only with an agent waiting.
        agent_after_abandoned: Option<Text> = NOTHING, "span";
        /// The same after a machine answered.
        agent_after_machine: Option<Text> = NOTHING, "span";
        /// The do-not-call registry of which each company needs a copy.
        registry: Option<Text> = NOTHING, "`us-dnc`";
        /// How old that copy may be.
        registry_age_max: Option<Text> = NOTHING, "span";
        /// The ranges from which the caller id must come.
        caller_id_prefixes: Option<Vec<Text>> = NOTHING, "list of `+33162`";
        /// Whether agentless and predictive calls need an opt-out key.
        opt_out_key: Option<Text> = "optional", "`required` or `optional`";
    }

    /// At most so many events within a window.
    CallLimit at "operator.rule_sets[].limits[]" {
        /// What is counted. `messages` limits notices; the others limit calls.
        count: Text = NEEDED, "`attempts`, `conversations`, `messages` or `refusals`";
        /// Whether all campaigns of the company count, or one lead alone.
        per: Option<Text> = "person", "`person` or `lead`";
        /// How many.
        most: DocumentSchema = NEEDED, "count, 1 to 100";
        /// The rolling window.
        within: Text = NEEDED, "span, at most 366d";
        /// Whether the window is made of days of the calendar, of which the event's day is the first.
        whole_days: bool = "false", "`true` or `false`";
    }
}
