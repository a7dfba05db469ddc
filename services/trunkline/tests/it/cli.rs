//! The commands other than `dev`.
use crate::support;

use std::collections::BTreeSet;
use std::io::{Read, Write};
use std::process::{Child, Command, Stdio};
use std::sync::Arc;

use parking_lot::Mutex;
use serde_json::Value;
use support::cluster::{Cluster, TRUNKLINE, facts, list, text, told, trunkline, verify};
use support::operator::{DOCUMENT, sign_in};
use support::{hold, until};
use tempfile::TempDir;
use trunkline_model::vocabulary::LogName;

#[test]
fn completions_are_printed_for_every_shell() {
    for shell in ["bash", "zsh", "fish", "elvish", "powershell"] {
        let (code, stdout, stderr) = told(&trunkline(&["completions", shell]));
        assert_eq!((code, stderr.as_str()), (Some(0), ""), "{shell}");
        for command in ["apply", "tail", "replay", "replay-day", "topics", "verify", "contact"] {
            assert!(stdout.contains(command), "{shell} does not know {command}");
        }
    }
}

#[test]
fn a_command_finishes_without_a_reader_and_fails_when_its_output_does_not_fit() {
    let dir = TempDir::new().unwrap();
    let [data, backup] = ["data", "backup"].map(|it| dir.path().join(it).display().to_string());
    let run = |args: &[&str], stdout: Stdio| {
        let (code, _, stderr) = told(&Command::new(TRUNKLINE).args(args).stdout(stdout).output().unwrap());
        (code, stderr)
    };
    for args in [
        &["topics", "--data", &data, "create"][..],
        &["topics", "--data", &data, "check"],
        &["backup", "--data", &data, "--to", &backup],
        &["completions", "bash"],
    ] {
        let (_, closed) = std::io::pipe().unwrap();
        let (code, stderr) = run(args, closed.into());
        assert_eq!(code, Some(0), "{args:?}: {stderr}");
    }
    let (code, stderr) = run(&["reference"], std::fs::File::create("/dev/full").unwrap().into());
    assert!(code == Some(1) && stderr.contains("could not write to the standard output: "), "{stderr}");
}

#[test]
fn topics_are_created_once_with_their_cells_and_checked() {
    let dir = TempDir::new().unwrap();
    let data = dir.path().join("data").display().to_string();
    let topics = |args: &[&str]| told(&trunkline(&[&["topics", "--json", "--data", &data], args].concat()));
    let (code, _, stderr) = topics(&["check"]);
    assert_eq!(code, Some(64), "{stderr}");
    assert!(stderr.contains("holds no logs"), "{stderr}");

    for args in [&["create", "--cells", "2"][..], &["create", "--cells", "2"], &["check"]] {
        let (code, stdout, stderr) = topics(args);
        assert_eq!(code, Some(0), "{args:?}: {stderr}");
        let told: Value = serde_json::from_str(&stdout).unwrap();
        let partitions: BTreeSet<(&str, &str)> =
            list(&told, "logs").iter().map(|it| (text(it, "log"), text(it, "cell"))).collect();
        assert_eq!(partitions.len(), 2 * LogName::ALL.len(), "{told}");
        assert!(list(&told, "logs").iter().all(|it| text(it, "state") == "good"), "{told}");
    }
    let (code, _, stderr) = topics(&["create", "--cells", "1"]);
    assert_eq!(code, Some(1));
    assert!(stderr.contains("has 2 cells, which cannot become 1"), "{stderr}");
    let (code, _, stderr) = topics(&["create", "--cells", "0"]);
    assert_eq!((code, stderr.as_str()), (Some(64), "trunkline: cells: a log has 1 to 1,024 cells\n"));
    let (code, _, stderr) = topics(&["create", "--cells", "1025"]);
    assert_eq!((code, stderr.as_str()), (Some(64), "trunkline: cells: a log has 1 to 1,024 cells\n"));
    let (code, stdout, _) = topics(&["create", "--cells", "3"]);
    let good = stdout.matches("good").count();
    assert_eq!((code, good), (Some(0), 3 * LogName::ALL.len()), "cells may be added");
}

#[test]
fn a_wrong_word_on_the_command_line_is_wrong_usage_and_help_is_not() {
    for wrong in [&["bogus"][..], &["dev", "--bogus"], &["completions", "tcsh"], &["apply"], &[]] {
        let (code, stdout, stderr) = told(&trunkline(wrong));
        assert_eq!((code, stdout.as_str()), (Some(64), ""), "{wrong:?}: {stderr}");
        assert!(
            stderr.contains("Usage: trunkline") || stderr.contains("try '--help'"),
            "{wrong:?}: {stderr}"
        );
    }
    let (code, stdout, stderr) = told(&trunkline(&["topics", "--help"]));
    assert_eq!((code, stderr.as_str()), (Some(0), ""));
    assert!(stdout.contains("Usage: trunkline topics"), "{stdout}");
}

#[test]
fn what_is_not_there_is_said_in_one_sentence() {
    let dir = TempDir::new().unwrap();
    let data = dir.path().display().to_string();
    let made = trunkline(&["topics", "create", "--data", &data]);
    assert_eq!(made.status.code(), Some(0), "{:?}", told(&made));
    for (args, code, sentence) in [
        (&["contact", "ctc_nobody", "--json"][..], 1, "there is no contact ctc_nobody in "),
        (&["contact", "nonsense"], 64, "nonsense"),
        (
            &["tail", "gossip"],
            64,
            "there is no log `gossip`; there are directory, contacts, routing, agents, billing, reports, audit, threads, campaigns, quality, workforce",
        ),
        (&["apply", "-f", "/nowhere.yaml"], 64, "could not read /nowhere.yaml"),
        (&["apply", "-f", DOCUMENT], 64, "is `trunkline dev --data "),
        (
            &["apply", "-f", DOCUMENT, "--server", "127.0.0.1:1"],
            1,
            "could not ask directory at 127.0.0.1:1: ",
        ),
        (
            &["apply", "-f", DOCUMENT, "--effective-at", "tomorrow"],
            64,
            "`tomorrow` is not an RFC 3339 instant",
        ),
    ] {
        let (got, stdout, stderr) = told(&trunkline(&[args, &["--data", &data]].concat()));
        assert_eq!((got, stdout.as_str()), (Some(code), ""), "{args:?}: {stderr}");
        assert!(stderr.starts_with("trunkline: ") && stderr.contains(sentence), "{args:?}: {stderr}");
        assert_eq!(stderr.lines().count(), 1, "{args:?}: {stderr}");
    }
}

#[test]
fn a_document_applied_twice_changes_nothing_and_the_log_tells_it_by_filter() {
    let dir = TempDir::new().unwrap();
    let data = dir.path().join("data");
    let cluster = Cluster::start(&data, &[]);
    let apply = |more: &[&str]| {
        let (code, stdout, stderr) = told(&trunkline(
            &[&["apply", "--json", "-f", DOCUMENT, "--data", &cluster.data()], more].concat(),
        ));
        assert_eq!(code, Some(0), "{stderr}");
        serde_json::from_str::<Value>(&stdout).unwrap()
    };
    let plan = apply(&["--dry-run"]);
    assert_eq!(text(&plan, "result"), "plan");
    assert!(list(&plan, "changes").len() > 20, "{plan}");
    assert_eq!(facts(&data, "directory").unwrap(), Vec::<Value>::new(), "a plan writes nothing");

    let applied = apply(&[]);
    assert_eq!(text(&applied, "result"), "applied");
    let written = facts(&data, "directory").unwrap();
    assert!(written.len() >= list(&plan, "changes").len(), "{} facts", written.len());

    let again = apply(&[]);
    assert_eq!((text(&again, "result"), &again["revision"]), ("nothing", &applied["revision"]));
    assert_eq!(list(&again, "changes").len(), 0);
    assert_eq!(facts(&data, "directory").unwrap(), written);

    let tail = |args: &[&str]| {
        let output = trunkline(&[&["tail", "--json", "--data", &cluster.data()], args].concat());
        let (code, stdout, stderr) = told(&output);
        assert_eq!(code, Some(0), "{stderr}");
        let lines = stdout.lines().map(|line| serde_json::from_str::<Value>(line).unwrap());
        lines.map(|it| (text(&it, "log").to_owned(), text(&it, "name").to_owned())).collect::<Vec<_>>()
    };
    let queue = ("directory".to_owned(), "QueueDefined".to_owned());
    assert_eq!(tail(&["--name", "QueueDefined"]), vec![queue.clone(); 3]);
    assert_eq!(tail(&["directory", "--name", "QueueDefined", "--cell", "0"]), vec![queue; 3]);
    assert_eq!(tail(&["agents", "--name", "QueueDefined"]), []);
    assert_eq!(tail(&["directory", "--cell", "7"]), []);
    assert_eq!(tail(&["--contact", "ctc_nobody"]), []);
    assert!(tail(&["agents"]).iter().all(|(log, _)| log == "agents"));
    assert!(tail(&["all"]).len() > written.len());

    let (_, prose, _) = told(&trunkline(&["tail", "directory", "--data", &cluster.data()]));
    assert_eq!(prose.lines().count(), written.len());
    assert!(!prose.contains("test-2001"), "no password in prose");
    cluster.quiet();
    cluster.stop();
    assert!(!data.join("endpoints.json").exists(), "nobody answers there any more");
    verify(&data);
}

/// A pseudo-terminal, with what a command draws on it.
struct Terminal {
    child: Child,
    drawn: Arc<Mutex<String>>,
}

impl Terminal {
    fn of(command: &str, data: &str) -> Self {
        // Not script(1): it stops itself when a pause stops its child, and may then stay stopped.
        let on_a_terminal =
            "import os, pty, sys; sys.exit(os.waitstatus_to_exitcode(pty.spawn(sys.argv[1:])))";
        let mut child = Command::new("python3")
            .args(["-c", on_a_terminal, TRUNKLINE, command, "--data", data])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .expect("python3 runs");
        let (mut out, drawn) = (child.stdout.take().unwrap(), Arc::new(Mutex::new(String::new())));
        let seen = drawn.clone();
        std::thread::spawn(move || {
            let mut bytes = [0; 4096];
            while let Ok(count @ 1..) = out.read(&mut bytes) {
                seen.lock().push_str(&String::from_utf8_lossy(&bytes[..count]));
            }
        });
        Self { child, drawn }
    }

    /// Checks the output since the last full redraw.
    #[track_caller]
    fn shows(&self, wanted: &str) {
        until("a line of the table", || {
            let drawn = self.drawn.lock();
            let screen = drawn.rsplit("\x1b[H\x1b[J").next().unwrap_or_default();
            hold(screen.contains(wanted), screen)
        });
    }
}

impl Drop for Terminal {
    /// The command ends with its terminal.
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

#[test]
fn on_a_terminal_the_table_of_agents_follows_them_also_over_a_restart() {
    let dir = TempDir::new().unwrap();
    let data = dir.path().join("data");
    let cluster = Cluster::with_operator(&data, &[]);
    let (code, once, _) = told(&trunkline(&["agents", "--data", &cluster.data()]));
    assert!(code == Some(0) && once.contains("8 agents: 8 signed out"), "{once}");
    let mut terminal = Terminal::of("agents", &cluster.data());
    terminal.shows("8 agents: 8 signed out");
    sign_in(&cluster, "agt_3");
    terminal.shows("8 agents: 1 not ready, 7 signed out");

    // The voter comes back where it was, and the table goes on.
    let address = text(&cluster.addresses["grpc"], "agent-state").to_owned();
    cluster.stop();
    terminal.shows("could not follow the agents: ");
    terminal.shows("8 agents: 1 not ready, 7 signed out");
    let cluster = Cluster::start(&data, &["--set", &format!("listen.agent_state={address}")]);
    sign_in(&cluster, "agt_4");
    terminal.shows("8 agents: 2 not ready, 6 signed out");
    terminal.child.stdin.take().unwrap().write_all(b"\x03").unwrap();
    let ended = until("the end by Ctrl-C", || terminal.child.try_wait().unwrap().ok_or(String::new()));
    assert_eq!(ended.code(), Some(0));
    cluster.stop();
}

/// A decision about a queue appears in the table without a new request.
#[test]
fn on_a_terminal_the_table_of_queues_follows_them() {
    let dir = TempDir::new().unwrap();
    let cluster = Cluster::with_operator(&dir.path().join("data"), &[]);
    let mut terminal = Terminal::of("queues", &cluster.data());
    terminal.shows("0 wait in 3 queues");
    let signed = serde_json::json!({ "author": "ada", "reason": "a storm" });
    cluster.post("/v1/queues/que_alpha:pause", &signed).unwrap();
    terminal.shows("que_alpha is paused by ada for ");
    cluster.post("/v1/queues/que_alpha:resume", &signed).unwrap();
    until("the open queue", || {
        let drawn = terminal.drawn.lock();
        let screen = drawn.rsplit("\x1b[H\x1b[J").next().unwrap_or_default();
        hold(screen.contains("0 wait in 3 queues") && !screen.contains("is paused"), screen)
    });
    terminal.child.stdin.take().unwrap().write_all(b"\x03").unwrap();
    let ended = until("the end by Ctrl-C", || terminal.child.try_wait().unwrap().ok_or(String::new()));
    assert_eq!(ended.code(), Some(0));
    cluster.stop();
}

/// The demo's document, whose first flow begins with a menu.
fn with_a_menu(dir: &TempDir) -> String {
    let steps = "        queue: que_aurora-bookings
        steps:
          - name: choose
            menu: { prompt: vm-options }
            on: [{ is: 1, next: number }, { is: 2, to: { queue: que_aurora-changes } }]
            to: { queue: que_aurora-bookings }
          - { name: number, digits: { least: 4, most: 8 } }
          - { name: first, priority: -50 }
";
    let demo = include_str!("../../../../deploy/demo/operator.yaml");
    let file = dir.path().join("operator.yaml");
    std::fs::write(&file, demo.replacen("        queue: que_aurora-bookings\n", steps, 1)).unwrap();
    file.display().to_string()
}

#[test]
fn a_flow_is_tried_without_a_phone() {
    let dir = TempDir::new().unwrap();
    let file = with_a_menu(&dir);
    let tried = |args: &[&str], keys: &str| {
        let mut child = Command::new(TRUNKLINE)
            .args([&["flow", "try", &file], args].concat())
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .unwrap();
        child.stdin.take().unwrap().write_all(keys.as_bytes()).unwrap();
        told(&child.wait_with_output().unwrap())
    };
    let (code, stdout, stderr) = tried(&[], "1\n4711#\n");
    assert_eq!(code, Some(0), "{stderr}");
    expect_test::expect![[r#"
        flw_aurora-bookings of Aurora Travel GmbH: Aurora bookings
        hears hello-world
        hears vm-options
        choose: presses 1, 2: 1
        number: types 4 to 8 digits: 4711#
        agents read: number: 4711
        waits in que_aurora-bookings, priority -50
    "#]]
    .assert_eq(&stdout);
    let (_, stdout, _) = tried(&[], "2\n");
    assert!(stdout.ends_with("waits in que_aurora-changes, priority -10\n"), "{stdout}");
    let (_, stdout, _) = tried(&[], "");
    assert_eq!(stdout.matches("hears vm-options").count(), 3, "{stdout}");
    let (code, _, stderr) = tried(&["--flow", "flw_gone"], "");
    assert_eq!((code, stderr.as_str()), (Some(64), "trunkline: the document has no such flow\n"));

    let bot = "bot: { url: 'wss://bots.example/' }, on: [{ is: resolved, to: { end: '' } }] }";
    let document = std::fs::read_to_string(&file).unwrap().replacen("priority: -50 }", bot, 1);
    let consent = "    name: Aurora Travel GmbH\n    speech: { allow_bots: true }\n";
    std::fs::write(&file, document.replacen("    name: Aurora Travel GmbH\n", consent, 1)).unwrap();
    for (answer, queued) in [("resolved", false), ("billing", true), ("0", true), ("", true)] {
        let (code, stdout, stderr) = tried(&[], &format!("1\n4711#\n{answer}\n"));
        assert!(
            code == Some(0) && stdout.contains(&format!("nothing for a failure): {answer}\n")),
            "{stdout}{stderr}"
        );
        assert_eq!(stdout.ends_with("waits in que_aurora-bookings, priority 0\n"), queued, "{stdout}");
    }
}

/// The fake engine writes out its input, so that the test can read it.
#[test]
fn prompts_are_made_once_and_own_recordings_stay() {
    let dir = TempDir::new().unwrap();
    let engine = dir.path().join("engine");
    std::fs::write(&engine, "#!/bin/sh\ncat > \"$1\"\n").unwrap();
    let mode = std::os::unix::fs::PermissionsExt::from_mode(0o755);
    std::fs::set_permissions(&engine, mode).unwrap();
    let own = dir.path().join("prompts/de/say/your-place.wav");
    std::fs::create_dir_all(own.parent().unwrap()).unwrap();
    std::fs::write(&own, "our own").unwrap();
    let (prompts, engine) = (dir.path().join("prompts"), format!("{} {{file}}", engine.display()));
    let made = || trunkline(&["prompts", prompts.to_str().unwrap(), "--language", "de", "--engine", &engine]);
    assert_eq!(told(&made()).1, "de: 38 prompts made, 1 were there\n");
    assert_eq!(told(&made()).1, "de: 0 prompts made, 39 were there\n");
    assert_eq!(std::fs::read_to_string(own).unwrap(), "our own");
    let minute = std::fs::read_to_string(prompts.join("de/say/minutes-1.wav")).unwrap();
    assert_eq!(minute, "eine Minute");
    let (code, _, stderr) = told(&trunkline(&["prompts", prompts.to_str().unwrap(), "--engine", "false"]));
    assert_eq!(code, Some(1));
    assert!(stderr.starts_with("trunkline: false made no file for "), "{stderr}");
}
