//! Source locations of a plan's parts, used to report an [`Obstacle`] in the schedule file.

use fencepost_language::document::SpecError;
use fencepost_language::document::text::Location;
use fencepost_language::program::ClientId;
use fencepost_loader::Model;

use super::obstacle::{Obstacle, SchedulePart};

#[derive(Clone, Debug)]
pub(super) struct Places {
    pub clients: Vec<ClientPlaces>,
    pub happens: Vec<Location>,
}

#[derive(Clone, Debug)]
pub(super) struct ClientPlaces {
    /// The `arrives` value, or else the name.
    pub client: Location,
    pub pauses: Vec<Location>,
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
