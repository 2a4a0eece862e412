//! Resolves a server that code names by its number: `lock[2]`, or a constant where a server is expected. Numbers start at 1.
//!
//! The result is a literal. The servers of that service are then no longer interchangeable, so they are excluded from *symmetry
//! reduction*, which merges states that differ only in the order of identical servers.

use super::lower::{Context, Lower, Typed};
use super::type_exprs::server_literal;
use super::types::Ty;
use crate::program::{Expr, Literal, ServiceId, Type};
use crate::syntax::ast::{self, SpannedExpr};

impl Lower<'_, '_> {
    /// The service that an expression names, unless a variable has that name.
    pub(super) fn as_service(&mut self, expr: &SpannedExpr) -> Option<ServiceId> {
        match &expr.node {
            ast::Expr::Name(name) if self.lookup(name).is_none() => self.env.service(name),
            _ => None,
        }
    }

    /// Resolves the expression `service[index]`.
    pub(super) fn numbered_server(&mut self, service: ServiceId, index: &SpannedExpr) -> Typed {
        self.expected(index, &Type::Server(service))
            .unwrap_or_else(Typed::unknown)
    }

    /// Converts a constant number to a server if the expected type is a server. Returns any other expression unchanged.
    pub(super) fn as_server_if_expected(
        &mut self,
        expr: &SpannedExpr,
        typed: Typed,
        expected: Option<&Type>,
    ) -> Typed {
        let (
            Some(&Type::Server(service)),
            Expr::Value(Literal::Number(number)),
            Ty::Is(Type::Number { .. }),
        ) = (expected, &typed.expr, &typed.ty)
        else {
            return typed;
        };
        // Record that the property distinguishes the servers of this service.
        if self.context == Context::Property {
            self.global().named.servers.insert(service);
        }
        // `dead` means that the parameters turn this line off. They may also have removed the server that the line names, so use
        // server 1, which always exists.
        let number = if self.dead { 1 } else { *number };
        match server_literal(self.env, service, number, &expr.span, self.report) {
            Some(server) => Typed::new(Expr::Value(server), Type::Server(service)),
            None => Typed::unknown(),
        }
    }

    /// Returns the help for code that does not name a server correctly. In a client's code, the help also explains how each client
    /// can have its own server.
    pub(super) fn how_to_name_a_server(&self, service: ServiceId) -> String {
        let name = self.env.services[usize::from(service)].name;
        let help = format!("name a server by a constant, as in `{name}[1]`");
        match self.context.kind() {
            Some(_) => format!(
                "{help}; to give each client its own server, write `{name}[home]` and set \
                 `copies = [{{ name = \"A\", home = 1 }}, …]`"
            ),
            None => help,
        }
    }
}
