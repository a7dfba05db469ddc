//! A predictive campaign against sipp, for its bench and its chaos round.

pub mod carrier;
pub mod floor;
pub mod voice;
