//! The only process dies and starts again, with its own data or from a backup of the logs.

use trunkline_agent_state_rules::{Action, FEATURE_LEVEL, LoggedState, Machine};
use trunkline_model::vocabulary::{Millis, Timestamp};

use super::media::LAPSES_AFTER;
use super::{Cluster, Event, RENEWS_AFTER};

impl Cluster {
    /// Every lease is renewed at the last moment, and every message under way is lost.
    pub fn kill(&mut self) {
        self.apply(Action::Expire).unwrap();
        self.crash_node();
        self.stop_channels(LAPSES_AFTER);
        self.agenda.clear();
        self.raft_term += 1;
    }

    /// A recovery cannot know that the voters ran after the agents log's last fact, so this writes one.
    pub fn date_backup(&mut self) {
        self.acquire("backup", "nod_backup");
    }

    pub fn restart(&mut self, now: Timestamp) {
        self.now = now;
        self.apply(Action::Resume { paused: Millis::ZERO, restarted: None, started: true }).unwrap();
        self.start_services();
    }

    /// As `trunkline recover`: the voters' data is lost, and new voters are founded from the agents log. All sessions end at the
    /// time of the backup.
    pub fn restore(&mut self, now: Timestamp) {
        let mut logged = LoggedState::default();
        self.history.agents.iter().flat_map(|(_, it)| &it.outcome.facts).for_each(|it| logged.fold(it));
        let index_floor = self.machine.state().last_index + 1_000;
        let restored = Some(Box::new(logged.into_state(index_floor, self.now, now, FEATURE_LEVEL)));
        (self.machine, self.now) = (Machine::default(), now);
        self.apply(Action::RaiseFeatureLevel { level: FEATURE_LEVEL }).unwrap();
        self.apply(Action::BeginHistory {
            history_id: format!("h{}", self.raft_term),
            index_floor,
            restored,
        })
        .unwrap();
        self.define_roster();
        self.start_services();
    }

    fn start_services(&mut self) {
        self.start_channels();
        self.start_node();
        self.start_router();
        self.resume_campaign();
        self.schedule(RENEWS_AFTER, Event::RenewLeases);
    }
}
