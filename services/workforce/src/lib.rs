//! Forecasts, rosters and absences.
