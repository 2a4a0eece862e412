//! Derives a program that computes with real values, for the interpreter's concrete mode.
//!
//! To keep the number of states finite, a search stores less than the real values of version numbers, counters and *instants*
//! (readings of a clock). For example, it stores only the order of counters, which is called their *ranks*. The derived program
//! has these abstractions turned off.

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
        // A class is a group of counters that are compared with each other. Store their values instead of their ranks, with a
        // bound at the top of the `u16` range.
        for class in &mut program.classes {
            (class.ranks, class.bound) = (false, u16::MAX - 1);
        }
        // `past` and `ahead` limit how far from the present an instant is stored exactly.
        program.rewrite(&mut |part| {
            if let Part::Type(Type::Instant { past, ahead }) = part {
                (*past, *ahead) = (Ticks::MAX, Ticks::MAX);
            }
        });
        program
    }
}
