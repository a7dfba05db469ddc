//! No code goes around the host, or around the one way to a place.

use crate::{code, named, none};

const HOSTED: [&str; 4] = ["channels", "dialler", "quality", "workforce"];
const OF_THE_HOST: [&str; 7] =
    ["FactWriter", "LaneWriter", "host::owner::hold", "Placement", "Sources", "DatabaseHost", "redb::"];

#[test]
fn a_hosted_service_does_not_go_around_the_host() {
    let (mut findings, mut file_count) = (Vec::new(), 0);
    for (path, text) in named(&["rs"]) {
        if HOSTED.iter().any(|it| path.starts_with(&format!("services/{it}/src/")))
            && !path.contains("/tests")
        {
            file_count += 1;
            for (at, line) in code(&text) {
                let used = OF_THE_HOST.iter().filter(|it| line.contains(**it));
                findings.extend(
                    used.map(|it| {
                        format!("{path}:{at}: {it} is the job of trunkline_runtime_host::cell_host")
                    }),
                );
            }
        }
    }
    assert!(file_count > HOSTED.len(), "the services have moved");
    none(findings);
}

#[test]
fn the_program_opens_no_folder_without_its_probe() {
    let mut findings = Vec::new();
    for (path, text) in named(&["rs"]) {
        if !path.starts_with("crates/places/") && !path.contains("test") {
            let product = text.split("#[cfg(test)]\nmod tests {").next().unwrap();
            let found = code(product).filter(|(_, line)| line.contains("Folder::new("));
            findings
                .extend(found.map(|(at, _)| format!("{path}:{at}: use trunkline_runtime_places::folder")));
        }
    }
    none(findings);
}
