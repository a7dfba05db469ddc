//! A one-time sign-in link to the portal for each role.

use serde_json::json;
use trunkline_rig::Cluster;
use trunkline_rig::http::text;

use crate::plan::OPERATOR_KEY;

/// The people of `deploy/demo/operator.yaml`, one of each role. The client's manager comes first: her overview is the page to begin with.
const PEOPLE: [(&str, &str); 6] = [
    ("manager", "ines@aurora.example"),
    ("reader", "rolf@aurora.example"),
    ("supervisor", "sven"),
    ("evaluator", "vera"),
    ("agent", "anna"),
    ("administrator", "ada"),
];

/// Prints them, and one for each `extra` role and login. They work in a browser on this machine.
pub async fn print(cluster: &Cluster, extra: &[(&'static str, &'static str)]) {
    let rest = cluster.rest(OPERATOR_KEY);
    for (role, login) in PEOPLE.iter().chain(extra) {
        match rest.post("/session/links", &json!({ "login": login })).await {
            Ok(made) => {
                println!("{role:<14} http://{}/#link={}  ({login})", cluster.http(), text(&made, "link"))
            }
            Err(error) => println!("{role:<14} no link: {error}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_person_is_in_the_document_with_its_role() {
        let document = include_str!("../../../deploy/demo/operator.yaml");
        for (role, login) in PEOPLE {
            let line = document.lines().find(|line| line.contains(&format!("login: {login},"))).unwrap();
            assert!(line.contains(&format!("role: {role},")), "{line}");
        }
    }
}
