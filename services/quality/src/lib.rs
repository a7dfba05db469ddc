//! Evaluations, exams, trials and speech analytics.
