//! What each command does in each state, a file for each subject.

mod channels;
mod drafts;
mod heartbeats;
mod hold;
mod leases;
mod log;
mod outages;
mod presence;
mod reasons;
mod reservations;
mod ring_many;
mod roster;
mod sessions;
mod stand_by;
mod steadiness;
mod supervision;
mod take_over;
mod wrap_up;
