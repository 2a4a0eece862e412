//! Messages that travel.
//!
//! Each link between a thread and a server has places for as many messages as can be under way at once. The
//! first place that is taken has the oldest; when one is free again, those behind it move up. What properties
//! remember of a message moves with it.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_language::program::{Call, CodeId, Instruction, Link, Program, ReplyMode};

use super::Unsupported;
use super::letter::{Contents, LOST, LetterVars, NO_IS_THERE, YES_IS_THERE};
use super::shape::unsupported;
use super::text::{any, not, sum};
use super::world::{Maker, codes_of_client, optional};

impl Maker<'_> {
    /// Declares the places.
    pub(super) fn letters(&mut self) -> Result<(), Unsupported> {
        let program = self.program;
        for link in &program.network.links {
            if link.from.server.is_some() {
                return unsupported("what a server sends to a service with a `delay`");
            }
            if self.hands_on_unlocks(link) {
                return unsupported(
                    "an unlock that a server hands on, of a service with a `delay`",
                );
            }
            let service = &program.services[usize::from(link.service)];
            let most = program.network.delay(link.service).map_or(0, |it| it.most);
            let mut places = Vec::new();
            for id in link.letters() {
                let words = self.letter_words(id);
                let way = self.one(&words, LOST.into(), 0);
                let left = self.one(&format!("{words} travels"), most.into(), 0);
                let operations = i32::try_from(service.operations.len()).unwrap_or(i32::MAX);
                let operation = self.one(&format!("{words} asks"), operations, 0);
                let is_awaited = self.one(&format!("{words} is awaited"), 1, 0);
                let is_last = self.one(&format!("{words} is the last"), 1, 0);
                let mut contents = BTreeMap::new();
                for operation in self.asked_by(link) {
                    let known = &service.operations[usize::from(operation)];
                    if stays(program, known.code) {
                        return unsupported(
                            "an operation that waits at its server, of a service with a `delay`",
                        );
                    }
                    let words = format!("{words} {}", known.name);
                    contents.insert(operation, self.contents(&words, link.service, operation)?);
                }
                places.push(LetterVars {
                    id,
                    way,
                    left,
                    operation,
                    is_awaited,
                    is_last,
                    contents,
                });
            }
            self.world.letters.push(places);
        }
        Ok(())
    }

    fn contents(
        &mut self,
        words: &str,
        service: u8,
        operation: u8,
    ) -> Result<Contents, Unsupported> {
        let program = self.program;
        let known = &program.services[usize::from(service)].operations[usize::from(operation)];
        let mut contents = Contents::default();
        for variable in &program.codes[usize::from(known.code)].locals {
            let words = format!("{words}.{}", variable.name);
            contents.locals.push(self.variable(&words, variable, true)?);
        }
        for (number, ty) in (1..).zip(&known.answers) {
            let shape = optional(self.shapes().of(ty, true));
            let blank = shape.blank();
            let answer = self.declare(&format!("{words} answer {number}"), shape, blank);
            contents.answers.push(answer);
        }
        Ok(contents)
    }

    /// The operations that messages on a link ask for.
    fn asked_by(&self, link: &Link) -> BTreeSet<u8> {
        let client = self.program.client_of(link.from.thread);
        let codes = codes_of_client(self.program, client).into_iter();
        let codes = codes.filter(|(_, thread)| thread.is_none_or(|of| of == link.from.thread));
        let lines = codes.flat_map(|(code, _)| &self.program.codes[usize::from(code)].lines);
        let asked = lines.filter_map(|line| match line {
            Instruction::Call(call) | Instruction::Send(call) if call.service == link.service => {
                Some(call.operation)
            }
            _ => None,
        });
        asked.collect()
    }

    /// What people call a message: "A to lock 1 (2)".
    pub(super) fn letter_words(&self, letter: u8) -> String {
        let program = self.program;
        let Some(at) = program.network.link_of(letter) else {
            return String::new();
        };
        let link = program.network.links[at];
        let from = super::world::thread_words(program, link.from.thread);
        let service = &program.services[usize::from(link.service)].name;
        let (server, number) = (link.server + 1, letter - link.first + 1);
        format!("{from} to {service} {server} ({number})")
    }

    /// The messages on links for which this is so.
    pub(super) fn letters_that(&self, is_so: &dyn Fn(&Link) -> bool) -> Vec<u8> {
        let links = self.program.network.links.iter();
        let those = links.filter(|link| is_so(link));
        those.flat_map(Link::letters).collect()
    }

    pub(super) fn is_far(&self, call: &Call) -> bool {
        self.program.network.delay(call.service).is_some()
    }

    /// Whether a thread ever rests until messages arrive.
    pub(super) fn waits_for_messages(&self, thread: u8) -> bool {
        let code = self.program.threads[usize::from(thread)].code;
        let mut lines = self.program.codes[usize::from(code)].lines.iter();
        lines.any(|line| matches!(line, Instruction::Call(call) if self.is_far(call)))
    }

    /// The places of the links between a thread and a service, with the server of each.
    pub(super) fn links_to(&self, thread: u8, service: u8) -> Vec<(u8, Vec<LetterVars>)> {
        let links = self.program.network.links.iter().zip(&self.world.letters);
        let own = links.filter(|(link, _)| (link.from.thread, link.service) == (thread, service));
        own.map(|(link, places)| (link.server, places.clone()))
            .collect()
    }

    /// Whether a thread waits for answers of a service.
    pub(super) fn is_under_way(&self, thread: u8, call: &Call) -> String {
        let links = self.links_to(thread, call.service);
        let places = links.iter().flat_map(|(_, places)| places);
        any(&places.map(LetterVars::awaited).collect::<Vec<_>>())
    }

    /// Whether the answers that are there are enough, or can no longer be enough.
    pub(super) fn has_heard(&self, thread: u8, call: &Call) -> String {
        let links = self.links_to(thread, call.service);
        let places: Vec<&LetterVars> = links.iter().flat_map(|(_, places)| places).collect();
        let each = |is_so: &dyn Fn(&LetterVars) -> String| {
            let all = places.iter().map(|place| {
                let awaited = place.awaited();
                format!("({awaited} && {})", is_so(place))
            });
            sum(&all.collect::<Vec<_>>())
        };
        let positive = each(&|place| place.is(YES_IS_THERE));
        let open = each(&|place| {
            not(&format!(
                "({} || {})",
                place.is(NO_IS_THERE),
                place.is(YES_IS_THERE)
            ))
        });
        match call.answer {
            ReplyMode::Count | ReplyMode::Each => format!("({open} == 0)"),
            _ => {
                let enough = call.enough;
                format!("({positive} >= {enough} || {positive} + {open} < {enough})")
            }
        }
    }

    /// When a thread can go on that rests at a call whose messages travel.
    pub(super) fn can_hear(&self, thread: u8, call: &Call, waited: Option<&String>) -> String {
        let is_over = waited.map_or("true", String::as_str);
        let mut heard = vec![self.has_heard(thread, call)];
        if call.within.is_some() {
            heard.push(format!("({is_over})"));
        }
        let is_under_way = self.is_under_way(thread, call);
        format!("({is_under_way} -> {} : {is_over})", any(&heard))
    }
}

/// Whether an operation can wait at its server.
pub(super) fn stays(program: &Program, code: CodeId) -> bool {
    let mut lines = program.codes[usize::from(code)].lines.iter();
    lines.any(|line| matches!(line, Instruction::Wait { .. } | Instruction::WaitUntil(_)))
}
