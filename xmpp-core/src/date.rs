//! Timestamps in the format of XEP-0082: UTC, ISO 8601, with milliseconds.
//!
//! A time is a number of milliseconds since 1970-01-01T00:00:00Z. Earlier times are not supported.

use time::format_description::well_known::Rfc3339;
use time::{OffsetDateTime, UtcDateTime};

/// The first millisecond of the year 10000, which does not fit in four digits.
const END: u64 = 253_402_300_800_000;

/// Formats a time as `2026-11-21T11:50:00.123Z`. Later times than the year 9999 are clamped to its
/// last millisecond.
pub fn format_utc(millis_since_epoch: u64) -> String {
    let millis = millis_since_epoch.min(END - 1);
    let time = UtcDateTime::from_unix_timestamp((millis / 1000) as i64).unwrap_or(UtcDateTime::MAX);
    let (year, month, day) = time.to_calendar_date();
    // Formatted manually: every saved message and event has a timestamp, and the formatter of
    // `time` is slower.
    let mut text = String::with_capacity(24);
    push_field::<4>(&mut text, year as u16, '-');
    push_field::<2>(&mut text, u8::from(month).into(), '-');
    push_field::<2>(&mut text, day.into(), 'T');
    push_field::<2>(&mut text, time.hour().into(), ':');
    push_field::<2>(&mut text, time.minute().into(), ':');
    push_field::<2>(&mut text, time.second().into(), '.');
    push_field::<3>(&mut text, (millis % 1000) as u16, 'Z');
    text
}

/// Appends the last `DIGITS` decimal digits of `number`, and then `suffix`.
fn push_field<const DIGITS: u32>(text: &mut String, number: u16, suffix: char) {
    for index in (0..DIGITS).rev() {
        let digit = number / 10_u16.pow(index) % 10;
        text.push(char::from(b'0' + digit as u8));
    }
    text.push(suffix);
}

/// Parses a DateTime (XEP-0082 section 3.2).
///
/// The fraction is optional, may have any length and is truncated to milliseconds. The zone is `Z`
/// or an offset such as `-06:00`. Returns `None` for other formats and for times before 1970.
pub fn parse_utc(text: &str) -> Option<u64> {
    u64::try_from(parse_signed(text)?).ok()
}

/// Parses a DateTime that limits a query. Unlike [`parse_utc`], it accepts every year, and moves a
/// time outside the years 1970 to 9999 to the nearest end of that range.
///
/// It also accepts surrounding white space and `24:00:00`, as XML Schema does, which overrules
/// XEP-0082 (section 3.2).
pub fn parse_clamped(text: &str) -> Option<u64> {
    let text = text.trim();
    let (year, rest) = text
        .strip_prefix(['+', '-'])
        .unwrap_or(text)
        .split_once('-')?;
    if year.len() < 4 || !year.bytes().all(|byte| byte.is_ascii_digit()) {
        return None;
    }
    // A leap year stands in for a year that the parser cannot read.
    let validate = || parse_with_end_of_day(&format!("2000-{rest}"));
    if text.starts_with('-') {
        return validate().map(|_| 0);
    }
    match year.trim_start_matches('0') {
        year if year.len() > 4 => validate().map(|_| END),
        year => parse_with_end_of_day(&format!("{year:0>4}-{rest}"))
            .map(|millis| millis.clamp(0, END as i64) as u64),
    }
}

fn parse_with_end_of_day(text: &str) -> Option<i64> {
    match text.split_once("T24:00:00") {
        Some((day, rest)) => Some(parse_signed(&format!("{day}T23:59:59{rest}"))? + 1000),
        None => parse_signed(text),
    }
}

fn parse_signed(text: &str) -> Option<i64> {
    // RFC 3339 also allows other separators and a lower-case `z`; XEP-0082 does not.
    if text.get(10..11) != Some("T") || text.ends_with('z') {
        return None;
    }
    let (minute, rest) = text.split_at_checked("2026-11-21T11:50:".len())?;
    match rest.strip_prefix("60") {
        // A leap second counts as the first second of the next minute. `time` would accept it only
        // at the end of a month, and would drop its fraction.
        Some(rest) => Some(parse_rfc3339(&format!("{minute}59{rest}"))? + 1000),
        None => parse_rfc3339(text),
    }
}

/// Returns the milliseconds since 1970, which are negative for earlier times.
fn parse_rfc3339(text: &str) -> Option<i64> {
    let time = OffsetDateTime::parse(text, &Rfc3339).ok()?;
    Some(time.unix_timestamp() * 1000 + i64::from(time.millisecond()))
}

#[cfg(test)]
mod tests {
    use super::*;

    const MILLIS_PER_DAY: u64 = 86_400_000;

    #[test]
    fn known_times() {
        for (millis, text) in [
            (0, "1970-01-01T00:00:00.000Z"),
            (951_782_400_000, "2000-02-29T00:00:00.000Z"),
            (1_795_261_800_123, "2026-11-21T11:50:00.123Z"),
            (END - 1, "9999-12-31T23:59:59.999Z"),
        ] {
            assert_eq!(format_utc(millis), text);
            assert_eq!(parse_utc(text), Some(millis));
        }
        assert_eq!(format_utc(u64::MAX), "9999-12-31T23:59:59.999Z");
    }

    #[test]
    fn every_day_of_eight_centuries() {
        for day in 0..365 * 800 {
            let millis = day * MILLIS_PER_DAY + day % MILLIS_PER_DAY;
            assert_eq!(parse_utc(&format_utc(millis)), Some(millis));
        }
    }

    #[test]
    fn zones_and_fractions() {
        // The example of XEP-0082 section 3.2.
        assert_eq!(parse_utc("1969-07-21T02:56:15Z"), None);
        assert_eq!(
            parse_utc("2002-09-10T23:08:25Z"),
            parse_utc("2002-09-10T17:08:25-06:00")
        );
        assert_eq!(parse_utc("1970-01-01T01:00:00.5+01:00"), Some(500));
        assert_eq!(parse_utc("1970-01-01T00:00:00.0019999Z"), Some(1));
        assert_eq!(parse_utc("1969-12-31T23:59:59.9999Z"), None);
        assert_eq!(parse_utc("1969-12-31T23:30:00-00:30"), Some(0));
        assert_eq!(parse_utc("9999-12-31T23:00:00-01:00"), Some(END));
    }

    #[test]
    fn limits_of_queries_may_be_in_any_year() {
        for (text, millis) in [
            ("1969-07-20T21:56:15-05:00", Some(0)),
            ("0000-01-01T00:00:00+14:00", Some(0)),
            ("-0044-03-15T12:00:00Z", Some(0)),
            ("\n 1970-01-01T00:00:00.12345678901234567890Z ", Some(123)),
            ("1970-01-01T24:00:00-00:00", Some(MILLIS_PER_DAY)),
            ("9999-12-31T23:59:59-14:00", Some(END)),
            ("+275760-09-13T00:00:00.000Z", Some(END)),
            ("292278994-08-17T07:12:55.807+00:00", Some(END)),
            ("10000-13-01T00:00:00Z", None),
            ("1969-02-29T00:00:00Z", None),
            ("1970-01-01T24:00:01Z", None),
            ("70-01-01T00:00:00Z", None),
            ("", None),
        ] {
            assert_eq!(parse_clamped(text), millis, "{text}");
        }
    }

    #[test]
    fn leap_second_counts_as_the_next_second() {
        assert_eq!(
            parse_utc("2016-12-31T23:59:60Z"),
            parse_utc("2017-01-01T00:00:00Z")
        );
        assert_eq!(parse_utc("1970-01-01T00:00:60.25Z"), Some(60_250));
        assert_eq!(parse_utc("1969-12-31T23:59:60Z"), Some(0));
    }

    #[test]
    fn invalid_timestamps_are_rejected() {
        for text in [
            "",
            "2002",
            "2002-09-10",
            "2002-09-10T23:08:25",
            "2002-09-10 23:08:25Z",
            "2002-09-10t23:08:25Z",
            "2002-09-10T23:08:25z",
            "+2002-09-10T23:08:25Z",
            "2002-13-10T23:08:25Z",
            "2002-02-29T23:08:25Z",
            "2002-09-10T24:08:25Z",
            "2002-09-10T23:60:25Z",
            "2002-09-10T23:08:61Z",
            "2002-09-10T23:08:25.Z",
            "2002-09-10T23:08:25ZZ",
            "2002-09-10T23:08:25+0600",
            "20020910T23:08:25",
            "2002-09-10T23:08:25+24:00",
            "２002-09-10T23:08:25Z",
            "2002-00-10T00:00:00Z",
            "2002-01-00T00:00:00Z",
        ] {
            assert_eq!(parse_utc(text), None, "{text}");
        }
    }
}
