//! The formats of audio and its signalling: session descriptions, RTP packets and their encryption, G.711 samples and WAV files. Nothing
//! here uses a socket or a clock.

pub mod g711;
mod resample;
pub mod rtp;
pub mod sdes;
pub mod sdp;
pub mod srtp;
pub mod wav;

pub use g711::Codec;
