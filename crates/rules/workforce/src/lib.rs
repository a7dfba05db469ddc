//! Forecasts, staffing, rosters and work rules.
