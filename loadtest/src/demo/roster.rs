//! The demo's sixty agents in three teams, and what the demo adds to `deploy/demo/operator.yaml`.
//!
//! That document stays small and has short timers, because the smoke run and the chaos rounds use it too.

use std::fmt::Write as _;
use std::net::SocketAddr;

use super::history::CLIENTS;
use crate::plan::AGENTS;

/// The agent that the visitor plays. The demo has a phone for it only during the first calls.
pub const VISITOR: &str = "agt_anna";
/// The number of the queue that only the visitor's agent serves.
pub const VISITOR_NUMBER: &str = "+493023125103";
pub const BOOKINGS_NUMBER: &str = "+493023125100";
pub const MENU_NUMBER: &str = "+493023125102";
pub const CALL_BUTTON_FLOW: &str = "flw_aurora-menu";

/// A team, which works for the client at the same index of [`CLIENTS`].
#[derive(Debug)]
pub struct Team {
    id: &'static str,
    name: &'static str,
    skills: &'static str,
    /// Its agents among those of the document.
    defined: &'static [&'static str],
    /// The given names of the agents that neither the document nor the history has.
    others: &'static str,
    /// How many of its agents are signed in.
    on_shift_count: usize,
}

const TEAMS: [Team; 3] = [
    Team {
        id: "tem_travel",
        name: "Travel",
        skills: "skl_german, skl_travel",
        defined: &["Anna", "Ben", "Hugo"],
        others: "Amir Birgit Cem Dana Elif Finn Gesa Henrik Irina Jakob Kira Leon",
        on_shift_count: 18,
    },
    Team {
        id: "tem_claims",
        name: "Claims",
        skills: "skl_claims",
        defined: &["Carla", "David"],
        others: "Marek Nele Oskar Pia Ravi Sofia Tiago Ute Vera Wiebke",
        on_shift_count: 8,
    },
    Team {
        id: "tem_energy",
        name: "Energy",
        skills: "skl_tech",
        defined: &["Emma", "Felix", "Greta"],
        others: "Arne Bianca Chiara Deniz Eva Florian Hanna Ivan Jule Karim",
        on_shift_count: 12,
    },
];

const SURNAMES: &str = "Berg Weber Lindt Petrov Nair Schneider Yilmaz Nowak Fischer Costa Hoffmann Kaya Richter \
                        Marsh Albers Vogel Brandt Rossi Keller Haddad Sommer Winkler Jansen";

#[derive(Debug, Clone)]
pub struct RosterAgent {
    pub id: String,
    /// The user of its phone. The password is `demo-` and the user.
    pub sip_user: String,
    /// The index of its team, and of the team's client.
    pub team: usize,
    /// Whether the demo plays it.
    pub simulated: bool,
    given_name: &'static str,
    /// Whether the document has it already.
    defined: bool,
}

/// All agents but the supervisor's.
pub fn agents() -> Vec<RosterAgent> {
    let mut agents = Vec::new();
    for (index, (team, client)) in TEAMS.iter().zip(&CLIENTS).enumerate() {
        let company = client.company.trim_start_matches("cmp_");
        let names = team.defined.iter().copied().chain(client.agent_names()).chain(team.others.split(' '));
        for (nth, given_name) in names.enumerate() {
            let (user, defined) = (given_name.to_lowercase(), nth < team.defined.len());
            // The import gives the history's agents ids of the second form.
            let id = if defined { format!("agt_{user}") } else { format!("agt_{company}-{user}") };
            let sip_user = AGENTS.iter().find(|it| it.id == id).map_or(user, |it| it.sip_user.to_owned());
            let simulated = nth < team.on_shift_count && id != VISITOR;
            agents.push(RosterAgent { id, sip_user, team: index, simulated, given_name, defined });
        }
    }
    agents
}

/// Adds the teams, their agents, and an agent for the supervisor to listen in with.
pub fn with_teams(document: &str) -> String {
    let mut document = document.replacen("role: supervisor,", "role: supervisor, agent: agt_sven,", 1);
    let mut added = "\nteams:\n".to_owned();
    for Team { id, name, .. } in &TEAMS {
        // Writing to a String cannot fail.
        let _ = writeln!(added, "  - {{ id: {id}, name: {name} }}");
    }
    added.push_str(
        "\nagents:\n  - { id: agt_sven, name: Sven Olsen, sip_user: sven, sip_password: demo-sven }\n",
    );
    let sites = ["sit_berlin", "sit_leipzig", "sit_porto"].into_iter().cycle();
    for ((agent, surname), site) in agents().into_iter().zip(SURNAMES.split(' ').cycle()).zip(sites) {
        let RosterAgent { id, sip_user, given_name, .. } = &agent;
        let Team { id: team, skills, .. } = &TEAMS[agent.team];
        let named = format!("id: {id}, name: {given_name} {surname}, team: {team}, weekly_hours: 32h,");
        if agent.defined {
            document = document.replacen(&format!("id: {id}, name: {given_name},"), &named, 1);
        } else {
            let phone = format!("sip_user: {sip_user}, sip_password: demo-{sip_user}");
            let _ = writeln!(added, "  - {{ {named} site: {site}, skills: [{skills}], {phone} }}");
        }
    }
    document.replacen("\nagents:\n", &added, 1)
}

/// Gives the queues the timers of a real centre, and adds the IVR, a survey, callbacks, the visitor's queue and a trunk to `carrier`.
pub fn with_live_calls(document: &str, carrier: SocketAddr) -> String {
    live_edits(carrier).iter().fold(document.to_owned(), |text, (from, to)| text.replace(from, to))
}

/// Texts of the document, each with its replacement.
fn live_edits(carrier: SocketAddr) -> Vec<(&'static str, String)> {
    let before = |anchor: &'static str, added: &str| (anchor, format!("{added}{anchor}"));
    vec![
        ("offer_timeout: 4s", "offer_timeout: 25s".to_owned()),
        ("wrap_up: 2s", "wrap_up: 25s\n        wrap_up_extension_max: 2m".to_owned()),
        before(
            "  not_ready_reasons:\n",
            &format!(
                "  trunks: [{{ id: trk_demo, address: \"{carrier}\" }}]
  agents_may_call: [\"+49 69 90009\", \"+49 171 39200\"]
  alerts: {{ wait: 45s }}
"
            ),
        ),
        before("      - id: flw_aurora-changes\n", "        survey: flw_aurora-survey\n"),
        before("  - { id: skl_claims,", "  - { id: skl_premium, name: Premium customers }\n"),
        (
            "skills: [skl_german, skl_travel], sip_user: \"1001\"",
            "skills: [skl_german, skl_travel, skl_premium], sip_user: \"1001\"".to_owned(),
        ),
        before(
            "      - id: que_aurora-changes\n",
            "      - id: que_aurora-premium
        name: Aurora premium
        required_skills: [skl_premium]
        offer_timeout: 25s
        wrap_up: 45s
        wrap_up_extension_max: 2m
        recording: always
        exits: [{ when: nobody_ready, after: 20s, to: { queue: que_aurora-bookings } }]
",
        ),
        before(
            "        required_skills: [skl_claims]\n",
            "        exits: [{ key: 2, to: { callback: { prompt: auth-thankyou, hours: 00:00-24:00 } } }]\n",
        ),
        before(
            "      - id: flw_aurora-office\n",
            &format!(
                "      - {{ id: flw_aurora-premium, name: Aurora premium line, music: macroform-cold_day, queue: que_aurora-premium }}
      - id: flw_aurora-survey
        name: Aurora survey
        queue: que_aurora-bookings
        steps:
          - {{ name: satisfied, rating: {{ scale: csat, prompt: beep, tries: 2 }} }}
          - {{ name: recommend, rating: {{ scale: nps, prompt: beep, tries: 2 }}, to: {{ end: auth-thankyou }} }}
      - id: {CALL_BUTTON_FLOW}
        name: Aurora main menu
        music: macroform-cold_day
        queue: que_aurora-bookings
        call_button: {{}}
        survey: flw_aurora-survey
        steps:
          - name: choose
            menu: {{ prompt: basic-pbx-ivr-main }}
            on:
              - {{ is: 1, to: {{ queue: que_aurora-bookings }} }}
              - {{ is: 2, to: {{ queue: que_aurora-changes }} }}
            to: {{ queue: que_aurora-bookings }}
"
            ),
        ),
        before(
            "      - { number: \"+49 30 23125 109\"",
            &format!(
                "      - {{ number: \"{MENU_NUMBER}\", flow: {CALL_BUTTON_FLOW} }}
      - {{ number: \"{VISITOR_NUMBER}\", flow: flw_aurora-premium }}
"
            ),
        ),
    ]
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    const DOCUMENT: &str = include_str!("../../../deploy/demo/operator.yaml");

    #[test]
    fn the_document_has_sixty_agents_and_all_but_the_supervisor_are_in_a_team() {
        let document = with_teams(DOCUMENT);
        let lines: Vec<&str> = document.lines().filter(|it| it.contains("{ id: agt_")).collect();
        assert_eq!((lines.len(), lines.iter().filter(|it| it.contains("team: tem_")).count()), (60, 59));
        let users: BTreeSet<String> = agents().into_iter().map(|it| it.sip_user).collect();
        assert_eq!(users.len(), 59);
    }

    #[test]
    fn every_edit_finds_its_place_in_the_document() {
        let document = with_teams(DOCUMENT);
        for (from, _) in live_edits(SocketAddr::from(([127, 0, 0, 1], 5080))) {
            assert!(document.contains(from), "{from}");
        }
    }
}
