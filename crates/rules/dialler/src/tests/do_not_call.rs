//! The lists of campaigns, companies and the operator, and their files.

use trunkline_model::facts::campaigns::{CallStage, DoNotCallFile, DoNotCallFileState, SuppressionScope};
use trunkline_model::vocabulary::ContactId;

use super::gate::call;
use super::*;
use crate::list::RowRefusal;
use crate::{CallRequest, DigestPair, DoNotCallPreview, DoNotCallRow, Rejection, fold_operator_list};

const NUMBER: &str = "+493023125100";
const OTHER: &str = "+493023125101";

/// `NUMBER` is a lead of two campaigns, which have different queues.
fn world() -> (World, [LeadId; 2]) {
    let main = campaign(CampaignPurpose::Survey, DialMode::Progressive);
    let second = Campaign { campaign_id: id("cpg_second"), queue_id: id("que_other"), ..main.clone() };
    let mut world = World::new("2027-01-12T10:00Z", &[], vec![main, second]);
    let leads = ["cpg_main", "cpg_second"].map(|it| world.import_into(&id(it), vec![lead(NUMBER)]).remove(0));
    (world, leads)
}

fn main_list() -> DoNotCallList {
    DoNotCallList::new(&aurora(), SuppressionScope::Campaign(main_id()))
}

/// An empty text stands for an unreadable row.
fn rows(numbers: &[&str]) -> Vec<DoNotCallRow> {
    let row = |(line_number, it): (u64, &&str)| DoNotCallRow {
        line_number,
        addresses: it.split_whitespace().map(String::from).collect(),
        refusal: it.is_empty().then_some(RowRefusal::NoNumber),
    };
    (1..).zip(numbers).map(row).collect()
}

impl World {
    fn closed(&self, leads: &[LeadId; 2]) -> [bool; 2] {
        leads.each_ref().map(|it| self.dialler.index().lead(it).unwrap().state().closed.is_some())
    }

    fn import_file(&mut self, list: &DoNotCallList, file_id: &str, numbers: &[&str]) -> DoNotCallFile {
        self.decide(|it| {
            it.begin_file(list, file_id.to_owned(), String::new(), numbers.len() as u64);
            it.add_file_rows(list, file_id, &rows(numbers), &PlainKeys).unwrap();
            it.finish_file(list, file_id).unwrap();
            it.index().do_not_call_file(list, file_id).unwrap()
        })
    }

    /// Each step has a new owner.
    fn undo(&mut self, file_id: &str) {
        self.decide(|it| it.undo_file(&aurora_list(), file_id)).unwrap();
        while self.dialler.index().undoing_file().is_some() {
            self.take_over();
            self.decide(|it| it.lift_undone_entries());
        }
    }
}

#[test]
fn a_campaigns_entry_bars_only_its_own_calls_and_outlasts_the_companys() {
    let (mut world, leads) = world();
    world.import_file(&main_list(), "a", &[NUMBER, OTHER]);
    assert_eq!(world.closed(&leads), [true, false]);
    for (queue, expected) in [("que_sales", "do_not_call"), ("que_other", "yes")] {
        let manual = CallRequest {
            queue_id: id(queue),
            number_digest: PlainKeys.digest(OTHER),
            ..call(CallStage::Dial)
        };
        assert_eq!(world.ask_call(manual), expected);
    }
    world.decide(|it| it.suppress(&aurora(), NUMBER, &PlainKeys));
    assert_eq!(world.closed(&leads), [true, true]);
    for (list, expected) in [(aurora_list(), [true, false]), (main_list(), [false, false])] {
        assert!(world.decide(|it| it.lift_entry(&list, &PlainKeys.digest(NUMBER))));
        assert_eq!(world.closed(&leads), expected);
    }
}

#[test]
fn a_preview_counts_what_the_import_does() {
    for (list, stopped_count) in [(aurora_list(), 3), (main_list(), 2)] {
        let (mut world, _) = world();
        world.import(ListedLead {
            numbers: ["+493023125102", "+493023125103"].map(samples::phone).to_vec(),
            ..lead(NUMBER)
        });
        world.decide(|it| it.add_entry(&list, OTHER, &PlainKeys));
        let (numbers, mut preview) =
            ([NUMBER, "", OTHER, NUMBER, "+493023125102 +493023125103"], DoNotCallPreview::default());
        rows(&numbers).iter().for_each(|row| preview.add(world.dialler.index(), &list, row, &PlainKeys));
        for it in [preview.counts, world.import_file(&list, "a", &numbers)] {
            assert_eq!((it.read_count, it.added_count, it.stopped_count), (5, 3, stopped_count));
            assert_eq!((it.unreadable_count, it.unreadable_rows[0].line_number), (1, 2));
        }
        assert_eq!(world.dialler.index().entry_count(&list), 4);
    }
}

#[test]
fn undoing_a_file_keeps_each_entry_that_has_another_cause() {
    type Cause = fn(&mut World, &ContactId);
    let causes: [(Cause, bool); 4] = [
        (|world, _| _ = world.import_file(&aurora_list(), "wrong", &[NUMBER]), false),
        (|world, _| _ = world.import_file(&aurora_list(), "right", &[NUMBER]), true),
        (|world, _| _ = world.decide(|it| it.suppress(&aurora(), NUMBER, &PlainKeys)), true),
        (|world, contact_id| world.decide(|it| it.never_again(&id("agt_anna"), contact_id)).unwrap(), true),
    ];
    for ((cause, kept), earlier) in causes.into_iter().flat_map(|it| [(it, true), (it, false)]) {
        let (mut world, leads) = world();
        let permit = world.tick(1).remove(0);
        world.play(&permit, Call::Talks("maybe"));
        for causes_now in [earlier, !earlier] {
            if causes_now {
                cause(&mut world, &permit.attempt.attempt_id.contact_id());
            } else {
                world.import_file(&aurora_list(), "wrong", &[NUMBER, OTHER]);
            }
        }
        world.tick(0);
        world.undo("wrong");
        let left: Vec<_> = world
            .dialler
            .index()
            .entries(&aurora_list(), "", 9)
            .into_iter()
            .map(|it| it.sealed_number)
            .collect();
        assert_eq!(
            (world.closed(&leads), left),
            ([kept; 2], Vec::from_iter(kept.then(|| NUMBER.to_owned())))
        );
    }
}

#[test]
fn undoing_ends_an_import_and_goes_on_after_a_takeover() {
    let ((mut world, _), list) = (world(), aurora_list());
    let many: String = (100..550).map(|it| format!("+493023100{it} ")).collect();
    world.decide(|it| it.begin_file(&list, "a".to_owned(), String::new(), 2));
    world.decide(|it| it.add_file_rows(&list, "a", &rows(&[&many]), &PlainKeys)).unwrap();
    assert_eq!(world.decide(|it| it.undo_file(&main_list(), "a")), Err(Rejection::UnknownFile));
    world.undo("a");
    assert!(world.decide(|it| it.add_file_rows(&list, "a", &rows(&[NUMBER]), &PlainKeys)).is_err());
    let index = world.dialler.index();
    assert_eq!(
        (index.entry_count(&list), index.do_not_call_file(&list, "a").unwrap().state),
        (0, DoNotCallFileState::Undone)
    );
}

#[test]
fn the_journal_brings_an_entry_back_to_its_own_list() {
    let lists = [aurora_list(), main_list(), DoNotCallList::OPERATOR];
    for list in &lists {
        let (mut world, _) = world();
        let kept_count = world.log.len();
        world.import_file(list, "a", &[OTHER]);
        let journal = world.journal();
        assert_eq!(world.restore(world.log.len(), &journal), 0, "the file can still be undone");
        world.restore(kept_count, &journal);
        assert!(
            lists.iter().all(|it| world.dialler.index().entry_count(it) == u64::from(it == list)),
            "{list}"
        );
    }
}

#[test]
fn another_cell_follows_the_operators_list_and_nothing_else_of_cell_0() {
    let ((mut first, _), (mut second, leads)) = (world(), world());
    let [of_company, of_operator] = [NUMBER, "under the operator's key"].map(|it| PlainKeys.digest(it));
    let pairs = [DigestPair { company_id: aurora(), of_company, of_operator }];
    let mut follow = |first: &mut World| {
        first.log.drain(..).for_each(|it| fold_operator_list(&mut second.dialler.rows, &it));
        second.decide(|it| it.follow_operator_list(&pairs));
        assert_eq!(second.journal(), []);
        (second.closed(&leads), second.ask_call(call(CallStage::Request)))
    };
    first.decide(|it| it.suppress(&aurora(), NUMBER, &PlainKeys));
    assert_eq!(follow(&mut first), ([false; 2], "yes".to_owned()));
    first.decide(|it| it.add_entry(&DoNotCallList::OPERATOR, "under the operator's key", &PlainKeys));
    assert_eq!(follow(&mut first), ([true; 2], "do_not_call".to_owned()));
    first.decide(|it| it.lift_entry(&DoNotCallList::OPERATOR, &pairs[0].of_operator));
    assert_eq!(follow(&mut first), ([false; 2], "yes".to_owned()));
}
