//! Personal values in their encrypted form (ADR 0046).
//!
//! A sealed value is text, and takes the place of the clear one in its field. Rules carry it like any other value. The runtime's
//! key store seals and opens it.

/// Begins every sealed value. U+FDD0 is a noncharacter, which Unicode reserves for internal use.
pub const SEALED_PREFIX: char = '\u{fdd0}';

/// Separates a sealed callback number from its caller digest, which follows in hex.
pub const DIGEST_SEPARATOR: char = '#';

/// Whether a field holds a sealed value.
pub fn is_sealed(text: &str) -> bool {
    text.starts_with(SEALED_PREFIX)
}
