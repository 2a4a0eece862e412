//! What clients forget where.

use fencepost_language::program::{DeadVariables, Program};

/// What threads of one client forget where.
#[derive(Clone, Debug)]
pub(super) struct Forgets {
    pub(super) threads: Vec<u8>,
    /// By thread of the client and by rest, what is forgotten there; the last is for a stopped thread.
    places: Vec<Vec<DeadVariables>>,
    first: u8,
}

impl Forgets {
    pub(super) fn new(program: &Program, client: u8) -> Forgets {
        let known = &program.clients[usize::from(client)];
        let threads: Vec<u8> = known.threads.clone().collect();
        let places = threads
            .iter()
            .map(|thread| program.forgets_by_rest(*thread));
        Forgets {
            places: places.collect(),
            first: known.threads.start,
            threads,
        }
    }

    fn place(&self, thread: u8, at: u16) -> Option<&DeadVariables> {
        self.places
            .get(usize::from(thread - self.first))?
            .get(usize::from(at))
    }

    /// Whether a thread forgets a variable of its client where it is.
    pub(super) fn of_state(&self, thread: u8, at: u16, variable: u16) -> bool {
        self.place(thread, at)
            .is_some_and(|place| place.state.contains(&variable))
    }

    /// The protected values whose last read a thread forgets where it is.
    pub(super) fn reads(&self, thread: u8, at: u16) -> &[u8] {
        self.place(thread, at).map_or(&[], |place| &place.reads)
    }

    /// Whether a thread can do nothing more under a grant of this lock where it is.
    pub(super) fn of_grant(&self, thread: u8, at: u16, lock: u8) -> bool {
        self.place(thread, at)
            .is_some_and(|place| place.grants.contains(&lock))
    }
}
