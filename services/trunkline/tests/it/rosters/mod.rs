//! A roster through a whole process: the solver, a spreadsheet, requests, the calendar feed, adherence and a restart.

mod leave;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use jiff::ToSpan as _;
use serde_json::{Value, json};
use tempfile::TempDir;
use trunkline_model::facts::Role;
use trunkline_model::samples;
use trunkline_rig::http::Rest;

use crate::forecast::{DOCUMENT, with_history};
use crate::scope::client::Client;
use crate::support::cluster::{Cluster, int, list, told, trunkline, verify};
use crate::support::{hold, now, until};

const RULES: &str = "\
  rosters:
    work_rules: [{ id: wrk_germany, preset: germany }]
    shift_templates: [{ starts: 08:00-10:00, length: 4h }]
    adherence: { tolerance: 0s }
  staff_groups:";

const AGENTS: &str = "\
agents:
  - { id: agt_anna, name: Anna, sip_user: anna, sip_password: anna-test, weekly_hours: 12h }
  - { id: agt_ben, name: Ben, sip_user: ben, sip_password: ben-test, weekly_hours: 12h }
";

fn document() -> String {
    DOCUMENT.replace("staff_groups:", RULES) + AGENTS
}

#[test]
fn a_roster_is_drafted_published_swapped_and_kept_over_a_restart() {
    let dir = TempDir::new().unwrap();
    let today = crate::support::today("UTC");
    let (cluster, file) = (with_history(&dir, today), dir.path().join("rosters.yaml"));
    std::fs::write(&file, document()).unwrap();
    cluster.apply(&file);
    let day = today + 14.days();
    let week = format!("/v1/staff-groups/stg_all/rosters/{day}");
    let roster = |cluster: &Cluster, what: &str, ready: fn(&Value) -> bool| {
        until(what, || cluster.get(&week).and_then(|it| hold(ready(&it), &it).map(|()| it)))
    };
    roster(&cluster, "agents and need", |it| {
        list(it, "agents").len() == 2 && list(it, "neededCount").len() == 672
    });

    cluster.post(&format!("{week}/solver"), &json!({"seedNumber": "7", "moveCount": "50000"})).unwrap();
    let drafted = roster(&cluster, "the draft", |it| it["drafted"] == true && it["solver"].is_null());
    assert_eq!((list(&drafted, "shifts").len(), list(&drafted, "violations").len()), (6, 0), "{drafted}");
    assert_eq!(list(&drafted, "shortfalls")[0]["rule"], "ROSTER_RULE_CONTRACT_HOURS");

    let import = |rows: &str| {
        let content = STANDARD.encode(format!("Agent;Date;Start;End\r\nBen;{day};12:00;16:00\r\n{rows}"));
        cluster.post(&format!("{week}/import"), &json!({"content": content}))
    };
    let publish = || cluster.post(&format!("{week}/publication"), &json!({}));
    assert!(
        import(&format!("Dora;{day};08:00;12:00")).unwrap_err().contains("line 3: `Dora` is not an agent")
    );
    import(&format!("Anna;{day};06:00;18:00")).unwrap();
    assert!(publish().unwrap_err().contains("11:15 h of work, more than 10:00 h"));
    import(&format!("Anna;{day};08:00;12:00")).unwrap();
    publish().unwrap();

    let start = |cluster: &Cluster, agent: &str| {
        until("the shifts", || cluster.get(&format!("/v1/agents/{agent}/shifts")))["shifts"][0]["fromMs"]
            .clone()
    };
    let (early, late) = (start(&cluster, "agt_anna"), start(&cluster, "agt_ben"));
    let swap = json!({"fromMs": early, "otherAgentId": "agt_ben", "otherFromMs": late});
    let request =
        cluster.post("/v1/agents/agt_anna/swaps", &swap).unwrap()["requestId"].as_str().unwrap().to_owned();
    cluster
        .post(&format!("/v1/agents/agt_ben/shift-requests/{request}/answer"), &json!({"accepted": true}))
        .unwrap();
    assert_eq!(list(&cluster.get("/v1/staff-groups/stg_all/shift-requests").unwrap(), "requests").len(), 1);
    cluster
        .post(&format!("/v1/agents/agt_anna/shift-requests/{request}/decision"), &json!({"approved": true}))
        .unwrap();
    let feed = cluster.post("/v1/agents/agt_anna/calendar-feed", &json!({})).unwrap()["path"]
        .as_str()
        .unwrap()
        .to_owned();

    let paused_at = adherence_follows_the_timesheet(&cluster, today);
    let cluster = cluster.restart_from_copy("workforce", "rows-0.v4.redb");
    assert_eq!(start(&cluster, "agt_anna"), late);
    until("the stored spans", || {
        let period =
            cluster.get(&format!("/v1/adherence?fromMs={}&toMs={paused_at}", paused_at - 3_600_000))?;
        hold(period["agents"][0]["actual"] == "ADHERENCE_STATE_NOT_READY", &period)
    });
    let fetch =
        || now(async || Rest::new(&cluster.http().to_string(), "").ask("GET", &feed, None).await.unwrap());
    let (status, text) = fetch();
    assert!(status == 200 && text.contains(&format!("DTSTART:{}T120000Z", day.strftime("%Y%m%d"))), "{text}");
    cluster.post("/v1/agents/agt_anna/calendar-feed", &json!({"revoked": true})).unwrap();
    assert_eq!(fetch().0, 404);
    cluster.stop();
    verify(&dir.path().join("data"));
}

#[test]
fn overtime_is_drafted_offered_within_its_limit_and_balanced_also_after_a_rebuild() {
    const HOUR: i64 = 3_600_000;
    let dir = TempDir::new().unwrap();
    let today = crate::support::today("UTC");
    let (cluster, file) = (with_history(&dir, today), dir.path().join("rosters.yaml"));
    std::fs::write(
        &file,
        document().replace("germany }", "germany, overtime_max: 4h, balance_period: year }"),
    )
    .unwrap();
    cluster.apply(&file);
    let day = today + 14.days();
    let week = format!("/v1/staff-groups/stg_all/rosters/{day}");
    let roster = |cluster: &Cluster, what: &str, ready: fn(&Value) -> bool| {
        until(what, || cluster.get(&week).and_then(|it| hold(ready(&it), &it).map(|()| it)))
    };
    let hours =
        |it: &Value| ["workMs", "leaveMs", "overtimeMs", "balanceMs"].map(|field| int(it, field) / HOUR);
    roster(&cluster, "agents and need", |it| {
        list(it, "agents").len() == 2 && list(it, "neededCount").len() == 672
    });

    cluster.post(&format!("{week}/solver"), &json!({"moveCount": "50000", "overtimeAllowed": true})).unwrap();
    let drafted = roster(&cluster, "the draft", |it| it["drafted"] == true && it["solver"].is_null());
    // The contracts have six shifts, and each of the seven days has calls.
    let mut drafted_hours = Vec::from_iter(list(&drafted, "agents").iter().map(hours));
    drafted_hours.sort_unstable();
    assert_eq!(drafted_hours, [[12, 0, 0, 0], [16, 0, 4, 4]], "{drafted}");

    let morning =
        |day: i64| drafted["midnightMs"][day as usize].as_str().unwrap().parse::<i64>().unwrap() + 8 * HOUR;
    let span = |day: i64, hours: i64| (morning(day).to_string(), (morning(day) + hours * HOUR).to_string());
    let shift = |day: i64| json!({"agentId": "agt_anna", "fromMs": span(day, 4).0, "toMs": span(day, 4).1});
    let change = json!({"removed": drafted["shifts"], "added": [shift(0), shift(1), shift(2)]});
    cluster.post(&format!("{week}/changes"), &change).unwrap();
    cluster.post(&format!("{week}/publication"), &json!({})).unwrap();
    let cover = format!("/v1/staff-groups/stg_all/cover?fromMs={}&toMs={}", span(5, 4).0, span(5, 4).1);
    let candidates = cluster.get(&cover).unwrap();
    let added = |it: &Value| (it["agentId"].clone(), int(it, "addedOvertimeMs") / HOUR);
    assert_eq!(
        json!(Vec::from_iter(list(&candidates, "agents").iter().map(added))),
        json!([["agt_ben", 0], ["agt_anna", 4]])
    );
    let offer = |(from, to): (String, String)| {
        cluster.post(
            "/v1/staff-groups/stg_all/offers",
            &json!({"agentIds": ["agt_anna"], "fromMs": from, "toMs": to}),
        )
    };
    assert!(offer(span(5, 5)).unwrap_err().contains("5:00 h of overtime, more than 4:00 h"));
    offer(span(5, 4)).unwrap();
    let own = |cluster: &Cluster| until("the shifts", || cluster.get("/v1/agents/agt_anna/shifts"));
    let request = own(&cluster)["requests"][0].clone();
    assert_eq!(int(&request, "overtimeMs"), 4 * HOUR);
    let answer =
        format!("/v1/agents/agt_anna/shift-requests/{}/answer", request["requestId"].as_str().unwrap());
    cluster.post(&answer, &json!({"accepted": true})).unwrap();
    let monday = drafted["week"].clone();
    cluster.post("/v1/agents/agt_anna/absences", &json!({"firstDate": monday, "lastDate": monday})).unwrap();
    assert_eq!(hours(&own(&cluster)["weeks"][0]), [12, 4, 4, 4]);

    cluster.stop();
    let data = dir.path().join("data");
    std::fs::remove_file(data.join("workforce/rows-0.v4.redb")).unwrap();
    let cluster = Cluster::start(&data, &[]);
    assert_eq!(hours(&own(&cluster)["weeks"][0]), [12, 4, 4, 4]);
    cluster.stop();
}

#[test]
fn a_pattern_and_preferences_outlast_a_restart_and_shape_the_draft() {
    let dir = TempDir::new().unwrap();
    let today = crate::support::today("UTC");
    let (cluster, file) = (with_history(&dir, today), dir.path().join("rosters.yaml"));
    std::fs::write(&file, document()).unwrap();
    cluster.apply(&file);
    let day = today + 14.days();
    let monday = (day - i32::from(day.weekday().to_monday_zero_offset()).days()).to_string();
    let week = format!("/v1/staff-groups/stg_all/rosters/{day}");
    let roster = |cluster: &Cluster, what: &str, ready: fn(&Value) -> bool| {
        until(what, || cluster.get(&week).and_then(|it| hold(ready(&it), &it).map(|()| it)))
    };
    let planned = |it: &Value| list(it, "agents").len() == 2 && list(it, "neededCount").len() == 672;
    roster(&cluster, "agents and need", planned);
    let [any, off] = ["ANY", "OFF"].map(|kind| json!({"kind": format!("PATTERN_DAY_KIND_{kind}")}));
    let fixed = json!({"kind": "PATTERN_DAY_KIND_FIXED", "startMinute": 13 * 60, "endMinute": 15 * 60});
    let set = |days: Value| {
        cluster
            .post("/v1/work-patterns", &json!({"agentIds": ["agt_anna"], "firstDate": monday, "days": days}))
    };
    assert!(set(json!([{}])).unwrap_err().contains("kind"));
    set(json!([fixed, off, off])).unwrap();
    let days = json!({"days": [off, any, off, any, off, any, off]});
    cluster.post("/v1/agents/agt_ben/shift-preferences", &days).unwrap();

    let cluster = cluster.restart_from_copy("workforce", "rows-0.v4.redb");
    roster(&cluster, "agents and need", planned);
    assert_eq!(cluster.get("/v1/agents/agt_anna/shifts").unwrap()["patterns"][0]["sinceDate"], monday);
    cluster
        .post(&format!("{week}/solver"), &json!({"moveCount": "50000", "priority": "SOLVER_PRIORITY_AGENTS"}))
        .unwrap();
    let drafted = roster(&cluster, "the draft", |it| it["drafted"] == true && it["solver"].is_null());
    let hours = |agent: &str| {
        let own = list(&drafted, "shifts").iter().filter(|it| it["agentId"] == agent);
        // 1 January 1970 was a Thursday.
        Vec::from_iter(own.map(|it| (int(it, "fromMs") / 3_600_000 + 3 * 24) % (7 * 24)))
    };
    assert_eq!(hours("agt_anna"), [13, 3 * 24 + 13, 6 * 24 + 13]);
    assert_eq!(Vec::from_iter(hours("agt_ben").iter().map(|it| it / 24)), [1, 3, 5]);
    let fit = |it: &Value| {
        [list(it, "pattern").len(), list(it, "preferences").len(), int(it, "weekendCount") as usize]
    };
    assert_eq!(Vec::from_iter(list(&drafted, "fits").iter().map(fit)), [[7, 0, 1], [0, 7, 1]], "{drafted}");
    cluster.stop();
    verify(&dir.path().join("data"));
}

#[test]
fn a_skill_without_an_agent_is_named_by_the_week_the_swaps_and_the_what_if() {
    let dir = TempDir::new().unwrap();
    let today = crate::support::today("UTC");
    let (cluster, file) = (with_history(&dir, today), dir.path().join("rosters.yaml"));
    let mut text = DOCUMENT.replace("staff_groups:", RULES)
        + "skills: [{ id: skl_de, name: German }, { id: skl_en, name: English }, { id: skl_fr, name: French }]\nagents:\n";
    // French has neither agents nor history.
    text = text
        .replace("que_beta]", "que_beta, que_new]")
        .replace("name: Beta }]", "name: Beta }, { id: que_new, offer_timeout: 20s, name: New }]");
    for (name, skills) in [("anna", "skl_de"), ("ben", "skl_en"), ("cleo", "skl_de, skl_en")] {
        text += &format!(
            "  - {{ id: agt_{name}, name: {name}, sip_user: {name}, sip_password: {name}-test, skills: [{skills}] }}\n"
        );
    }
    for (queue, skill) in [("que_alpha", "skl_de"), ("que_beta", "skl_en"), ("que_new", "skl_fr")] {
        text = text.replace(&format!("id: {queue},"), &format!("id: {queue}, required_skills: [{skill}],"));
    }
    std::fs::write(&file, text).unwrap();
    cluster.apply(&file);
    let day = today + 14.days();
    let week = format!("/v1/staff-groups/stg_all/rosters/{day}");
    let publish = |row: &str| {
        let content = STANDARD.encode(format!("agent,date,start,end\n{row},{day},08:00,12:00\n"));
        cluster.post(&format!("{week}/import"), &json!({"content": content})).unwrap();
        cluster.post(&format!("{week}/publication"), &json!({})).unwrap();
    };
    until("skills and need", || {
        let it = cluster.get(&week)?;
        hold(list(&it, "skills").len() == 3 && list(&it, "neededCount").len() == 672, &it)
    });

    publish("anna");
    let ten = day.weekday().to_monday_zero_offset() as usize * 96 + 40;
    let roster = cluster.get(&format!("{week}?queueId=que_beta")).unwrap();
    let at_ten =
        |it: &Value| (it["name"].clone(), it["neededCount"][ten].clone(), it["scheduledCount"][ten].clone());
    assert_eq!(
        json!(list(&roster, "skills").iter().map(at_ten).collect::<Vec<_>>()),
        json!([["German", 4, 1], ["English", 4, 0], ["French", null, 0]])
    );
    assert_eq!((&roster["neededCount"][ten], &roster["missingCount"][ten]), (&json!(7), &json!(6)));
    let worst = &list(&roster, "shortfalls")[0];
    assert_eq!(
        (&worst["skillNames"], int(worst, "unstaffedMs")),
        (&json!(["English"]), 1_800_000),
        "{roster}"
    );
    assert!(cluster.get(&format!("{week}?queueId=que_none")).unwrap_err().contains("has no queue que_none"));

    let shift = &list(&roster, "shifts")[0];
    let [from, to] = ["fromMs", "toMs"].map(|it| int(shift, it));
    let ids = |path: &str, field: &str| {
        json!(list(&cluster.get(path).unwrap(), field).iter().map(|it| &it["agentId"]).collect::<Vec<_>>())
    };
    let cover = format!("/v1/staff-groups/stg_all/cover?fromMs={from}&toMs={to}&queueIds=que_alpha");
    assert_eq!(ids(&cover, "agents"), json!(["agt_cleo"]));
    assert_eq!(
        ids(&format!("/v1/agents/agt_anna/swap-options?fromMs={from}"), "options"),
        json!(["agt_cleo"])
    );
    let swap = |agent: &str, other: &str| {
        cluster.post(
            &format!("/v1/agents/{agent}/swaps"),
            &json!({"fromMs": from.to_string(), "otherAgentId": other}),
        )
    };
    assert!(swap("agt_anna", "agt_ben").unwrap_err().contains("serve no queue in common"));

    let scenario =
        json!({"scenario": {"date": day.to_string(), "skillChanges": [{"skillId": "skl_en", "level": 10}]}});
    let played = &cluster.post("/v1/staff-groups/stg_all:runWhatIf", &scenario).unwrap()["comparison"];
    let answered = |it: &Value| (it["name"].clone(), int(it, "abandonedCount") < int(it, "offeredCount"));
    let answered = |result: &str, field: &str| {
        json!(list(&played[result], field).iter().map(answered).collect::<Vec<_>>())
    };
    assert_eq!(answered("baseline", "skills"), json!([["German", true], ["English", false]]), "{played}");
    assert_eq!(answered("scenario", "queues"), json!([["Alpha", true], ["Beta", true]]), "{played}");

    let other_day = if day.weekday().to_monday_zero_offset() == 0 { day + 1.day() } else { day - 1.day() };
    // An accepted extra shift does not make its week a rostered one.
    let at = |hour| {
        (other_day + 7.days())
            .at(hour, 0, 0, 0)
            .in_tz("UTC")
            .unwrap()
            .timestamp()
            .as_millisecond()
            .to_string()
    };
    let offer = json!({"agentIds": ["agt_ben"], "fromMs": at(8), "toMs": at(12)});
    cluster.post("/v1/staff-groups/stg_all/offers", &offer).unwrap();
    let bens = cluster.get("/v1/agents/agt_ben/shifts").unwrap();
    let offered = list(&bens, "requests").iter().find(|it| it.to_string().contains(&at(8))).unwrap();
    let answer =
        format!("/v1/agents/agt_ben/shift-requests/{}/answer", offered["requestId"].as_str().unwrap());
    cluster.post(&answer, &json!({"accepted": true})).unwrap();
    let [gap, unpublished] = [other_day, day + 7.days()].map(|date| {
        let scenario = json!({"scenario": {"date": date.to_string()}});
        let played = &cluster.post("/v1/staff-groups/stg_all:runWhatIf", &scenario).unwrap()["comparison"];
        (list(played, "unrosteredDates").len(), int(&played["baseline"], "onQueueMs") > 0)
    });
    assert_eq!([gap, unpublished], [(0, false), (1, true)]);

    publish("cleo");
    swap("agt_cleo", "agt_anna").unwrap();
    let requests = cluster.get("/v1/staff-groups/stg_all/shift-requests").unwrap();
    assert_eq!(requests["requests"][0]["shortfall"]["skillNames"], json!(["English"]), "{requests}");
    cluster.stop();
}

/// Ben has a shift now, and signs in without becoming ready. Returns an instant at which he is not ready.
fn adherence_follows_the_timesheet(cluster: &Cluster, today: jiff::civil::Date) -> i64 {
    let from = today.to_zoned_datetime(jiff::tz::TimeZone::UTC).unwrap().timestamp().as_millisecond();
    let from = (jiff::Timestamp::now().as_millisecond() - 60_000).clamp(from, from + 86_399_000);
    let to = (from + 3_600_000).to_string();
    let week = format!("/v1/staff-groups/stg_all/rosters/{today}");
    let shift = json!({"agentId": "agt_ben", "fromMs": from.to_string(), "toMs": to});
    cluster.post(&format!("{week}/changes"), &json!({"added": [shift]})).unwrap();
    cluster.post(&format!("{week}/publication"), &json!({})).unwrap();
    let in_state = |state: &str| {
        until(state, || {
            let all = cluster.get(&format!("/v1/adherence?fromMs={from}"))?;
            let last = list(&all["agents"][0]["exceptions"][0], "parts").last();
            hold(last.is_some_and(|it| it["actual"] == state), &all).map(|()| all)
        })
    };
    in_state("ADHERENCE_STATE_OFF");
    until("the sign-in", || cluster.post("/v1/agents/agt_ben:signIn", &json!({})));
    let before = in_state("ADHERENCE_STATE_NOT_READY");
    let figures = &before["agents"][0];
    assert_eq!((int(figures, "exceptionMs"), int(figures, "excusedMs")), (int(figures, "plannedMs"), 0));
    let excuse = json!({"agentIds": ["agt_ben"], "fromMs": from.to_string(), "toMs": to, "reason": "EXCUSE_REASON_TECHNICAL"});
    cluster.post("/v1/adherence/excuses", &excuse).unwrap();
    let after = &in_state("ADHERENCE_STATE_NOT_READY")["agents"][0];
    assert_eq!(int(after, "excusedMs"), int(after, "plannedMs"));
    int(&before, "untilMs")
}

#[test]
fn wrong_work_rules_and_templates_are_refused_with_their_place() {
    let dir = TempDir::new().unwrap();
    let path = dir.path().join("operator.yaml");
    for (from, to, expected) in [
        ("preset: germany", "preset: mars", "`mars` is no preset"),
        ("preset: germany", "balance_period: week", "`week` is no period"),
        ("preset: germany", "balance_max: 10h", "needs a balance_period"),
        ("preset: germany", "overtime_max: 200h", "200h is outside 0s to 168h"),
        ("length: 4h", "length: 4h, work_rules: [wrk_none]", "wrk_none is not defined"),
        ("08:00-10:00", "10:00-08:00", "is no start"),
        ("length: 4h", "length: 4h10m", "expected whole quarter-hours"),
        ("length: 4h", "length: 4h, gap: 1h", "expected whole quarter-hours"),
        ("length: 4h", "length: 4h, gap: 2h, gap_after: 2h", "leaves no time after it"),
        (
            "adherence:",
            "leave_types: [{ id: lvt_a, name: A, days: 400 }]\n    adherence:",
            "400 is more than 366",
        ),
        (
            "adherence:",
            "leave_types: [{ id: lvt_a, name: A, carry_over_max: 5 }]\n    adherence:",
            "only a leave type with days",
        ),
        (
            "adherence:",
            "leave_quotas: [{ agents_max: 1, weekdays: [monday] }]\n    adherence:",
            "`monday` is no weekday",
        ),
        (
            "adherence:",
            "leave_quotas: [{ agents_max: 1, last_day: 2027-02-30 }]\n    adherence:",
            "2027-02-30",
        ),
        (
            "adherence:",
            "leave_quotas: [{ agents_max: 1, staff_groups: [stg_none] }]\n    adherence:",
            "stg_none is not defined",
        ),
        ("name: Ben,", "name: Ben, work_rules: wrk_none,", "wrk_none is not defined"),
    ] {
        std::fs::write(&path, document().replace(from, to)).unwrap();
        let (code, stdout, stderr) = told(&trunkline(&["check", path.to_str().unwrap()]));
        let said = stdout + &stderr;
        assert!(code != Some(0) && said.contains(expected) && said.contains("operator.yaml:"), "{said}");
    }
}

#[test]
fn a_supervisor_of_one_team_neither_sees_nor_decides_a_swap_with_another_teams_agent() {
    let (dir, day) = (TempDir::new().unwrap(), crate::support::today("UTC") + 14.days());
    let cluster = Cluster::start(&dir.path().join("data"), &[]);
    let hash = samples::person("any", Role::Reader).password_hash;
    let people = format!(
        "teams: [{{ id: tem_a, name: A }}, {{ id: tem_b, name: B }}]
people:
  - {{ login: sven, name: Sven, role: supervisor, teams: [tem_a], password: \"{hash}\" }}
  - {{ login: tina, name: Tina, role: supervisor, teams: [tem_a, tem_b], password: \"{hash}\" }}
"
    );
    let teams = document()
        .replace("name: Anna,", "name: Anna, team: tem_a,")
        .replace("name: Ben,", "name: Ben, team: tem_b,");
    cluster.apply_text(dir.path(), &(teams + &people));
    let week = format!("/v1/staff-groups/stg_all/rosters/{day}");
    let content = STANDARD.encode(format!("agent,date,start,end\nAnna,{day},08:00,12:00\n"));
    until("the agents", || cluster.post(&format!("{week}/import"), &json!({"content": content})));
    cluster.post(&format!("{week}/publication"), &json!({})).unwrap();
    let swap = json!({"fromMs": cluster.get("/v1/agents/agt_anna/shifts").unwrap()["shifts"][0]["fromMs"], "otherAgentId": "agt_ben"});
    let request =
        cluster.post("/v1/agents/agt_anna/swaps", &swap).unwrap()["requestId"].as_str().unwrap().to_owned();
    cluster
        .post(&format!("/v1/agents/agt_ben/shift-requests/{request}/answer"), &json!({"accepted": true}))
        .unwrap();

    for (login, shown, status) in [("sven", false, 404), ("tina", true, 200)] {
        let client = Client::signed_in(cluster.http(), login);
        for path in ["/v1/staff-groups/stg_all/shift-requests", "/v1/agents/agt_anna/shifts"] {
            let answer = client.rest("GET", path, "").unwrap();
            assert_eq!((answer.status, answer.body.contains("agt_ben")), (200, shown), "{login} {path}");
        }
        let decision = format!("/v1/agents/agt_anna/shift-requests/{request}/decision");
        assert_eq!(
            client.rest("POST", &decision, r#"{"approved": true}"#).unwrap().status,
            status,
            "{login}"
        );
    }
    cluster.stop();
}

#[test]
fn a_repeated_absence_or_offer_changes_nothing() {
    let (dir, day) = (TempDir::new().unwrap(), crate::support::today("UTC") + 14.days());
    let cluster = Cluster::start(&dir.path().join("data"), &[]);
    cluster.apply_text(dir.path(), &document());
    let absence = json!({"firstDate": day.to_string(), "lastDate": day.to_string()});
    let at = |hour| day.at(hour, 0, 0, 0).in_tz("UTC").unwrap().timestamp().as_millisecond().to_string();
    let offer = json!({"agentIds": ["agt_ben"], "fromMs": at(8), "toMs": at(12)});

    let [first, second] = [(); 2].map(|()| {
        until("the agents", || cluster.post("/v1/staff-groups/stg_all/offers", &offer));
        cluster.post("/v1/agents/agt_anna/absences", &absence).unwrap()
    });

    assert_eq!(first["requestId"], second["requestId"]);
    let request_count =
        |agent| list(&cluster.get(&format!("/v1/agents/{agent}/shifts")).unwrap(), "requests").len();
    assert_eq!(["agt_anna", "agt_ben"].map(request_count), [1, 1]);
    cluster.stop();
}
