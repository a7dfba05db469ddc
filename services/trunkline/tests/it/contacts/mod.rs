//! Calls and digital contacts through a whole process.

mod bots;
mod callback;
mod campaigns;
mod digital;
mod do_not_call;
mod drafts;
mod inbound;
mod interpreters;
mod lists;
mod load;
mod outage;
mod outbound;
mod oversight;
mod pause;
mod quality;
mod queue_exits;
mod queue_full;
mod queue_plan;
mod rings;
mod sip_trace;
mod speech;
mod voicemail;
