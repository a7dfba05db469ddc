//! The words that all modules share: ids, time, exact money, phone numbers, causes.

mod agent_phones;
mod announcement;
mod callback;
mod cause;
mod channel;
mod country;
mod dtmf;
mod exit;
mod flow_step;
mod ids;
mod log;
mod money;
mod percent;
mod phone;
mod plan;
mod preset;
mod recording;
mod ring;
mod share;
mod skills;
mod term;
mod time;
mod voicemail;
mod wanted;

pub use agent_phones::{AgentPhones, Phone, device_id};
pub use announcement::{ANNOUNCEMENTS_MAX, Announcement, Spoken, spoken};
pub use callback::{CallbackTerms, CalledFirst, CallingHours, Promise};
pub use cause::{ContactEndCause, Party};
pub use channel::{CAPACITY_MAX, Channel, ChannelRule, Channels, ChannelsError};
pub use country::{country, iban_holds, vat_id_fault};
pub use dtmf::{Key, KeyError};
pub use exit::{Destination, EXITS_MAX, Exit, ExitCause, OutsideNumber, Unserved};
pub use flow_step::{
    Asking, DIGITS_MAX, FLOW_STEPS_MAX, FlowStep, NumberOf, StepAction, StepTarget, StepWay,
};
pub use ids::*;
pub use log::{Cell, Epoch, InputPosition, LogName, Position};
pub use money::{Currency, Exact, Money, MoneyError};
pub use percent::percent;
pub use phone::{PhoneNumber, PhoneNumberError};
pub use plan::{
    Ageing, CONSULTATION_PRIORITY, IdleBasis, PRIORITIES, PlanState, QueuePlan, STEPS_MAX, Selection,
    SelectionStrategy, Step,
};
pub use preset::Preset;
pub use recording::{MonitorMode, RecordingEnd, RecordingRule};
pub use ring::{RINGS_MAX, Ring};
pub use share::{CELL_WAITING_COUNT_MAX, CapacityLimit, Claim, Share};
pub use skills::{CONDITIONS_MAX, Clause, Condition, LEVEL_MAX, SkillError, SkillLevel, level_of};
pub use term::{CountedWhen, ServiceLevel, Term, TermMetric, TermPeriod, Treatment};
pub use time::{Millis, Timestamp};
pub use voicemail::VoicemailTerms;
pub use wanted::{CallerDigest, LastAgent, Owner, REMEMBERED_MAX, WANTED_MS_MAX, WantedAgent, WantedBecause};
