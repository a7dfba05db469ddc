//! Rows meet the leads of earlier rows. Each import is also checked against its preview.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_model::facts::campaigns::CloseReason;

use super::*;
use crate::list::RowRules;
use crate::{LeadValues, ListPreview, RowRecord, SealedRow, split_cells};

fn world() -> World {
    World::new("2027-01-12T10:00Z", &[], vec![campaign(CampaignPurpose::Survey, DialMode::Progressive)])
}

pub(super) fn opened(rows: &[SealedRow]) -> LeadValues {
    let mut values = LeadValues::default();
    for row in rows {
        values.update(LeadValues::new(row.columns.clone(), split_cells(&row.sealed_cells)));
    }
    values
}

fn fates(rows: &[RowRecord]) -> String {
    let fate = |it: &RowRecord| format!("{} {}", it.fate.as_str(), it.remarks.join(" ")).trim().to_owned();
    rows.iter().map(fate).collect::<Vec<_>>().join(", ")
}

/// Imports lines that `|` separates, so many in a record. `#` is the beginning of a number.
pub(super) fn import(world: &mut World, file: &str, record_len: usize) -> String {
    world.list_count += 1;
    let list_id: ListId = id(&format!("lst_{}", world.list_count));
    let file = file.replace('#', "030 231251");
    let mut lines = file.split('|').map(|it| it.split(',').map(str::to_owned).collect::<Vec<_>>());
    let columns = Columns::new(&lines.next().unwrap(), &[]);
    let rules = RowRules { columns, country: "DE".to_owned(), by_email: false, now: world.now };
    let rows: Vec<NewRow> = (2..).zip(lines).map(|(line, cells)| rules.read(line, cells)).collect();
    let matcher = |world: &World, rows: &[NewRow]| {
        let mut matcher = RowMatcher::new(list_id.clone(), rules.columns.clone());
        let subject = CampaignAt::of(&world.dialler.directory, &aurora(), &main_id(), world.now).unwrap();
        for (lead_id, sealed) in matcher.to_open(world.dialler.index(), subject, rows, &PlainKeys) {
            matcher.learn(lead_id, opened(&sealed));
        }
        matcher
    };
    let mut preview = ListPreview::new(matcher(world, &rows));
    let subject = CampaignAt::of(&world.dialler.directory, &aurora(), &main_id(), world.now).unwrap();
    let previewed: Vec<_> = rows
        .iter()
        .map(|it| RowRecord::from(&preview.add(world.dialler.index(), subject, it, &PlainKeys)))
        .collect();

    let mut added = Vec::new();
    for part in rows.chunks(record_len) {
        let matcher = matcher(world, part);
        added.extend(
            world
                .decide(|it| it.add_rows(&aurora(), &main_id(), matcher, part.to_vec(), &PlainKeys))
                .unwrap(),
        );
        world.take_over();
    }
    let list = world
        .decide(|it| it.finish_list(&aurora(), &main_id(), &list_id, String::new(), rules.columns.names));
    let mut closed = BTreeMap::new();
    for lead_id in added.iter().map(|it| &it.lead_id).collect::<BTreeSet<_>>() {
        if let Some(reason) = world.dialler.index().lead(lead_id).and_then(|it| it.state().closed) {
            *closed.entry(reason).or_default() += 1;
        }
    }
    assert_eq!((fates(&previewed), preview.closed_leads()), (fates(&added), closed), "{file}");
    assert_eq!(preview.remarks, list.unwrap().remarks, "{file}");
    fates(&added)
}

#[test]
fn a_row_joins_only_its_own_person() {
    const KEYED: &str = "ID,Name,Phone|1,Ute Müller,#01";
    for (first, second, expected) in [
        (KEYED, KEYED, "merged"),
        (KEYED, "ID,Name,Phone|1,Tom Beck,#02", "refused key_conflict"),
        (KEYED, "ID,Name,Phone|1,Ute,#02", "refused key_conflict"),
        (KEYED, "ID,Phone|1,#02", "refused key_conflict"),
        (KEYED, "ID,Surname,First name,Phone|1,MUELLER,Ute,#02", "merged number_added values_updated"),
        (KEYED, "ID,Name,Phone|1,Ute Beck,#01", "merged name_changed values_updated"),
        ("ID,Name,Phone|1,Ute,#01", "ID,Name,Phone|1,Ute,#02", "refused key_conflict"),
        (
            KEYED,
            "ID,Phone|1.2E+11,#02|1.2E+11,#03|NULL,#04|NULL,#05",
            "taken key_unread, taken key_unread, taken, taken",
        ),
        (KEYED, "ID,Phone,DNC|1,,yes|2,,yes", "merged do_not_call values_updated, refused no_number"),
        (KEYED, "ID,Name,Phone|2,Ute Müller,#01", "taken"),
        (KEYED, "ID,Phone|2,#02|2,#03", "taken, merged number_added values_updated"),
        (KEYED, "ID,Name,Phone|2,Eva,#02|2,Tom,#03", "taken, refused key_conflict"),
        (KEYED, "Phone|#01", "merged"),
        (KEYED, "Name,Phone|U. Müller,#01|M. Müller,#01", "merged, taken number_shared"),
        (
            KEYED,
            "Name,Phone|Tom Müller,#01|Tom Müller,#01|Müller,#01",
            "taken number_shared, merged, refused several_leads",
        ),
        // A part of the name does not make the lead fit the rest of the family.
        (KEYED, "Name,Phone|Müller,#01|Tom Müller,#01", "merged, taken number_shared"),
        ("Phone|#01|#02", "Phone,Mobile|#01,#02", "refused several_leads"),
    ] {
        for record_len in [1, 100] {
            let mut world = world();
            import(&mut world, first, record_len);
            assert_eq!(import(&mut world, second, record_len), expected, "{second}");
        }
    }
}

#[test]
fn a_placeholder_number_makes_at_most_twenty_leads() {
    let rows: Vec<String> = (0..23).map(|nth| format!("P{nth},#00")).collect();
    let said = import(&mut world(), &format!("Name,Phone|{}", rows.join("|")), 7);
    assert_eq!(["taken", "number_overused"].map(|it| said.matches(it).count()), [20, 3]);
}

#[test]
fn a_call_has_the_newest_values_of_the_lists_that_are_not_withdrawn() {
    for (withdrawn, expected) in [(None, "Ute Beck 7 van"), (Some("lst_3"), "Ute Beck 40 van")] {
        let mut world = world();
        import(&mut world, "Name,Phone,Debt,Car|Ute Beck,#01,100,van", 1);
        import(&mut world, "Phone,debt,Car|#01,40,", 1);
        import(&mut world, "First name,Surname,Debt,Phone,Zone|Ute,Beck,7,#01,Europe/Lisbon", 1);
        if let Some(list_id) = withdrawn {
            world.decide(|it| it.withdraw_list(&aurora(), &id(list_id))).unwrap();
        }
        let permit = world.tick(5).remove(0);
        let values = opened(&permit.rows);
        assert_eq!(values.name() + &values.fill(" {debt} {car}").unwrap(), expected);
        assert!(permit.attempt.evidence.local_times[0].contains("Lisbon"));
    }
}

#[test]
fn a_row_s_no_bars_its_numbers_in_earlier_and_later_lists_and_reaches_the_journal() {
    let mut world = world();
    import(&mut world, "ID,Phone,Mobile,Name|1,#01,#02|2,#03,#04|3,#05,,Ute", 1);
    let file = "ID,Phone,Opt-in,DNC,Name|1,#01,no,|2,,,yes|3,#06,,yes,Tom|4,#07,yes,|5,#07,no,|6,#08,yes,no";
    assert!(import(&mut world, file, 2).contains("refused key_conflict do_not_call"));
    import(&mut world, "ID,Phone,Opt-in|7,#02,yes|8,#04,yes|9,#06,yes|5,#07,no", 2);
    let called: BTreeSet<String> = world.tick(20).into_iter().map(|it| it.sealed_number).collect();
    assert_eq!(Vec::from_iter(called), ["+493023125105", "+493023125108"]);
    assert_eq!(world.dialler.index().unjournaled(100).len(), 6);
}

#[test]
fn a_no_that_an_earlier_release_only_remarked_closes_its_lead_and_its_merged_rows_replace_nothing() {
    let mut world = world();
    import(&mut world, "Phone,Debt|#01,1|#02,100|#02,4000", 100);
    for it in &mut world.log {
        if let CampaignFact::LeadsAdded { rows, .. } = &mut it.fact {
            (rows[0].remark, rows[2].replaces_values) = ("consent_denied".to_owned(), false);
        }
    }
    world.take_over();
    let debts: Vec<_> = world.tick(5).iter().map(|it| opened(&it.rows).fill("{debt}").unwrap()).collect();
    assert_eq!(debts, ["100"]);
    let denied = world.dialler.index().holders(&PlainKeys.digest("+493023125101"));
    assert_eq!(denied[0].state().closed, Some(CloseReason::NoConsent));
}

#[test]
fn a_row_that_lacks_a_value_of_the_notice_is_reported() {
    for (text, prompt) in
        [("{name}, pay { open sum }", ""), ("", "lead/open_sum"), ("", "lead/spell/Open_sum"), ("", "due")]
    {
        let flow = facts::Flow { greeting_prompt: prompt.to_owned(), ..samples::flow("sales") };
        let notice = Campaign {
            text: text.to_owned(),
            flow_id: Some(flow.flow_id.clone()),
            ..campaign(CampaignPurpose::Notice, DialMode::Agentless)
        };
        let mut world = World::new("2027-01-12T10:00Z", &[], vec![notice]);
        world.definitions.push(world.recorder.write(0, DirectoryFact::FlowDefined(flow)));
        let due = facts::Prompt {
            name: "due".to_owned(),
            text: "Pay {open_sum:EUR}".to_owned(),
            ..Default::default()
        };
        world.definitions.push(world.recorder.write(0, DirectoryFact::PromptDefined(due)));
        world.take_over();
        assert_eq!(
            import(&mut world, "Name,Phone,Open sum,Note|Eva,#01,5,|Tom,#02,,x", 9),
            "taken, taken value_missing"
        );
        assert_eq!(import(&mut world, "Name,Phone|Ute,#03", 9), "taken value_missing");
        if prompt == "due" {
            assert_eq!(import(&mut world, "Name,Phone,Open sum|Ida,#04,n/a", 9), "taken value_missing");
        }
    }
}
