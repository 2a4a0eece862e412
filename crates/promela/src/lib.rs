//! Models for other tools: as one file of Promela for SPIN.
//!
//! The text is made from a [`Program`] alone. It shares no code with the interpreter, the compiled world
//! or the monitors, so that what SPIN counts is an independent check of all three.

mod addr;
mod arrivals;
mod beginning;
mod books;
mod bounds;
mod calls;
mod carried;
mod flat;
mod flow;
mod groups;
mod head;
mod kept;
mod late;
mod letter;
mod letters;
mod lines;
mod names;
mod place;
mod post;
mod promela;
mod reads;
mod scope;
mod shape;
mod steps;
#[cfg(test)]
mod tests;
mod text;
mod tokens;
mod unsupported;
mod value;
mod watch;
mod world;

pub use head::Head;
pub use unsupported::Unsupported;

use fencepost_language::program::Program;
use fencepost_semantics::property::PropertySet;

/// A model as one file of Promela.
///
/// SPIN's states and transitions are those of a search without reductions: the states of the program,
/// of what the asked properties remember, and of what the last transition has violated. Properties of
/// infinite executions are not judged by the file.
///
/// # Errors
/// If the model does what cannot be said in it.
pub fn promela(program: &Program, asked: PropertySet, head: &Head) -> Result<String, Unsupported> {
    if !program.adversary.machines().is_empty() {
        let why = "its servers or clients crash and restart; `crash` and `restart` in `[adversary]` \
                   allow that";
        return Err(Unsupported(why.to_owned()));
    }
    let services = (0..).take(program.services.len());
    let differ = |service: u8| {
        program.network.reorders(service) || program.adversary.doubles(service) != Some(0)
    };
    if services.into_iter().any(differ) {
        let why = "its messages arrive twice or overtake one another; without `duplicates` and `reorder` \
                   in `[network]` it can be";
        return Err(Unsupported(why.into()));
    }
    if program.network.leaves_out() {
        let why = "its messages take any time; with `delay = [1, 2]` in `[network]`, and without \
                   `under-way`, it can be";
        return Err(Unsupported(why.into()));
    }
    if program.adversary.partitions().is_some() {
        let why = "its network falls apart; without `partition` in `[network]` it can be";
        return Err(Unsupported(why.into()));
    }
    if !program.adversary.clocks.all.is_empty() {
        let why = "its clocks differ from true time; without `[clock]` it can be";
        return Err(Unsupported(why.into()));
    }
    if program.has_ambiguous_snapshots() {
        return Err(Unsupported("it keeps snapshots of a table or of replicated data; use `read` and `write` without `from`".into()));
    }
    promela::export(program, asked, head)
}
