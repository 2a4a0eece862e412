//! What is executed by whoever begins anew.

use super::code::Is;
use super::lower::Lower;

/// What is executed by whoever begins anew.
#[derive(Debug, Default)]
pub(super) struct Restarts {
    /// By service and server.
    pub(super) servers: Vec<Vec<Option<usize>>>,
    /// By client.
    pub(super) clients: Vec<Option<usize>>,
}

impl Restarts {
    /// The routines of `on restart`.
    pub(super) fn new(lower: &mut Lower<'_>) -> Result<Restarts, String> {
        let program = lower.program;
        let mut routine =
            |code: Option<u16>, is: Is| code.map(|code| lower.routine(code, is, &[])).transpose();
        let mut restarts = Restarts::default();
        for (number, service) in (0u8..).zip(&program.services) {
            let servers = (0..service.servers).map(|server| Is {
                server: Some((number, server)),
                ..Is::default()
            });
            let routines = servers.map(|is| routine(service.on_restart, is));
            restarts.servers.push(routines.collect::<Result<_, _>>()?);
        }
        for (number, client) in (0u8..).zip(&program.clients) {
            let is = Is {
                client: Some(number),
                ..Is::default()
            };
            let code = program.kinds[usize::from(client.kind)].on_restart;
            restarts.clients.push(routine(code, is)?);
        }
        Ok(restarts)
    }
}
