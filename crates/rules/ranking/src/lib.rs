//! Ranks articles for a query.
