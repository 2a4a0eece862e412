//! Builds seccomp filters, with which Linux applies an action, such as an error or a stop for the tracer, to selected system calls.
//!
//! A process cannot remove a filter, and its children inherit the filter. A program under test may connect only to the ports that it
//! is given. The *mechanism*, which is either the preloaded library or the tracer, checks each `connect` for that.

use std::collections::BTreeMap;

use nix::libc;
use seccompiler::{
    BpfProgram, SeccompAction, SeccompCmpArgLen, SeccompCmpOp, SeccompCondition, SeccompFilter,
    SeccompRule,
};

use super::Mechanism;

/// A marker that `preload/sockets.c` passes as a fourth argument of `connect` after it has checked the address. The system call
/// itself has only three arguments. The value is "fence" in ASCII.
const CHECKED: u64 = 0x66_656e_6365;

/// The number of a system call, and an optional test of one of its arguments. A test consists of the index of the argument, a
/// comparison, and the value to compare with.
pub(super) type Rule = (libc::c_long, Option<(u8, SeccompCmpOp, u64)>);

/// Applies `action` to the calls that match a rule, and allows the others. Several rules for one call must all have a test.
pub(super) fn compile(rules: Vec<Rule>, action: SeccompAction) -> BpfProgram {
    let mut by_call = BTreeMap::<_, Vec<_>>::new();
    for (call, test) in rules {
        let rule = test.map(|(argument, operator, value)| {
            SeccompCondition::new(argument, SeccompCmpArgLen::Qword, operator, value)
                .and_then(|it| SeccompRule::new(vec![it]))
                .expect("the argument exists")
        });
        by_call.entry(call).or_default().extend(rule);
    }
    (std::env::consts::ARCH.try_into())
        .and_then(|it| SeccompFilter::new(by_call, SeccompAction::Allow, action, it))
        .and_then(BpfProgram::try_from)
        .expect("the filter is short, and build.rs has checked the processor")
}

/// A filter that rejects the ways to open a connection that `mechanism` does not see: `io_uring`, TCP Fast Open and, under the
/// library, a `connect` that has bypassed the library.
pub(super) fn guard(mechanism: Mechanism) -> BpfProgram {
    let flag = libc::MSG_FASTOPEN.cast_unsigned().into();
    // `argument` is the index of the call's flags.
    let with_fast_open = |argument| Some((argument, SeccompCmpOp::MaskedEq(flag), flag));
    let mut rules = vec![
        (libc::SYS_io_uring_setup, None),
        (libc::SYS_sendto, with_fast_open(3)),
        (libc::SYS_sendmsg, with_fast_open(2)),
        (libc::SYS_sendmmsg, with_fast_open(3)),
    ];
    if mechanism == Mechanism::Library {
        rules.push((libc::SYS_connect, Some((3, SeccompCmpOp::Ne, CHECKED))));
    }
    compile(rules, SeccompAction::Errno(libc::EPERM.cast_unsigned()))
}
