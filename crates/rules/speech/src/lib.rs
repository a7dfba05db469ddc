//! Speech detection, card number masking and phrase matching.
