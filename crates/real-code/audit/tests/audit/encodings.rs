//! A log is read whole in each encoding and with each line end, or refused.

use std::io::Write;

use crate::read;

const LOG: &str = "I0304 10:00:00.000000 1 leaderelection.go:1] successfully acquired lease a/b\n\
    I0304 10:00:01.000000 1 main.go:1] working\n\
    I0304 10:00:09.000000 1 leaderelection.go:1] failed to renew lease a/b: timed out\n";

fn utf16(text: &str) -> Vec<u8> {
    text.encode_utf16().flat_map(u16::to_le_bytes).collect()
}

/// The line of each event.
fn lines(log: impl AsRef<[u8]>) -> Vec<u32> {
    let history = read(log).unwrap();
    Vec::from_iter((0..history.len()).map(|event| history.place(event).line))
}

#[test]
fn each_line_end_and_a_stray_byte_give_the_same_events() {
    let (before, after) = LOG.split_once("working").unwrap();
    let with = |stray: &[u8]| [before.as_bytes(), stray, after.as_bytes()].concat();
    for log in [
        LOG.into(),
        LOG.replace('\n', "\r\n").into(),
        (LOG.replace('\n', "\r") + "\n").into(),
        LOG.replacen('\n', "\r", 1).into(),
        utf16(&format!("\u{feff}{}", LOG.replace('\n', "\r"))),
        with(b"caf\xe9"),
        with(b"\0"),
        [&[0; 100], LOG.as_bytes()].concat(),
    ] {
        assert_eq!(lines(&log), [1, 3], "{}", log.escape_ascii());
    }
}

#[test]
fn a_line_end_or_a_character_may_straddle_two_reads() {
    for padding in 8180..8196 {
        let log = format!("{}é\r\n{LOG}", "-".repeat(padding));
        assert_eq!(lines(log), [2, 4], "{padding}");
    }
}

#[test]
fn what_is_not_text_is_refused_with_its_cause() {
    let gzip = |bytes: &[u8]| {
        let mut encoder = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
        encoder.write_all(bytes).unwrap();
        encoder.finish().unwrap()
    };
    let unmarked = "UTF-16 without a byte order mark";
    let utf32 = format!("\u{feff}{LOG}");
    let utf32 = utf32.chars().map(u32::from).flat_map(u32::to_le_bytes);
    for (log, cause) in [
        (utf16(LOG), unmarked),
        (utf16("[\n{\"op\":\"hold\"}]"), unmarked),
        // PowerShell appends in UTF-16.
        ([LOG.into(), utf16(LOG)].concat(), unmarked),
        (utf32.collect(), "UTF-32"),
        (
            [LOG.as_bytes(), b"\n", &[0; 100], LOG.as_bytes()].concat(),
            "lost lines",
        ),
        (gzip(&gzip(LOG.as_bytes())), "gzip twice"),
        ([b"\x04\x22\x4d\x18", LOG.as_bytes()].concat(), "lz4"),
    ] {
        let error = read(log).unwrap_err();
        assert!(error.message.contains(cause), "{error}");
    }
}

#[test]
fn binary_data_is_refused_but_text_in_another_encoding_is_not() {
    // These have no NUL byte, and no known signature.
    let noise = |length: u32| {
        let bytes = (1..=length).map(|index| index.wrapping_mul(2_654_435_761).to_be_bytes()[0]);
        Vec::from_iter(bytes.filter(|byte| *byte != 0))
    };
    let beside_a_log = |file: &[u8]| {
        let mut reader = fencepost_audit::Reader::new(None, Default::default());
        reader.read("a", LOG.as_bytes()).unwrap();
        reader.read("b", file)
    };
    let log = LOG.as_bytes();
    for file in [
        noise(20),
        noise(2000),
        [log, &noise(200)].concat(),
        [&noise(200), log].concat(),
    ] {
        let error = beside_a_log(&file).unwrap_err();
        assert!(error.message.contains("binary data"), "{error}");
    }
    let header = b"I0304 10:00:10.000000 1 main.go:1] ";
    let cyrillic = b"\xee\xf8\xe8\xe1\xea\xe0 ".repeat(20);
    for file in [
        [header, &cyrillic[..], b"\n", &cyrillic].concat(),
        [log, header, &noise(32)].concat(),
    ] {
        assert_eq!(beside_a_log(&file), Ok(()), "{}", file.escape_ascii());
    }
}
