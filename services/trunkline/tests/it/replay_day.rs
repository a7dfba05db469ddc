//! `trunkline replay-day`, as it is used.
use crate::support;

use serde_json::Value;
use support::cluster::{text, told, trunkline};
use tempfile::TempDir;

/// Two members, of whom one is paused while a caller waits; ten seconds apart, three calls of a minute.
const QUEUE_LOG: &str = "\
1000|CLI|sales|SIP/anna|ADDMEMBER|
1000|CLI|sales|SIP/bert|ADDMEMBER|
1005|CLI|sales|SIP/bert|PAUSE|lunch
1010|c1|sales|NONE|ENTERQUEUE||1555|1
1010|c1|sales|SIP/anna|CONNECT|0|x|0
1020|c2|sales|NONE|ENTERQUEUE||1556|1
1040|c2|sales|NONE|ABANDON|1|1|20
1070|c1|sales|SIP/anna|COMPLETECALLER|0|60|1
1080|c3|sales|NONE|ENTERQUEUE||1557|1
1080|c3|sales|SIP/anna|CONNECT|0|x|0
1140|c3|sales|SIP/anna|COMPLETECALLER|0|60|1
";

/// A folder with files, and the command to run on them.
struct Files(TempDir);

impl Files {
    fn new(files: &[(&str, &str)]) -> Self {
        let dir = TempDir::new().unwrap();
        files.iter().for_each(|(name, text)| std::fs::write(dir.path().join(name), text).unwrap());
        Self(dir)
    }

    /// The command's exit code and output. Arguments that begin with `@` name files in the folder.
    fn replay(&self, args: &[&str]) -> (Option<i32>, String, String) {
        let file = |name: &str| self.0.path().join(name).display().to_string();
        let args = args.iter().map(|arg| arg.strip_prefix('@').map_or_else(|| (*arg).to_owned(), file));
        let args: Vec<String> = ["replay-day".to_owned()].into_iter().chain(args).collect();
        told(&trunkline(&args.iter().map(String::as_str).collect::<Vec<_>>()))
    }
}

fn lines(stdout: &str) -> Vec<Value> {
    stdout.lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}

#[test]
fn a_day_is_replayed_as_it_went_and_with_another_strategy() {
    let files =
        Files::new(&[("log", QUEUE_LOG), ("one-more", "more_agents: 1\n"), ("wrong", "more_agent: 1\n")]);
    let (code, stdout, stderr) = files.replay(&["@log", "--what-if", "@one-more", "--json", "--intervals"]);
    assert_eq!((code, stderr.as_str()), (Some(0), ""));
    let [interval, all] = &lines(&stdout)[..] else { panic!("{stdout}") };
    assert_eq!((text(interval, "interval"), text(all, "interval")), ("700101 00:00", "all"));
    let counts =
        |run: &str| ["offered", "answered", "abandoned"].map(|what| all["runs"][run][what].as_u64().unwrap());
    assert_eq!(counts("log"), [3, 2, 1]);
    assert_eq!(counts("replay"), [3, 2, 1], "as it went");
    assert_eq!(counts("what-if"), [3, 3, 0], "no caller waits for a second agent");
    let busy = |of: &Value, run: &str| of["runs"][run]["occupancy"].as_f64().unwrap();
    assert_eq!(busy(interval, "log"), busy(all, "log"), "there is one interval");
    assert!(busy(interval, "log") > busy(interval, "what-if"), "two share the work");

    let (code, _, stderr) = files.replay(&["@log", "--what-if", "@wrong"]);
    assert!(code == Some(64) && stderr.contains("more_agent"), "{stderr}");
}

#[test]
fn what_the_log_says_stays_whatever_is_drawn_and_what_is_assumed_is_marked() {
    // The log lacks the end of the first call, and mentions the agent only in its calls.
    let unsure =
        QUEUE_LOG.replace("1070|c1|sales|SIP/anna|COMPLETECALLER|0|60|1\n", "").replace("ADDMEMBER", "INFO");
    let files = Files::new(&[("log", QUEUE_LOG), ("unsure", &unsure)]);
    let of_log = |seed: &str| {
        let (_, stdout, _) = files.replay(&["@unsure", "--json", "--seed", seed]);
        lines(&stdout).remove(0)["runs"]["log"].clone()
    };
    let first = of_log("1");
    assert_eq!((&first["talked_ms"], &first["occupancy_assumed"]), (&60_000.into(), &true.into()));
    assert!((2..12).all(|seed| of_log(&seed.to_string()) == first));

    let (_, sure, _) = files.replay(&["@log"]);
    assert!(sure.contains("busy % (log)  ") && !sure.contains('*'), "{sure}");
    let (_, unsure, _) = files.replay(&["@unsure"]);
    assert!(unsure.contains("busy % (log)*  ") && unsure.contains("assumed: (*) 2 of 2 agents"), "{unsure}");
}

#[test]
fn files_are_read_together_and_what_is_passed_over_is_told_apart_from_the_figures() {
    let (first, last) = QUEUE_LOG.split_at(QUEUE_LOG.find("1040").unwrap());
    let broken = last.replace(
        "1070|c1|sales|SIP/anna|COMPLETECALLER|0|60|1",
        "1070|c1|sales|SIP/anna|COMPLETECALLER|0|long|1",
    );
    let files = Files::new(&[("log", QUEUE_LOG), ("log.1", first), ("log.0", last), ("broken", &broken)]);
    let whole = files.replay(&["@log"]);
    assert_eq!(files.replay(&["@log.0", "@log.1"]), whole);

    let (code, stdout, stderr) = files.replay(&["@broken", "@log.1"]);
    assert!(code == Some(0) && stdout.contains("\n3 calls were offered\n"), "{stdout}");
    let (head, cause) = stderr.split_once('\n').unwrap();
    assert_eq!(head, "trunkline: passed over 1 of 11 lines:");
    assert!(cause.ends_with("broken: line 2: calltime: expected seconds, found `long`\n"), "{cause}");

    let (_, stdout, stderr) = files.replay(&["@log", "@log.1"]);
    assert_eq!(stdout, whole.1);
    assert_eq!(stderr, "trunkline: counted once what is in more than one file: 6 lines\n");
}

#[test]
fn a_file_that_is_no_log_is_refused_with_a_remedy() {
    let files = Files::new(&[("hello", "hello\n"), ("log", QUEUE_LOG)]);
    for (args, code, says) in [
        (&["@hello"][..], 1, "hello: line 1: this is neither a line of Asterisk's queue_log"),
        (&["@nowhere"], 1, "nowhere: cannot be read: No such file"),
        (&["@log", "--encoding", "latin"], 64, "this code page is not known; try windows-1252"),
        (&[], 64, "<FILE>..."),
    ] {
        let (found, stdout, stderr) = files.replay(args);
        assert!(
            found == Some(code) && stdout.is_empty() && stderr.contains(says),
            "{args:?}: {found:?} {stderr}"
        );
    }
}
