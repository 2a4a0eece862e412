//! Turns off the abstractions of a program's values, for the interpreter's concrete mode.
//!
//! A search abstracts from version numbers, counters and clock readings to keep the number of states finite.

use crate::program::stamps::Precision;
use crate::program::{Program, Ticks, Type};
use crate::transform::rewrite::Part;

impl Program {
    /// Returns a copy of this program with real version numbers, unbounded counters and instants of any age.
    ///
    /// # Panics
    /// If its code is longer than the resolver allows.
    pub fn concrete(&self) -> Program {
        let mut program = self.clone();
        program
            .count_versions()
            .expect("the resolver has checked the length of this code");
        if let Some(timing) = &mut program.timing {
            timing.stamps.precision = Precision::Concrete;
        }
        for class in &mut program.classes {
            (class.ranks, class.bound) = (false, u16::MAX - 1);
        }
        program.rewrite(&mut |part| {
            if let Part::Type(Type::Instant { past, ahead }) = part {
                (*past, *ahead) = (Ticks::MAX, Ticks::MAX);
            }
        });
        program
    }
}
