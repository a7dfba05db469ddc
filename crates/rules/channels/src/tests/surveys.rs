use trunkline_model::facts::CompletionResult;

use super::moves::{hand_over, two_cells};
use super::*;
use crate::{SurveyRecord, mask_survey_tokens};

impl World {
    fn due_surveys(&self) -> Vec<SurveyRecord> {
        let due = self.index().due_surveys((&self.directory, self.now), &id("cmp_aurora"), 10);
        due.into_iter().map(|it| it.1).collect()
    }

    fn survey_message(&mut self, survey: &SurveyRecord) -> NewMessage {
        NewMessage { reference_digests: vec![survey.contact_id.to_string()], ..self.message("") }
    }

    /// Sends the due surveys, and returns their contacts.
    fn ask(&mut self) -> Vec<ContactId> {
        let due = self.due_surveys();
        for survey in &due {
            let message = self.survey_message(survey);
            self.decide(|it| it.send_survey(survey, message)).unwrap();
        }
        due.into_iter().map(|it| it.contact_id).collect()
    }

    fn rate(&mut self, contact_id: &ContactId, rating: u32) -> Result<(), Rejection> {
        let entry = self.message(&format!("{contact_id}/{rating}"));
        self.decide(|it| it.rate(contact_id, rating, entry))
    }

    /// The customer writes again, and Anna completes that contact, with or without a reply.
    fn serve_again(&mut self, thread_id: &ThreadId, chosen: Option<CompletionResult>) -> ContactId {
        let number = self.write("inb_rated", "ann").number;
        let contact_id = self.serve(thread_id).contact_id;
        assert_eq!(self.ask(), []);
        if chosen.is_none() {
            self.reply(&contact_id, number).unwrap();
        }
        self.decide(|it| it.complete(&anna(), &contact_id, 0, chosen)).unwrap();
        contact_id
    }
}

#[test]
fn a_chat_is_rated_once_and_within_a_week() {
    let mut world = World::new();
    let [first, second, unasked] =
        [("inb_shop", "ann"), ("inb_shop", "bob"), ("inb_site", "cy")].map(|(inbox, of)| {
            let thread_id = world.answered(inbox, of);
            world.contact_of(&thread_id)
        });
    assert_eq!(world.ask(), []);
    world.new_facts();
    assert_eq!(
        [0, 6, 4, 4, 5].map(|it| world.rate(&first, it)),
        [Err(Rejection::BadRating), Err(Rejection::BadRating), Ok(()), Ok(()), Err(Rejection::AlreadyRated)]
    );
    assert_eq!(world.new_facts(), "RatingGiven");
    let shows = |world: &World| {
        let thread_id = world.index().survey(&first).unwrap().thread_id;
        world.index().shown_survey(&world.index().thread(&thread_id).unwrap()).is_some()
    };
    assert!(shows(&world));
    world.write("inb_shop", "ann");
    assert!(!shows(&world));
    assert_eq!(world.rate(&unasked, 5), Err(Rejection::UnknownSurvey));
    world.wait(7 * DAY);
    assert_eq!(world.rate(&second, 5), Err(Rejection::SurveyExpired));
    world.check_rows();
}

#[test]
fn the_request_waits_for_its_delay_and_its_case_and_is_about_the_last_reply() {
    let mut world = World::new();
    let thread_id = world.answered("inb_rated", "ann");
    world.wait(HOUR - 1);
    assert_eq!(world.ask(), []);
    let answered = world.serve_again(&thread_id, None);
    world.change_case(&thread_id, |it| it.status = Some(CaseStatus::Waiting)).unwrap();
    world.wait(DAY);
    assert_eq!(world.ask(), []);
    world.serve_again(&thread_id, Some(CompletionResult::NoAnswerNeeded));
    world.change_case(&thread_id, |it| it.status = Some(CaseStatus::Solved)).unwrap();
    assert_eq!([world.ask(), world.ask()], [vec![answered], Vec::new()]);
    // The customer answers the request itself.
    world.serve_again(&thread_id, None);
    world.change_case(&thread_id, |it| it.status = Some(CaseStatus::Solved)).unwrap();
    world.wait(HOUR);
    assert_eq!(world.ask(), []);
    world.check_rows();
}

#[test]
fn no_request_follows_spam_an_erasure_a_failed_reply_or_six_days() {
    let mut world = World::new();
    world.answered("inb_rated", "late");
    world.wait(6 * DAY - HOUR);
    let [spam, erased, failed, due] = ["ann", "bob", "cy", "dan"].map(|it| world.answered("inb_rated", it));
    world.decide(|it| it.erase(&id("cmp_aurora"), &erased));
    let status = trunkline_model::facts::DeliveryStatus::Failed;
    world.decide(|it| it.report_status(&failed, 2, status, "bounced", Vec::new())).unwrap();
    let returned = world.serve(&failed).contact_id;
    world.decide(|it| it.complete(&anna(), &returned, 0, None)).unwrap();
    world.write("inb_rated", "ann");
    let contact_id = world.serve(&spam).contact_id;
    world.decide(|it| it.complete(&anna(), &contact_id, 0, Some(CompletionResult::Spam))).unwrap();
    world.wait(HOUR);
    assert_eq!(world.ask(), [world.contact_of(&due)]);
    world.check_rows();
}

#[test]
fn a_failure_between_the_logs_sends_no_second_request() {
    let mut world = World::new();
    let thread_id = world.answered("inb_rated", "ann");
    world.wait(HOUR);
    let survey = world.due_surveys().remove(0);
    let message = world.survey_message(&survey);
    let (_, outputs) = world.attempt(|it| it.send_survey(&survey, message));
    world.threads.extend(outputs.threads);
    world.take_over(1_000);
    assert_eq!([world.ask().len(), world.ask().len()], [1, 0]);
    assert_eq!(world.index().thread(&thread_id).unwrap().last_number, 3);
}

#[test]
fn a_company_that_moves_takes_its_surveys_along() {
    let [mut first, mut second] = two_cells();
    let rated = first.answered("inb_shop", "ann");
    let (rated, waiting) = (first.contact_of(&rated), first.answered("inb_rated", "bob"));
    first.rate(&rated, 2).unwrap();
    hand_over(&mut first, &mut second);
    second.wait(HOUR);
    let waiting = first.contact_of(&waiting);
    assert_eq!(second.ask(), std::slice::from_ref(&waiting));
    assert_eq!([second.rate(&rated, 5), second.rate(&waiting, 5)], [Err(Rejection::AlreadyRated), Ok(())]);
    second.check_rows();
}

#[test]
fn a_quoted_link_loses_its_secret() {
    let digest = "0123456789abcdef".repeat(2);
    assert_eq!(
        mask_survey_tokens(&format!(
            "> https://a.example/rate/ctc_7k-r1.{digest}\n%2Fctc_7k.{digest}&x ctc_7k. ctc_ é.{digest}"
        )),
        format!("> https://a.example/rate/ctc_7k-r1.***\n%2Fctc_7k.***&x ctc_7k. ctc_ é.{digest}")
    );
}
