//! What reads, writes and answers do to the rows of a [`Table`].
//!
//! The rows track which version of a stored value each thread and request has computed from, in order to detect lost updates and stale
//! reads.
//!
//! - A *row* describes one version: the *basis* that a thread or request computes from, or the version that a replica stores. A
//!   version *includes* itself and the versions from which it was computed, its *ancestors*. It *lacks* all other versions.
//! - A *request* is a call or a message in progress. Each request that can write has a *column*, and a row's cells in that column say
//!   whether the request's write has been `issued` by the row's thread, and whether it is an ancestor (`inherited`).
//! - A *cell* is one slot of the checker's memory. A cell that is not needed is `None`, reads as 0, and ignores assignments.
//! - A *blind* write is not computed from any version. A *snapshot* is a copy of the value in a variable.
//!
//! The code never branches on a cell. It computes with `Term`s, in which 0 is false, `x.is(0)` negates `x`, and `c.choose(a, b)` is a
//! conditional. A term may be evaluated as late as its assignment, so no term is used after one of its cells has changed. A condition
//! that must outlast such a change is first stored in the temporary cell `flag`.

use fencepost_language::program::DataId;

use super::store::{Store, Term};
use super::table::{Cell, INCLUDES, LACKS, Party, READ, Request, Row, RowId, Table, WROTE};
use crate::interpreter::observation::Provenance;

pub(super) fn get<S: Store + ?Sized>(store: &S, cell: Cell) -> S::Term {
    cell.map_or_else(|| Term::number(0), |at| store.get(at))
}

/// Assigns a cell, if it exists.
pub(super) fn put<S: Store + ?Sized>(store: &mut S, cell: Cell, value: impl FnOnce(&S) -> S::Term) {
    if let Some(at) = cell {
        let value = value(store);
        store.set(at, value);
    }
}

pub(super) fn put_number<S: Store + ?Sized>(store: &mut S, cell: Cell, value: u16) {
    put(store, cell, |_| Term::number(value));
}

pub(super) fn any<T: Term>(conditions: impl Iterator<Item = T>) -> T {
    conditions.fold(T::number(0), T::or)
}

/// A version to be stored in a row.
#[derive(Clone, Copy)]
pub(super) enum Version {
    /// The version that another row holds.
    Of(RowId),
    /// The version that a replica currently stores.
    Current(usize),
    /// A version that a replica has stored earlier. With several replicas, the version's other ancestors are unknown, so it is
    /// assumed to include the versions of the replicas and the latest acknowledged write.
    Outdated(usize),
    /// An outdated version that was replaced during the current request of a reader.
    Recent { replica: usize, reader: usize },
}

impl Table {
    pub(super) fn replica(&self, data: DataId) -> Option<usize> {
        self.replicas.iter().position(|it| *it == data)
    }

    pub(super) fn is_replicated(&self) -> bool {
        self.replicas.len() > 1
    }

    /// The value of a version's cell at an index of [`Row::cells`]. The cells are in the order `current` (one for each replica),
    /// `inherited`, `recent`, `issued` and `access`, so an index below the number of replicas is also the index of a replica.
    fn cell<S: Store + ?Sized>(&self, store: &S, version: Version, index: usize) -> S::Term {
        match version {
            Version::Of(row) => get(store, self.rows[row].cell(index)),
            Version::Current(replica) if replica == index => Term::number(INCLUDES),
            Version::Current(replica) => get(
                store,
                self.rows[self.stored[replica]]
                    .ancestry()
                    .nth(index)
                    .flatten(),
            ),
            Version::Recent { replica, reader } => {
                let row = &self.rows[self.stored[replica]];
                if index == row.current.len() + row.inherited.len() + reader {
                    Term::number(1)
                } else {
                    self.cell(store, Version::Outdated(replica), index)
                }
            }
            Version::Outdated(replica) if replica == index => Term::number(LACKS),
            Version::Outdated(_) if index < self.replicas.len() => Term::number(INCLUDES),
            Version::Outdated(_) => self
                .acknowledged
                .as_ref()
                .map_or(Term::number(0), |latest| {
                    let column = index - self.replicas.len();
                    if latest.column == Some(column) {
                        self.inherits(store, latest.row, latest)
                    } else {
                        // Other requests can carry that write too.
                        get(
                            store,
                            self.rows[latest.row].issued.get(column).copied().flatten(),
                        )
                    }
                }),
        }
    }

    /// Whether a version neither is the current version of a replica nor descends from it.
    pub(super) fn lacks<S: Store + ?Sized>(
        &self,
        store: &S,
        version: Version,
        replica: usize,
    ) -> S::Term {
        let cell = self.cell(store, version, replica);
        let is_initial = cell.clone().is(0);
        is_initial.choose(get(store, self.written[replica]), cell.is(LACKS))
    }

    pub(super) fn lacks_any<S: Store + ?Sized>(&self, store: &S, version: Version) -> S::Term {
        any((0..self.replicas.len()).map(|it| self.lacks(store, version, it)))
    }

    pub(super) fn assign<S: Store + ?Sized>(&self, store: &mut S, row: RowId, version: Version) {
        for (index, cell) in self.rows[row].cells().enumerate() {
            put(store, cell, |it| self.cell(it, version, index));
        }
    }

    /// Replaces the ancestry of a row if a condition holds, which must not depend on it.
    fn assign_if<S: Store + ?Sized>(
        &self,
        store: &mut S,
        condition: &S::Term,
        row: RowId,
        version: Version,
    ) {
        for (index, cell) in self.rows[row].ancestry().enumerate() {
            put(store, cell, |it| {
                let new = self.cell(it, version, index);
                condition.clone().choose(new, get(it, cell))
            });
        }
    }

    pub(super) fn clear<S: Store + ?Sized>(&self, store: &mut S, row: RowId) {
        for cell in self.rows[row].cells() {
            put_number(store, cell, 0);
        }
    }

    /// Copies one column to another column in every row. If `from` is `None`, the column `to` is cleared.
    pub(super) fn copy_column<S: Store + ?Sized>(
        &self,
        store: &mut S,
        from: Option<usize>,
        to: Option<usize>,
    ) {
        let Some(to) = to else { return };
        for cells in self.rows.iter().flat_map(|it| [&it.issued, &it.inherited]) {
            put(store, cells[to], |it| {
                get(it, from.and_then(|at| cells[at]))
            });
        }
    }

    /// Makes `to` the same write as `from`, with the same basis.
    pub(super) fn copy_request<S: Store + ?Sized>(
        &self,
        store: &mut S,
        from: &Request,
        to: &Request,
    ) {
        self.assign(store, to.row, Version::Of(from.row));
        for (from, to) in from.answers.iter().zip(&to.answers) {
            self.assign(store, *to, Version::Of(*from));
        }
        self.copy_column(store, from.column, to.column);
    }

    /// Copies the row and the column of a request if a condition holds.
    pub(super) fn copy_request_if<S: Store + ?Sized>(
        &self,
        store: &mut S,
        condition: S::Term,
        from: &Request,
        to: &Request,
    ) {
        put(store, self.flag, |_| condition);
        let row = self.rows[from.row].cells().zip(self.rows[to.row].cells());
        let lists = self.rows.iter().flat_map(|it| [&it.issued, &it.inherited]);
        let column = lists.map(|it| {
            (
                from.column.and_then(|at| it[at]),
                to.column.and_then(|at| it[at]),
            )
        });
        for (from, to) in row.chain(column) {
            put(store, to, |it| {
                get(it, self.flag).choose(get(it, from), get(it, to))
            });
        }
        put_number(store, self.flag, 0);
    }

    /// Clears the rows and the column of a request that is over.
    pub(super) fn end_request<S: Store + ?Sized>(&self, store: &mut S, request: &Request) {
        for row in request.answers.iter().chain([&request.row]) {
            self.clear(store, *row);
        }
        self.copy_column(store, None, request.column);
    }

    pub(super) fn move_party<S: Store + ?Sized>(&self, store: &mut S, from: &Party, to: &Party) {
        self.assign(store, to.basis, Version::Of(from.basis));
        self.clear(store, from.basis);
        self.copy_request(store, &from.request, &to.request);
        self.end_request(store, &from.request);
    }

    /// Begins a call that can write.
    pub(super) fn issue<S: Store + ?Sized>(&self, store: &mut S, thread: &Party) {
        if let Some(column) = thread.request.column {
            put_number(store, self.rows[thread.basis].issued[column], 1);
        }
        self.assign(store, thread.request.row, Version::Of(thread.basis));
    }

    fn requests(&self) -> impl Iterator<Item = &Request> {
        let suspended = self.suspended.values().map(|it| &it.1);
        self.parties
            .iter()
            .chain(suspended)
            .map(|it| &it.request)
            .chain(self.continued.values().map(|it| &it.first))
            .chain(&self.acknowledged)
    }

    /// Whether two requests stem from one call, in which case each has the other's write as `issued`. If they stem from different
    /// calls, only the later request can have the other's write as `issued`.
    pub(super) fn is_same_write<S: Store + ?Sized>(
        &self,
        store: &S,
        a: &Request,
        b: &Request,
    ) -> S::Term {
        let has_issued = |by: &Request, of: &Request| {
            get(store, of.column.and_then(|at| self.rows[by.row].issued[at]))
        };
        has_issued(a, b).and(has_issued(b, a))
    }

    /// Whether a row includes the write of a request as an ancestor.
    pub(super) fn inherits<S: Store + ?Sized>(
        &self,
        store: &S,
        row: RowId,
        request: &Request,
    ) -> S::Term {
        let cell = request.column.and_then(|at| self.rows[row].inherited[at]);
        get(store, cell)
    }

    /// Notes that a request has accessed a replica, which ends the run of writes that it builds on.
    fn finish_access<S: Store + ?Sized>(&self, store: &mut S, request: &Request, replica: usize) {
        let issued = &self.rows[request.row].issued;
        for other in self.requests().filter(|it| it.column != request.column) {
            let cell = other.column.and_then(|at| issued[at]);
            put(store, cell, |it| self.is_same_write(it, request, other));
        }
        if let Some(answer) = request.answers.get(replica) {
            self.assign(store, *answer, Version::Of(request.row));
        }
    }

    pub(super) fn read<S: Store + ?Sized>(&self, store: &mut S, request: &Request, replica: usize) {
        let row = &self.rows[request.row];
        for (index, cell) in row.ancestry().enumerate() {
            put(store, cell, |it| {
                self.cell(it, Version::Current(replica), index)
            });
        }
        put_number(store, row.access, READ);
        self.finish_access(store, request, replica);
    }

    /// Whether the current version of a replica is the write of a request.
    pub(super) fn stores<S: Store + ?Sized>(
        &self,
        store: &S,
        replica: usize,
        request: &Request,
    ) -> S::Term {
        let stored = &self.rows[self.stored[replica]];
        get(store, request.column.and_then(|at| stored.issued[at]))
    }

    /// Whether a write makes a new version although its replica already includes that write. The only repeated write that does not
    /// make a new version is a duplicate that directly follows its original.
    fn is_rewritten<S: Store + ?Sized>(
        &self,
        store: &S,
        request: &Request,
        replica: usize,
    ) -> S::Term {
        let is_unused = get(store, self.rows[request.row].access).is(0);
        let is_duplicate = self.stores(store, replica, request).and(is_unused);
        self.inherits(store, self.stored[replica], request)
            .and(is_duplicate.is(0))
    }

    /// Whether a request brings a replica a version that has been accepted before. It then has the same ancestors.
    pub(super) fn is_accepted_elsewhere<S: Store + ?Sized>(
        &self,
        store: &S,
        request: &Request,
        replica: usize,
    ) -> S::Term {
        let is_new = self.is_rewritten(store, request, replica);
        self.inherits(store, request.row, request).and(is_new.is(0))
    }

    /// Makes a snapshot the basis of a write to one of several replicas.
    pub(super) fn write_from<S: Store + ?Sized>(
        &self,
        store: &mut S,
        request: &Request,
        replica: usize,
        snapshot: Version,
    ) {
        put(store, self.flag, |it| {
            self.is_accepted_elsewhere(it, request, replica).is(0)
        });
        self.assign_if(store, &get(store, self.flag), request.row, snapshot);
        put_number(store, self.flag, 0);
    }

    /// Whether a write loses the version that it replaces. [`Table::flag`] is set if the write is from a variable that is `none`.
    pub(super) fn is_lost<S: Store + ?Sized>(
        &self,
        store: &S,
        request: &Request,
        replica: usize,
        from: Provenance,
    ) -> S::Term {
        match from {
            Provenance::Nothing => get(store, self.flag).and(get(store, self.written[replica])),
            Provenance::Kept(is_current) if !self.is_replicated() => {
                Term::number((!is_current).into())
            }
            _ => self.lacks(store, Version::Of(request.row), replica),
        }
    }

    /// Records that a request writes a replica. It updates which rows include the replica's new current version, and then stores the
    /// request's row as that version.
    pub(super) fn write<S: Store + ?Sized>(
        &self,
        store: &mut S,
        request: &Request,
        replica: usize,
        from: Provenance,
    ) {
        let (own, stored) = (&self.rows[request.row], self.stored[replica]);
        let others = self.lasting.iter().copied();
        for id in others.filter(|it| *it != request.row) {
            let row = &self.rows[id];
            put(store, row.current[replica], |it| {
                // A write that the operation computed from its own read is unknown to the thread until the answer.
                let column = request.column.filter(|_| !self.stored.contains(&id));
                let issued = get(it, column.and_then(|at| row.issued[at]));
                let is_own = issued.and(get(it, own.access).is(READ).is(0));
                let is_new = self.is_rewritten(it, request, replica);
                let is_ancestor = self.inherits(it, id, request).and(is_new.is(0));
                let is_initial = get(it, row.current[replica]).is(0);
                let otherwise = is_initial.choose(Term::number(0), Term::number(LACKS));
                is_own
                    .or(is_ancestor)
                    .choose(Term::number(INCLUDES), otherwise)
            });
        }
        if self.is_replicated() {
            self.set_ancestors(store, request, replica, from);
        }
        put_number(store, own.current[replica], INCLUDES);
        put(store, own.access, |it| {
            let has_read = get(it, own.access).is(READ);
            has_read.choose(Term::number(READ), Term::number(WROTE))
        });
        self.finish_access(store, request, replica);
        self.assign(store, stored, Version::Of(request.row));
        put_number(store, self.written[replica], 1);
        put_number(store, self.flag, 0);
        if self.is_replicated() && from != Provenance::LastRead {
            // The other messages of its call now carry this version, rather than a snapshot or no basis.
            for other in self.requests().filter(|it| it.row != request.row) {
                let is_unused = get(store, self.rows[other.row].access).is(0);
                let condition = self.is_same_write(store, request, other).and(is_unused);
                self.assign_if(store, &condition, other.row, Version::Of(request.row));
            }
        }
    }

    /// Turns the row of a request into the row of the version that the request writes.
    fn set_ancestors<S: Store + ?Sized>(
        &self,
        store: &mut S,
        request: &Request,
        replica: usize,
        from: Provenance,
    ) {
        let own = &self.rows[request.row];
        if from == Provenance::Nothing {
            // A blind write descends from what it replaces, unless it arrives later than where it was first accepted.
            // The cell that says so is assigned last.
            let can_be_delayed = request.answers.is_empty() || self.can_block;
            let accepted = request
                .column
                .filter(|_| can_be_delayed)
                .and_then(|at| own.inherited[at]);
            let mut cells: Vec<_> = own.ancestry().enumerate().collect();
            cells.sort_by_key(|it| it.1 == accepted);
            for (index, cell) in cells {
                put(store, cell, |it| {
                    let replaced = self.cell(it, Version::Current(replica), index);
                    let ancestor = get(it, accepted).choose(get(it, cell), replaced);
                    get(it, self.flag).choose(Term::number(0), ancestor)
                });
            }
        }
        for (other, cell) in own.current.iter().enumerate() {
            put(store, *cell, |it| {
                let is_new = self.is_rewritten(it, request, replica);
                let is_same = self.stores(it, other, request).and(is_new.is(0));
                is_same.choose(Term::number(INCLUDES), get(it, *cell))
            });
        }
        for other in self.requests() {
            let Some(at) = other.column.filter(|at| own.issued[*at].is_some()) else {
                continue;
            };
            put(store, own.inherited[at], |it| {
                get(it, own.inherited[at]).or(match from {
                    Provenance::LastRead => get(it, own.issued[at]),
                    _ => self.is_same_write(it, request, other),
                })
            });
        }
    }

    /// Adds an answer to the answers that a thread is taking, if `counts`. The newer of two answers includes the other. If each
    /// answer is missing a current version that the other has, only their common ancestors count.
    pub(super) fn take_answer<S: Store + ?Sized>(
        &self,
        store: &mut S,
        thread: &Party,
        answer: Version,
        counts: &S::Term,
    ) {
        let (row, earlier) = (&self.rows[thread.newest], Version::Of(thread.newest));
        if row.access.is_none() {
            return;
        }
        let flag = self.flag.filter(|_| self.is_replicated());
        put(store, flag, |it| {
            let is_behind = |a, b| {
                let replicas = 0..self.replicas.len();
                any(replicas.map(|at| self.lacks(it, a, at).and(self.lacks(it, b, at).is(0))))
            };
            is_behind(earlier, answer).and(is_behind(answer, earlier))
        });
        // `row.access` says whether an earlier answer has been taken, and `flag` whether each answer misses a version that the other has.
        let merge = |store: &S, old: S::Term, new: S::Term| {
            let (both, either) = (old.clone().and(new.clone()), old.or(new.clone()));
            get(store, row.access).choose(get(store, flag).choose(both, either), new)
        };
        for (index, cell) in row.cells().enumerate() {
            put(store, cell, |it| {
                let merged = if cell == row.access {
                    Term::number(1)
                } else if index < self.replicas.len() {
                    let [old, new] = [earlier, answer].map(|of| self.lacks(it, of, index).is(0));
                    merge(it, old, new).choose(Term::number(INCLUDES), Term::number(LACKS))
                } else {
                    merge(it, get(it, cell), self.cell(it, answer, index))
                };
                counts.clone().choose(merged, get(it, cell))
            });
        }
        put_number(store, flag, 0);
    }

    /// Takes what a request has read or written, if anything.
    pub(super) fn take_reply<S: Store + ?Sized>(&self, store: &mut S, thread: &Party, row: RowId) {
        if let Some(access) = self.rows[row].access {
            let counts = store.get(access);
            self.take_answer(store, thread, Version::Of(row), &counts);
        }
    }

    /// Ends a thread's call. If the thread has taken any answer, the newest answer becomes its basis.
    pub(super) fn end_call<S: Store + ?Sized>(&self, store: &mut S, thread: &Party) {
        let newest = &self.rows[thread.newest];
        for (cell, answer) in self.rows[thread.basis].cells().zip(newest.cells()) {
            put(store, cell, |it| {
                get(it, newest.access).choose(get(it, answer), get(it, cell))
            });
        }
        self.clear(store, thread.newest);
        self.end_request(store, &thread.request);
    }
}

impl Row {
    /// The cell at an index of [`Row::cells`].
    fn cell(&self, index: usize) -> Cell {
        self.cells().nth(index).flatten()
    }
}
