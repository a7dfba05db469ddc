//! Speech analytics without input or output: who speaks when, what goes to a speech-to-text server, which words are masked,
//! and which phrases were said.
//!
//! Times are milliseconds from the start of a recording. The crate handles every sample of every recording, so it is
//! optimised in debug builds too.

mod audio;
mod figures;
mod gate;
mod masking;
mod numbers;
mod phrases;
mod piece;
pub mod spans;
#[cfg(test)]
mod tests;

pub use audio::{Audio, Speaker};
pub use figures::TalkFigures;
pub use gate::AudioGate;
pub use masking::{MASK, mask_card_numbers};
pub use phrases::find_phrase;
pub use piece::{Line, Piece, Segment, WordTime};
pub use spans::Span;
