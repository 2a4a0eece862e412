//! Where a schedule says what it says, so that an obstacle can be shown where it was written.

use fencepost_language::document::SpecError;
use fencepost_language::document::text::Location;
use fencepost_language::program::ClientId;
use fencepost_loader::Model;

use super::obstacle::{Obstacle, SchedulePart};

/// The places of a plan.
#[derive(Clone, Debug)]
pub(super) struct Places {
    /// One for each client of the world.
    pub clients: Vec<ClientPlaces>,
    /// One for each happening.
    pub happens: Vec<Location>,
}

/// The places of a client's course.
#[derive(Clone, Debug)]
pub(super) struct ClientPlaces {
    /// Where it says when the client comes, or else its name.
    pub client: Location,
    /// One for each pause.
    pub pauses: Vec<Location>,
    /// One for each written step.
    pub steps: Vec<Location>,
}

impl ClientPlaces {
    pub(super) fn new(client: &Location) -> ClientPlaces {
        ClientPlaces {
            client: client.clone(),
            pauses: Vec::new(),
            steps: Vec::new(),
        }
    }
}

impl Places {
    /// The obstacle as a mistake in the file.
    pub(super) fn mistake(&self, obstacle: &Obstacle, model: &Model) -> SpecError {
        let place = self.place(obstacle.client, obstacle.spot);
        let mistake = SpecError::at(place, obstacle.title(model), obstacle.label());
        let mistake = match &obstacle.last {
            Some(last) => mistake.note(format!("what it did last: {last}")),
            None => mistake,
        };
        mistake.help(obstacle.help(model))
    }

    fn place(&self, client: ClientId, spot: SchedulePart) -> &Location {
        let places = &self.clients[usize::from(client)];
        let place = match spot {
            SchedulePart::Pause(position) => places.pauses.get(position),
            SchedulePart::Step(position) => places.steps.get(position),
            SchedulePart::Happening(position) => self.happens.get(position),
            SchedulePart::Client => None,
        };
        place.unwrap_or(&places.client)
    }
}
