//! This version reads the files of older versions, and reaches the same state from their logs.
//!
//! `golden/<version>.wal.txt` holds the payloads of Raft entries, `golden/<version>.state.txt` the snapshot that the
//! older program made after them; both as hex. No file is ever written again.
use trunkline_agent_state::convert;
use trunkline_agent_state::store::snapshot::{decode_state, encode_state};
use trunkline_agent_state_rules::{Action, Activity, Command, FEATURE_LEVEL, Machine, State};

/// The stored data of an earlier version of the program.
struct Version {
    wal: &'static str,
    state: &'static str,
    /// The feature level at the end.
    feature_level: u32,
    /// The agents' activities at the end, ordered by name.
    does: &'static [Activity],
}

use Activity::{NotReady, Reserved, SignedOut, Talking, WrapUp};

const FIRST: Version = Version {
    wal: include_str!("golden/first.wal.txt"),
    state: include_str!("golden/first.state.txt"),
    feature_level: 0,
    does: &[WrapUp, Talking, NotReady, Talking, Reserved, NotReady, SignedOut],
};

/// The last version without the hold state; its agents serve several contacts at once.
const CHANNELS: Version = Version {
    wal: include_str!("golden/channels.wal.txt"),
    state: include_str!("golden/channels.state.txt"),
    feature_level: 2,
    does: &[Talking, Talking, Talking, Reserved, Talking, Talking, Talking, SignedOut],
};

const VERSIONS: [Version; 2] = [FIRST, CHANNELS];

fn bytes(digits: &str) -> Vec<u8> {
    let digits: String = digits.split_whitespace().collect();
    (0..digits.len()).step_by(2).map(|at| u8::from_str_radix(&digits[at..at + 2], 16).unwrap()).collect()
}

impl Version {
    /// The payload of each entry, from index 1.
    fn entries(&self) -> Vec<Vec<u8>> {
        let pages = self.wal.split("# index ").skip(1);
        pages.map(|page| bytes(page.split_once('\n').unwrap().1)).collect()
    }

    fn replayed(&self) -> Machine {
        let mut machine = Machine::default();
        for (place, payload) in self.entries().iter().enumerate() {
            for command in convert::commands(payload).unwrap() {
                let _ = machine.apply(place as u64 + 1, 3, command);
            }
        }
        machine
    }

    fn stored(&self) -> State {
        decode_state(&bytes(self.state)).unwrap()
    }
}

fn raise(machine: &mut Machine) {
    let command = Command {
        command_id: "cmd_raise".parse().unwrap(),
        proposed_at: machine.state().now,
        traceparent: String::new(),
        action: Action::RaiseFeatureLevel { level: FEATURE_LEVEL },
    };
    machine.apply(100, 3, command).unwrap();
}

#[test]
fn a_state_that_an_older_version_stored_is_read() {
    for version in VERSIONS {
        let state = version.stored();
        let does: Vec<Activity> = state.agents.values().map(|it| it.activity()).collect();
        assert_eq!(does, version.does);
        assert_eq!(state.feature_level, version.feature_level, "the rules that held then");
        assert_eq!(
            decode_state(&encode_state(&state)).unwrap(),
            state,
            "and is written and read as it is now"
        );
    }
}

#[test]
fn a_log_of_an_older_version_comes_to_the_same_state_facts_and_answers() {
    for version in VERSIONS {
        assert_eq!(version.replayed().state(), &version.stored());
    }
}

#[test]
fn a_log_of_an_older_version_goes_on_by_the_newer_rules_once_they_are_raised() {
    for version in VERSIONS {
        let (mut replayed, mut restored) = (version.replayed(), Machine::from_state(version.stored()));
        raise(&mut replayed);
        raise(&mut restored);
        assert_eq!(replayed.state_hash(), restored.state_hash());
        assert_eq!(replayed.state().feature_level, FEATURE_LEVEL);
    }
}
