//! Messages that travel arrive, or are lost.

use fencepost_language::program::{Call, CallTarget, Link, LossKind, ReplyMode};

use super::Unsupported;
use super::calls::{Outcome, Run};
use super::flat::Flat;
use super::groups::Groups;
use super::letter::{ASKS, LOST, LetterVars, NO_COMES, YES_COMES};
use super::lines::reset;
use super::scope::{Local, Scope};
use super::text::{Block, Stmt, all, any, not, set, when};
use super::world::{Maker, NO, SILENCE, YES};

impl Maker<'_> {
    /// Whether something has to arrive before anybody acts.
    pub(super) fn anything_has_to_arrive(&self) -> String {
        let places = self.world.letters.iter().flatten();
        let due = places.map(|place| format!("({} && {} == 0)", place.travels(), place.left));
        any(&due.collect::<Vec<_>>())
    }

    /// The transitions in which messages arrive.
    pub(super) fn deliveries(
        &mut self,
        made: &mut Groups,
        quiet: Option<&String>,
    ) -> Result<(), Unsupported> {
        let program = self.program;
        for (at, link) in program.network.links.iter().enumerate() {
            let Some(delay) = program.network.delay(link.service) else {
                continue;
            };
            let places = self.world.letters[at].clone();
            for (number, place) in places.iter().enumerate() {
                let mut may = vec![
                    "nobody_acted_".to_owned(),
                    format!("{} <= {}", place.left, delay.most - delay.least),
                ];
                may.extend(quiet.cloned());
                for operation in place.contents.keys() {
                    let asks_for = format!("{} == {}", place.operation, operation + 1);
                    let name = &program.services[usize::from(link.service)].operations
                        [usize::from(*operation)]
                    .name;
                    let words = self.letter_words(place.id);
                    let mut so = vec![format!("{} == {ASKS}", place.way), asks_for.clone()];
                    so.extend(is_next(&places, number));
                    so.extend(may.clone());
                    self.begin();
                    let block = self.arrive(link, &places, number, *operation)?;
                    let label = format!("{words}: {name} arrives");
                    made.groups.push(self.group(label, all(&so), block));
                    let comes = format!("({} || {})", place.is(NO_COMES), place.is(YES_COMES));
                    let mut so = vec![comes, asks_for];
                    so.extend(may.clone());
                    self.begin();
                    let block = self.answer_arrives(link, place, *operation);
                    let label = format!("{words}: the answer to {name} arrives");
                    made.groups.push(self.group(label, all(&so), block));
                }
            }
        }
        Ok(())
    }

    /// Whether the adversary loses a message: a number that says so, if it may.
    fn is_lost(
        &mut self,
        link: &Link,
        operation: u8,
        what: LossKind,
        block: &mut Block,
    ) -> Option<String> {
        let call = Call {
            service: link.service,
            operation,
            args: Vec::new(),
            to: CallTarget::All,
            enough: 1,
            answer: ReplyMode::YesNo,
            into: Vec::new(),
            within: None,
        };
        let there = [(link.server, "true".to_owned())];
        self.loss(&call, &there, what, block).remove(&link.server)
    }

    /// A request arrives, and is executed.
    fn arrive(
        &mut self,
        link: &Link,
        places: &[LetterVars],
        number: usize,
        operation: u8,
    ) -> Result<Block, Unsupported> {
        let program = self.program;
        let place = &places[number];
        let contents = &place.contents[&operation];
        let known = &program.services[usize::from(link.service)].operations[usize::from(operation)];
        let mut block = Vec::new();
        let lost = self.is_lost(link, operation, LossKind::Request, &mut block);
        let state = self.temp();
        let mut values = Vec::new();
        for answer in &contents.answers {
            let numbers = (0..answer.size).map(|_| self.temp()).collect();
            values.push(Flat {
                numbers,
                shape: answer.shape.clone(),
                bad: None,
            });
        }
        let outcome = Outcome {
            server: link.server,
            state: state.clone(),
            values: values.clone(),
        };
        let locals = contents.locals.iter().cloned().map(Local::At).collect();
        let executed = self.execute(Run {
            code: known.code,
            scope: Scope {
                client: Some(program.client_of(link.from.thread)),
                thread: Some(place.id),
                server: Some((link.service, link.server)),
                operation: Some(operation),
                locals,
            },
            from: (0, false),
            outcome: Some(outcome),
            slots: None,
        })?;
        match lost {
            Some(lost) => {
                let silence = vec![set(&state, &SILENCE.to_string())];
                block.push(Stmt::If(vec![(lost, silence)], executed));
            }
            None => block.extend(executed),
        }
        block.extend(contents.locals.iter().flat_map(reset));
        let delay = program.network.delay(link.service);
        let most = delay.map_or(0, |delay| delay.most).to_string();
        let comes = |way: u8| vec![set(&place.way, &way.to_string()), set(&place.left, &most)];
        let mut yes = comes(YES_COMES);
        for (answer, value) in contents.answers.iter().zip(&values) {
            let pairs = answer.numbers().into_iter().zip(&value.numbers);
            yes.extend(pairs.map(|(to, number)| set(&to, number)));
        }
        let nothing = vec![set(&place.way, &LOST.to_string()), set(&place.left, "0")];
        let answers = vec![
            (format!("({state} == {YES})"), yes),
            (format!("({state} == {NO})"), comes(NO_COMES)),
        ];
        block.push(Stmt::If(
            vec![(place.awaited(), vec![Stmt::If(answers, nothing)])],
            self.take_away(places, number),
        ));
        Ok(block)
    }

    /// An answer arrives, or is lost.
    fn answer_arrives(&mut self, link: &Link, place: &LetterVars, operation: u8) -> Block {
        let mut block = vec![set(&place.left, "0")];
        let lost = self.is_lost(link, operation, LossKind::Answer, &mut block);
        let mut gone = vec![set(&place.way, &LOST.to_string())];
        gone.extend(place.contents[&operation].answers.iter().flat_map(reset));
        let comes = vec![Stmt::Do(format!("{0} = {0} + 2", place.way))];
        match lost {
            Some(lost) => block.push(Stmt::If(vec![(lost, gone)], comes)),
            None => block.extend(comes),
        }
        block
    }

    /// Messages get a tick older.
    pub(super) fn letters_tick(&self) -> Block {
        let places = self.world.letters.iter().flatten();
        let less = places.map(|place| {
            let left = &place.left;
            when(format!("({left} > 0)"), vec![Stmt::Do(format!("{left}--"))])
        });
        less.collect()
    }
}

/// Whether no request is under way before this one on the same connection.
fn is_next(places: &[LetterVars], number: usize) -> Vec<String> {
    let earlier = (0..number).map(|other| {
        let between = places[other..number].iter();
        let same: Vec<String> = between
            .map(|place| format!("{} == 0", place.is_last))
            .chain([format!("{} == {ASKS}", places[other].way)])
            .collect();
        not(&all(&same))
    });
    earlier.collect()
}
