//! How an ACD queue serves its contacts: skills, agent selection, announcements, exits and callbacks.

pub(super) mod announcement;
pub(super) mod callback;
pub(super) mod exit;
pub(super) mod plan;
pub(super) mod preset;
pub(super) mod ring;
pub(super) mod share;
pub(super) mod skills;
pub(super) mod voicemail;
pub(super) mod wanted;
