//! Lowers a server's grants and releases.
//!
//! Each statement splits on the lock and the client, so that its observation is constant.
//!
//! To *lower* is to translate into the compiler's intermediate representation: the methods here emit code that the search runs later.
//! An *observation* is an event that the code reports to the monitors, which check the properties. A *grant field* is a server's
//! variable that names a lock's holder. Its first slot has the client's number plus 1, or 0 if the lock is free, and a second slot can
//! have the remaining lease. A *promise* is one server's commitment that a client has the lock. A *quorum* is the number of servers
//! that must name a client before it holds the lock.

use fencepost_language::program::{ClientId, Expr as Source, LockId, Place, ServerId};
use fencepost_semantics::interpreter::observation::{ClearedBy, Observation};

use super::builder::Builder;
use super::scope::{Actor, Address, Scope};
use crate::ir::{Event, Expr, FALSE, sum};
use crate::layout::Shape;

impl Builder<'_> {
    /// Lowers the assignment of a client to a grant field. `durations` are the length of the lease and the length promised to the
    /// client. If `joins` is true, the server replicates a live lease of another server instead of making a new grant.
    pub(super) fn grant(
        &mut self,
        scope: &Scope,
        place: &Place,
        to: &Source,
        durations: [&Option<Source>; 2],
        joins: bool,
    ) {
        let to = self.value(scope, to, Some(&place.ty));
        let [length, promised] = durations.map(|it| it.as_ref().map(|it| self.duration(scope, it)));
        let lease = promised.or(length.clone()).map(|it| it.expr);
        let releases = to
            .is_none()
            .or(length.as_ref().map_or(FALSE, |it| it.expr.is(0)));
        let thread = scope
            .actor
            .caller()
            .map(|_| scope.actor.thread(self.program));
        let grant = |b: &mut Self, field: &Address, client| {
            let (lock, server) = (field.lock, b.grantor(scope.actor, field.lock));
            // A holder that passes the lock on releases it.
            if let Some(caller) = scope.actor.caller().filter(|it| *it != client && !joins) {
                b.when(b.get(field.offset).is(u8::from(caller) + 1), |b| {
                    b.release(scope.actor, field, false);
                });
            }
            b.event(if joins {
                Event::Fixed(Observation::Joined {
                    lock,
                    server,
                    client,
                })
            } else {
                Event::Granted {
                    lock,
                    server,
                    client,
                    thread,
                    lease: lease.clone(),
                    is_new: b.completes_quorum(field, client),
                }
            });
            if let (Some(length), Shape::Grant { max_lease, .. }) = (&length, &*field.shape) {
                let too_long = length.is_outside(i32::MIN, (*max_lease).into());
                b.fail_if(
                    too_long,
                    format_args!("the lease of `{}` exceeds its bound", field.name),
                );
            }
            if field.shape.size() > 1 {
                b.set(
                    field.offset + 1,
                    length.as_ref().map_or(0.into(), |it| it.expr.clone()),
                );
            }
            b.set(field.offset, u8::from(client) + 1);
        };
        let field = self.address(scope, place);
        self.with_target(&field, &mut |b, field| {
            b.branch(
                releases.clone(),
                |b| {
                    // A lease of 0 ticks expires at once, which is not a release by the caller.
                    let server = Actor {
                        operation: None,
                        ..scope.actor
                    };
                    b.branch(
                        to.is_none(),
                        |b| b.release(scope.actor, field, false),
                        |b| b.release(server, field, false),
                    );
                },
                |b| {
                    b.switch(to.number_or(-1), b.clients(), |b, client| {
                        grant(b, field, client);
                    });
                },
            );
        });
    }

    /// Whether this field does not name the client yet, and is the last field that the client needs for a quorum.
    fn completes_quorum(&self, field: &Address, client: ClientId) -> Expr {
        let others =
            self.layout.grants.iter().filter(|it| {
                it.lock == field.lock && it.holder != field.offset && it.can_name(client)
            });
        let names_client = |slot| self.get(slot).is(u8::from(client) + 1);
        let quorum = self.program.locks[field.lock].quorum.max(1);
        names_client(field.offset)
            .not()
            .and(sum(others.map(|it| names_client(it.holder))).is(quorum - 1))
    }

    /// The server that the monitors see. A shared field belongs to server 0.
    fn grantor(&self, actor: Actor, lock: LockId) -> ServerId {
        let server = actor.server.filter(|_| !self.program.locks[lock].shared);
        server.map_or(0, |(_, server)| server)
    }

    /// Clears a grant field at a constant address. If `revokes` is true, the monitors see a revocation instead of a release by the
    /// caller.
    pub(super) fn release(&mut self, actor: Actor, field: &Address, revokes: bool) {
        let (lock, server) = (field.lock, self.grantor(actor, field.lock));
        let thread = actor.caller().map(|_| actor.thread(self.program));
        let by = if revokes {
            ClearedBy::Contract
        } else {
            actor.caller().map_or(ClearedBy::Nobody, ClearedBy::Client)
        };
        let holders = [None].into_iter().chain(self.clients().map(Some));
        self.switch(self.get(field.offset), holders, |b, holder| {
            match (holder, by) {
                (Some(client), _) => b.observe(Observation::Cleared {
                    lock,
                    server,
                    client,
                    by,
                    thread,
                }),
                // A caller that releases a free lock still gives up its promise.
                (None, ClearedBy::Client(client)) => b.observe(Observation::GivenBack {
                    lock,
                    server,
                    client,
                    thread: actor.thread(b.program),
                }),
                (None, _) => {}
            }
        });
        (0..field.shape.size()).for_each(|cell| self.set(field.offset + cell, 0));
    }
}
