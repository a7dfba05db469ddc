//! Decides what an operator has to do about the findings.

use trunkline_runtime_places::says_full;
use trunkline_runtime_stores::StoreKind;

use super::findings::{BackupState, Findings, LogCopy, LogState, StoreFinding, StoreState, VoterState};

#[derive(Debug, PartialEq, Eq)]
pub(super) struct Step {
    pub text: String,
    /// The arguments of `trunkline`, without the cluster's settings.
    pub command: Option<String>,
}

#[derive(Default)]
struct Steps(Vec<Step>);

const STOP: &str = "Stop all processes of the cluster, and its backup timers.";
const AGAIN: &str = "Then run this command again.";

/// In the order in which they are to be done. The log comes first, because it names the stores.
pub(super) fn steps(found: &Findings) -> Vec<Step> {
    let mut steps = Steps::default();
    steps.rehearsal(found);
    if steps.0.is_empty() {
        steps.log(found);
    }
    if steps.0.is_empty() {
        steps.voters(found);
        found.stores.iter().for_each(|it| steps.store(it));
        steps.process(found);
        steps.backup(found);
    }
    steps.0
}

impl Steps {
    fn say(&mut self, text: impl Into<String>) {
        self.0.push(Step { text: text.into(), command: None });
    }

    /// A command that is due twice is run at the later time.
    fn run(&mut self, text: impl Into<String>, command: impl Into<String>) {
        let command = Some(command.into());
        self.0.retain(|it| it.command != command);
        self.0.push(Step { text: text.into(), command });
    }

    /// The other remedies would need the real cluster's id, or write to its places.
    fn rehearsal(&mut self, found: &Findings) {
        let lacks_data = found.log == LogState::Recovering
            || matches!(found.voters, Some(VoterState::Lost(_) | VoterState::AheadOfLog(_)))
            || found.stores.iter().any(|it| matches!(it.state, StoreState::Lost(_)));
        if found.backup == BackupState::NotWanted && lacks_data {
            self.run(
                "This is a rehearsal. If it has ever been started, stop it, and give it a new, empty log, data directory and stores. Then repeat its recovery.",
                "recover --rehearsal",
            );
            self.after_recovery();
        }
    }

    fn log(&mut self, found: &Findings) {
        if let (BackupState::Unreadable(reason), false) =
            (&found.backup, matches!(found.log, LogState::Sound { .. }))
        {
            return self.say(format!("Make the backup readable first: {reason}. {AGAIN}"));
        }
        match (&found.log, &found.copy) {
            (LogState::Sound { .. }, _) => {}
            (LogState::Away(_), _) => self.say(format!(
                "Bring Kafka back; nothing is lost meanwhile. If its data is gone, set up new brokers and correct log.brokers. {AGAIN}"
            )),
            (LogState::Damaged(_), None) => self.say(
                "Correct what the log's state names. Keep the log: neither backup.place nor log.archive has a copy of it.",
            ),
            (LogState::Damaged(_), Some(_)) => self.say(format!(
                "Correct what the log's state names. If you cannot, restore the log, which loses what came after its copy: stop all processes, and {}. {AGAIN}",
                set_aside(found.on_kafka)
            )),
            (LogState::Missing(_), None) => self.say(format!(
                "Check the settings and the mounts. To restore a cluster, set backup.place or log.archive to where its copy is. {AGAIN}"
            )),
            (LogState::Missing(_), Some(copy)) => self.restore(found, copy),
            (LogState::Foreign { expected, .. }, _) => {
                self.say("If this cluster is new on purpose, give it its own backup.place and log.cluster, and stop here.");
                let fresh = match found.on_kafka {
                    true => "choose another log.topic_prefix, and give every process an empty data directory",
                    false => "and move the whole data directory away, except its trunkline.toml",
                };
                self.say(format!("To bring {expected} back, stop all processes, {fresh}. {AGAIN}"));
            }
            (LogState::Older(_), copy) => {
                self.say(STOP);
                self.recover(found, "Append the records that the log lacks.", "");
                // The stores in a data directory are as old as its log.
                for kind in copy.iter().flat_map(|it| &it.stores).filter(|_| !found.on_kafka) {
                    let name = kind.name();
                    self.run(format!("Add the files that the {name} lack."), format!("recover --only {name}"));
                }
                self.after_recovery();
            }
            (LogState::Forked, _) => {
                self.say(STOP);
                self.say(format!("To keep the archive's history, {}. {AGAIN}", set_aside(found.on_kafka)));
                self.recover(found, "Or keep the log's. The archive's other records go to its folder `superseded`.", " --keep-log");
                self.after_recovery();
            }
            (LogState::Recovering, _) => {
                self.recover(found, "Wait for the recovery. If it was interrupted, repeat it, with its --from if it had one.", "");
                self.after_recovery();
            }
        }
    }

    fn restore(&mut self, found: &Findings, LogCopy { cluster, cell_count, is_backup, .. }: &LogCopy) {
        self.say("Check that the log is really gone: a volume that is not mounted, or a wrong setting, looks the same.");
        self.say(
            "Make sure that the old processes and their backup timers have ended, and cannot start again.",
        );
        if found.on_kafka {
            self.run(
                format!("Put log.cluster={cluster} into the settings, and create the topics."),
                format!("topics create --cells {cell_count} --set log.cluster={cluster}"),
            );
        }
        match (is_backup, found.on_kafka) {
            (true, _) => {
                self.recover(found, "Restore the backup, with the cluster's master key in the settings.", "")
            }
            (false, true) => self.recover(found, "Restore the log from its archive.", ""),
            (false, false) => {
                self.recover(found, "Restore the log from its archive.", &format!(" --cluster-id {cluster}"))
            }
        }
        self.after_recovery();
    }

    /// A recovery in which records are lost.
    fn recover(&mut self, found: &Findings, text: &str, flags: &str) {
        let (note, numbers) = match found.sellers.as_deref() {
            None => ("", String::new()),
            Some([]) => ("", " --no-later-invoices".to_owned()),
            Some(sellers) => (
                " For NUMBER, take the seller's last invoice or credit note from your books, or 0.",
                sellers.iter().map(|it| format!(" --last-invoice {it}=NUMBER")).collect(),
            ),
        };
        self.run(format!("{text}{note}"), format!("recover{flags}{numbers}"));
    }

    fn after_recovery(&mut self) {
        self.say(format!(
            "Start the processes that are stopped, and deal with what the report names as lost. {AGAIN}"
        ));
    }

    fn voters(&mut self, found: &Findings) {
        match &found.voters {
            None | Some(VoterState::Serving | VoterState::Stopped | VoterState::Unknown) => {}
            Some(VoterState::NoLeader) if found.on_kafka => self.say(format!(
                "Start a majority of the voters. If they have lost their data, delete the folder `agent-state` of the others too, and start all. {AGAIN}"
            )),
            Some(VoterState::NoLeader) => self.say(format!("Wait for the process to start; its log says what holds it up. {AGAIN}")),
            Some(VoterState::Lost(_)) => {
                self.say("Check that the voters' data is really gone: a volume that is not mounted looks the same.");
                let stop = if found.on_kafka { "" } else { "Stop the process. " };
                self.run(format!("{stop}Rebuild the voters' state from the log. Agents' sessions end."), "recover");
                self.after_recovery();
            }
            Some(VoterState::AheadOfLog(_)) => {
                self.say(STOP);
                self.recover(found, "Go on from the older log. What came after it is lost.", "");
                self.after_recovery();
            }
        }
    }

    fn store(&mut self, found: &StoreFinding) {
        let setting = found.setting;
        match &found.state {
            StoreState::Sound | StoreState::NotChecked(_) => {}
            StoreState::Away(reason) if says_full(reason) => self.say(format!("Make room in {setting}. {AGAIN}")),
            StoreState::Away(_) => self.say(format!(
                "Repair the mount, permissions, network or credentials of {setting}, and restore nothing. If the folder or bucket is gone for good, make an empty one. {AGAIN}"
            )),
            StoreState::Foreign(_) => self.say(format!("Set {setting} to this cluster's own store, or to an empty place. {AGAIN}")),
            StoreState::DamagedMarker(path) => self.say(format!("Delete {path} in {setting}. {AGAIN}")),
            StoreState::Refused(refusal) => self.say(format!("Correct this: {refusal}. {AGAIN}")),
            StoreState::LostWithRecords => self.say(format!(
                "Mount {setting}. If it is gone, copy the cluster's folder of the newest backup there, with its store.json last. {AGAIN}"
            )),
            StoreState::Lost(_) => {
                self.say(format!(
                    "Check that this command has the cluster's settings, and that {setting} is mounted. If not, correct that instead."
                ));
                self.replace(found);
            }
        }
    }

    fn replace(&mut self, StoreFinding { kind, backed_up, .. }: &StoreFinding) {
        let name = kind.name();
        match kind {
            StoreKind::Archive | StoreKind::Journal => {
                self.run(format!("Begin a new {name}. The log has its records."), format!("accept-loss {name} --yes"));
                self.run("Make a backup at once.", "backup");
            }
            _ if *backed_up => {
                self.run(
                    format!("Restore the {name}. The cluster may go on serving; start the processes that have ended afterwards."),
                    format!("recover --only {name}"),
                );
                self.run("Make a backup. If files that came after the last one are lost, it says how to give them up.", "backup");
            }
            _ => self.run(
                format!("The settings name no backup with the {name}. Name one with `recover --only {name} --from COPY`, or see what you would give up."),
                format!("accept-loss {name}"),
            ),
        }
    }

    fn process(&mut self, found: &Findings) {
        // The backup's steps may set this log aside.
        if !self.0.is_empty() || matches!(found.backup, BackupState::Forked | BackupState::NotTakenOver) {
            return;
        }
        if found.voters == Some(VoterState::Stopped) {
            self.say(format!(
                "Start the process: its voter and its log are checked whole only then. {AGAIN}"
            ));
        } else if found.process.as_ref().is_some_and(|it| !it.reasons.is_empty()) {
            self.say("Wait if the process has just started. Otherwise look its reasons up under Readiness, in docs/operate/cluster.md.");
        } else if found.process.as_ref().is_some_and(|it| it.remarks.contains_key("clock")) {
            self.say(
                "Check the machine's clock, and look the remark up under Clocks, in docs/operate/cluster.md.",
            );
        }
    }

    fn backup(&mut self, found: &Findings) {
        match &found.backup {
            BackupState::Sound { verified_at: None, .. } if self.0.is_empty() => {
                self.run("Check the backup.", "backup verify")
            }
            BackupState::Sound { .. } | BackupState::NotWanted => {}
            BackupState::Unset if self.0.is_empty() => {
                self.say("Set backup.place, and make backups on a schedule.")
            }
            BackupState::Empty if self.0.is_empty() => self.run("Make the first backup.", "backup"),
            // The state of the journal has the steps for the same place.
            BackupState::Unreadable(reason) if self.0.is_empty() => {
                self.say(format!("Repair the backup: {reason}."))
            }
            BackupState::Unset | BackupState::Empty | BackupState::Unreadable(_) => {}
            BackupState::RunUnfinished { .. } => {
                self.run("Make a backup. If it fails, it names the cause and the remedy.", "backup")
            }
            BackupState::CheckFailed(reason) => {
                self.say(format!("Do what the check said: {reason}."));
                self.run("Make a backup, which copies again what is missing.", "backup");
                self.run("Check it.", "backup verify");
            }
            BackupState::CheckDue => self.run("Check the backup again.", "backup verify"),
            BackupState::NotTakenOver => {
                self.0.retain(|it| it.command.as_deref() != Some("backup"));
                self.run(
                    "If the old cluster is gone for good, take its backup over. Otherwise stop this copy.",
                    "backup --take-over",
                );
            }
            BackupState::Forked => {
                self.say(format!(
                    "If the log came from an older copy, the backup has the newer data. To restore that, stop all processes, and {}. {AGAIN}",
                    set_aside(found.on_kafka)
                ));
                self.run(
                    "Or go on with the log: keep that backup, and begin one in a new place, NEW. Then move backup.place there.",
                    "backup --to NEW",
                );
            }
        }
    }
}

/// How to make room for a restored log, and keep the present one.
fn set_aside(on_kafka: bool) -> &'static str {
    match on_kafka {
        true => "choose another log.topic_prefix",
        false => "move the folders `log` and `agent-state` out of the data directory",
    }
}

#[cfg(test)]
mod tests {
    use trunkline_model::vocabulary::Timestamp;

    use super::*;
    use crate::doctor::findings::Verdict;

    fn store(kind: StoreKind, state: StoreState, backed_up: bool) -> StoreFinding {
        StoreFinding { kind, setting: "place", state, backed_up }
    }

    #[test]
    fn each_fault_has_its_commands_in_order_and_a_store_that_is_away_has_none() {
        type Change = fn(&mut Findings);
        let rows: [(Change, &[&str]); 17] = [
            (
                |it| (it.log, it.on_kafka) = (LogState::Older("backup"), false),
                &["recover", "recover --only keys"],
            ),
            (
                |it| it.process.get_or_insert_default().remarks = [("clock".into(), "ahead".into())].into(),
                &[],
            ),
            (|it| it.process.get_or_insert_default().reasons = [("log".into(), "a gap".into())].into(), &[]),
            (
                |it| it.log = LogState::Missing("no log".into()),
                &["topics create --cells 2 --set log.cluster=c1", "recover"],
            ),
            (
                |it| {
                    (it.log, it.on_kafka, it.sellers) =
                        (LogState::Missing("no log".into()), false, Some(vec!["sel_a".into()]));
                    it.copy.iter_mut().for_each(|copy| copy.is_backup = false);
                },
                &["recover --cluster-id c1 --last-invoice sel_a=NUMBER"],
            ),
            (
                |it| {
                    (it.log, it.backup) =
                        (LogState::Missing("no log".into()), BackupState::Unreadable("away".into()))
                },
                &[],
            ),
            (|it| it.log = LogState::Away("no broker".into()), &[]),
            (|it| it.log = LogState::Forked, &["recover --keep-log"]),
            (
                |it| (it.voters, it.sellers) = (Some(VoterState::Lost("new".into())), Some(Vec::new())),
                &["recover"],
            ),
            (
                |it| {
                    (it.voters, it.sellers) = (Some(VoterState::AheadOfLog("older".into())), Some(Vec::new()))
                },
                &["recover --no-later-invoices"],
            ),
            (|it| it.stores = vec![store(StoreKind::Keys, StoreState::Away("token".into()), true)], &[]),
            (
                |it| {
                    let lost = |kind, backed_up| store(kind, StoreState::Lost("empty".into()), backed_up);
                    it.stores = vec![
                        lost(StoreKind::Keys, true),
                        lost(StoreKind::Messages, false),
                        lost(StoreKind::Archive, false),
                    ];
                },
                &["recover --only keys", "accept-loss messages", "accept-loss archive --yes", "backup"],
            ),
            (|it| it.backup = BackupState::CheckFailed("damaged".into()), &["backup", "backup verify"]),
            (
                |it| {
                    (it.backup, it.voters) = (BackupState::NotWanted, Some(VoterState::Lost("new".into())));
                    it.stores = vec![store(StoreKind::Keys, StoreState::Lost("empty".into()), false)];
                },
                &["recover --rehearsal"],
            ),
            (
                |it| (it.backup, it.log) = (BackupState::NotWanted, LogState::Recovering),
                &["recover --rehearsal"],
            ),
            (|it| it.backup = BackupState::CheckDue, &["backup verify"]),
            (|it| it.backup = BackupState::NotTakenOver, &["backup --take-over"]),
        ];
        let sound = Findings {
            on_kafka: true,
            log: LogState::Sound { cluster: "c1".into() },
            copy: Some(LogCopy {
                cluster: "c1".into(),
                cell_count: 2,
                is_backup: true,
                stores: vec![StoreKind::Keys],
            }),
            sellers: None,
            voters: Some(VoterState::Serving),
            process: None,
            stores: vec![store(StoreKind::Keys, StoreState::Sound, true)],
            backup: BackupState::Sound { until: Timestamp(0), verified_at: Some(Timestamp(0)) },
        };
        assert_eq!(
            (steps(&sound), sound.rows().iter().any(|it| it.1 == Verdict::Fault)),
            (Vec::new(), false)
        );
        for (change, commands) in rows {
            let mut found = sound.clone();
            change(&mut found);
            let steps = steps(&found);
            assert!(!steps.is_empty() && found.rows().iter().any(|it| it.1 == Verdict::Fault), "{found:?}");
            assert_eq!(
                Vec::from_iter(steps.iter().filter_map(|it| it.command.as_deref())),
                commands,
                "{found:?}"
            );
        }
    }
}
