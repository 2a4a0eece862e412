//! The slots of clocks that differ from true time, and of what runs on them.

use super::value::Scalar;

/// Where a clock stands.
#[derive(Clone, Debug)]
pub(super) struct ClockSlots {
    /// Which of its beats comes next, if it has several.
    pub(super) beat: Option<u16>,
    /// How far it is ahead of true time, if that can change.
    pub(super) ahead: Option<u16>,
    /// How that stands in its slot; without one it is the lowest.
    pub(super) shown: Scalar,
}

/// A slot that runs on a clock which does not always keep time.
#[derive(Clone, Debug)]
pub(super) struct OnClock {
    pub(super) clock: u8,
    /// How many ticks are left.
    pub(super) left: u16,
    /// The number in the slot when it is over.
    pub(super) over: u16,
    /// The holder of a lock, who holds it no more when it is over.
    pub(super) holder: Option<u16>,
}

impl OnClock {
    /// So many ticks pass on its clock; less than 0 if that is set back. What is over stays over.
    pub(super) fn pass(&self, ticks: i32, state: &mut [u16]) {
        let cell = &mut state[usize::from(self.left)];
        if *cell <= self.over {
            return;
        }
        let left = (i32::from(*cell) - ticks).max(self.over.into());
        *cell = u16::try_from(left).unwrap_or(u16::MAX);
        if let (0, Some(holder)) = (left, self.holder) {
            state[usize::from(holder)] = 0;
        }
    }

    /// The slots that it has.
    pub(super) fn slots(&self) -> impl Iterator<Item = u16> + use<> {
        std::iter::once(self.left).chain(self.holder)
    }
}
