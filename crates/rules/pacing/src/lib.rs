//! The abandon budget and the predictive pacer.
