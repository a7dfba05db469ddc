//! The types that all modules share: ids, time, exact money, phone numbers, causes.

mod agent_phones;
mod alert;
mod cause;
mod channel;
mod country;
mod dtmf;
mod flow_step;
mod ids;
mod log;
mod money;
mod month;
mod percent;
mod phone;
mod queue;
mod recording;
mod sealed;
mod term;
mod time;

pub use agent_phones::{AgentPhones, Phone, device_id};
pub use alert::AlertKind;
pub use cause::{ContactEndCause, Party};
pub use channel::{CAPACITY_MAX, Channel, ChannelRule, Channels, ChannelsError};
pub use country::{country, iban_holds, vat_id_fault};
pub use dtmf::{DialString, Key, KeyError};
pub use flow_step::{
    Asking, BotParameter, DIGITS_MAX, FLOW_STEPS_MAX, FlowStep, NumberOf, RatingScale, StepAction,
    StepTarget, StepWay, VoiceBot,
};
pub use ids::*;
pub use log::{Cell, Epoch, InputPosition, LogName, Position};
pub use money::{Currency, Exact, Money, MoneyError};
pub use month::Month;
pub use percent::percent;
pub use phone::{DialPlan, PhoneNumber, PhoneNumberError, ReadNumber, spreadsheet_digits};
pub use queue::announcement::{ANNOUNCEMENTS_MAX, Announcement, Spoken, spoken};
pub use queue::callback::{CallbackTerms, CalledFirst, CallingHours, Promise};
pub use queue::exit::{Destination, EXITS_MAX, Exit, ExitCause, OutsideNumber, Unserved};
pub use queue::plan::{
    Ageing, CONSULTATION_PRIORITY, IdleBasis, PRIORITIES, PlanState, QueuePlan, STEPS_MAX, Selection,
    SelectionStrategy, Step,
};
pub use queue::preset::Preset;
pub use queue::ring::{RINGS_MAX, Ring};
pub use queue::share::{CELL_WAITING_COUNT_MAX, CapacityLimit, Claim, Share};
pub use queue::skills::{CONDITIONS_MAX, Clause, Condition, LEVEL_MAX, SkillError, SkillLevel, level_of};
pub use queue::voicemail::VoicemailTerms;
pub use queue::wanted::{
    CallerDigest, LastAgent, Owner, REMEMBERED_MAX, WANTED_MS_MAX, WantedAgent, WantedBecause,
};
pub use recording::{MonitorMode, RecordingEnd, RecordingRule};
pub use sealed::{DIGEST_SEPARATOR, SEALED_PREFIX, is_sealed};
pub use term::{CountedWhen, ResponseKind, ServiceLevel, Term, TermMetric, TermPeriod, Treatment};
pub use time::{Millis, Timestamp};
