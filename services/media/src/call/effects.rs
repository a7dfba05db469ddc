//! Performs the outputs of a contact's state machine.

use tracing::{debug, error, warn};
use trunkline_media_rules::{Endpoint, HangUpCause, Input, LegRef, Output};
use trunkline_model::facts::campaigns::CallStage;
use trunkline_model::vocabulary::{AgentId, CompanyId, LegId, PhoneNumber};

use super::audio::log_refusal;
use super::reservation::ReservationState;
use super::{CALLER, ContactTask, Fenced, Role};
use crate::leg::{AutoAnswer, DialTarget, LegEvent, NumberCall, PhoneCall, is_browser};
use crate::node::inbox::CallMessage;
use crate::plane::RINGING;
use crate::recording::Recording;

impl ContactTask {
    pub(super) async fn perform(&mut self, output: Output) -> Result<(), Fenced> {
        match output {
            Output::Record { at, facts } => return self.record(at, facts).await,
            Output::Dial { leg, leg_id, to } => Box::pin(self.dial(leg, leg_id, &to)).await,
            Output::Ring(leg) => self.legs.get_mut(&Role::Party(leg)).into_iter().for_each(|leg| leg.ring(false)),
            Output::Answer(LegRef::Caller) => self.legs.get_mut(&CALLER).into_iter().for_each(|leg| leg.answer()),
            Output::Answer(leg) => {
                if let Some(leg) = self.legs.get_mut(&Role::Party(leg)) {
                    leg.acknowledge().await;
                }
            }
            Output::HangUp { leg, cause } => self.hang_up(&Role::Party(leg), cause).await,
            Output::CancelLeadCall => self.legs.get(&CALLER).into_iter().for_each(|leg| leg.cancel()),
            Output::AnalyseGreeting => {
                self.caller().inspect(|leg| log_refusal(self.node.plane.analyse_greeting(*leg), "analyse a greeting"));
            }
            Output::KeepRinging { offer_id, agent_id } => {
                let role = Role::Party(LegRef::Agent(offer_id));
                if let Some(leg_id) = self.legs.get(&role).map(|leg| leg.leg_id.clone()) {
                    self.legs.reassign(&role, Role::TransferTarget(agent_id), leg_id);
                }
            }
            Output::StopRinging(agent_id) => self.hang_up(&Role::TransferTarget(agent_id), HangUpCause::Normal).await,
            Output::Resume(leg) => self.resume(leg),
            Output::Connect(legs) => self.connect(&legs),
            Output::Ringback(leg) => self.ringback(&leg).await,
            Output::Music { class } => self.music(&CALLER, &class).await,
            Output::HoldMusic { leg, class } => self.music(&Role::Party(leg), &class).await,
            Output::Monitor { leg, mode } => {
                self.legs.handle(&Role::Party(leg)).inspect(|leg| self.audio.monitor(*leg, Some(mode)));
            }
            Output::DetachCaller => {
                self.node.detach_contact(&self.stream.contact_id);
                self.campaign = None;
                self.hang_up(&CALLER, HangUpCause::Normal).await;
                self.play_count = 0;
            }
            Output::Play { prompt } => self.play(&prompt).await,
            Output::Ask { number, question } => self.ask(number, question),
            Output::StartBot { number, bot } => self.start_bot(number, *bot),
            Output::ConnectBot => {
                if let (Some(caller), Some(bot)) = (self.caller(), &self.bot) {
                    self.audio.connect_bot(caller, bot.audio.clone());
                }
            }
            // A bot that is so far behind loses the digit.
            Output::BotKey(key) => drop(self.bot.as_ref().map(|bot| bot.keys.try_send(key))),
            Output::StopBot => {
                self.audio.disconnect_bot();
                self.bot = None;
            }
            Output::SendDigit { leg, key } => {
                let leg = self.legs.handle(&Role::Party(leg));
                leg.inspect(|leg| log_refusal(self.node.plane.send_dtmf(*leg, &[key]), "send a DTMF digit"));
            }
            Output::Language { language } => self.language = language,
            Output::Note { text } => self.caller_id.note = text,
            Output::ResolveExit { visit, reason, to } => self.again.push_back(match self.node.resolve_destination(&to, self.callback_number()) {
                Ok(to) => Input::Leave { visit, reason, to },
                Err(missing) => {
                    warn!(contact_id = %self.stream.contact_id, missing, "could not find the destination of a way out");
                    Input::ExitMissing { visit, reason }
                }
            }),
            Output::TakeVoicemail { company_id, length_ms_max } => {
                self.take_voicemail(company_id, length_ms_max).await;
            }
            Output::KeepVoicemail => {
                let voicemail = self.keep_voicemail().await;
                self.again.push_back(Input::VoicemailKept { voicemail });
            }
            Output::RequestAccept { offer_id, agent_id, token } => {
                if let Some(refused) = self.check_call(CallStage::Dial, Some(&agent_id)).await {
                    self.again.push_back(refused);
                    return Ok(());
                }
                self.accepts_pending += 1;
                let traceparent = self.trace.accepting(&offer_id);
                let lead = self.engine.connects_stand_by(&offer_id).then_some(&self.stream.contact_id);
                let (tenure, clock) = (self.writer.tenure(), self.node.platform.clock.clone());
                let leased = move || tenure.valid(clock.now());
                self.reservations.accept((offer_id, agent_id, token), lead, leased, &traceparent, self.outbox.clone());
            }
            Output::Hold { offer_id, agent_id, token, on_hold } => {
                let state = if on_hold { ReservationState::OnHold } else { ReservationState::Connected };
                self.reservations.report((offer_id, agent_id, token), state, self.trace.traceparent());
            }
            Output::Consulting { offer_id, agent_id, token } => {
                let state = ReservationState::Consulting;
                self.reservations.report((offer_id, agent_id, token), state, self.trace.traceparent());
            }
            Output::Release { offer_id, agent_id, token, outcome } => {
                self.hang_up(&Role::Party(LegRef::Agent(offer_id.clone())), HangUpCause::Normal).await;
                let state = ReservationState::Over { outcome, wrap_up_skipped: self.engine.skips_wrap_up(&offer_id) };
                self.reservations.report((offer_id, agent_id, token), state, self.trace.traceparent());
            }
            Output::BeginRecording { company_id, recording, paused } => {
                self.begin_recording(&company_id, recording, paused).await;
            }
            Output::PauseRecording { paused } => self.audio.pause_recording(paused),
            Output::EndRecording => self.audio.end_recording(),
            Output::OfferRefused { offer_id } => debug!(%offer_id, "an offer came after its contact's end"),
            Output::Closed | Output::Suspended => {
                self.closed = true;
                self.legs.hang_up_all(HangUpCause::Normal).await;
                self.node.remove_contact(&self.stream.contact_id);
            }
        }
        Ok(())
    }

    /// The caller's number, unless the caller withholds it.
    pub(super) fn shown_number(&self) -> Option<&str> {
        self.caller_id.number.as_ref().map(PhoneNumber::reveal)
    }

    /// The number at which the caller would be called back, and for which company.
    pub(super) fn callback_number(&self) -> Option<(&CompanyId, &PhoneNumber)> {
        self.engine.company_id().zip(self.caller_id.number.as_ref())
    }

    async fn dial(&mut self, leg: LegRef, leg_id: LegId, to: &Endpoint) {
        let role = Role::Party(leg.clone());
        if let (LegRef::Agent(offer_id), Endpoint::Agent { agent_id, .. }) = (&leg, to) {
            // An agent that is on the line already is not rung: its phone dialled this call, monitors it, or rings for it.
            let monitors = Role::Party(LegRef::Supervisor(agent_id.clone()));
            for from in [Role::Placing, monitors, Role::TransferTarget(agent_id.clone())] {
                if self.legs.reassign(&from, role.clone(), leg_id.clone()) {
                    self.legs.handle(&role).inspect(|leg| self.audio.monitor(*leg, None));
                    let offer_id = offer_id.clone();
                    return self.again.push_back(
                        match self.legs.get(&role).is_some_and(|it| it.is_dialling()) {
                            true => Input::AgentAlerting { offer_id },
                            false => Input::AgentAnswered { offer_id },
                        },
                    );
                }
            }
        }
        if let Endpoint::Reconnect(agent_id) = to {
            self.redial.uris = self.reconnect_uris(agent_id);
        }
        let lead = self.campaign.as_mut().filter(|_| leg == LegRef::Caller).and_then(|it| it.route.take());
        if lead.is_some() && !self.may_call_lead() {
            warn!(contact_id = %self.stream.contact_id, "did not call a lead: the log does not have its attempt");
            let failed = self.input_of(leg, leg_id, &LegEvent::Failed(None));
            return self.again.extend(failed);
        }
        let (caller_id, contact_id) = (&self.caller_id, &self.stream.contact_id);
        let offer_id = if let LegRef::Agent(offer_id) = &leg { Some(offer_id) } else { None };
        let caller = caller_id.number.as_ref().map_or("anonymous", PhoneNumber::reveal);
        let (user, note) =
            if offer_id.is_some() { (caller, caller_id.note.as_str()) } else { ("listen", "") };
        let phones = |uris, auto_answer| {
            let (name, contact_id) = (caller_id.name.as_str(), Some(contact_id));
            DialTarget::Phones(PhoneCall {
                uris,
                name,
                user,
                contact_id,
                offer_id,
                note,
                auto_answer,
                pooled: false,
            })
        };
        let target = match to {
            Endpoint::Agent { agent_id, device_uri, auto_answer } => {
                let others =
                    self.node.phones_of(agent_id).into_iter().filter(|uri| Some(uri) != device_uri.as_ref());
                let uris = device_uri.iter().cloned().chain(others).collect();
                phones(uris, if *auto_answer { AutoAnswer::Requested } else { AutoAnswer::No })
            }
            Endpoint::Reconnect(_) => phones(self.redial.uris.clone(), AutoAnswer::Reconnect),
            Endpoint::Number { request, trunk_id, forwarded } => {
                // An approval serves one call.
                let cleared = self.approval.take().is_some() || lead.is_some();
                let permit = match self.node.permit_dial(request, cleared).await {
                    Ok(permit) => permit,
                    Err(why) => {
                        warn!(%contact_id, %leg_id, %why, "did not dial a number");
                        return self.again.push_back(why.input(&request.kind, leg_id));
                    }
                };
                let (caller, dialled) = (caller_id.number.as_ref(), caller_id.dialled.as_ref());
                let (caller_id, diverted_from) =
                    if *forwarded { (caller, caller.and(dialled)) } else { (dialled, None) };
                DialTarget::Number(NumberCall {
                    permit,
                    trunk_id: trunk_id.as_ref(),
                    caller_id,
                    diverted_from,
                    lead: lead.as_ref(),
                })
            }
        };
        if let Err(error) = self.legs.dial(role, leg_id.clone(), target) {
            // A lost device may not have registered again yet.
            if !matches!(to, Endpoint::Reconnect(_)) {
                warn!(%contact_id, %leg_id, %error, "could not dial a party");
            }
            let failed = self.input_of(leg, leg_id, &LegEvent::Failed(None));
            self.again.extend(failed);
        }
    }

    /// The devices of an agent that are of the kind that it lost.
    pub(super) fn reconnect_uris(&self, agent_id: &AgentId) -> Vec<String> {
        self.node
            .phones_of(agent_id)
            .into_iter()
            .filter(|uri| is_browser(uri) == self.redial.browser)
            .collect()
    }

    pub(super) async fn hang_up(&mut self, role: &Role, cause: HangUpCause) {
        let Some(leg) = self.legs.get(role) else { return };
        self.redial.browser = leg.is_browser().unwrap_or(self.redial.browser);
        leg.handle().inspect(|handle| self.audio.remove(*handle));
        if !self.return_line(role) {
            self.legs.hang_up(role, cause).await;
        }
    }

    /// A browser whose home node has failed too is not invited: its dialog ended with that node.
    fn resume(&mut self, leg: LegRef) {
        let role = Role::Party(leg.clone());
        let agent_id = self.engine.talks_with().filter(|_| matches!(leg, LegRef::Agent(_)));
        let gone = agent_id
            .zip(self.legs.get(&role))
            .is_some_and(|(id, it)| it.browser_gone(&self.node.phones_of(id)));
        if gone || !self.legs.resume(&role) {
            self.again.push_back(Input::LegResumed { leg, answered: false });
        }
    }

    /// Connects legs. A phone that has dialled is answered now.
    fn connect(&mut self, legs: &[LegRef]) {
        if legs.is_empty() {
            self.caller().inspect(|caller| self.audio.disconnect(*caller));
            return;
        }
        let with_caller = legs.first() == Some(&LegRef::Caller);
        let mut handles = Vec::with_capacity(legs.len());
        for party in legs {
            let role = if with_caller { Role::Party(party.clone()) } else { self.consulting_line(party) };
            let Some(leg) = self.legs.get_mut(&role) else { return };
            leg.answer();
            let Some(handle) = leg.handle() else { return };
            if self.node.config.feature_keys && matches!(party, LegRef::Agent(_)) {
                log_refusal(self.node.plane.read_feature_codes(handle), "read an agent's feature codes");
            }
            handles.push(handle);
        }
        self.audio.connect(handles, with_caller);
    }

    /// A phone plays the ringback tone of its second call itself.
    async fn ringback(&mut self, leg: &LegRef) {
        let role = self.consulting_line(leg);
        let in_band = !matches!(role, Role::SecondLine(_));
        self.legs.get_mut(&role).into_iter().for_each(|leg| leg.ring(in_band));
        if in_band {
            self.music(&role, RINGING).await;
        }
    }

    pub(super) async fn music(&mut self, role: &Role, class: &str) {
        if let Some(leg) = self.legs.handle(role) {
            self.audio.music(leg, class).await;
        }
    }

    async fn begin_recording(&mut self, company_id: &CompanyId, number: u32, paused: bool) {
        let (contact_id, outbox) = (&self.stream.contact_id, self.outbox.clone());
        let on_cut = async move { drop(outbox.send(CallMessage::RecordingCut(number)).await) };
        match Recording::begin(&self.node.recordings, company_id, contact_id, number, on_cut).await {
            Ok(recording) => self.audio.start_recording(recording, number, paused),
            Err(error) => {
                error!(%contact_id, %error, "could not begin to record a conversation");
                self.again.push_back(Input::RecordingCut);
            }
        }
    }
}
