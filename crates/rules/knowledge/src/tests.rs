use std::collections::BTreeMap;

use trunkline_directory_rules::{Directory, NEWS_HOLD_TIME};
use trunkline_model::facts::{
    Agent, ApprovalScope, ArticleProperties, ArticleUse, Company, DirectoryFact, NewsTerms, Operator, Person,
    ProposalOutcome, Queue, Recorded, Role, ThreadFact,
};
use trunkline_model::kernel::Projection as _;
use trunkline_model::samples::{self, FactRecorder, id};
use trunkline_model::vocabulary::{Clause, CompanyId, Millis, SkillLevel, Timestamp};

use crate::VersionState::{Archived, Expired, Pending, Published, Rejected, Replaced, Scheduled};
use crate::revise::VERSION_COUNT_MAX;
use crate::*;

const HOUR: Millis = Millis::from_secs(3_600);
const DAY: Millis = Millis::from_secs(86_400);
/// 15 January 2027, 08:00 UTC.
const START: Timestamp = Timestamp(1_800_000_000_000);

type Outcome = Result<bool, KnowledgeRejection>;

/// Anna and Bert work for Aurora, and only Bert has the skill for its claims. Cleo works for no company.
struct Aurora {
    rows: BTreeMap<String, Vec<u8>>,
    directory: Directory,
    company_id: CompanyId,
    recorder: FactRecorder,
    now: Timestamp,
}

impl Aurora {
    fn new(approvals: &[ApprovalScope]) -> Self {
        let (rows, directory, recorder) = Default::default();
        let mut it = Self { rows, directory, company_id: id("cmp_aurora"), recorder, now: START };
        let queue = |name: &str| {
            let required_skills = vec![Clause::has(id(&format!("skl_{name}")))];
            DirectoryFact::QueueDefined(Queue {
                company_id: id("cmp_aurora"),
                required_skills,
                ..samples::queue(name)
            })
        };
        it.define([
            DirectoryFact::OperatorDefined(Operator {
                time_zone: "Asia/Tokyo".to_owned(),
                ..samples::operator()
            }),
            DirectoryFact::CompanyDefined(Company {
                approvals: approvals.to_vec(),
                ..samples::company("aurora")
            }),
            queue("orders"),
            queue("claims"),
            agent("anna", &["orders"]),
            agent("bert", &["orders", "claims"]),
            agent("cleo", &[]),
            DirectoryFact::PersonDefined(Person {
                agent_id: Some(id("agt_anna")),
                ..samples::person("anna", Role::Agent)
            }),
        ]);
        it
    }

    fn define(&mut self, facts: impl IntoIterator<Item = DirectoryFact>) {
        let revision = samples::revision(self.directory.revision() + 1, self.now.0);
        for fact in [revision].into_iter().chain(facts) {
            self.directory.fold(&self.recorder.write(self.now.0, fact));
        }
    }

    fn base(&self) -> KnowledgeBase<'_> {
        KnowledgeBase {
            rows: &self.rows,
            directory: &self.directory,
            company_id: &self.company_id,
            now: self.now,
        }
    }

    fn run(
        &mut self,
        command: impl FnOnce(KnowledgeBase<'_>) -> Result<Option<ThreadFact>, KnowledgeRejection>,
    ) -> Outcome {
        let Some(fact) = command(self.base())? else { return Ok(false) };
        let Recorded { meta, fact } = self.recorder.write(self.now.0, fact);
        fold(&mut self.rows, &meta, &fact);
        Ok(true)
    }

    fn save(&mut self, body: &str, properties: ArticleProperties) -> Outcome {
        let base_version = self.base().article(&id("art_one")).map_or(0, |it| it.latest_version);
        self.run(|base| base.save(draft(body, properties), base_version))
    }

    fn decide(&mut self, version: u32, outcome: ProposalOutcome, reason: &str) -> Outcome {
        self.run(|base| base.decide(id("art_one"), version, outcome, reason, "ines".to_owned()))
    }

    fn confirm(&mut self, agent: &str, version: u32) -> Outcome {
        self.run(|base| base.confirm(id("art_one"), version, id(agent), ""))
    }

    fn states(&self) -> Vec<VersionState> {
        let article = self.base().article(&id("art_one")).unwrap();
        article.versions.iter().map(|it| article.state(it, self.now)).collect()
    }

    /// The text that agents see.
    fn shown(&self) -> Option<String> {
        self.base()
            .published(&id("art_one"))
            .ok()
            .map(|it| body(&self.rows, &it.article_id, it.version.version))
    }

    fn receipts(&self) -> String {
        let receipts =
            self.base().receipts(&self.base().article(&id("art_one")).unwrap().in_force(self.now).unwrap());
        format!(
            "read {:?}, missing {:?}",
            receipts.given.iter().map(|it| &it.agent_id).collect::<Vec<_>>(),
            receipts.missing
        )
    }

    /// Does what the service's worker and the directory do.
    fn report_holds(&mut self) -> String {
        let catalog = Catalog::of(&self.rows, &self.company_id, self.now);
        let overdue = catalog.holding_news(self.now).flat_map(|it| self.base().receipts(it).missing);
        let HoldChange { held, released } = self.base().hold_change(overdue.collect());
        let text = format!("hold {held:?}, release {released:?}");
        let fact = DirectoryFact::NewsHoldsChanged {
            company_id: self.company_id.clone(),
            held_agent_ids: held,
            released_agent_ids: released,
            expires_at: self.now + NEWS_HOLD_TIME,
        };
        self.directory.fold(&self.recorder.write(self.now.0, fact));
        text
    }

    fn wait(&mut self, time: Millis) {
        self.now = self.now + time;
    }
}

fn agent(name: &str, skills: &[&str]) -> DirectoryFact {
    let skills = skills.iter().map(|it| SkillLevel::whole(id(&format!("skl_{it}")))).collect();
    DirectoryFact::AgentDefined(Agent { skills, ..samples::agent(name) })
}

fn draft(body: &str, properties: ArticleProperties) -> ArticleDraft {
    ArticleDraft { article_id: id("art_one"), properties, body: body.to_owned(), author: "sven".to_owned() }
}

fn plain() -> ArticleProperties {
    ArticleProperties {
        title: "Luggage".to_owned(),
        language: "en".to_owned(),
        ..ArticleProperties::default()
    }
}

fn from(publish_at: Timestamp) -> ArticleProperties {
    ArticleProperties { publish_at: Some(publish_at), ..plain() }
}

fn news(terms: NewsTerms) -> ArticleProperties {
    ArticleProperties { news: Some(NewsTerms { confirm_within_ms: HOUR, ..terms }), ..plain() }
}

#[test]
fn agents_keep_the_approved_version_while_a_change_waits_or_is_rejected() {
    let mut it = Aurora::new(&[ApprovalScope::Articles]);
    it.save("€35", plain()).unwrap();
    assert_eq!(it.shown(), None);
    it.decide(1, ProposalOutcome::Approved, "").unwrap();
    it.save("€54", plain()).unwrap();
    it.save("€45", plain()).unwrap();
    assert_eq!(it.decide(2, ProposalOutcome::Approved, ""), Err(KnowledgeRejection::ArticleChanged(3)));
    assert_eq!(it.decide(3, ProposalOutcome::Rejected, " "), Err(KnowledgeRejection::BadReason(500)));
    it.decide(3, ProposalOutcome::Rejected, "Not before May").unwrap();
    assert_eq!((it.states(), it.shown().unwrap()), (vec![Published, Replaced, Rejected], "€35".to_owned()));
    assert_eq!(it.save("€45", plain()), Ok(false), "the same text does not ask again");

    it.decide(3, ProposalOutcome::Overridden, "The law has changed").unwrap();
    assert_eq!(it.shown().unwrap(), "€45");
    assert_eq!(it.decide(3, ProposalOutcome::Rejected, "No"), Err(KnowledgeRejection::NotPending));
    it.save("€45", ArticleProperties { archived: true, ..plain() }).unwrap();
    assert_eq!((it.states()[3], it.shown().is_some()), (Pending, true), "archiving needs approval too");
    it.save("€45", plain()).unwrap();
    assert_eq!(it.states()[2..], [Published, Replaced], "the approved content withdraws the change");
    it.save("€50", plain()).unwrap();
    assert_eq!(it.states()[4], Pending);
}

#[test]
fn a_retry_adds_no_version_and_a_stale_edit_is_refused() {
    let mut it = Aurora::new(&[]);
    let mut save = |body: &str, base_version| it.run(|base| base.save(draft(body, plain()), base_version));
    assert_eq!(
        [save("a\nb", 0), save("a\r\nb\r\n", 0), save("c", 1), save("c", 1)],
        [Ok(true), Ok(false), Ok(true), Ok(false)]
    );
    assert_eq!(save("d", 1), Err(KnowledgeRejection::ArticleChanged(2)));
}

#[test]
fn a_version_applies_from_its_date_and_a_later_date_postpones_it() {
    let mut it = Aurora::new(&[]);
    it.save("winter", plain()).unwrap();
    it.save("summer", from(START + DAY)).unwrap();
    it.save(
        "summer",
        ArticleProperties { expires_at: Some(START + DAY + DAY + HOUR), ..from(START + DAY + DAY) },
    )
    .unwrap();
    let catalog = Catalog::of(&it.rows, &it.company_id, it.now);
    it.wait(DAY);
    assert_eq!(
        (it.states(), it.shown().unwrap()),
        (vec![Published, Replaced, Scheduled], "winter".to_owned())
    );
    assert!(catalog.is_current(change_count(&it.rows, &it.company_id), it.now));
    it.wait(DAY);
    assert!(!catalog.is_current(change_count(&it.rows, &it.company_id), it.now));
    assert_eq!(it.shown().unwrap(), "summer");
    it.wait(HOUR);
    assert_eq!((it.states()[2], it.shown()), (Expired, None));
}

#[test]
fn an_unchanged_file_leaves_edits_alone_and_a_changed_one_keeps_the_keywords() {
    let mut it = Aurora::new(&[]);
    let import = |it: &mut Aurora, body: &str| it.run(|base| base.import(draft(body, plain())));
    assert_eq!([import(&mut it, "old"), import(&mut it, "old")], [Ok(true), Ok(false)]);
    it.save("edited", ArticleProperties { keywords: "baggage".to_owned(), ..plain() }).unwrap();
    assert_eq!((import(&mut it, "old"), it.shown().unwrap()), (Ok(false), "edited".to_owned()));
    assert_eq!([import(&mut it, "new"), import(&mut it, "new")], [Ok(true), Ok(false)]);
    assert_eq!(it.base().published(&id("art_one")).unwrap().properties().keywords, "baggage");
}

#[test]
fn a_bad_version_is_refused_with_its_cause() {
    let mut it = Aurora::new(&[]);
    it.save("text", plain()).unwrap();
    let slow = NewsTerms { confirm_within_ms: Millis(i64::MAX), ..NewsTerms::default() };
    for (body, properties, code) in [
        (" \n", plain(), "BAD_BODY"),
        (&"ä".repeat(50_001), plain(), "BAD_BODY"),
        ("a", ArticleProperties { title: "\t".to_owned(), ..plain() }, "BAD_TITLE"),
        ("a", ArticleProperties { keywords: "k".repeat(501), ..plain() }, "BAD_KEYWORDS"),
        ("a", ArticleProperties { language: "English".to_owned(), ..plain() }, "BAD_LANGUAGE"),
        ("a", from(Timestamp(i64::MAX)), "BAD_DATES"),
        ("a", ArticleProperties { expires_at: Some(START), ..from(START) }, "BAD_DATES"),
        ("a", ArticleProperties { news: Some(slow), ..plain() }, "BAD_CONFIRMATION_TIME"),
        ("a", news(NewsTerms { queue_ids: vec![id("que_other")], ..NewsTerms::default() }), "UNKNOWN_QUEUE"),
        ("a", news(NewsTerms::default()), "KIND_CHANGED"),
    ] {
        assert_eq!(it.save(body, properties).unwrap_err().code(), code);
    }
}

#[test]
fn an_article_at_the_limit_of_versions_can_still_be_archived() {
    let mut it = Aurora::new(&[]);
    (0..VERSION_COUNT_MAX).for_each(|nth| assert_eq!(it.save(&nth.to_string(), plain()), Ok(true)));
    assert_eq!(it.save("more", plain()).unwrap_err().code(), "TOO_MANY_VERSIONS");
    it.save("end", ArticleProperties { archived: true, ..plain() }).unwrap();
    assert_eq!(it.states().last(), Some(&Archived));
}

#[test]
fn only_the_agents_of_its_audience_confirm_news_and_each_for_itself() {
    let mut it = Aurora::new(&[]);
    it.save("text", news(NewsTerms { queue_ids: vec![id("que_claims")], ..NewsTerms::default() })).unwrap();
    assert_eq!(it.confirm("agt_anna", 1), Err(KnowledgeRejection::NotInAudience));
    assert_eq!(it.confirm("agt_cleo", 1), Err(KnowledgeRejection::UnknownArticle));
    assert_eq!(
        it.run(|base| base.confirm(id("art_one"), 1, id("agt_bert"), "anna")),
        Err(KnowledgeRejection::NotTheAgent)
    );
    assert_eq!(it.receipts(), "read [], missing [agt_bert]");
    assert_eq!([it.confirm("agt_bert", 1), it.confirm("agt_bert", 1)], [Ok(true), Ok(false)]);
    assert_eq!(it.receipts(), "read [agt_bert], missing []");
}

#[test]
fn receipts_outlast_a_correction_and_not_a_version_that_asks_again() {
    let mut it = Aurora::new(&[]);
    let due_at = |it: &Aurora| it.base().published(&id("art_one")).unwrap().due_at.unwrap();
    it.save("tpyo", news(NewsTerms::default())).unwrap();
    it.confirm("agt_anna", 1).unwrap();
    it.wait(DAY);
    it.save("typo", news(NewsTerms::default())).unwrap();
    assert_eq!((it.receipts().as_str(), due_at(&it)), ("read [agt_anna], missing [agt_bert]", START + HOUR));

    let again = news(NewsTerms { confirm_again: true, important: true, ..NewsTerms::default() });
    it.save("new prcie", again.clone()).unwrap();
    it.save("new price", again).unwrap();
    it.wait(DAY);
    it.decide(4, ProposalOutcome::Approved, "").unwrap();
    assert_eq!(
        (it.receipts().as_str(), due_at(&it)),
        ("read [], missing [agt_anna, agt_bert]", it.now + HOUR)
    );
    assert_eq!(it.confirm("agt_bert", 2), Err(KnowledgeRejection::ArticleChanged(4)));
    it.confirm("agt_bert", 4).unwrap();

    it.wait(Millis(31 * DAY.0));
    it.define([agent("dora", &["orders"])]);
    assert_eq!((it.shown(), it.receipts().as_str()), (None, "read [agt_bert], missing [agt_anna]"));
}

#[test]
fn a_version_that_was_never_shown_voids_no_receipt_and_a_new_duty_gets_its_own_time() {
    let mut it = Aurora::new(&[]);
    let terms = NewsTerms::default;
    it.save("text", news(terms())).unwrap();
    it.confirm("agt_bert", 1).unwrap();
    let planned = ArticleProperties {
        publish_at: Some(START + DAY),
        ..news(NewsTerms { confirm_again: true, ..terms() })
    };
    it.save("planned", planned).unwrap();
    let claims = || NewsTerms { queue_ids: vec![id("que_claims")], ..terms() };
    for (properties, restarts) in [
        (news(terms()), false),
        (news(claims()), true),
        (news(NewsTerms { important: true, ..claims() }), true),
        (news(claims()), false),
        (ArticleProperties { archived: true, ..news(claims()) }, false),
        (news(claims()), true),
    ] {
        it.wait(HOUR);
        it.save("text", properties.clone()).unwrap();
        let article = it.base().article(&id("art_one")).unwrap();
        it.decide(article.latest_version, ProposalOutcome::Approved, "").unwrap();
        let due_at = it.base().article(&id("art_one")).unwrap().in_force(it.now).unwrap().due_at.unwrap();
        assert_eq!(due_at == it.now + HOUR, restarts, "{properties:?}");
        assert!(it.receipts().starts_with("read [agt_bert]"));
    }
}

#[test]
fn important_news_holds_back_overdue_agents_once_the_company_has_approved_it() {
    const NOTHING: &str = "hold [], release []";
    let mut it = Aurora::new(&[]);
    let important = news(NewsTerms { important: true, ..NewsTerms::default() });
    it.save("text", important.clone()).unwrap();
    it.wait(DAY);
    assert_eq!((it.states(), it.report_holds().as_str()), (vec![Pending], NOTHING));
    it.decide(1, ProposalOutcome::Approved, "").unwrap();
    assert_eq!(it.report_holds(), NOTHING, "the time runs from the approval");
    it.wait(HOUR);
    assert_eq!([it.report_holds(), it.report_holds()], ["hold [agt_anna, agt_bert], release []", NOTHING]);
    it.confirm("agt_anna", 1).unwrap();
    assert_eq!(it.report_holds(), "hold [], release [agt_anna]");
    it.wait(Millis::from_secs(600));
    assert_eq!(it.report_holds(), "hold [agt_bert], release []", "renewed before it expires");
    it.define([agent("dora", &["claims"])]);
    assert_eq!(it.report_holds(), "hold [agt_bert, agt_dora], release []");
    it.save("text", ArticleProperties { archived: true, ..important }).unwrap();
    assert_eq!(it.report_holds(), "hold [], release [agt_bert, agt_dora]");
}

#[test]
fn a_use_counts_once_for_each_contact_on_the_operators_day() {
    use ArticleUse::{Helpful, Opened, Unhelpful};
    let mut it = Aurora::new(&[]);
    it.save("text", plain()).unwrap();
    let uses = [
        ("ctc_1", Opened),
        ("ctc_1", Opened),
        ("ctc_1", Helpful),
        ("ctc_1", Unhelpful),
        ("ctc_2", Opened),
        ("ctc_2", Unhelpful),
        ("ctc_1", Opened),
    ];
    // The third round is after midnight in Tokyo.
    for hour_count in [0, 0, 7] {
        it.now = START + Millis(hour_count * HOUR.0);
        for (contact, kind) in &uses[..if hour_count == 0 { 4 } else { 7 }] {
            it.run(|base| base.use_article(id("art_one"), id("agt_anna"), Some(id(contact)), *kind, "anna"))
                .unwrap();
        }
    }
    let counts = |first: &str, last: &str| {
        let usage = it.base().period(first, last).map(|period| period.usage(&it.rows, &it.company_id));
        usage.map(|it| {
            it.iter().map(|it| [it.opened_count, it.helpful_count, it.unhelpful_count]).collect::<Vec<_>>()
        })
    };
    assert_eq!(counts("2027-01-15", "2027-01-15"), Ok(vec![[1, 1, 0]]));
    assert_eq!(counts("", ""), Ok(vec![[3, 2, 1]]));
    for (first, last) in [("2027-01-16", "2027-01-15"), ("2026-01-01", "2027-01-15"), ("15.01.2027", "")] {
        assert_eq!(counts(first, last), Err(KnowledgeRejection::BadPeriod(366)));
    }
}

#[test]
fn a_failed_search_is_kept_for_thirty_days_without_numbers_and_addresses() {
    for (typed, kept) in [
        ("  Ski  BAGS ", Some("ski bags")),
        ("error 4031", Some("error 4031")),
        ("refund AT-482913 kv@example.com", Some("refund")),
        ("0171 392 00 77", None),
        ("?", None),
    ] {
        assert_eq!(reportable_query(typed).as_deref(), kept, "{typed}");
    }
    let mut it = Aurora::new(&[]);
    for (query, day_count) in [("visa", 0), ("pets", 20), ("skis", 1), ("", 0), ("pets", 10)] {
        it.wait(Millis(day_count * DAY.0));
        it.run(|base| Ok(Some(base.search_failed(query.to_owned(), None)))).unwrap();
    }
    let searches = it.base().failed_searches(&it.base().period("2027-01-01", "").unwrap());
    let counted = count_failed_searches(searches.into_iter().map(|it| (it.query, it.searched_at)).collect());
    assert_eq!(
        counted.iter().map(|(query, (count, _))| (query.as_str(), *count)).collect::<Vec<_>>(),
        [("pets", 2), ("skis", 1)]
    );
    assert_eq!(it.rows.len(), 4, "the row of the oldest is deleted");
}
