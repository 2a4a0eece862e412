//! The compiled world, held against what is known of it.

mod guide_counts;
mod honest;
mod lockstep;
