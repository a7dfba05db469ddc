//! Evaluations, exams, trials and KPIs.
