//! The configuration from the command line: checked, planned for later, withdrawn, and kept from removals.
use crate::support;

use serde_json::Value;
use support::cluster::{Cluster, list, text, told, trunkline};
use support::operator::{DOCUMENT, OPERATOR_KEY, sign_in};
use tempfile::TempDir;

#[test]
fn a_document_is_checked_without_a_cluster_with_the_messages_and_exit_code_of_apply() {
    let dir = TempDir::new().unwrap();
    let good = std::fs::read_to_string(DOCUMENT).unwrap();
    let check = |name: &str, bytes: &[u8]| {
        let path = dir.path().join(name);
        std::fs::write(&path, bytes).unwrap();
        told(&trunkline(&["check", &path.display().to_string()]))
    };
    let wide: Vec<u8> = good.encode_utf16().flat_map(u16::to_le_bytes).collect();
    let marked = [b"\xef\xbb\xbf", good.replace('\n', "\r\n").as_bytes()].concat();
    for (name, bytes) in [("plain.yaml", good.as_bytes()), ("utf16.yaml", &wide), ("windows.yaml", &marked)] {
        let (code, stdout, stderr) = check(name, bytes);
        assert_eq!(code, Some(0), "{name}: {stderr}");
        assert!(stdout.contains(&format!("{name} can be applied: ")), "{stdout}");
    }
    let wrong = good.replacen("time_zone: Europe/Berlin", "time_zone: Europe/Atlantis", 1);
    let (code, stdout, stderr) = check("wrong.yaml", wrong.as_bytes());
    assert_eq!((code, stdout.as_str()), (Some(64), ""), "{stderr}");
    assert!(stderr.contains("`Europe/Atlantis` is not a time zone"), "{stderr}");
    assert!(stderr.lines().nth(1).unwrap().contains("wrong.yaml:"), "{stderr}");
}

#[test]
fn included_files_are_applied_with_their_document_as_one_revision() {
    let dir = TempDir::new().unwrap();
    let cluster = Cluster::start(&dir.path().join("data"), &["--set", "log.record_bytes_max=100000"]);
    let [main, staff] = ["main.yaml", "staff.yaml"].map(|it| dir.path().join(it).display().to_string());
    std::fs::write(&main, std::fs::read_to_string(DOCUMENT).unwrap() + "include: [staff.yaml]\n").unwrap();
    let agent = |it| format!("  - {{ id: agt_x{it}, name: X, sip_user: x{it}, sip_password: secret }}\n");
    let agents: String = (0..1_100).map(agent).collect();
    let apply = |more: &str| {
        std::fs::write(&staff, format!("agents:\n{agents}{more}")).unwrap();
        told(&trunkline(&["apply", "--data", &cluster.data(), "-f", &main]))
    };
    let (code, _, stderr) = apply(&agent(0));
    assert!(
        code == Some(64) && stderr.contains(&format!("{staff}:1102:11: agent agt_x0 is defined twice")),
        "{stderr}"
    );
    // Above the limit of other requests.
    let (_, stdout, stderr) = apply(&format!("# {}\n", "x".repeat(5 << 20)));
    assert!(stdout.ends_with("applied as revision 1\n"), "{stderr}");
    sign_in(&cluster, "agt_x999");
    let (_, listed, stderr) = told(&trunkline(&["agents", "--once", "--data", &cluster.data()]));
    assert_eq!(listed.matches("agt_x").count(), 1_100, "{stderr}");
    let (code, stdout, stderr) = told(&trunkline(&["verify", "--data", &cluster.data()]));
    assert_eq!(code, Some(0), "{stdout}{stderr}");
}

#[test]
fn a_broken_link_in_an_included_folder_is_named() {
    let dir = TempDir::new().unwrap();
    std::fs::create_dir(dir.path().join("staff")).unwrap();
    std::os::unix::fs::symlink("nowhere", dir.path().join("staff/east")).unwrap();
    let main = dir.path().join("main.yaml").display().to_string();
    std::fs::write(&main, "include: [staff]\n").unwrap();
    let (code, _, stderr) = told(&trunkline(&["check", &main]));
    assert!(code == Some(64) && stderr.contains("could not read staff/east: "), "{stderr}");
}

#[test]
fn the_reference_is_printed_and_a_number_is_refused_in_plain_words() {
    let (code, stdout, _) = told(&trunkline(&["reference"]));
    assert_eq!((code, stdout.as_str()), (Some(0), include_str!("../../../../docs/reference.md")));
    let (code, _, stderr) = told(&trunkline(&["apply", "--withdraw", "last"]));
    assert_eq!(code, Some(64));
    assert!(stderr.contains("expected a whole number") && !stderr.contains("digit"), "{stderr}");
}

#[test]
fn a_revision_is_planned_listed_and_withdrawn_while_others_are_applied() {
    let dir = TempDir::new().unwrap();
    let cluster = Cluster::start(&dir.path().join("data"), &[]);
    let good = std::fs::read_to_string(DOCUMENT).unwrap();
    let run = |args: &[&str]| {
        let (code, stdout, stderr) =
            told(&trunkline(&[&["apply", "--json", "--data", &cluster.data()], args].concat()));
        (code, serde_json::from_str::<Value>(&stdout).unwrap_or_default(), stderr)
    };
    let file = |name: &str, text: &str| {
        let path = dir.path().join(name);
        std::fs::write(&path, text).unwrap();
        path.display().to_string()
    };
    assert_eq!(run(&["-f", DOCUMENT]).0, Some(0));
    let renamed = file("renamed.yaml", &good.replacen("name: Test Operator", "name: Renamed", 1));
    let (_, planned, stderr) = run(&["-f", &renamed, "--effective-at", "2999-01-01T00:00:00Z"]);
    assert_eq!(planned["revision"], 2, "{stderr}");

    let fewer = good.lines().filter(|line| !line.contains("id: agt_8,")).collect::<Vec<_>>().join("\n");
    let fewer = file("fewer.yaml", &fewer);
    let (code, _, stderr) = run(&["-f", &fewer, "--no-removals"]);
    assert_eq!(code, Some(64));
    assert!(stderr.contains("removes agent agt_8") && stderr.contains("nothing was applied"), "{stderr}");
    // The user is told what is in use, and the rest of the response is unchanged.
    sign_in(&cluster, "agt_8");
    let (code, planned, stderr) = run(&["-f", &fewer, "--dry-run"]);
    assert_eq!((code, text(&planned, "result")), (Some(0), "plan"), "{stderr}");
    assert!(stderr.contains("notice: agt_8 is signed in, and will be signed out\n"), "{stderr}");
    let (code, applied, stderr) = run(&["-f", &fewer]);
    assert_eq!((code, &applied["revision"]), (Some(0), &Value::from(3)), "{stderr}");

    let (_, listed, _) = run(&["--planned"]);
    let revision = &list(&listed, "planned")[0];
    assert_eq!(
        (&revision["revision"], text(revision, "effective_at")),
        (&Value::from(2), "2999-01-01T00:00:00Z")
    );
    let (code, withdrawn, stderr) = run(&["--withdraw", "2"]);
    assert_eq!((code, text(&withdrawn, "result")), (Some(0), "withdrawn"), "{stderr}");
    assert_eq!(list(&run(&["--planned"]).1, "planned").len(), 0);
    let (code, _, stderr) = run(&["--withdraw", "2"]);
    assert_eq!(code, Some(1));
    assert!(stderr.contains("revision 2 is not planned for later"), "{stderr}");
    cluster.stop();
}

#[test]
fn a_document_is_applied_through_the_gateway_with_an_operator_s_key() {
    let dir = TempDir::new().unwrap();
    let cluster = Cluster::with_operator(&dir.path().join("data"), &[]);
    let key = |name: &str, text: &str| {
        let path = dir.path().join(name);
        std::fs::write(&path, text).unwrap();
        path.display().to_string()
    };
    let server = cluster.http().to_string();
    let apply = ["apply", "-f", DOCUMENT, "--server", &server];
    let (code, _, stderr) = told(&trunkline(&apply));
    assert_eq!(code, Some(1), "{stderr}");
    assert!(stderr.contains("--key-file"), "{stderr}");
    for (name, text, code, says) in [
        ("good", format!("{OPERATOR_KEY}\r\n"), 0, "nothing to change"),
        ("unknown", "guessed".to_owned(), 1, "--key-file"),
        ("empty", String::new(), 64, "does not hold an API key: expected one word"),
    ] {
        let (ended, stdout, stderr) =
            told(&trunkline(&[&apply[..], &["--key-file", &key(name, &text)]].concat()));
        assert_eq!(ended, Some(code), "{name}: {stderr}");
        assert!(format!("{stdout}{stderr}").contains(says), "{name}: {stdout}{stderr}");
    }
    cluster.stop();
}
