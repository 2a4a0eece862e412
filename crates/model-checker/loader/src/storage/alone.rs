//! Generates a model of the work on a storage without any lock: any client may start or abandon the work at any time.
//!
//! The *work* is the built-in procedure `work-on-storage`, and a *rule* is a value of `--fencing`.
//!
//! Suppose that only `work-on-storage` calls the store, in one thread of each client, and that
//! nothing else writes data or has an effect. A rule that ignores the token then sees only a
//! sequence of those calls, and this model has every such sequence. A crash, a pause or a lost lock
//! just delays or abandons the work. So does `unlock=before-commit`: its thread makes the last call
//! of a job, and the next job waits for it.

use std::collections::BTreeSet;

use fencepost_language::program::{Instruction, ThreadId};

use super::kinds::needs_token;
use super::procedure::{Delivery, INTERNAL_NAMES};
use super::single_fault::LATE_MESSAGES;
use super::unlock;
use crate::Model;
use crate::code::names;

impl Model {
    /// Returns the text of the model without a lock, if its proofs of safety also hold for this model. It has the same clients.
    ///
    /// With `is_late`, each message can take any time, so that a write can outlast its timeout. That covers lost messages too.
    #[must_use]
    pub fn work_alone(&self, is_late: bool) -> Option<String> {
        (!needs_token(&self.work.as_ref()?.rule)).then(|| self.without_lock(is_late))?
    }

    /// The text of the model without a lock and with late messages, for the rule `reads`.
    ///
    /// The caller must build this text for [`TokenProof::OfRule`](crate::TokenProof).
    #[must_use]
    pub fn work_with_unique_tokens(&self) -> Option<String> {
        let work = self.work.as_ref()?;
        // In lockstep, the work that checks the tokens would be slower than the real one.
        let applies = work.rule == "reads" && !work.unlocks_early && self.program.timing.is_some();
        Some(self.without_lock(true).filter(|_| applies)? + "\n[storage]")
    }

    fn without_lock(&self, is_late: bool) -> Option<String> {
        let (storage, work, program) = (self.storage?, self.work.as_ref()?, &self.program);
        let store = program.storage?;
        let service = &program.services[store];
        let of_store = BTreeSet::from_iter(service.codes());
        let calls_store = |line: &Instruction| matches!(line, Instruction::Call(call) | Instruction::Send(call) if call.service == store);
        // Outside the store, no code may write data or have an effect, and only the appended procedure may call the store. That
        // procedure begins after the model's `own` code, which must not use the procedure's internal names.
        let is_untouched = program.reachable_codes().difference(&of_store).all(|id| {
            let code = &program.codes[*id];
            let own = self.sources[usize::from(code.source)].own_code();
            let is_thread = program.threads.iter().any(|thread| thread.code == *id);
            code.lines
                .iter()
                .zip(&code.spans)
                .all(|(line, span)| match line {
                    Instruction::Write(..) | Instruction::Effect(..) => false,
                    _ if calls_store(line) => {
                        is_thread
                            && span.start > own.len()
                            && names(own).all(|(_, name)| !INTERNAL_NAMES.contains(&name))
                    }
                    _ => true,
                })
        });
        let mut of_nodes = program.nodes.iter().flat_map(|node| &node.state);
        let is_shared = of_nodes.any(|variable| INTERNAL_NAMES.contains(&&*variable.name));
        let threads = program.threads.keys();
        let is_late_commit = |thread: &ThreadId| {
            work.unlocks_early && program.threads[*thread].name == unlock::THREAD
        };
        let mut workers = threads
            .filter(|thread| !is_late_commit(thread) && program.lines_of(*thread).any(calls_store));
        let mut clients = BTreeSet::new();
        let (covered, network) = if is_late {
            let network = format!("[network]\ndelay = 'any'\nunder-way = {LATE_MESSAGES}");
            (Delivery::Late, network)
        } else {
            (Delivery::Reliable, String::new())
        };
        // Each client may have only one thread that calls the store, and the generated network must have all the faults that this
        // model's calls can meet. The first of a storage's rules is `off`, which is excluded.
        let applies = is_untouched
            && !is_shared
            && workers.all(|thread| clients.insert(program.client_of(thread)))
            && work.delivery <= covered
            && service.servers == 1
            && storage.rules()[1..].contains(&&*work.rule);
        applies.then(|| {
            format!(
                "format = 9
name = 'work-alone'
parameter.storage-timeout = 1
service.store = {{ use = 'library/{}', fencing = '{}' }}
[client.worker]
copies = {}
pace = 'any'
code = '''
loop
  work-on-storage
procedure compute
  either
    succeeds = no
  or
    succeeds = yes
'''
{network}",
                storage.name(),
                work.rule,
                clients.len().max(2),
            )
        })
    }
}
