//! What 0.5.0 adds to the checks of earlier releases, written by `generate.py`.

use super::*;

const _: () = { fn f(a: &property::Monitors) { let _: Vec<_> = <property::Monitors>::acceptance(a); } };
const _: () = { fn f(a: &property::Monitors) { let _: Vec<_> = <property::Monitors>::relaxed_acceptance(a); } };

use fencepost::{run_command_line as _};
const _: () = { fn f() -> std::process::ExitCode { run_command_line() } };

const _: () = { fn f(a: search::found::PropertySet) { let _: _ = <search::found::PropertySet>::checks(a); } };

const _: () = { fn f(x: &search::rules::Loop) { is::<search::rules::Loop>(x); } };

const _: () = { #[derive(Debug)] struct Own; impl search::rules::Rules for Own {
    fn slots(self: &Self) -> &[search::rules::Slot] { unreachable!() }
    fn groups(self: &Self) -> &[search::rules::Group] { unreachable!() }
    fn parts(self: &Self) -> &[search::rules::Part] { unreachable!() }
    fn tick_reads(self: &Self) -> &search::rules::SlotSet { unreachable!() }
    fn initial(self: &Self) -> Vec<u16> { unreachable!() }
    fn fire(self: &Self, group: usize, state: &search::rules::Slots, visit: &mut dyn FnMut(search::rules::Kind, &search::rules::Slots)) -> Result<(), String> { unreachable!() }
    fn can_tick(self: &Self, state: &search::rules::Slots) -> bool { unreachable!() }
    fn tick(self: &Self, part: usize, state: &mut search::rules::Slots) { unreachable!() }
    fn tick_kind(self: &Self) -> search::rules::Kind { unreachable!() }
    fn violated(self: &Self) -> Option<(u16, Vec<Property>)> { unreachable!() }
    fn asked(self: &Self) -> search::found::PropertySet { unreachable!() }
    fn loops(self: &Self) -> &[search::rules::Loop] { unreachable!() }
    fn facts(self: &Self, state: &search::rules::Slots) -> u64 { unreachable!() }
    fn like_clients(self: &Self) -> &[Vec<u8>] { unreachable!() }
    fn like_servers(self: &Self) -> &[u8] { unreachable!() }
    fn derived(self: &Self) -> &[u16] { unreachable!() }
    fn derive(self: &Self, state: &mut search::rules::Slots) { unreachable!() }
} };
const _: () = { #[derive(Debug)] struct Own; impl search::rules::Rules for Own {
    fn slots(self: &Self) -> &[search::rules::Slot] { unreachable!() }
    fn groups(self: &Self) -> &[search::rules::Group] { unreachable!() }
    fn parts(self: &Self) -> &[search::rules::Part] { unreachable!() }
    fn tick_reads(self: &Self) -> &search::rules::SlotSet { unreachable!() }
    fn initial(self: &Self) -> Vec<u16> { unreachable!() }
    fn fire(self: &Self, group: usize, state: &search::rules::Slots, visit: &mut dyn FnMut(search::rules::Kind, &search::rules::Slots)) -> Result<(), String> { unreachable!() }
    fn can_tick(self: &Self, state: &search::rules::Slots) -> bool { unreachable!() }
    fn tick(self: &Self, part: usize, state: &mut search::rules::Slots) { unreachable!() }
    fn tick_kind(self: &Self) -> search::rules::Kind { unreachable!() }
    fn violated(self: &Self) -> Option<(u16, Vec<Property>)> { unreachable!() }
    fn asked(self: &Self) -> search::found::PropertySet { unreachable!() }
    fn loops(self: &Self) -> &[search::rules::Loop] { unreachable!() }
    fn facts(self: &Self, state: &search::rules::Slots) -> u64 { unreachable!() }
    fn like_clients(self: &Self) -> &[Vec<u8>] { unreachable!() }
    fn like_servers(self: &Self) -> &[u8] { unreachable!() }
    fn derived(self: &Self) -> &[u16] { unreachable!() }
    fn derive(self: &Self, state: &mut search::rules::Slots) { unreachable!() }
    fn needs_nonzero(self: &Self, _: usize) -> Option<u16> { unreachable!() }
    fn disabling_values(self: &Self, _: usize) -> &[u16] { unreachable!() }
    fn dues(self: &Self) -> &[search::rules::SlotSet] { unreachable!() }
    fn is_due(self: &Self, index: usize, state: &search::rules::Slots) -> bool { unreachable!() }
    fn recurring_dues(self: &Self) -> Vec<usize> { unreachable!() }
    fn is_cut(self: &Self, _: &search::rules::Slots) -> bool { unreachable!() }
    fn relaxed_loops(self: &Self) -> &[search::rules::Loop] { unreachable!() }
    fn fact_reads(self: &Self) -> search::rules::SlotSet { unreachable!() }
    fn lists(self: &Self) -> &[std::ops::Range<u16>] { unreachable!() }
    fn key_stride(self: &Self, _: u8) -> u16 { unreachable!() }
    fn note_live_ids(self: &Self, _: usize) { unreachable!() }
    fn subject(self: &Self) -> String { unreachable!() }
    fn doubts(self: &Self) -> u64 { unreachable!() }
    fn doubt(self: &Self, _: u64) { unreachable!() }
    fn executed(self: &Self) -> Vec<u8> { unreachable!() }
    fn execute(self: &Self, _: &[u8]) { unreachable!() }
} };

const _: () = { fn f(a: &world::Checked) { let _: Vec<_> = <world::Checked>::acceptance(a); } };

const _: () = { fn f() { implements!(world::ClocksState: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Debug + PartialEq + Eq + std::hash::Hash + Clone); } };
