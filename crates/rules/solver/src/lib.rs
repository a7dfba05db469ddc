//! Drafts rosters by simulated annealing.
