//! The serial form of ids, times, plans and the other shared types.

use super::{Saved, restore_text, save_text};
use crate::vocabulary::*;
use crate::{saved_choices, saved_records};

macro_rules! ids {
    ($($name:ident),*) => {$(
        impl Saved for $name {
            fn save(&self, out: &mut Vec<u8>) {
                save_text(self.as_str(), out);
            }
            fn restore(input: &mut &[u8]) -> Option<Self> {
                Self::parse(restore_text(input)?).ok()
            }
        }
    )*};
}
ids!(
    ItemId,
    SessionId,
    AgentId,
    CompanyId,
    ContactId,
    DeviceId,
    EventId,
    FlowId,
    LegId,
    NodeId,
    OfferId,
    QueueId,
    SkillId,
    TrunkId,
    CustomerId,
    InboxId,
    MessageId,
    ThreadId,
    InterpreterLineId
);
ids!(
    AbsenceId,
    AdjustmentId,
    AttemptId,
    CalibrationId,
    CampaignId,
    ContestId,
    DefectId,
    EvaluationId,
    ExamId,
    FormId,
    ImportId,
    LeadId,
    ListId,
    ProposalId,
    RuleSetId,
    ScorecardId,
    StaffGroupId,
    SwapId,
    TrialId,
    LeaveTypeId,
    WorkRuleId
);

ids!(ArticleId, TeamId);

impl Saved for Money {
    fn save(&self, out: &mut Vec<u8>) {
        save_text(self.currency.as_str(), out);
        self.micros.save(out);
    }
    fn restore(input: &mut &[u8]) -> Option<Self> {
        Some(Self { currency: Currency::parse(restore_text(input)?).ok()?, micros: i64::restore(input)? })
    }
}

impl Saved for Month {
    fn save(&self, out: &mut Vec<u8>) {
        save_text(&self.to_string(), out);
    }
    fn restore(input: &mut &[u8]) -> Option<Self> {
        Self::parse(restore_text(input)?)
    }
}

impl Saved for LogName {
    fn save(&self, out: &mut Vec<u8>) {
        save_text(self.as_str(), out);
    }
    fn restore(input: &mut &[u8]) -> Option<Self> {
        Self::parse(restore_text(input)?)
    }
}

impl Saved for PhoneNumber {
    fn save(&self, out: &mut Vec<u8>) {
        save_text(self.reveal(), out);
    }
    fn restore(input: &mut &[u8]) -> Option<Self> {
        Self::stored(restore_text(input)?).ok()
    }
}

impl Saved for Key {
    fn save(&self, out: &mut Vec<u8>) {
        self.event().save(out);
    }
    fn restore(input: &mut &[u8]) -> Option<Self> {
        Self::of_event(u8::restore(input)?)
    }
}

impl Saved for CallerDigest {
    fn save(&self, out: &mut Vec<u8>) {
        self.reveal().save(out);
    }
    fn restore(input: &mut &[u8]) -> Option<Self> {
        Self::new(u64::restore(input)?)
    }
}

impl Saved for AgentPhones {
    fn save(&self, out: &mut Vec<u8>) {
        let phones = self.all().map(|(device_id, phone)| (device_id.clone(), phone.clone()));
        phones.collect::<Vec<_>>().save(out);
    }
    fn restore(input: &mut &[u8]) -> Option<Self> {
        let mut phones = Self::default();
        for (device_id, phone) in Vec::restore(input)? {
            phones.register(device_id, phone);
        }
        Some(phones)
    }
}

saved_records! {
    Timestamp { 0 }
    Millis { 0 }
    Cell { 0 }
    Epoch { 0 }
    Position { 0 }
    Phone { contact_uri, expires_at, registered_at }
    CallbackTerms { prompt, first, attempts_max, retry_ms, ring_ms, within_ms, hours, trunk_id }
    CallingHours { from_minute, until_minute }
    Promise { number, time_zone, terms, due_at, owner }
    VoicemailTerms { prompt, length_ms_max }
    Owner { agent_id, until }
    WantedAgent { agent_id, because, until, wait_if_busy }
    LastAgent { within_ms, for_ms, wait_if_busy }
    Condition { negated, skill_id, level_min, level_max }
    Clause { conditions }
    OutsideNumber { number, trunk_id, ring_ms, otherwise }
    Exit { when, after_ms, to }
    QueuePlan { tier, head_start_ms, ageing, steps, selection, ring, last_agent, pullable, exits, channel }
    Ageing { every_ms, by, most }
    Step { after_ms, required_skills, priority, to }
    Selection { prefer, strategy, idle_since }
    Ring { at_once, one_more_every_ms, most }
}

saved_choices! {
    Channel { Voice, Chat, Email, Task }
    CalledFirst { Agent, Caller }
    WantedBecause { LastAgent, Owner, Pushed, Pulled, Promised, Consulted, Transferred, CaseOwner }
    Unserved { NobodyCan, NobodySignedIn, NobodyReady }
    ExitCause { Unserved(unserved), Key(key), QueueFull, WaitedTooLong }
    Destination { Queue(it), Flow(it), Number(it), Callback(it), Voicemail(it), End { prompt } }
    SelectionStrategy {
        LongestIdle, FewestContacts, LeastTalkTime, RoundRobin, Random, Linear, MostSkilled, FewestSkills
    }
    IdleBasis { Available, LastContact, SignIn, LastInbound }
}
