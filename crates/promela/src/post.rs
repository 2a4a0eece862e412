//! Sending messages that travel, and hearing what has come of them.

use fencepost_language::program::{Call, CallTarget};

use super::Unsupported;
use super::calls::Outcome;
use super::letter::{ASKS, LetterVars, NO_IS_THERE, YES_IS_THERE};
use super::lines::reset;
use super::scope::Scope;
use super::shape::unsupported;
use super::text::{Block, Stmt, all, not, set, when, wrong};
use super::world::{Maker, NO, SILENCE, YES};

impl Maker<'_> {
    /// Messages of a call are sent, and the thread waits, or does not.
    pub(super) fn post(
        &mut self,
        scope: &Scope,
        call: &Call,
        is_awaited: bool,
        block: &mut Block,
    ) -> Result<(), Unsupported> {
        if is_awaited && matches!(call.to, CallTarget::Those(..)) {
            return unsupported("a call `to those where …` of a service with a `delay`");
        }
        let args = self.arguments(scope, call, block)?;
        let thread = self.thread_for(scope);
        let most = self.program.network.delay(call.service);
        let most = most.map_or(0, |delay| delay.most);
        for (server, is_asked) in self.whom(scope, call, block)? {
            let links = self.links_to(thread, call.service);
            let Some((_, places)) = links.into_iter().find(|(of, _)| *of == server) else {
                return unsupported("a message on a link that has no room");
            };
            let mut ways = Vec::new();
            for (number, place) in places.iter().enumerate() {
                let mut sent = vec![
                    set(&place.way, &ASKS.to_string()),
                    set(&place.left, &most.to_string()),
                    set(&place.operation, &(call.operation + 1).to_string()),
                    set(&place.is_awaited, if is_awaited { "1" } else { "0" }),
                ];
                let locals = place.contents.get(&call.operation);
                let locals = locals.map_or(&[][..], |contents| &contents.locals);
                for (local, arg) in locals.iter().zip(&args) {
                    sent.extend(self.store(&local.addr(), arg)?);
                }
                sent.extend(self.sent(place.id, thread, call.operation));
                // The first that is free: of several ways that are open, SPIN takes each.
                let mut is_first = vec![place.is(0)];
                is_first.extend(places[..number].last().map(|before| not(&before.is(0))));
                ways.push((all(&is_first), sent));
            }
            let too_many = vec![wrong("more messages are under way than there is room for")];
            block.push(when(is_asked, vec![Stmt::If(ways, too_many)]));
        }
        Ok(())
    }

    /// A thread goes on with the answers that are there, and ends its connections to those who have not
    /// answered if it has given up waiting.
    pub(super) fn hear(
        &mut self,
        scope: &Scope,
        call: &Call,
        block: &mut Block,
    ) -> Result<(), Unsupported> {
        let thread = self.thread_for(scope);
        let gives_up = self.temp();
        block.push(set(&gives_up, &not(&self.has_heard(thread, call))));
        let links = self.links_to(thread, call.service);
        let servers: Vec<_> = links
            .iter()
            .map(|(server, _)| (*server, "true".to_owned()))
            .collect();
        let outcomes = self.outcomes(call, &servers);
        for (outcome, (_, places)) in outcomes.iter().zip(&links) {
            block.push(set(&outcome.state, "0"));
            let mut ways = Vec::new();
            for (at, place) in places.iter().enumerate() {
                ways.push((
                    place.awaited(),
                    self.hear_of(places, at, thread, call, outcome, &gives_up),
                ));
            }
            block.push(Stmt::If(ways, Vec::new()));
        }
        block.extend(self.answer(scope, call, &outcomes)?);
        Ok(())
    }

    /// What has become of a message for whose answer a thread waits no more.
    fn hear_of(
        &mut self,
        places: &[LetterVars],
        at: usize,
        thread: u8,
        call: &Call,
        outcome: &Outcome,
        gives_up: &str,
    ) -> Block {
        let place = &places[at];
        let silence = set(&outcome.state, &SILENCE.to_string());
        let asks = vec![
            silence.clone(),
            set(&place.is_awaited, "0"),
            set(&place.is_last, gives_up),
        ];
        let mut yes = vec![set(&outcome.state, &YES.to_string())];
        let answers = place.contents.get(&call.operation);
        let answers = answers.map_or(&[][..], |contents| &contents.answers);
        for (to, var) in outcome.values.iter().zip(answers) {
            let pairs = to.numbers.iter().zip(var.numbers());
            yes.extend(pairs.map(|(to, number)| set(to, &number)));
        }
        yes.extend(self.heard(place.id, thread));
        let no = vec![set(&outcome.state, &NO.to_string())];
        let ways = vec![(place.is(YES_IS_THERE), yes), (place.is(NO_IS_THERE), no)];
        let mut ended = vec![Stmt::If(ways, vec![silence])];
        ended.extend(self.take_away(places, at));
        vec![Stmt::If(vec![(place.is(ASKS), asks)], ended)]
    }

    /// A message is no more; those behind it move up.
    pub(super) fn take_away(&self, places: &[LetterVars], at: usize) -> Block {
        let mut block = self.gone(places[at].id);
        for pair in places[at..].windows(2) {
            let numbers = pair[0].numbers().into_iter().zip(pair[1].numbers());
            block.extend(numbers.map(|(to, from)| set(&to, &from)));
            block.extend(self.renumbered(pair[1].id, pair[0].id));
        }
        block.extend(places.last().map(blank).unwrap_or_default());
        block
    }
}

/// There is no message in this place any more.
fn blank(place: &LetterVars) -> Block {
    let own = [
        &place.way,
        &place.left,
        &place.operation,
        &place.is_awaited,
        &place.is_last,
    ];
    let own = own.into_iter().map(|name| set(name, "0"));
    own.chain(place.vars().flat_map(reset)).collect()
}
