//! The formats of audio and its signalling: session descriptions, RTP, RTCP and their encryption, G.711, G.722 and WAV files.
//! Nothing here uses a socket or a clock.

pub mod g711;
pub mod g722;
mod resample;
pub mod rtcp;
pub mod rtp;
pub mod sdes;
pub mod sdp;
pub mod srtp;
pub mod wav;

pub use g711::Codec;
