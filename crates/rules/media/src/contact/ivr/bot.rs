//! The step in which the caller talks to a voice bot. Only the bot's answer follows the step's branches. Every other end leads to the
//! flow's queue, so that no flow can trap a caller.

use super::{ANSWER_WITHIN, INTER_DIGIT_TIME, IvrActivity, IvrSession, QUIET};
use crate::bot_event::{BOT_CONNECT_WITHIN, BOT_QUEUED_MAX, BotEvent};
use crate::contact::{Contact, Phase, Timer};
use crate::flow_query::Customer;
use crate::output::Output;
use trunkline_model::facts::{BotOutcome, ContactFact};
use trunkline_model::vocabulary::{ContactEndCause, Key, Millis, RecordingEnd, Timestamp, VoiceBot};

/// A bot may be silent for so many of the step's silence limits while the caller speaks, or while the line is noisy.
const REPLY_SILENCE_COUNT: i64 = 3;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(in crate::contact) enum BotTimer {
    Connect,
    /// Neither party speaks.
    Silence,
    /// The bot does not speak.
    Reply,
    Limit,
    /// The caller's input of DTMF digits is complete.
    Keys,
    Playout,
}

impl BotTimer {
    const ALL: [Self; 6] =
        [Self::Connect, Self::Silence, Self::Reply, Self::Limit, Self::Keys, Self::Playout];
}

#[derive(Debug)]
pub(super) struct BotSession {
    /// Tells this stream's events from those of an earlier one.
    number: u32,
    bot: VoiceBot,
    connected_at: Option<Timestamp>,
    has_spoken: bool,
    note: String,
    /// Whether the input that the caller is typing has only zeros. `None` while the caller types none.
    only_zeros: Option<bool>,
    /// The bot's result, or why it has none, while its last audio is played.
    done: Option<Result<Customer, String>>,
}

impl BotSession {
    /// The outcome once the bot is done, with the reason for a failure.
    fn outcome(&self) -> Option<(BotOutcome, String)> {
        self.done.as_ref().map(|done| match done {
            Ok(result) if result.answer == VoiceBot::RESOLVED => (BotOutcome::Resolved, String::new()),
            Ok(_) => (BotOutcome::HandedOver, String::new()),
            Err(reason) => (BotOutcome::Failed, reason.clone()),
        })
    }

    fn reply_ms(&self) -> Millis {
        Millis(self.bot.silence_ms.0 * REPLY_SILENCE_COUNT)
    }
}

impl Contact {
    fn bot(&mut self) -> Option<&mut BotSession> {
        let Phase::Ivr(session) = &mut self.phase else { return None };
        let IvrActivity::Bot(bot) = &mut session.doing else { return None };
        Some(bot)
    }

    /// Calls the bot of a step, after `facts`.
    pub(super) fn start_bot(
        &mut self,
        now: Timestamp,
        mut session: IvrSession,
        bot: VoiceBot,
        mut facts: Vec<ContactFact>,
    ) {
        let (Some(call), Some(step)) = (&mut self.call, session.step()) else { return };
        let (service, number) = (&session.service, call.ivr.count);
        facts.push(ContactFact::BotStarted {
            contact_id: call.contact_id.clone(),
            company_id: service.company_id.clone(),
            flow_id: service.flow_id.clone(),
            step: step.name.clone(),
            queue_id: service.queue.queue_id.clone(),
            priority: call.ivr.priority_in(&service.queue),
            caller_digest: call.caller_digest,
        });
        // Other digits that were typed ahead may be part of a secret, so the bot gets none of them.
        let typed = Vec::from(std::mem::take(&mut call.ivr.type_ahead));
        let mut inputs = typed.chunk_by(|(_, before), (_, at)| at.since(*before) < INTER_DIGIT_TIME);
        let zeroed_out = inputs.any(|input| input.iter().all(|(key, _)| key.as_str() == "0"));
        session.doing = IvrActivity::Bot(Box::new(BotSession {
            number,
            bot: bot.clone(),
            connected_at: None,
            has_spoken: false,
            note: String::new(),
            only_zeros: None,
            done: None,
        }));
        self.phase = Phase::Ivr(Box::new(session));
        self.record(now, facts);
        if zeroed_out {
            return self.escape_bot(now, BotOutcome::ZeroOut, String::new());
        }
        self.outputs.push_back(Output::Music { class: QUIET.to_owned() });
        self.outputs.push_back(Output::StartBot { number, bot: Box::new(bot) });
        self.timers.set(Timer::Bot(BotTimer::Connect), now + BOT_CONNECT_WITHIN + ANSWER_WITHIN);
    }

    pub(in crate::contact) fn bot_event(&mut self, now: Timestamp, number: u32, event: BotEvent) {
        let Some(session) = self.bot().filter(|it| it.number == number) else { return };
        let (silent_at, reply_at) = (now + session.bot.silence_ms, now + session.reply_ms());
        match (event, session.connected_at, &session.done) {
            (BotEvent::PlayedOut | BotEvent::Failed(_), _, Some(_)) => self.finish_bot(now),
            (BotEvent::Failed(reason), _, None) => self.escape_bot(now, BotOutcome::Failed, reason),
            (BotEvent::Connected, None, _) => {
                session.connected_at = Some(now);
                let limit_at = now + session.bot.limit_ms;
                self.timers.cancel(&Timer::Bot(BotTimer::Connect));
                self.timers.set(Timer::Bot(BotTimer::Silence), silent_at);
                self.timers.set(Timer::Bot(BotTimer::Reply), reply_at);
                self.timers.set(Timer::Bot(BotTimer::Limit), limit_at);
                self.record_bot(now);
                self.outputs.push_back(Output::ConnectBot);
            }
            (_, None, _) | (_, _, Some(_)) | (BotEvent::Connected | BotEvent::PlayedOut, ..) => {}
            (BotEvent::CallerSpoke, ..) => self.timers.set(Timer::Bot(BotTimer::Silence), silent_at),
            (BotEvent::BotSpoke, ..) => {
                session.has_spoken = true;
                self.timers.set(Timer::Bot(BotTimer::Silence), silent_at);
                self.timers.set(Timer::Bot(BotTimer::Reply), reply_at);
            }
            (BotEvent::Note(text), ..) => session.note = text,
            (BotEvent::Result(result), ..) => self.play_bot_out(now, Ok(*result)),
            (BotEvent::Closed, ..) => {
                let answer = session.bot.close_answer.clone();
                let done = if answer.is_empty() {
                    Err("the bot closed the stream without a result".to_owned())
                } else if !session.has_spoken {
                    // A bot that refuses a call often accepts the connection first.
                    Err("the bot closed the stream without having spoken".to_owned())
                } else {
                    Ok(Customer { answer, ..Customer::default() })
                };
                self.play_bot_out(now, done);
            }
        }
    }

    /// Whether the caller's next key continues an input for a bot.
    pub(in crate::contact) fn types_for_bot(&mut self) -> bool {
        self.bot().is_some_and(|it| it.only_zeros.is_some())
    }

    pub(super) fn bot_key(&mut self, now: Timestamp, key: Key) {
        let Some(session) = self.bot() else { return };
        session.only_zeros = Some(session.only_zeros.unwrap_or(true) && key.as_str() == "0");
        let (listens, silent_at) =
            (session.connected_at.is_some() && session.done.is_none(), now + session.bot.silence_ms);
        self.timers.set(Timer::Bot(BotTimer::Keys), now + INTER_DIGIT_TIME);
        if listens {
            self.timers.set(Timer::Bot(BotTimer::Silence), silent_at);
            self.outputs.push_back(Output::BotKey(key));
        }
    }

    pub(in crate::contact) fn bot_timed_out(&mut self, now: Timestamp, timer: BotTimer) {
        let Some(session) = self.bot() else { return };
        let failed = |reason: String| (BotOutcome::Failed, reason);
        let (outcome, failure) = match timer {
            BotTimer::Keys if session.only_zeros.take() == Some(true) => (BotOutcome::ZeroOut, String::new()),
            BotTimer::Keys => return,
            BotTimer::Playout => return self.finish_bot(now),
            BotTimer::Limit if matches!(session.done, Some(Err(_))) => return self.finish_bot(now),
            BotTimer::Connect => failed(format!("no connection within {} ms", BOT_CONNECT_WITHIN.0)),
            BotTimer::Silence | BotTimer::Reply | BotTimer::Limit if !session.has_spoken => {
                failed("the bot said nothing".to_owned())
            }
            BotTimer::Reply => failed(format!("the bot said nothing for {} s", session.reply_ms().0 / 1_000)),
            BotTimer::Silence => (BotOutcome::Silence, String::new()),
            BotTimer::Limit => (BotOutcome::TimeLimit, String::new()),
        };
        self.escape_bot(now, outcome, failure);
    }

    /// The bot is done, and the caller hears the rest of its audio.
    fn play_bot_out(&mut self, now: Timestamp, done: Result<Customer, String>) {
        let Some(session) = self.bot() else { return };
        session.done = Some(done);
        for timer in [BotTimer::Silence, BotTimer::Reply] {
            self.timers.cancel(&Timer::Bot(timer));
        }
        self.timers.set(Timer::Bot(BotTimer::Playout), now + BOT_QUEUED_MAX + ANSWER_WITHIN);
    }

    /// Follows the branch for the bot's answer, unless the caller has just pressed 0.
    fn finish_bot(&mut self, now: Timestamp) {
        let Some(bot) = self.bot() else { return };
        let Some((outcome, failure)) = bot.outcome() else { return };
        let result = match bot.done.clone() {
            Some(Ok(_)) if bot.only_zeros == Some(true) => {
                return self.escape_bot(now, BotOutcome::ZeroOut, String::new());
            }
            Some(Ok(result)) => result,
            _ => return self.escape_bot(now, outcome, failure),
        };
        let facts = self.end_bot(now, outcome, failure);
        if let Some(session) = self.leave_step() {
            self.customer_known(now, session, Customer { note: String::new(), ..result }, facts);
        }
    }

    fn escape_bot(&mut self, now: Timestamp, outcome: BotOutcome, failure: String) {
        let facts = self.end_bot(now, outcome, failure);
        if let Some(session) = self.leave_step() {
            self.own_queue(now, session, facts);
        }
    }

    /// The contact ends with `cause`. Returns the facts that end its conversation with a bot, if it has one.
    pub(in crate::contact) fn interrupt_bot(
        &mut self,
        now: Timestamp,
        cause: ContactEndCause,
    ) -> Vec<ContactFact> {
        let Some(session) = self.bot() else { return Vec::new() };
        let (outcome, failure) = match (session.outcome(), cause) {
            (_, ContactEndCause::Drained) => (BotOutcome::Failed, "the media node stopped".to_owned()),
            // A caller that hangs up on the goodbye was served, unless it had asked for an agent.
            (Some(done), _) if session.only_zeros != Some(true) => done,
            _ => (BotOutcome::HungUp, String::new()),
        };
        self.end_bot(now, outcome, failure)
    }

    /// Stops the stream, and keeps the bot's note for agents. The caller of this method sets the next phase.
    fn end_bot(&mut self, now: Timestamp, outcome: BotOutcome, failure: String) -> Vec<ContactFact> {
        let (Phase::Ivr(session), Some(call)) = (&mut self.phase, &mut self.call) else { return Vec::new() };
        let IvrActivity::Bot(bot) =
            std::mem::replace(&mut session.doing, IvrActivity::Resolving { number: 0 })
        else {
            return Vec::new();
        };
        let last_note = bot.done.and_then(Result::ok).map(|it| it.note).filter(|it| !it.is_empty());
        call.ivr.notes.extend(Some(last_note.unwrap_or(bot.note)).filter(|it| !it.is_empty()));
        let talked_ms = bot.connected_at.map_or(Millis::ZERO, |at| now.since(at));
        let ended =
            ContactFact::BotEnded { contact_id: call.contact_id.clone(), outcome, talked_ms, failure };
        for timer in BotTimer::ALL {
            self.timers.cancel(&Timer::Bot(timer));
        }
        self.outputs.push_back(Output::StopBot);
        self.end_recording(now, RecordingEnd::Over).into_iter().chain([ended]).collect()
    }
}
