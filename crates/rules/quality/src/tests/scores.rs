use super::*;
use crate::evaluations::{Score, checked, fitting};

/// Group A has weight 30 and three questions of a point. Group B has weight 70, a scale, a critical and a fatal question.
fn example() -> EvaluationForm {
    let critical = |key| EvaluationQuestion { critical: Some(ErrorClass::Customer), ..question(key) };
    let b = vec![scale("b1", 5), critical("b2"), EvaluationQuestion { fatal: true, ..critical("b3") }];
    form(vec![(30, ["a1", "a2", "a3"].map(question).to_vec()), (70, b)])
}

#[test]
fn weights_multiply_points_or_are_shares_and_a_fatal_error_makes_zero() {
    let genesys = form(vec![(40, vec![scale("a", 2)]), (20, vec![question("b")])]);
    // The score, the score with shares, the score before a fatal error, and the critical score.
    for (form, given, expected) in [
        (example(), "a1=1 a2=0 a3=- b1=4 b2=1 b3=1", [Some(8_182), Some(7_500), Some(8_182), Some(10_000)]),
        (example(), "a1=1 a2=0 a3=- b1=4 b2=0 b3=1", [Some(6_909), Some(6_500), Some(6_909), Some(5_000)]),
        (example(), "a1=1 a2=0 a3=- b1=4 b2=1 b3=0", [Some(0), Some(0), Some(6_909), Some(5_000)]),
        (example(), "a1=1 a2=0 a3=- b1=- b2=- b3=-", [Some(5_000), Some(5_000), Some(5_000), None]),
        (example(), "a1=- a2=- a3=- b1=- b2=- b3=-", [None; 4]),
        (genesys, "a=1 b=1", [Some(6_000), Some(6_667), Some(6_000), None]),
    ] {
        let given = checked(&form, &answers(given), true).unwrap();
        let (score, shares) =
            (Score::of(&form, &given), Score::of(&EvaluationForm { shares: true, ..form }, &given));
        assert_eq!(
            [score.value(), shares.value(), score.before_fatal, score.critical],
            expected,
            "{given:?}"
        );
    }
    assert_eq!(example().group_shares(), [1_552, 8_448]);
}

#[test]
fn the_exact_score_decides_the_pass_and_not_the_rounded_one() {
    for (pass_basis_points, passed) in [(8_181, true), (8_182, false)] {
        let form = EvaluationForm { pass_basis_points, ..example() };
        assert_eq!(Score::of(&form, &answers("a1=1 a2=0 b1=4 b2=1 b3=1")).passed, passed);
    }
}

#[test]
fn the_largest_form_does_not_overflow() {
    let group =
        |group: u16| (100, (0..8).map(|it| scale(&format!("{group}-{it}"), 20 - (it + group) % 2)).collect());
    let form = EvaluationForm { shares: true, ..form((0..12).map(group).collect()) };
    let best: Vec<_> = form
        .questions()
        .map(|it| QuestionAnswer { key: it.key.clone(), point_count: Some(it.point_count_max) })
        .collect();
    assert_eq!(Score::of(&form, &best).value(), Some(10_000));
}

#[test]
fn answers_must_fit_their_questions_and_a_hidden_question_has_none() {
    let rude = EvaluationQuestion {
        answer: AnswerKind::No,
        point_count_max: 3,
        optional: false,
        ..question("rude")
    };
    let sorry =
        EvaluationQuestion { condition_key: "rude".to_owned(), condition_yes: true, ..question("sorry") };
    let form = form(vec![(1, vec![rude, sorry, scale("tone", 5)])]);
    for (given, expected) in [
        ("tone=5 sorry=0 rude=3", Ok("rude=3 tone=5")),
        ("rude=0 sorry=1 tone=-", Ok("rude=0 sorry=1 tone=-")),
        ("rude=0 tone=5", Err("question sorry: it has no answer")),
        ("rude=- tone=5", Err("question rude: N/A is not allowed")),
        ("rude=2 tone=5", Err("question rude: expected 0 or 3 points")),
        ("rude=3 tone=6", Err("question tone: expected 0 to 5 points")),
        ("rude=3 rude=0", Err("question rude: it is answered twice")),
        ("other=1", Err("question other: the form has no such question")),
    ] {
        let found = checked(&form, &answers(given), true).map_err(|it| it.to_string());
        assert_eq!(found, expected.map(answers).map_err(str::to_owned), "{given}");
    }
}

fn price() -> EvaluationQuestion {
    let choices =
        [4, 1, 0].map(|point_count| EvaluationChoice { text: format!("{point_count}"), point_count }).into();
    EvaluationQuestion {
        answer: AnswerKind::Choice,
        choices,
        critical: Some(ErrorClass::Customer),
        ..scale("price", 4)
    }
}

#[test]
fn a_choice_earns_its_points_and_any_but_the_best_is_a_critical_error() {
    let form = form(vec![(1, vec![price()])]);
    for (given, expected) in [
        ("price=4", Ok((Some(10_000), Some(false)))),
        ("price=1", Ok((Some(2_500), Some(true)))),
        ("price=-", Ok((None, None))),
        ("price=2", Err("question price: no choice has 2 points".to_owned())),
    ] {
        let score = checked(&form, &answers(given), true).map(|it| Score::of(&form, &it));
        let found = score.map(|it| (it.value(), it.error(ErrorClass::Customer)));
        assert_eq!(found.map_err(|it| it.to_string()), expected, "{given}");
    }
}

#[test]
fn a_draft_keeps_only_the_answers_that_still_fit_it() {
    let sorry =
        EvaluationQuestion { condition_key: "late".to_owned(), condition_yes: true, ..question("sorry") };
    let form = form(vec![(1, vec![question("late"), sorry, price()])]);
    for (given, expected) in [
        ("price=1 sorry=1 late=1", "late=1 sorry=1 price=1"),
        ("late=3 sorry=1 price=4", "price=4"),
        ("removed=1 price=2 late=0", "late=0"),
    ] {
        assert_eq!(fitting(&form, &answers(given)), answers(expected), "{given}");
    }
}
