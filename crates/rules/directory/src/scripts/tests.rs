use expect_test::{Expect, expect};
use trunkline_model::facts::{ScriptBranch, ScriptField, ScriptFieldKind as Kind};
use trunkline_model::samples::id;

use super::*;

fn field(name: &str, kind: Kind) -> ScriptField {
    let options = match kind {
        Kind::Choice | Kind::MultipleChoice => vec!["Window".to_owned(), "Meal, hot".to_owned()],
        _ => Vec::new(),
    };
    ScriptField { name: name.to_owned(), kind, required: true, options, ..ScriptField::default() }
}

fn branch(field: &str, is: &str, to: &str) -> ScriptBranch {
    let is = is.split_terminator('|').map(str::to_owned).collect();
    ScriptBranch { field: field.to_owned(), is, to: to.to_owned(), ..ScriptBranch::default() }
}

/// offer: `wants` no → why → end; yes → order: 1 to 4 `seats` → end; 5 to 9 → group → end.
fn order() -> Script {
    let page = |name: &str, fields, branches, next: &str| ScriptPage {
        name: name.to_owned(),
        fields,
        branches,
        next: next.to_owned(),
        ..ScriptPage::default()
    };
    let seats =
        ScriptField { at_least: "1".to_owned(), at_most: "9".to_owned(), ..field("seats", Kind::Integer) };
    let sizes = vec![
        ScriptBranch { at_most: "4".to_owned(), ..branch("seats", "", "end") },
        ScriptBranch { at_least: "5".to_owned(), ..branch("seats", "", "group") },
    ];
    let pages = vec![
        page(
            "offer",
            vec![field("wants", Kind::YesNo)],
            vec![branch("wants", "yes", "order"), branch("wants", "no", "why")],
            "",
        ),
        page(
            "why",
            vec![ScriptField { required: false, ..field("reason", Kind::LongText) }],
            Vec::new(),
            "end",
        ),
        page("order", vec![seats, field("extras", Kind::MultipleChoice)], sizes, ""),
        page("group", vec![field("leader", Kind::Text)], Vec::new(), ""),
    ];
    Script {
        script_id: id("scr_order"),
        company_id: id("cmp_aurora"),
        queues: Vec::new(),
        title: "Order".to_owned(),
        text: String::new(),
        pages,
    }
}

#[test]
fn answers_lead_through_a_script_and_those_off_the_way_are_dropped() {
    for (given, page, draft, expected) in [
        ("wants=yes", "offer", false, "wants=yes | offer > order"),
        ("wants=no seats=2", "why", false, "wants=no | offer why > end"),
        (
            "wants=yes seats=4 extras=Window reason=none",
            "order",
            false,
            "wants=yes seats=4 extras=Window | offer order > end",
        ),
        (
            "wants=yes seats=5 extras=Window",
            "order",
            false,
            "wants=yes seats=5 extras=Window | offer order > group",
        ),
        ("wants=yes seats=12 extras=Window", "order", true, "wants=yes extras=Window | offer > order"),
        ("wants=no", "", true, "wants=no | offer why > end"),
        (
            "wants=yes seats=12",
            "order",
            false,
            "order.seats: expected at most 9, order.extras: an answer is required",
        ),
        ("seats=2", "order", true, "offer.wants: an answer is required"),
        ("wants=no", "order", false, "these answers do not lead to a page `order`"),
        ("wants=no colour=red", "offer", false, "the script has no field `colour`"),
    ] {
        let given = given
            .split(' ')
            .filter_map(|it| it.split_once('='))
            .map(|(a, b)| (a.to_owned(), b.to_owned()))
            .collect();
        let told = match follow_script(&order(), &given, page, draft) {
            Ok(it) => {
                let answers: Vec<_> =
                    it.answers.iter().map(|(field, value)| format!("{field}={value}")).collect();
                format!(
                    "{} | {} > {}",
                    answers.join(" "),
                    it.visited.join(" "),
                    it.page.as_deref().unwrap_or("end")
                )
            }
            Err(AnswersRejection::Invalid(problems)) => problems
                .iter()
                .map(|it| format!("{}.{}: {}", it.page, it.field, it.error))
                .collect::<Vec<_>>()
                .join(", "),
            Err(other) => other.to_string(),
        };
        assert_eq!(told, expected);
    }
}

#[test]
fn an_answer_to_a_script_is_stored_in_one_form_or_refused() {
    for (kind, typed, expected) in [
        (Kind::Text, "  Anna\tLind ", Ok("Anna Lind")),
        (Kind::Text, "two\nlines", Err("malformed")),
        (Kind::Text, "a\u{1e}b", Err("malformed")),
        (Kind::Text, " ", Err("missing")),
        (Kind::Text, "я".repeat(501).as_str(), Err("too_long")),
        (Kind::LongText, "two\r\nlines", Ok("two\nlines")),
        (Kind::Integer, "1 500", Ok("1500")),
        (Kind::Integer, "0", Ok("0")),
        (Kind::Integer, "1.000", Err("malformed")),
        (Kind::Number, "-012,50", Ok("-12.5")),
        (Kind::Number, "1,500", Err("malformed")),
        (Kind::Number, "1e9", Err("malformed")),
        (Kind::YesNo, "Yes", Ok("yes")),
        (Kind::Choice, "Aisle", Err("malformed")),
        (Kind::MultipleChoice, "Meal, hot;Window; Window", Ok("Window; Meal, hot")),
        (Kind::Date, "2028-02-29", Ok("2028-02-29")),
        (Kind::Date, "2027-02-29", Err("malformed")),
        (Kind::Phone, "+49 (30) 123-456", Ok("+4930123456")),
        (Kind::Phone, "call me", Err("malformed")),
        (Kind::Email, "анна@почта.рф", Ok("анна@почта.рф")),
        (Kind::Email, "anna@example", Err("malformed")),
    ] {
        let stored = answer::normalise(&field("it", kind), typed);
        assert_eq!(stored.as_deref().map_err(AnswerError::code), expected, "{typed}");
    }
}

#[track_caller]
fn check(change: impl FnOnce(&mut Vec<ScriptPage>), expected: Expect) {
    let mut script = order();
    change(&mut script.pages);
    expected.assert_eq(
        &page_problems(&script).iter().map(|(at, reason)| format!("{at}: {reason}\n")).collect::<String>(),
    );
}

#[test]
fn a_script_with_a_dead_end_a_loop_or_an_unused_page_is_refused() {
    check(|_| {}, expect![""]);
    let dead_end = || {
        expect![[r#"
        pages[2].branches: dead end: add `next`, or a branch for every answer to a required field
    "#]]
    };
    check(|it| it[2].branches[1].at_least = "6".to_owned(), dead_end());
    check(|it| it[2].fields[0].kind = Kind::Number, dead_end());
    check(|it| it[2].fields[0].required = false, dead_end());
    check(|it| it[3].branches = vec![branch("wants", "yes|no", "end")], expect![""]);
    check(
        |it| it[3].next = "order".to_owned(),
        expect![[r#"
        pages[2]: `order` leads back to itself
        pages[3]: `group` leads back to itself
    "#]],
    );
    check(
        |it| it[0].branches[1].to = "end".to_owned(),
        expect![[r#"
        pages[1]: no branch or page leads to `why`
    "#]],
    );
}

#[test]
fn a_script_names_only_pages_fields_and_answers_that_it_has() {
    check(
        |it| {
            it[0].branches[0] = branch("wants", "maybe", "ordr");
            it[0].branches[1].field = "want".to_owned();
            it[1].fields[0].at_least = "1".to_owned();
            it[2].fields[1].options.push("window".to_owned());
            it[3].fields[0].name = "seats".to_owned();
        },
        expect![[r#"
            pages[0].branches[0].to: the script has no page `ordr`
            pages[0].branches[0].is[0]: `wants` cannot be `maybe`: expected yes or no
            pages[0].branches[1].field: the script has no field `want`
            pages[1].fields[0].at_least: `reason` is neither an integer nor a number
            pages[2].fields[1].options[2]: `window` stands twice
            pages[3].fields[0].name: `seats` stands twice
        "#]],
    );
    check(
        |it| {
            it[1].branches.push(branch("seats", "", "end"));
            it[3].text = "{{ seats }} for {{lead.Фамилия}} of {{company}}: {{reason}}".to_owned();
        },
        expect![[r#"
            pages[1].branches[0].field: `seats` is not asked on this page or before it
            pages[3].text: `reason` is no field of this page or an earlier one, nor agent, company, caller or lead.COLUMN
        "#]],
    );
}
