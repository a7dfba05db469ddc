use trunkline_model::facts::ReleaseOutcome;
use trunkline_model::samples::euros;
use trunkline_model::vocabulary::{AgentId, CallerDigest, RatingScale, Term, TermMetric, TermPeriod};

use super::*;
use crate::figures::kpis::{self, KpiResult};
use crate::figures::{QualityFigures, contests, reasons, terms};

impl Scene {
    fn figures(&self) -> QualityFigures {
        let period = self.month("2026-03").period;
        QualityFigures::of(&self.rows, &id("cmp_aurora"), &[], period.start, period.end)
    }

    fn sell(&mut self, call: &Call, at: Timestamp) {
        self.serve(call, at, Vec::new());
        let Call { agent_id, offer_id, contact_id, .. } = call.clone();
        self.agent(
            at,
            AgentFact::WrapUpEnded {
                agent_id,
                offer_id,
                contact_id,
                finished_by_agent: true,
                wrap_up_code: "sold".to_owned(),
            },
        );
    }

    fn kpi(&self, month: &str, adherence: KpiMeasure) -> KpiStatement {
        let (anna, month) = (id("agt_anna"), self.month(month));
        let card = kpis::scorecard(&self.directory, &anna, &month, month.period.end).unwrap();
        kpis::measure(&self.rows, &anna, card, &month, adherence).unwrap()
    }
}

fn part(metric: KpiMetric, floor: u32, target: u32) -> ScorecardPart {
    let wrap_up_codes = if metric == KpiMetric::Results { vec!["sold".to_owned()] } else { Vec::new() };
    ScorecardPart {
        metric,
        weight: metric.default_weight(),
        floor_hundredths: floor * 100,
        target_hundredths: target * 100,
        wrap_up_codes,
    }
}

fn card(evaluation_count_min: u32, parts: Vec<ScorecardPart>) -> Scorecard {
    Scorecard {
        scorecard_id: id("scd_all"),
        title: "All".to_owned(),
        teams: Vec::new(),
        parts,
        evaluation_count_min,
        bonus: Some(euros("300")),
    }
}

#[test]
fn accuracy_counts_contacts_and_not_errors_and_leaves_targeted_picks_out() {
    let critical = |key| EvaluationQuestion { critical: Some(ErrorClass::Customer), ..question(key) };
    for (count, expected) in [(200, (9_700, (9_361, 9_862))), (4, (10_000, (5_101, 10_000)))] {
        let mut scene = Scene::new(form(vec![(1, vec![critical("a"), critical("b")])]));
        for number in 0..count {
            let it = call(&number.to_string(), "anna");
            scene.serve(&it, day(3), Vec::new());
            // Nine errors in six contacts.
            let given = match number {
                10..13 => "a=0 b=0",
                13..16 => "a=0 b=1",
                _ => "a=1 b=1",
            };
            scene.score(&it, day(9), given);
        }
        let picked = call("picked", "anna");
        scene.serve(&picked, day(3), Vec::new());
        let picked = scene.assign(&picked, rules::MANUAL);
        scene
            .change(day(9), &picked, |decision, it| {
                rules::submit(decision, it, "sven", assessment("a=0 b=0"), true)
            })
            .unwrap();
        let (figures, metric) = (scene.figures(), TermMetric::CustomerAccuracy);
        assert_eq!((figures.value(metric).unwrap(), figures.interval(metric).unwrap()), expected);
        assert_eq!((figures.evaluation_count, figures.value(TermMetric::BusinessAccuracy)), (count, None));
    }
}

#[test]
fn csat_is_the_share_of_fours_and_fives_and_nps_promoters_less_detractors() {
    use {RatingScale as Scale, TermMetric as Metric};
    for (scale, metric, counts, value, ratio) in [
        (Scale::Csat, Metric::Csat, &[(5, 40), (4, 30), (3, 15), (2, 10), (1, 5)][..], 7_000, (70, 100)),
        (Scale::Nps, Metric::Nps, &[(10, 25), (9, 25), (8, 15), (7, 15), (6, 10), (0, 10)], 3_000, (30, 100)),
        (Scale::Nps, Metric::Nps, &[(9, 25), (6, 75)], -5_000, (0, 100)),
    ] {
        let mut scene = Scene::new(percent_form());
        for (number, rating) in counts.iter().flat_map(|(rating, count)| vec![*rating; *count]).enumerate() {
            let it = call(&number.to_string(), "anna");
            let (contact_id, company_id) = (it.contact_id.clone(), it.company_id.clone());
            scene.serve(
                &it,
                day(3),
                vec![ContactFact::ContactRated { contact_id, company_id, scale, rating }],
            );
        }
        let (silent, flow_id) = (call("silent", "anna"), id("flw_survey"));
        let (contact_id, company_id) = (silent.contact_id.clone(), silent.company_id.clone());
        scene.serve(&silent, day(3), vec![ContactFact::FlowEntered { contact_id, company_id, flow_id }]);
        scene.serve(&call("gone", "anna"), day(3), Vec::new());
        let it = scene.figures();
        assert_eq!((it.value(metric), it.ratio(metric)), (Some(value), Some(ratio)));
        assert_eq!((it.call_count, it.surveyed_count, it.rated_count), (102, 101, 100));
    }
}

#[test]
fn only_a_customers_own_message_is_a_return_to_a_thread() {
    use trunkline_model::facts::{CompletionResult, MessageAuthor};
    use trunkline_model::vocabulary::{Channel, ContactEndCause, Party};
    let mut scene = Scene::new(percent_form());
    for (name, number, wrote, expected) in [
        ("asks", 1, true, (1, 1)),
        ("supplier", 2, false, (1, 1)),
        ("thanks", 3, true, (1, 1)),
        ("again", 4, true, (1, 2)),
    ] {
        let it = call(name, "anna");
        let (contact_id, message_number) = (it.contact_id.clone(), 1);
        let assigned = ContactFact::ContactThreadAssigned {
            contact_id: contact_id.clone(),
            thread_id: id("thr_one"),
            inbox_id: id("inb_one"),
            message_number,
        };
        let written = wrote.then(|| ContactFact::ContactMessageAdded {
            contact_id,
            company_id: it.company_id.clone(),
            queue_id: it.queue_id.clone(),
            channel: Channel::Email,
            thread_id: "thr_one".to_owned(),
            message_number,
            author: MessageAuthor::Customer,
            agent_id: None,
            first_reply: false,
        });
        let excused = (name == "thanks").then(|| ContactFact::ContactClosedUnanswered {
            contact_id: it.contact_id.clone(),
            company_id: it.company_id.clone(),
            queue_id: it.queue_id.clone(),
            agent_id: id("agt_anna"),
            result: CompletionResult::NoAnswerNeeded,
            replied: false,
            arrived_at: day(number),
        });
        let ended = ContactFact::ContactEnded {
            contact_id: it.contact_id.clone(),
            company_id: Some(it.company_id.clone()),
            cause: ContactEndCause::Completed,
            by: Party::Agent,
            sip_status: None,
            rtp_received_count: 0,
            rtp_sent_count: 0,
        };
        scene.contact(
            day(number),
            [it.arrived(), assigned, it.requested()]
                .into_iter()
                .chain(written)
                .chain([it.connected()])
                .chain(excused)
                .chain([ended]),
        );
        assert_eq!(scene.figures().ratio(TermMetric::FirstContactResolution), Some(expected), "{name}");
    }
}

#[test]
fn a_contact_is_resolved_unless_its_customer_comes_back_within_seven_days() {
    let mut scene = Scene::new(percent_form());
    let from = |name: &str, digest| Call { caller_digest: CallerDigest::new(digest), ..call(name, "anna") };
    for (name, digest, number) in [("a1", 1, 1), ("b", 2, 2), ("withheld", 0, 2), ("a2", 1, 3), ("a3", 1, 20)]
    {
        scene.serve(&from(name, digest), day(number), Vec::new());
    }
    let resolved = |scene: &Scene| scene.figures().ratio(TermMetric::FirstContactResolution).unwrap();
    assert_eq!(resolved(&scene), (3, 4));
    // An agent's call to the customer is no return; a call that the customer gives up is.
    let (placed, late, abandoned) = (from("placed", 1), from("late", 2), from("abandoned", 1));
    scene.contact(
        day(21),
        [
            placed.arrived(),
            placed.placed(),
            placed.requested(),
            placed.connected(),
            placed.ended(ContactEndCause::Completed),
        ],
    );
    scene.contact(day(10), [late.arrived(), late.requested()]);
    assert_eq!(resolved(&scene), (3, 4));
    scene.contact(
        day(27),
        [abandoned.arrived(), abandoned.requested(), abandoned.ended(ContactEndCause::Abandoned)],
    );
    assert_eq!(resolved(&scene), (2, 4));
}

#[test]
fn an_appeal_restates_the_kpi_and_the_terms_and_the_next_bonus_carries_the_difference() {
    let mut scene = Scene::new(percent_form());
    let parts = vec![
        part(KpiMetric::Quality, 70, 90),
        part(KpiMetric::Adherence, 85, 95),
        part(KpiMetric::Results, 30, 50),
    ];
    scene.use_scorecard(Timestamp(0), card(1, parts));
    // A scorecard that comes during the month changes nothing in it.
    scene.use_scorecard(day(15), card(1, vec![part(KpiMetric::Quality, 0, 10)]));
    let term = Term::new("Score", TermMetric::QualityScore, TermPeriod::Month);
    scene.define(
        day(1),
        [DirectoryFact::CompanyDefined(Company { terms: vec![term.clone()], ..scene.company() })],
    );
    (0..42).for_each(|it| scene.sell(&call(&it.to_string(), "anna"), day(3)));
    scene.sell(&call("april", "anna"), at("2026-03-31T22:00:00Z"));
    let before = scene.clone();
    let evaluation_id = scene.score(&call("0", "anna"), day(35), "a=8 b=20 c=20 d=20 e=20");
    let (anna, aurora, march) = (id::<AgentId>("agt_anna"), id("cmp_aurora"), scene.month("2026-03"));
    assert_eq!(
        [day(39), day(40)].map(|now| LocalMonth::last_due(&scene.directory, now).unwrap() == march),
        [false, true]
    );
    for _repeated in 0..2 {
        let (statement, figure) = (
            scene.kpi("2026-03", KpiMeasure { numerator: 93, denominator: 100 }),
            terms::measure(&scene.rows, &aurora, &march, &term),
        );
        let state = |it: &mut Decision<'_>| {
            kpis::state(it, &anna, &march, statement);
            terms::publish(it, &aurora, &march, vec![figure]);
            Ok(())
        };
        scene.decide(day(40), state).unwrap();
    }
    let result = |scene: &Scene| KpiResult::of(&kpis::stated(&scene.rows, &anna, march.month).unwrap());
    let parts = vec![Some((8_800, 9_000)), Some((9_300, 8_000)), Some((4_200, 6_000))];
    assert_eq!(result(&scene), KpiResult { parts, kpi: Some(7_900), bonus: Some(euros("237")) });

    scene
        .change(day(41), &evaluation_id, |decision, it| {
            rules::appeal(decision, it, None, &["a".to_owned()], String::new())
        })
        .unwrap();
    scene
        .change(day(42), &evaluation_id, |decision, it| {
            rules::decide_appeal(decision, it, verdict("vera", 0, "a=11"))
        })
        .unwrap();
    assert_eq!((result(&scene).kpi, result(&scene).bonus), (Some(8_400), Some(euros("252"))));
    let paid = |month| {
        kpis::payroll(&scene.rows, scene.month(month).month)
            .iter()
            .map(|it| it.1.payable.unwrap())
            .collect::<Vec<_>>()
    };
    assert_eq!([paid("2026-03"), paid("2026-04")], [[euros("237")], [euros("15")]]);
    let (revision, figures) = terms::published(&scene.rows, &aurora, &march).unwrap();
    assert_eq!((revision, figures[0].numerator, figures[0].denominator), (2, 9_100, 10_000));
    scene.assert_replays(&before);
}

#[test]
fn every_month_since_the_first_contact_is_due_under_the_first_terms_of_the_company() {
    let mut scene = Scene::new(percent_form());
    let (company_id, march) = (id("cmp_imported"), scene.month("2026-03"));
    let term = Term::new("FCR", TermMetric::FirstContactResolution, TermPeriod::Month);
    let company = Company { company_id: id("cmp_imported"), terms: vec![term.clone()], ..scene.company() };
    scene.define(day(35), [DirectoryFact::CompanyDefined(company)]);
    let due = |scene: &Scene| {
        let months = terms::unpublished(&scene.rows, &company_id, &march);
        months.iter().map(|it| it.month.to_string()).collect::<Vec<_>>()
    };
    assert_eq!(due(&scene), ["2026-03"]);
    let imported = trunkline_model::samples::Call { company_id: company_id.clone(), ..call("old", "anna") };
    scene.serve(&imported, day(-40), Vec::new());
    assert_eq!(due(&scene), ["2026-03", "2026-02", "2026-01"]);
    let january = scene.month("2026-01");
    assert_eq!(terms::agreed(&scene.directory, &company_id, &january), std::slice::from_ref(&term));
    let figure = terms::measure(&scene.rows, &company_id, &january, &term);
    let publish = |it: &mut Decision<'_>| {
        terms::publish(it, &company_id, &january, vec![figure]);
        Ok(())
    };
    scene.decide(day(40), publish).unwrap();
    assert_eq!(due(&scene), ["2026-03", "2026-02"]);
}

#[test]
fn too_few_evaluations_make_three_months_count_or_leave_no_kpi() {
    let mut scene = Scene::new(percent_form());
    scene.use_scorecard(
        Timestamp(0),
        card(
            2,
            vec![
                part(KpiMetric::Quality, 0, 100),
                part(KpiMetric::MissedOffers, 50, 0),
                part(KpiMetric::Adherence, 0, 100),
            ],
        ),
    );
    let march = call("march", "anna");
    for fact in [
        march.accepted(),
        march.accepted(),
        march.accepted(),
        march.released(ReleaseOutcome::Unanswered),
        march.released(ReleaseOutcome::CallerGone),
    ] {
        scene.agent(day(3), fact);
    }
    // Quality weighs 50 and missed offers 20, of which one in four earns 50. Adherence has nothing to measure.
    for (name, number, points, expected) in [
        ("march", 3, 20, (0, None)),
        ("december", -70, 0, (0, None)),
        ("january", -40, 0, (3, Some(7_857))),
        ("again", 4, 20, (1, Some(8_571))),
    ] {
        scene.serve(&call(name, "anna"), day(number), Vec::new());
        scene.score(&call(name, "anna"), day(28), &format!("a={points} b=20 c=20 d=20 e=20"));
        let statement = scene.kpi("2026-03", KpiMeasure::default());
        assert_eq!((statement.quality_month_count, KpiResult::of(&statement).kpi), expected, "{name}");
    }
}

#[test]
fn the_parts_of_a_bonus_that_companies_bear_add_up_to_it() {
    let mut scene = Scene::new(percent_form());
    scene.use_scorecard(
        Timestamp(0),
        Scorecard { bonus: Some(euros("100")), ..card(0, vec![part(KpiMetric::Results, 0, 1)]) },
    );
    let companies = ["cmp_aurora", "cmp_boreal", "cmp_cobalt"];
    companies
        .iter()
        .for_each(|it| scene.sell(&Call { company_id: id(it), ..call(&it[4..], "anna") }, day(3)));
    let statement = scene.kpi("2026-03", KpiMeasure::default());
    assert_eq!(
        companies.map(|it| kpis::company_part(&statement, &id(it)).unwrap()),
        ["33.33", "33.34", "33.33"].map(euros)
    );
}

#[test]
fn a_contest_is_short_rare_and_voluntary_and_has_a_quality_floor() {
    let mut scene = Scene::new(percent_form());
    let contest = |from, to| Contest {
        contest_id: id(&format!("cst_{from}")),
        title: "Spring".to_owned(),
        metric: KpiMetric::Results,
        wrap_up_codes: vec!["sold".to_owned()],
        from: day(from),
        to: day(to),
        quality_floor_basis_points: 8_000,
    };
    for (now, from, to, opened) in
        [(1, 2, 17, false), (1, 2, 16, true), (20, 43, 50, false), (20, 44, 50, true)]
    {
        let result = scene.decide(day(now), |it| {
            contests::open(it, id("cmp_aurora"), contest(from, to), "sven".to_owned())
        });
        assert_eq!(result.is_ok(), opened, "{from} to {to}");
    }
    for (agent, count, entered) in
        [("anna", 2, true), ("bert", 2, true), ("cleo", 5, true), ("dirk", 9, false)]
    {
        let enter =
            |it: &mut Decision<'_>| contests::enter(it, id(&format!("agt_{agent}")), id("cst_2"), entered);
        assert_eq!(
            scene.decide(day(3), enter),
            Err(Rejection::Unknown("contest")),
            "it has not served the company"
        );
        (0..count).for_each(|it| scene.sell(&call(&format!("{agent}-{it}"), agent), day(3)));
        scene.decide(day(4), enter).unwrap();
    }
    scene.score(&call("cleo-0", "cleo"), day(9), "a=0 b=19 c=20 d=20 e=20");
    assert_eq!(
        contests::places(&scene.rows, &id("cmp_aurora"), &contest(2, 16)),
        [(1, id("agt_anna"), 200), (1, id("agt_bert"), 200)]
    );
}

#[test]
fn an_agent_chooses_a_listed_reason_for_its_own_contact_until_a_day_after() {
    let mut scene = Scene::new(percent_form());
    let contact_reasons =
        vec![ReasonGroup { topic: "Booking".to_owned(), reasons: vec!["Change".to_owned()] }];
    scene.define(day(1), [DirectoryFact::CompanyDefined(Company { contact_reasons, ..scene.company() })]);
    scene.serve(&call("one", "anna"), day(3), Vec::new());
    for (agent, reason, now, expected) in [
        ("agt_bert", "other", 3, ""),
        ("agt_anna", "Booking", 3, ""),
        ("agt_anna", "other", 3, "other"),
        ("agt_anna", "Booking/Change", 4, "Booking/Change"),
        ("agt_anna", "other", 5, "Booking/Change"),
    ] {
        let result =
            scene.decide(day(now), |it| reasons::choose(it, id(agent), id("ctc_one"), reason.to_owned()));
        assert_eq!(
            (result.is_ok(), reasons::reason(&scene.rows, &id("ctc_one")).as_str()),
            (reason == expected, expected)
        );
    }
}
