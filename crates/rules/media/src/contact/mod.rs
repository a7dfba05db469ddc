//! The contact's state machine. `LIFECYCLE.md` draws its states, which are the variants of [`Phase`].

mod agent_call;
mod agent_line;
mod announcements;
mod attempt;
mod call;
mod callback;
mod consultation;
mod control;
mod conversation;
mod exits;
mod external;
mod failover;
mod ivr;
mod monitoring;
mod offers;
mod recording;
mod scheduled;
mod transfer;
mod voicemail;

use std::collections::VecDeque;

pub use self::agent_call::{AgentCall, CallPhase, CallRole, ConsultationPhase, ConsultationView};
use self::agent_line::AgentLine;
use self::announcements::AnnouncementSchedule;
pub use self::attempt::AGENT_WAIT_MAX;
use self::attempt::Attempt;
use self::call::Call;
use self::callback::{QueuePlace, WaitingAgent};
use self::consultation::Consultation;
pub use self::consultation::{InterpreterRequest, TRANSFER_WAIT_MAX};
pub use self::control::{CallControl, ControlContext};
pub use self::conversation::PAUSE_MAX;
pub use self::exits::REFUSED;
use self::external::Stage;
pub use self::ivr::QUIET;
use self::ivr::{BotTimer, IvrResult, IvrSession};
use self::monitoring::Supervisor;
pub use self::recording::RecordingRefusal;
use self::recording::Recordings;
pub use self::scheduled::{GATE_RETRY_MS, GatedCall};
pub use self::voicemail::{SILENCE_MS_MAX, TONE_MS, VOICEMAIL_MS_MIN};
use crate::input::{CallSignal, ExternalNumber, IncomingCall, Input, Offer, Plan, Service};
use crate::offer_leg::PastOffers;
use crate::output::{LegRef, Output};
use crate::ring_group::RingGroup;
use trunkline_model::facts::{CallFailure, CallLimits, ContactFact, FlowOutReason, OfferFailure};
use trunkline_model::kernel::{Engine, Timers};
use trunkline_model::vocabulary::{
    AgentId, ContactEndCause, LegId, Millis, OfferId, Party, RecordingEnd, Timestamp,
};

/// One contact. The same inputs at the same times give the same outputs.
///
/// Facts come out before the effects that depend on them. The exception is an agent's answer: the ACK, the bridge and
/// the end of the other phones' ringing depend on agent-state's grant alone. After [`Output::Closed`] only the
/// release of a late grant comes out.
#[derive(Debug, Default)]
pub struct Contact {
    outputs: VecDeque<Output>,
    timers: Timers<Timer>,
    call: Option<Call>,
    phase: Phase,
    past: PastOffers,
    recordings: Recordings,
    supervisors: Vec<Supervisor>,
    attempt: Option<Box<Attempt>>,
    /// The parties of the conversation that are cut off.
    silent: Vec<LegRef>,
    limits: CallLimits,
}

#[derive(Debug, Default)]
enum Phase {
    #[default]
    New,
    Ringing(Box<Service>),
    Prompting {
        service: Box<Service>,
        prompt: String,
        since: Timestamp,
        then: AfterPrompt,
    },
    /// The caller takes the steps of a flow.
    Ivr(Box<IvrSession>),
    /// The contact waits in a queue. A caller on the line hears music.
    Queued {
        service: Box<Service>,
        visit: u32,
        since: Timestamp,
        /// The time that the wait counts from: the beginning of the contact's first visit.
        enqueued_at: Timestamp,
        round: RingGroup,
        /// The announcements that the caller hears over the music.
        announcing: AnnouncementSchedule,
    },
    /// The caller has hung up and waits for a callback, but may not be called yet.
    Promised(QueuePlace),
    /// Media calls the caller back. `waits` is the agent that already waits on the line.
    CallingBack {
        place: QueuePlace,
        leg_id: LegId,
        since: Timestamp,
        waits: Option<WaitingAgent>,
    },
    /// A campaign calls a lead, without an agent on the line.
    CallingLead(Box<Service>),
    /// The lead has answered. `offer` is the stand-by that agent-state is asked to connect.
    AwaitingAgent {
        service: Box<Service>,
        since: Timestamp,
        offer: Option<Offer>,
    },
    /// A message waits for the end of the lead's greeting, or for a late beep. The contact would end with this cause.
    AwaitingGreeting(ContactEndCause),
    /// An external number rings, or talks to the caller.
    External {
        place: QueuePlace,
        external: Box<ExternalNumber>,
        stage: Stage,
    },
    /// The caller leaves a message. `end` is set once the message is being written to disk; the contact ends when
    /// that is done.
    Voicemail {
        place: QueuePlace,
        end: Option<End>,
    },
    /// Caller and agent talk. `consultation` is the third party that the agent has called.
    Talking {
        place: QueuePlace,
        offer: Offer,
        since: Timestamp,
        held_by: Vec<Party>,
        line: AgentLine,
        consultation: Option<Box<Consultation>>,
    },
    Over,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum AfterPrompt {
    /// The flow's queue, as this visit. `enqueued_at` is set when the contact has already waited in another queue.
    Queue {
        visit: u32,
        enqueued_at: Option<Timestamp>,
    },
    End(ContactEndCause),
    /// The place where a closed flow leads. If that is a queue, it gets this visit number.
    Elsewhere {
        visit: u32,
        enqueued_at: Option<Timestamp>,
    },
    /// A tone, and then the caller's message.
    Voicemail {
        visit: u32,
        enqueued_at: Timestamp,
        length_ms_max: Millis,
    },
    /// The caller hangs up and keeps its place in this visit's queue.
    Back {
        visit: u32,
        enqueued_at: Timestamp,
    },
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Timer {
    Answer,
    OfferExpiry(OfferId),
    WaitLimit,
    Announcement,
    CallBack,
    RingLimit,
    ExternalLimit,
    VoicemailLimit,
    ConsultationLimit,
    NextDigit,
    Reconnect,
    KeptRinging(AgentId),
    Step,
    Bot(BotTimer),
    AgentWait,
    Greeting,
}

#[derive(Debug)]
struct End {
    cause: ContactEndCause,
    by: Party,
    /// The reason when the contact flows out of its queue. `None` when the caller abandons.
    flow_out: Option<FlowOutReason>,
}

impl Engine for Contact {
    type Input = Input;
    type Output = Output;

    fn handle(&mut self, now: Timestamp, input: Input) {
        // Before the timers, which would queue a callback that is due.
        if let Input::CallRefused { retry_at } = input {
            self.call_refused(now, retry_at);
        }
        while let Some((_, timer)) = self.timers.pop_due(now) {
            match timer {
                Timer::Answer => self.answer(now),
                Timer::OfferExpiry(offer_id) => self.offer_expired(now, &offer_id),
                Timer::WaitLimit => self.waited_too_long(now),
                Timer::Announcement => self.announce(now),
                Timer::CallBack => self.callback_due(now),
                Timer::ExternalLimit => self.external_too_long(now),
                Timer::VoicemailLimit => self.voicemail_over(now),
                Timer::ConsultationLimit => self.consultation_failed(now, CallFailure::Unanswered),
                Timer::NextDigit => self.send_next_digit(now),
                Timer::Reconnect => self.requeue_caller(now),
                Timer::KeptRinging(agent_id) => self.outputs.push_back(Output::StopRinging(agent_id)),
                Timer::Step => self.step_timed_out(now),
                Timer::Bot(timer) => self.bot_timed_out(now, timer),
                Timer::AgentWait => self.abandon(now),
                Timer::Greeting => self.stop_waiting(now),
                Timer::RingLimit if self.cancel_lead_call(now, CallFailure::Unanswered) => {}
                Timer::RingLimit => {
                    self.lead_not_reached(now, CallFailure::Unanswered);
                    self.not_reached(now, CallFailure::Unanswered);
                    self.external_failed(now, CallFailure::Unanswered);
                }
            }
        }
        self.follow_message();
        match input {
            Input::Invited(invited) => self.invited(now, *invited),
            Input::CallerAcked | Input::CallRefused { .. } | Input::Tick => {}
            Input::CallbackDenied(denial) => self.callback_denied(now, denial),
            Input::CallLead(call) => self.call_lead(now, *call),
            Input::Lead(signal) => self.lead_signal(now, signal),
            Input::Greeting(event) => self.greeting_event(now, event),
            Input::LeaveMessage => self.leave_message(now),
            Input::StandBy(offer) => self.stand_by_taken(*offer),
            Input::AcceptGranted { offer_id } if self.connects_stand_by(&offer_id) => {
                self.stand_by_granted(now)
            }
            Input::AcceptRefused { offer_id }
            | Input::AgentBye { offer_id }
            | Input::DeviceLost { offer_id, .. }
                if self.connects_stand_by(&offer_id) =>
            {
                self.drop_stand_by()
            }
            Input::CallerBye if self.is_promised() => self.hung_up_with_callback(now, None),
            Input::CallerFailed | Input::MediaTimeout if self.is_promised() => {
                self.hung_up_with_callback(now, Some(ContactEndCause::SignallingFailed));
            }
            Input::CallerBye => {
                self.end(now, End { cause: self.cause_if_left(), by: Party::Caller, flow_out: None });
            }
            Input::CallerCancelled => self.caller_cancelled(now),
            Input::CallerFailed | Input::MediaTimeout => {
                let cause = ContactEndCause::SignallingFailed;
                self.end(now, End { cause, by: Party::System, flow_out: None });
            }
            Input::Direction { by, held } => self.renegotiated(now, by, held),
            Input::Silent { leg, since } => self.interrupt(now, leg, since),
            Input::Heard(leg) => self.heard(now, &leg),
            Input::DeskHold { held } => self.desk_hold(now, held),
            Input::DeviceLost { offer_id, may_return } => self.device_lost(now, &offer_id, may_return),
            Input::DeviceRegistered { agent_id } => self.redial(&agent_id),
            Input::AgentAnswered { offer_id } if self.reconnects(&offer_id) => self.reconnected(now),
            Input::Monitor { supervisor_id, leg_id, mode } => self.monitor(now, supervisor_id, leg_id, mode),
            Input::MonitorAnswered { supervisor_id } => self.monitor_answered(now, &supervisor_id),
            Input::MonitorEnded { supervisor_id } => self.end_monitoring(now, &supervisor_id),
            Input::SecondLine => self.second_line(),
            Input::Swap => self.swap(now),
            Input::Key(key) => self.key_pressed(now, key),
            Input::VoicemailOver => self.voicemail_over(now),
            Input::VoicemailKept { voicemail } => self.voicemail_kept(now, voicemail),
            Input::PromptFinished { played_ms } if matches!(self.phase, Phase::Queued { .. }) => {
                self.announced(now, played_ms);
            }
            Input::PromptFinished { played_ms } if matches!(self.phase, Phase::Ivr(_)) => {
                self.step_prompt_ended(now, played_ms);
            }
            Input::PromptFinished { played_ms } => self.prompt_finished(now, played_ms),
            Input::Answered { number, answer } => self.answered(now, number, answer),
            Input::Bot { number, event } => self.bot_event(now, number, event),
            Input::Offer(offer) => self.offer(now, *offer),
            Input::CancelOffer { offer_id } => self.cancel_offer(now, &offer_id),
            Input::Leave { visit, reason, to } => self.leave(now, visit, reason, to),
            Input::ExitMissing { visit, reason } => self.exit_missing(now, visit, reason),
            Input::AgentAlerting { offer_id } => self.agent_alerting(now, &offer_id),
            Input::AgentAnswered { offer_id } => self.agent_answered(now, &offer_id),
            Input::AgentRefused { offer_id, status } => self.agent_refused(now, &offer_id, status),
            Input::AgentUnreachable { offer_id } => {
                self.offer_failed(now, &offer_id, OfferFailure::DeviceUnreachable);
            }
            Input::AgentBye { offer_id } => self.agent_bye(now, &offer_id),
            Input::Called { leg_id, signal } => {
                let signal = self.with_cancel_reason(signal);
                if signal == CallSignal::Answered {
                    self.analyse_greeting();
                }
                self.lead_called(now, &leg_id, signal);
                self.callback(now, &leg_id, signal);
                self.external_signal(now, &leg_id, signal);
                self.consulted_number(now, &leg_id, signal);
            }
            Input::Transfer(transfer) => self.transfer(now, *transfer),
            Input::Consult(consult) => self.consult(now, consult),
            Input::TakeOver { supervisor_id } => self.take_over(now, supervisor_id),
            Input::Conference => self.join(now),
            Input::CompleteTransfer => self.complete_transfer(now),
            Input::CancelConsultation => self.cancel_consultation(now, Party::Agent),
            Input::Recording(action) => self.control_recording(now, action),
            Input::RecordingCut => self.recording_over(now, RecordingEnd::Cut),
            Input::Resumed(resumed) => self.resumed(now, *resumed),
            Input::Opened(opened) => self.opened(now, *opened, None),
            Input::Placed(opened) => self.placed(now, *opened),
            Input::TakenOver(taken) => self.taken_over(now, *taken),
            Input::LegResumed { leg, answered } => self.leg_resumed(now, &leg, answered),
            Input::AcceptGranted { offer_id } => self.accept_granted(now, &offer_id),
            Input::AcceptRefused { offer_id } => {
                self.offer_failed(now, &offer_id, OfferFailure::ReservationRefused);
            }
            Input::Closed => self.withdraw(now),
            Input::Drain if self.placed_by().is_some() => self.withdraw(now),
            Input::Drain if self.has_pending_callback() => self.suspend(now),
            Input::Drain => {
                let flow_out = Some(FlowOutReason::Drained);
                self.end(now, End { cause: ContactEndCause::Drained, by: Party::System, flow_out });
            }
        }
        self.replay_type_ahead(now);
        self.follow_message();
        self.end_unanswered_outbound(now);
        self.dismiss_supervisors(now);
        self.forget_departed();
        debug_assert!(
            !matches!(self.phase, Phase::External { .. }) || self.timers.next_timeout().is_some(),
            "a call to an external number without an agent has a deadline"
        );
    }

    fn poll(&mut self) -> Option<Output> {
        self.outputs.pop_front()
    }

    fn next_timeout(&self) -> Option<Timestamp> {
        self.timers.next_timeout()
    }
}

/// Arrival, answer and prompts.
impl Contact {
    pub fn new(limits: CallLimits) -> Self {
        Self { limits, ..Self::default() }
    }

    /// Whether the caller talks to an agent or to an external number.
    pub fn is_connected(&self) -> bool {
        matches!(self.phase, Phase::Talking { .. } | Phase::External { .. })
    }

    /// Gives the parties back the time in which this process was paused: an answer or a key may be waiting to be read. The limits that
    /// a law or a promise sets stay as they are.
    fn postpone_timeouts(&mut self, paused: Millis) {
        let offered = matches!(&self.phase, Phase::Queued { round, .. } if round.legs().next().is_some());
        self.timers.postpone(paused, |timer| match timer {
            Timer::OfferExpiry(_)
            | Timer::RingLimit
            | Timer::ConsultationLimit
            | Timer::Reconnect
            | Timer::KeptRinging(_)
            | Timer::Step
            | Timer::Bot(_) => true,
            Timer::WaitLimit => offered,
            Timer::Answer
            | Timer::Announcement
            | Timer::CallBack
            | Timer::NextDigit
            | Timer::ExternalLimit
            | Timer::VoicemailLimit
            | Timer::Greeting
            | Timer::AgentWait => false,
        });
    }

    /// Begins the conversation between the caller and an agent.
    fn talk(&mut self, place: QueuePlace, offer: Offer, since: Timestamp, held_by: Vec<Party>) {
        let line = AgentLine::new(held_by.contains(&Party::Agent));
        self.timers.cancel(&Timer::Reconnect);
        self.phase = Phase::Talking { place, offer, since, held_by, line, consultation: None };
    }

    fn invited(&mut self, now: Timestamp, invited: IncomingCall) {
        if !matches!(self.phase, Phase::New) {
            return;
        }
        let (call, arrived, plan) = Call::arrive(invited);
        let contact_id = call.contact_id.clone();
        match plan {
            Plan::Refuse { cause, status, .. } => {
                let status = status.unwrap_or_else(|| cause.sip_status());
                let ended = call.ended(cause, Party::System, Some(status));
                self.call = Some(call);
                self.phase = Phase::Over;
                self.record(now, vec![arrived, ended]);
                self.outputs.extend([Output::refuse_caller(status, cause), Output::Closed]);
            }
            Plan::Serve(service) => {
                let mut facts = vec![arrived];
                if let Some((calendar_id, open)) = service.hours.clone() {
                    facts.push(ContactFact::BusinessHoursChecked { contact_id, calendar_id, open });
                }
                self.call = Some(call);
                if service.ring_ms > Millis::ZERO {
                    self.timers.set(Timer::Answer, now + service.ring_ms);
                    self.phase = Phase::Ringing(service);
                    self.record(now, facts);
                    self.outputs.push_back(Output::Ring(LegRef::Caller));
                } else {
                    self.answer_with(now, service, facts);
                }
            }
        }
    }

    fn answer(&mut self, now: Timestamp) {
        match std::mem::take(&mut self.phase) {
            Phase::Ringing(service) => self.answer_with(now, service, Vec::new()),
            other => self.phase = other,
        }
    }

    /// Answers the caller after `facts`, and begins the flow.
    fn answer_with(&mut self, now: Timestamp, service: Box<Service>, mut facts: Vec<ContactFact>) {
        let Some(call) = &self.call else { return };
        facts.push(ContactFact::LegAnswered {
            contact_id: call.contact_id.clone(),
            leg_id: call.leg_id.clone(),
            party: Party::Caller,
            agent_id: None,
            dialog: None,
        });
        let then = AfterPrompt::Queue { visit: 1, enqueued_at: None };
        self.begin_flow(now, service, facts, Some(Output::Answer(LegRef::Caller)), then);
    }

    /// Begins a flow after `facts`, open or closed as the calendar says. `answer` is the output that answers the
    /// caller; `None` when the caller was answered before.
    fn begin_flow(
        &mut self,
        now: Timestamp,
        service: Box<Service>,
        mut facts: Vec<ContactFact>,
        answer: Option<Output>,
        then: AfterPrompt,
    ) {
        let Some(call) = &self.call else { return };
        let open = service.hours.as_ref().is_none_or(|(_, open)| *open);
        let (prompt, then) = match (open, then) {
            (true, then) => (service.greeting_prompt.clone(), then),
            (false, AfterPrompt::Queue { visit, enqueued_at }) if service.closed_to.is_some() => {
                (service.closed_prompt.clone(), AfterPrompt::Elsewhere { visit, enqueued_at })
            }
            (false, _) => (service.closed_prompt.clone(), AfterPrompt::End(ContactEndCause::Closed)),
        };
        if prompt.is_empty() {
            self.record(now, facts);
            self.outputs.extend(answer);
            return self.after_prompt(now, service, then, Vec::new());
        }
        facts
            .push(ContactFact::PromptStarted { contact_id: call.contact_id.clone(), prompt: prompt.clone() });
        self.record(now, facts);
        self.outputs.extend(answer.into_iter().chain([Output::Play { prompt: prompt.clone() }]));
        self.phase = Phase::Prompting { service, prompt, since: now, then };
    }

    fn prompt_finished(&mut self, now: Timestamp, played_ms: Millis) {
        match (std::mem::take(&mut self.phase), &self.call) {
            (Phase::Prompting { service, prompt, then, .. }, Some(call)) => {
                let contact_id = call.contact_id.clone();
                let finished = ContactFact::PromptFinished { contact_id, prompt, played_ms };
                self.after_prompt(now, service, then, vec![finished]);
            }
            (other, _) => self.phase = other,
        }
    }

    fn after_prompt(
        &mut self,
        now: Timestamp,
        service: Box<Service>,
        then: AfterPrompt,
        mut facts: Vec<ContactFact>,
    ) {
        if matches!(then, AfterPrompt::End(cause) if self.awaits_beep(now, cause)) {
            return self.record(now, facts);
        }
        let Some(call) = &self.call else { return };
        match then {
            AfterPrompt::End(cause) => {
                facts.push(call.ended(cause, Party::System, None));
                self.phase = Phase::Over;
                self.record(now, facts);
                self.outputs.extend([Output::hang_up_caller(cause), Output::Closed]);
            }
            AfterPrompt::Back { visit, enqueued_at } => {
                self.record(now, facts);
                self.outputs.push_back(Output::hang_up_caller(ContactEndCause::FlowedOut));
                self.hung_up(now, QueuePlace { service, visit, enqueued_at });
            }
            AfterPrompt::Elsewhere { visit, enqueued_at } => {
                let enqueued_at = enqueued_at.unwrap_or(now);
                self.closed(now, QueuePlace { service, visit: visit - 1, enqueued_at }, facts);
            }
            AfterPrompt::Voicemail { visit, enqueued_at, length_ms_max } => {
                self.take_voicemail(now, QueuePlace { service, visit, enqueued_at }, length_ms_max, facts);
            }
            AfterPrompt::Queue { visit, enqueued_at } if !service.steps.is_empty() => {
                self.start_ivr(now, service, visit, enqueued_at, facts);
            }
            AfterPrompt::Queue { visit, enqueued_at } => {
                let enqueued_at = enqueued_at.unwrap_or(now);
                facts.push(call.queue_requested(&service, visit, enqueued_at));
                self.record(now, facts);
                self.outputs.push_back(Output::Music { class: service.music.clone() });
                self.begin_visit(now, service, visit, enqueued_at);
            }
        }
    }

    fn begin_visit(&mut self, now: Timestamp, service: Box<Service>, visit: u32, enqueued_at: Timestamp) {
        self.timers.cancel(&Timer::WaitLimit);
        if let Some(limit) = self.wait_limit(&service, now) {
            self.timers.set(Timer::WaitLimit, limit);
        }
        let announcing = match self.is_away() {
            true => AnnouncementSchedule::default(),
            false => AnnouncementSchedule::of(&service.queue.announcements, now),
        };
        if let Some(at) = announcing.next_at() {
            self.timers.set(Timer::Announcement, at);
        }
        let round = RingGroup::default();
        self.phase = Phase::Queued { service, visit, since: now, enqueued_at, round, announcing };
    }

    /// When a visit that began at `since` ends without an agent. A caller who waits for a callback keeps waiting for
    /// as long as media may call.
    fn wait_limit(&self, service: &Service, since: Timestamp) -> Option<Timestamp> {
        let wait_ms_max = service.queue.wait_ms_max;
        self.callable_until(since).or_else(|| (wait_ms_max > Millis::ZERO).then(|| since + wait_ms_max))
    }

    fn caller_cancelled(&mut self, now: Timestamp) {
        // RFC 3261 §9.2: after the final response a CANCEL changes nothing.
        if matches!(self.phase, Phase::Ringing(_)) {
            self.end(now, End { cause: ContactEndCause::LeftInFlow, by: Party::Caller, flow_out: None });
        }
    }
}
