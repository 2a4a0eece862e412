//! Formatter tests. Each formatted example is also checked for idempotence.

use super::format;

fn formatted(text: &str) -> String {
    let once = format(text).unwrap_or_else(|errors| panic!("{errors:?}\n{text}"));
    assert_eq!(format(&once).as_deref(), Ok(&*once), "the second time");
    once
}

#[track_caller]
fn becomes(text: &str, expected: &str) {
    let after = formatted(text);
    assert!(after == expected, "is\n{after}\nnot\n{expected}");
}

#[track_caller]
fn stays(text: &str) {
    becomes(text, text);
}

#[test]
fn spaces_between_tokens_are_normalised() {
    let cases = [
        ("x=a+b*2", "x = a + b * 2"),
        ("x = a-b  -  1", "x = a-b - 1"),
        ("x=- 1", "x = -1"),
        ("x = a - - 1", "x = a - -1"),
        ("x = ( - a )*( b )", "x = (-a) * (b)"),
        ("x = -(a + 1)", "x = -(a + 1)"),
        ("a , b=api . get( )", "a, b = api.get()"),
        ("store . write ( a ,b )", "store.write(a, b)"),
        ("x = ( a )", "x = (a)"),
        ("x = jobs [ c ] . owner", "x = jobs[c].owner"),
        ("x = job(name :v,done:no)", "x = job(name: v, done: no)"),
        (
            "x = record job with name=v ,done = no",
            "x = record job with name = v, done = no",
        ),
        ("wait 1 .. 2", "wait 1..2"),
        (
            "wait until a<=b and(c>=d or not(e))",
            "wait until a <= b and (c >= d or not (e))",
        ),
        ("x = 1 if (a) else (b)", "x = 1 if (a) else (b)"),
        ("send to (v) to others", "send to(v) to others"),
        ("x = lock . at(v) at(s)", "x = lock.at(v) at (s)"),
        (
            "x = lock.take from(n)within(d)",
            "x = lock.take from (n) within (d)",
        ),
        ("x = 999999999999", "x = 999999999999"),
        (
            "x=all v in 0 .. 2:v>0 implies(a)",
            "x = all v in 0..2: v > 0 implies (a)",
        ),
        (
            "action go  for any n in 0..1 ,when(a)\n      x=n",
            "action go for any n in 0..1, when (a)\n  x = n",
        ),
        ("action (a)", "action(a)"),
        ("x = 007", "x = 007"),
    ];
    for (written, expected) in cases {
        becomes(written, &format!("{expected}\n"));
    }
}

#[test]
fn declaration_headers_and_types_are_spaced() {
    becomes(
        "state\n a:yes / no per  client=yes\n b : 0 .. ttl-1\n c:queue of 1..2 at most(n)\n\
         operation  f ( v:id ,w : yes/no )\n refuse\nfor any  client c ,when a [c]within 2\n a[c]=no\n\
         thread  t ,stopped\n loop\n  wait any\n",
        "state\n  a: yes/no per client = yes\n  b: 0..ttl-1\n  c: queue of 1..2 at most (n)\n\
         operation f(v: id, w: yes/no)\n  refuse\nfor any client c, when a[c] within 2\n  a[c] = no\n\
         thread t, stopped\n  loop\n    wait any\n",
    );
}

#[test]
fn blocks_are_indented_by_two_spaces() {
    becomes(
        "
   operation f
         if a
            refuse
         else if b
              return
         else
          either
               x = 1
          or
            x = 2
",
        "\
operation f
  if a
    refuse
  else if b
    return
  else
    either
      x = 1
    or
      x = 2
",
    );
}

#[test]
fn labelled_statements_are_aligned() {
    becomes(
        "
loop
   a: want
      retry lock.acquire
   longer:   store.read
             if x
                  stop
   alone:
     drop
     b:c:wait 1
",
        "\
loop
  a:      want
          retry lock.acquire
  longer: store.read
          if x
            stop
  alone:
    drop
    b: c: wait 1
",
    );
}

#[test]
fn existing_label_alignment_is_kept() {
    // In one column with `create`, and as wide as `acquire`.
    for text in [
        "loop\n  loop\n    create: want\n            stop\n  load:     store.read\n  save:     store.write\n",
        "loop\n  loop\n    acquire: want\n             stop\n  load:    store.read\n  save:    store.write\n",
    ] {
        stays(text);
    }
    // Unaligned labels.
    for text in [
        "loop\n  loop\n    create: want\n  load:         store.read\n  save:         store.write\n",
        "loop\n  loop\n    create: want\n  load: store.read\n  save:     store.write\n",
    ] {
        becomes(
            text,
            "loop\n  loop\n    create: want\n  load: store.read\n  save: store.write\n",
        );
    }
    // Labels do not align across threads or with those nested in a step.
    becomes(
        "thread a\n  longest: wait 1\nthread b\n  load:    x: wait 2\n",
        "thread a\n  longest: wait 1\nthread b\n  load: x: wait 2\n",
    );
}

#[test]
fn declaration_columns_are_aligned_or_single_spaced() {
    stays("state\n  owner: grant\n  id: id\n");
    becomes(
        "state\n  owner:    grant\n  a: 0..2   per client\n",
        "state\n  owner: grant\n  a:     0..2 per client\n",
    );
    stays("record job\n  name:  id\n  owner: client\n");
}

#[test]
fn repeated_leading_and_trailing_blank_lines_are_removed() {
    becomes(
        "\n \n\nstate\n\n\n  x: id   \n   \n\n# end \n\n\n",
        "state\n\n  x: id\n\n# end\n",
    );
    becomes("", "");
    becomes("\n  \n", "");
}

#[test]
fn trailing_comments_are_aligned() {
    for (length, column) in [(8, 33), (32, 33), (33, 41), (40, 41), (41, 49)] {
        let name = "x".repeat(length - "  : id".len());
        let line = format!("  {name}: id");
        becomes(
            &format!("state\n{line}   # why  so \n  y: id\n  z: id #as well\n"),
            &format!(
                "state\n{line:column$}# why  so\n  y: id\n{:33}#as well\n",
                "  z: id"
            ),
        );
        // Consecutive comments share a column.
        becomes(
            &format!("state # one\n{line} # two\n\n  z: id # three\n"),
            &format!(
                "{:column$}# one\n{line:column$}# two\n\n{:33}# three\n",
                "state", "  z: id"
            ),
        );
    }
    becomes(
        "loop # a\n     # goes on\n  # of its own\n  wait any # b\n            # does not\n",
        "\
loop                             # a
                                 # goes on
  # of its own
  wait any                       # b
  # does not
",
    );
}

#[test]
fn standalone_comments_follow_their_block() {
    becomes(
        "\
 # the text
operation f
      # of the block
      if a
         # of the arm
            refuse
            # at its end
         # of the block again
      # and again
   # neither here nor there
      return
      # at the end
# of the next
operation empty
   # nothing to do
operation g
#   # out of place
  return
# at the end
",
        "\
# the text
operation f
  # of the block
  if a
    # of the arm
    refuse
    # at its end
  # of the block again
  # and again
  # neither here nor there
  return
  # at the end
# of the next
operation empty
  # nothing to do
operation g
  #   # out of place
  return
# at the end
",
    );
    becomes(
        "loop\n  a: want\n     # inside\n     stop\n  # between\n  longer: stop\n          # last\n",
        "loop\n  a:      want\n          # inside\n          stop\n  # between\n  longer: stop\n          # last\n",
    );
    becomes("  # only\n\n#that\n", "# only\n\n#that\n");
}

#[test]
fn each_section_is_aligned_separately() {
    stays("## read\nread: store.read\n\n## write\nlonger: store.write\n");
    becomes(
        "  ## read\n  read: store.read\n ## write\n  longer: store.write\n",
        "## read\nread: store.read\n## write\nlonger: store.write\n",
    );
    becomes(
        "loop\n  read: store.read\n## no section\n  longer: store.write\n",
        "loop\n  read:   store.read\n  ## no section\n  longer: store.write\n",
    );
}

#[test]
fn line_endings_are_preserved() {
    becomes("loop\r\n   wait any\r\n\r\n", "loop\r\n  wait any\r\n");
    becomes("loop\n  wait any", "loop\n  wait any\n");
}

#[test]
fn syntax_errors_are_reported() {
    let errors = format("loop\n  wait any any\nstate\n  x id\n").unwrap_err();
    assert_eq!(errors.len(), 2, "{errors:?}");
}

#[test]
fn tabs_and_comparison_operators_are_normalised() {
    becomes(
        "loop\n\tif a==b or c\t!= (d)\n\t\tbreak\n\t\t# done\n\twait 1\n",
        "loop\n  if a is b or c is not (d)\n    break\n    # done\n  wait 1\n",
    );
}

#[test]
fn any_consistent_indentation_is_accepted_under_a_label() {
    let written = "loop\n>take: want\n>>if a\n>>>hold\n>load: if b\n>>>break\n>>else\n>>>stop\n>>drop\n\
                   >save: if c\n>>break\n>drop\n";
    let expected = "\
loop
  take: want
        if a
          hold
  load: if b
          break
        else
          stop
        drop
  save: if c
          break
  drop
";
    for level in [" ", "  ", "   ", "    ", "        ", "\t"] {
        becomes(&written.replace('>', level), expected);
    }
}

#[test]
fn ambiguous_indentation_is_an_error() {
    for (text, error) in [
        ("loop\n  if a\n\tbreak\n", "tabs and spaces"),
        ("loop\n\twant\n        hold\n", "tabs and spaces"),
        ("take: want\n    hold\n  drop\n", "does not match any block"),
        (
            "take: if a\n         hold\n        drop\n",
            "does not match any block",
        ),
        ("take: if a\n      hold\n", "without a block"),
    ] {
        let errors = format(text).unwrap_err();
        assert!(errors[0].title.contains(error), "{text}: {errors:?}");
    }
}
