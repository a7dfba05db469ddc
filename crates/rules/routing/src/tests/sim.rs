//! A small world around a router: agent-state, a media node, callers and agents, driven by a script of
//! numbers.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use super::bench::*;
use super::choose::wanted::called_by;
use super::naive::{self, could_serve};
use super::shares::{at_work_for, of};
use super::sim_directory::{AGENTS, RINGS_AT_ONCE, WAITING_COUNT_MAX, channels, definitions, queues};
use super::*;
use trunkline_model::facts::*;
use trunkline_model::kernel::Engine;
use trunkline_model::vocabulary::*;

const SKILLS: [&[&str]; 4] = [&["german"], &["english"], &["german", "english"], &[]];

/// A reservation, as agent-state has it.
#[derive(Clone)]
struct Hold {
    agent: String,
    channel: Channel,
    offer: OfferId,
    contact: ContactId,
    token: u64,
    accepted: bool,
    ring_many: bool,
    expires_at: Timestamp,
}

/// An agent's phone, as the media node has it.
#[derive(Clone, PartialEq)]
struct Phone {
    offer: OfferId,
    agent: String,
    token: u64,
    expires_at: Timestamp,
}

#[derive(Clone)]
enum Call {
    Waiting(Vec<Phone>),
    Talking(Phone),
}

pub(crate) struct World {
    bench: Option<RouterFixture>,
    /// The queues that contacts come to: one, or one of each company.
    queues: &'static [&'static str],
    serves: Channels,
    holds: Vec<Hold>,
    ready: BTreeSet<String>,
    calls: BTreeMap<ContactId, Call>,
    /// The router's pending effects, each with the number of outcomes that preceded it in routing's own log.
    effects: VecDeque<(usize, Output)>,
    /// How many outcomes of routing's own log other services have seen effects of. Those are durable.
    told_of: usize,
    answers: VecDeque<Input>,
    agents_told: usize,
    contacts_told: usize,
    epoch: u64,
    token: u64,
    call_count: u64,
    seen_outputs: usize,
}

fn short(id: &impl ToString) -> String {
    id.to_string()[4..].to_owned()
}

impl World {
    /// `which` chooses a strategy and the options of the queues (`sim_directory.rs`).
    pub(crate) fn new(which: u16) -> Self {
        let mut bench = RouterFixture::new(1, definitions(which));
        for (name, _) in AGENTS {
            bench.tell_agents(vec![signed_in(name), registered(name)]);
        }
        let agents_told = bench.agents.len();
        Self {
            seen_outputs: bench.outputs.len(),
            bench: Some(bench),
            queues: queues(which),
            serves: Channels::new(channels(which)).unwrap(),
            holds: Vec::new(),
            ready: BTreeSet::new(),
            calls: BTreeMap::new(),
            effects: VecDeque::new(),
            told_of: 0,
            answers: VecDeque::new(),
            agents_told,
            contacts_told: 0,
            epoch: 1,
            token: 100,
            call_count: 0,
        }
    }

    fn bench(&mut self) -> &mut RouterFixture {
        self.bench.as_mut().unwrap()
    }

    fn now(&mut self) -> Timestamp {
        self.bench().now
    }

    /// One step of the script. `action` says what happens, and `whom` says to which caller or agent.
    pub(crate) fn step(&mut self, action: u8, whom: u8) {
        let whom = usize::from(whom);
        match action % 18 {
            0 | 1 => self.calls_in(whom),
            2 => self.hangs_up(whom),
            3 | 4 => self.answers_phone(whom),
            5 => self.refuses(whom, "declines"),
            6 => self.refuses(whom, "fails"),
            7 => self.ends_talk(whom),
            8 => self.changes_mind(whom),
            9 | 10 => self.performs(),
            11 => self.tells_contacts(),
            12 => self.tells_agents(),
            13 => self.tells_answer(),
            14 => self.passes_time(Millis(whom as i64 * 100)),
            15 => self.wants(whom),
            16 => self.switches(self.queues[whom / 3 % self.queues.len()], QueueMode::ALL[whom % 3]),
            _ if whom < 32 => self.crashes(whom),
            _ => self.repeats(whom),
        }
        self.collect();
        self.check();
    }

    /// Every agent is ready and answers, and no more callers come, until nothing is left to do.
    pub(crate) fn settle(&mut self) {
        self.queues.iter().for_each(|name| self.switches(name, QueueMode::Open));
        self.collect();
        for (index, (name, _)) in AGENTS.iter().enumerate() {
            if !self.ready.contains(*name) {
                self.changes_mind(index);
            }
        }
        for _ in 0..200 {
            for _ in 0..4 {
                while !self.effects.is_empty() || !self.answers.is_empty() {
                    self.performs();
                    self.tells_answer();
                    self.collect();
                }
                self.answers_phone(0);
                self.ends_talk(0);
                self.tells_contacts();
                self.tells_agents();
                self.collect();
                self.check();
            }
            self.passes_time(Millis(1_000));
            self.collect();
        }
        assert_eq!(self.bench().router.book().waiting_count(), 0, "everybody is served in the end");
        assert_eq!(self.bench().router.book().offers().count(), 0);
        assert_eq!(self.bench().router.book().all_turned_away().count(), 0);
        assert!(self.calls.is_empty());
    }

    /// The state hash of the live partition, and that of a partition folded from its logs alone.
    pub(crate) fn replayed_hash(&mut self) -> (String, String) {
        let bench = self.bench();
        let live = bench.router.state_hash().to_string();
        let mut router = Router::new(Cell(0));
        bench.own.iter().for_each(|outcome| router.handle(bench.now, Input::Own(outcome.clone())));
        let told = |log| bench.router.position(log, Cell(0)).map_or(0, |at| at.0 as usize + 1);
        for (index, outcome) in bench.agents.iter().enumerate().take(told(LogName::Agents)) {
            let (position, outcome) = (Position(index as u64), outcome.clone());
            router.handle(bench.now, Input::Agents { cell: Cell(0), position, outcome });
        }
        router.handle(bench.now, Input::directory(&bench.directory));
        (live, router.state_hash().to_string())
    }

    pub(crate) fn own(&mut self) -> Vec<Recorded<RoutingFact>> {
        self.bench().own.iter().flat_map(|outcome| outcome.facts.clone()).collect()
    }

    fn say(&mut self, facts: Vec<ContactFact>) {
        self.bench().log_contacts(facts);
    }

    fn say_agents(&mut self, facts: Vec<AgentFact>) {
        self.bench().log_agents(facts);
    }

    fn calls_in(&mut self, whom: usize) {
        self.call_count += 1;
        let name = format!("{}", self.call_count);
        let priority = if whom.is_multiple_of(7) { -1 } else { 0 };
        let fact = requested(&name, priority, self.now(), SKILLS[whom % SKILLS.len()]);
        let company = self.queues[whom / SKILLS.len() % self.queues.len()];
        let fact = of(company, called_by(fact, whom as u64 % 5));
        self.calls.insert(contact_id(&name), Call::Waiting(Vec::new()));
        self.say(vec![fact]);
    }

    /// A person pauses, drains or opens a queue.
    fn switches(&mut self, name: &str, mode: QueueMode) {
        self.orders(SupervisorAction::Switch(QueueId::from_name(name).unwrap(), mode)).unwrap();
    }

    fn orders(&mut self, what: SupervisorAction) -> Result<u32, OrderRefused> {
        let order = SupervisorCommand { what, author: "ada".to_owned(), reason: "a storm".to_owned() };
        let bench = self.bench();
        let answer = bench.router.order(bench.now, &order);
        bench.take_outputs();
        self.told_of = self.bench().own.len();
        answer
    }

    /// A person decides which agent gets one of the contacts.
    fn wants(&mut self, whom: usize) {
        let Some((contact_id, ())) = self.nth(whom, |_| vec![()]) else { return };
        let (agent_id, for_ms) = (agent_id(AGENTS[whom % AGENTS.len()].0), Millis(whom as i64 * 100));
        let what = match whom / AGENTS.len() % 4 {
            0 => SupervisorAction::Push { contact_id, agent_id, for_ms },
            1 => SupervisorAction::Pull { contact_id, agent_id },
            _ => {
                SupervisorAction::Want { contact_id, agent_id, for_ms, wait_if_busy: whom.is_multiple_of(2) }
            }
        };
        // The router refuses invalid commands.
        drop(self.orders(what));
    }

    fn nth<T: Clone>(&self, whom: usize, of: impl Fn(&Call) -> Vec<T>) -> Option<(ContactId, T)> {
        let each =
            |(id, call): (&ContactId, &Call)| of(call).into_iter().map(|it| (id.clone(), it)).collect();
        let found: Vec<(ContactId, T)> = self.calls.iter().flat_map::<Vec<_>, _>(each).collect();
        found.get(whom % found.len().max(1)).cloned()
    }

    fn phone(&self, whom: usize) -> Option<(ContactId, Phone)> {
        self.nth(whom, |call| if let Call::Waiting(phones) = call { phones.clone() } else { Vec::new() })
    }

    fn hangs_up(&mut self, whom: usize) {
        let waits =
            |call: &Call| if let Call::Waiting(phones) = call { vec![phones.clone()] } else { Vec::new() };
        let Some((id, phones)) = self.nth(whom, waits) else { return };
        let name = short(&id);
        self.calls.remove(&id);
        let mut facts: Vec<_> = phones.iter().map(|phone| withdrawn(&id, phone, Party::Caller)).collect();
        for phone in phones {
            self.releases(&phone.agent, phone.token, ReleaseOutcome::CallerGone);
        }
        facts.extend([abandoned(&name), ended(&name)]);
        self.say(facts);
    }

    /// The first agent who answers has the call. Agent-state frees the others by the same command, and the
    /// node ends their offers.
    fn answers_phone(&mut self, whom: usize) {
        let Some((id, phone)) = self.phone(whom) else { return };
        let hold = self.holds.iter_mut().find(|hold| hold.token == phone.token);
        let Some(hold) = hold else { return self.is_refused(&id, &phone) };
        hold.accepted = true;
        let (offer, contact) = (short(&phone.offer), short(&id));
        let mut told = vec![accepted(&phone.agent, &offer, &contact, phone.token)];
        let others = |hold: &mut Hold| hold.contact == id && hold.token != phone.token;
        for hold in self.holds.extract_if(.., others) {
            let outcome = ReleaseOutcome::Rescinded;
            told.push(released(&hold.agent, &short(&hold.offer), &contact, hold.token, outcome));
        }
        self.say_agents(told);
        let Some(Call::Waiting(phones)) = self.calls.insert(id.clone(), Call::Talking(phone.clone())) else {
            panic!("{id} did not wait");
        };
        let others = phones.iter().filter(|other| **other != phone);
        let mut facts: Vec<_> = others.map(|other| withdrawn(&id, other, Party::System)).collect();
        facts.push(connected(&contact, &offer, &phone.agent));
        self.say(facts);
    }

    fn is_refused(&mut self, id: &ContactId, phone: &Phone) {
        self.falls_silent(id, phone);
        self.say(vec![ContactFact::OfferFailed {
            contact_id: id.clone(),
            offer_id: phone.offer.clone(),
            agent_id: agent_id(&phone.agent),
            reason: OfferFailure::ReservationRefused,
        }]);
    }

    fn falls_silent(&mut self, id: &ContactId, phone: &Phone) {
        if let Some(Call::Waiting(phones)) = self.calls.get_mut(id) {
            phones.retain(|other| other != phone);
        }
    }

    fn refuses(&mut self, whom: usize, how: &str) {
        let Some((id, phone)) = self.phone(whom) else { return };
        self.ends(&id, &phone, how == "declines");
    }

    fn ends(&mut self, id: &ContactId, phone: &Phone, declined_it: bool) {
        self.falls_silent(id, phone);
        let (contact, offer) = (short(id), short(&phone.offer));
        let (fact, outcome) = match declined_it {
            true => (declined(&contact, &offer, &phone.agent), ReleaseOutcome::Declined),
            false => (unanswered(&contact, &offer, &phone.agent), ReleaseOutcome::Unanswered),
        };
        self.say(vec![fact]);
        self.releases(&phone.agent, phone.token, outcome);
    }

    fn ends_talk(&mut self, whom: usize) {
        let talks =
            |call: &Call| if let Call::Talking(phone) = call { vec![phone.clone()] } else { Vec::new() };
        let Some((id, phone)) = self.nth(whom, talks) else { return };
        self.calls.remove(&id);
        self.say(vec![ended(&short(&id))]);
        self.releases(&phone.agent, phone.token, ReleaseOutcome::Completed);
    }

    /// Agent-state ends a reservation, if it is still the one with this token.
    fn releases(&mut self, agent: &str, token: u64, outcome: ReleaseOutcome) {
        let Some(place) = self.holds.iter().position(|hold| hold.token == token) else { return };
        let hold = self.holds.remove(place);
        self.say_agents(vec![released(agent, &short(&hold.offer), &short(&hold.contact), token, outcome)]);
    }

    fn changes_mind(&mut self, whom: usize) {
        let (name, _) = AGENTS[whom % AGENTS.len()];
        if self.ready.insert(name.to_owned()) {
            self.say_agents(vec![ready(name)]);
        } else {
            self.ready.remove(name);
            self.say_agents(vec![not_ready(name)]);
        }
    }

    /// Does the next thing that the router asked for.
    fn performs(&mut self) {
        let next = self.effects.pop_front();
        if let Some((stands_on, output)) = &next
            && !matches!(output, Output::Reserve(_) | Output::Offer(_))
        {
            self.told_of = self.told_of.max(*stands_on);
        }
        match next.map(|(_, output)| output) {
            Some(Output::Reserve(wishes)) => {
                let answers =
                    wishes.iter().map(|wish| (wish.offer_id.clone(), self.reserves(wish))).collect();
                self.answers.push_back(Input::ReservationsAnswered { answers });
            }
            Some(Output::Offer(offer)) => self.media_offer(offer),
            Some(Output::Cancel(offer)) => self.media_cancel(&offer),
            Some(Output::TurnAway(it)) => self.media_turn_away(&it.contact_id),
            Some(Output::Release(it)) => {
                let agent = short(&it.agent_id);
                if self.holds.iter().any(|hold| hold.token == it.token && !hold.accepted) {
                    self.releases(&agent, it.token, ReleaseOutcome::Rescinded);
                }
            }
            Some(Output::Append(_)) | None => {}
        }
    }

    fn reserves(&mut self, wish: &ReservationRequest) -> Result<u64, String> {
        let (agent, now) = (short(&wish.agent_id), self.now());
        let alone = |hold: &Hold| {
            hold.contact == wish.contact_id && (hold.accepted || !hold.ring_many || !wish.ring_many)
        };
        let at_hand: Vec<Channel> =
            self.holds.iter().filter(|hold| hold.agent == agent).map(|hold| hold.channel).collect();
        let refusal = if !self.serves.fits(wish.channel, &at_hand) {
            Some("ALREADY_RESERVED")
        } else if !self.ready.contains(&agent) {
            Some("NOT_READY")
        } else if self.holds.iter().any(alone) {
            Some("CONTACT_RESERVED")
        } else {
            (wish.expires_at <= now).then_some("DEADLINE_PASSED")
        };
        if let Some(code) = refusal {
            return Err(code.to_owned());
        }
        self.token += 1;
        let token = self.token;
        let hold = Hold {
            agent: agent.clone(),
            channel: wish.channel,
            offer: wish.offer_id.clone(),
            contact: wish.contact_id.clone(),
            token,
            accepted: false,
            ring_many: wish.ring_many,
            expires_at: wish.expires_at,
        };
        self.holds.push(hold);
        let epoch = self.epoch;
        let (offer, contact) = (short(&wish.offer_id), short(&wish.contact_id));
        let held = on(wish.channel, reserved(&agent, &offer, &contact, token, epoch));
        self.say_agents(vec![at_work_for(&wish.company_id, held)]);
        Ok(token)
    }

    fn media_offer(&mut self, offer: OfferCommand) {
        let phone = Phone {
            offer: offer.offer_id.clone(),
            agent: short(&offer.agent_id),
            token: offer.token,
            expires_at: offer.expires_at,
        };
        let answer = match self.calls.get_mut(&offer.contact_id) {
            Some(Call::Waiting(phones)) => {
                if !phones.contains(&phone) {
                    phones.push(phone);
                }
                Input::OfferTaken { offer_id: offer.offer_id }
            }
            _ => Input::OfferRefused { offer, refusal: OfferRefusal::ContactGone },
        };
        self.answers.push_back(answer);
    }

    fn media_cancel(&mut self, it: &OfferCommand) {
        let Some(Call::Waiting(phones)) = self.calls.get(&it.contact_id) else { return };
        let Some(phone) = phones.iter().find(|phone| phone.offer == it.offer_id).cloned() else { return };
        self.falls_silent(&it.contact_id, &phone);
        self.say(vec![withdrawn(&it.contact_id, &phone, Party::System)]);
        self.releases(&phone.agent, phone.token, ReleaseOutcome::Failed);
    }

    fn media_turn_away(&mut self, id: &ContactId) {
        match self.calls.get(id) {
            // An agent has answered, and the router does not know yet. The conversation continues.
            None | Some(Call::Talking(_)) => {}
            Some(Call::Waiting(phones)) if phones.is_empty() => {
                self.calls.remove(id);
                self.say(vec![flowed_out(&short(id)), ended(&short(id))]);
            }
            Some(_) => panic!("{id} was turned away and offered"),
        }
    }

    fn tells_contacts(&mut self) {
        let at = self.contacts_told;
        if let Some(outcome) = self.bench().contacts.get(at).cloned() {
            self.contacts_told += 1;
            self.bench().give(Input::Contacts { position: Position(at as u64), outcome });
        }
    }

    fn tells_agents(&mut self) {
        let at = self.agents_told;
        if let Some(outcome) = self.bench().agents.get(at).cloned() {
            self.agents_told += 1;
            self.bench().give(Input::Agents { cell: Cell(0), position: Position(at as u64), outcome });
        }
    }

    fn tells_answer(&mut self) {
        if let Some(input) = self.answers.pop_front() {
            self.bench().give(input);
        }
    }

    fn passes_time(&mut self, span: Millis) {
        self.bench().wait(span);
        let now = self.now();
        while let Some((id, phone)) = self.nth(0, |call| match call {
            Call::Waiting(phones) => phones.iter().filter(|it| it.expires_at <= now).cloned().collect(),
            Call::Talking(_) => Vec::new(),
        }) {
            self.ends(&id, &phone, false);
        }
        let expired: Vec<(String, u64)> = self
            .holds
            .iter()
            .filter(|hold| !hold.accepted && hold.expires_at <= now)
            .map(|hold| (hold.agent.clone(), hold.token))
            .collect();
        expired.into_iter().for_each(|(agent, token)| self.releases(&agent, token, ReleaseOutcome::Expired));
    }

    /// The owner dies. Its pending effects are lost, and so are some or all of the decisions that no other service has seen.
    /// Another owner reads the logs.
    fn crashes(&mut self, whom: usize) {
        let told_of = self.told_of;
        let own = &mut self.bench().own;
        own.truncate(told_of + whom % (own.len() - told_of + 1));
        self.effects.clear();
        self.answers.clear();
        self.epoch += 1;
        let epoch = self.epoch;
        let bench = self.bench.take().unwrap().restarted(epoch);
        self.told_of = self.told_of.min(bench.own.len());
        (self.agents_told, self.contacts_told) = (bench.agents.len(), bench.contacts.len());
        self.seen_outputs = 0;
        self.bench = Some(bench);
    }

    /// An old record comes again.
    fn repeats(&mut self, whom: usize) {
        let (agents_told, contacts_told) = (self.agents_told, self.contacts_told);
        let before = self.bench().router.state_hash();
        if contacts_told > 0 {
            let at = whom % contacts_told;
            let outcome = self.bench().contacts[at].clone();
            self.bench().give(Input::Contacts { position: Position(at as u64), outcome });
        }
        let at = whom % agents_told;
        let outcome = self.bench().agents[at].clone();
        self.bench().give(Input::Agents { cell: Cell(0), position: Position(at as u64), outcome });
        assert_eq!(self.bench().router.state_hash(), before, "a record told again changes nothing");
    }

    fn collect(&mut self) {
        let seen = self.seen_outputs;
        let outputs: Vec<Output> = self.bench().outputs[seen..].to_vec();
        self.seen_outputs += outputs.len();
        let appends = outputs.iter().filter(|output| matches!(output, Output::Append(_))).count();
        let mut stands_on = self.bench().own.len() - appends;
        for output in outputs {
            match output {
                Output::Append(_) => stands_on += 1,
                output => self.effects.push_back((stands_on, output)),
            }
        }
    }

    /// Checks what must hold after every step.
    fn check(&mut self) {
        let queues = self.queues;
        let by_company = self.bench().router.book.waiting_by_company().clone();
        let serves = self.serves.clone();
        let router = &self.bench().router;
        let book = router.book();
        let mut at_hand: BTreeMap<&AgentId, Vec<Channel>> = BTreeMap::new();
        for (offer_id, offer) in book.offers() {
            let at_hand = at_hand.entry(&offer.agent_id).or_default();
            at_hand.push(offer.channel);
            for channel in Channel::ALL {
                let count = at_hand.iter().filter(|it| **it == channel).count();
                assert!(count as u32 <= serves.capacity(channel), "too much for {}", offer.agent_id);
            }
            let live = &book.waiting(&offer.contact_id).unwrap().offers;
            assert!(live.contains(offer_id) && live.len() <= RINGS_AT_ONCE);
            assert!(live.len() == 1 || offer.ring_many, "{} rings at many", offer.contact_id);
        }
        for name in queues {
            let waiting = book.waiting_in(&QueueId::from_name(name).unwrap());
            assert!(waiting <= WAITING_COUNT_MAX, "{waiting} wait for {name}");
            let counted = by_company.get(&CompanyId::from_name(name).unwrap()).copied();
            assert_eq!((waiting > 0).then_some(waiting), counted);
        }
        assert!(book.all_turned_away().all(|(id, _)| book.waiting(id).is_none()));
        // No available agent is left who could serve a contact, unless the contact's company may have no more
        // agents. Found by looking at each pair.
        let at_work = naive::at_work(router);
        for (contact_id, waiting) in book.in_order() {
            let rings = router.rings(contact_id, waiting);
            let seeks = router.seeks(contact_id, waiting, &rings)
                && naive::claims(router, &at_work, &waiting.company_id).is_some();
            for (agent_id, view) in router.agents.all().filter(|_| seeks) {
                let free = could_serve(router, waiting, agent_id, view);
                assert!(!free, "{contact_id} waits though {agent_id} could serve it");
            }
        }
    }
}

fn withdrawn(id: &ContactId, phone: &Phone, by: Party) -> ContactFact {
    ContactFact::OfferWithdrawn {
        contact_id: id.clone(),
        offer_id: phone.offer.clone(),
        agent_id: agent_id(&phone.agent),
        by,
    }
}

/// The same reservation, for a contact of another channel.
pub(crate) fn on(of: Channel, mut fact: AgentFact) -> AgentFact {
    if let AgentFact::AgentReserved { channel, .. } = &mut fact {
        *channel = of;
    }
    fact
}
