//! Exact rational numbers, written as decimals, percentages or parts per million.

use std::cmp::Ordering;
use std::fmt;

const MILLION: i64 = 1_000_000;

/// A rational number in lowest terms. Operations return `None` if a term overflows or they divide by 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Fraction {
    numerator: i64,
    /// The denominator is always positive.
    denominator: i64,
}

impl From<i64> for Fraction {
    fn from(numerator: i64) -> Fraction {
        Fraction {
            numerator,
            denominator: 1,
        }
    }
}

impl Fraction {
    fn new(numerator: i128, denominator: i128) -> Option<Fraction> {
        // Euclid's algorithm finds the greatest common divisor. It gets the denominator's sign, so that the new denominator is
        // positive.
        let (mut divisor, mut rest) = (denominator.abs(), numerator.abs());
        while rest != 0 {
            (divisor, rest) = (rest, divisor % rest);
        }
        let divisor = divisor * denominator.signum();
        Some(Fraction {
            numerator: numerator.checked_div(divisor)?.try_into().ok()?,
            denominator: (denominator / divisor).try_into().ok()?,
        })
    }

    /// Parses `3`, `0.99`, `1e-4`, `1.5%` or `100ppm`, without a sign.
    pub fn parse(text: &str) -> Option<Fraction> {
        let text = text.trim();
        // `shift` is the number of places by which the suffix moves the decimal point.
        let (number, shift) = match (text.strip_suffix('%'), text.strip_suffix("ppm")) {
            (Some(number), _) => (number.trim_end(), 2),
            (_, Some(number)) => (number.trim_end(), 6),
            _ => (text, 0),
        };
        let (number, exponent) = number.split_once("e-").unwrap_or((number, "0"));
        let (whole, decimals) = number.split_once('.').unwrap_or((number, "0"));
        let is_numeral = |it: &str| !it.is_empty() && it.bytes().all(|it| it.is_ascii_digit());
        if ![whole, decimals, exponent].into_iter().all(is_numeral) {
            return None;
        }
        let places = decimals.len() + shift + usize::from(exponent.parse::<u8>().ok()?);
        Fraction::new(
            format!("{whole}{decimals}").parse().ok()?,
            10_i128.checked_pow(places.try_into().ok()?)?,
        )
    }

    /// Like [`Fraction::parse`], but returns `None` for a plain integer.
    pub fn literal(text: &str) -> Option<Fraction> {
        Fraction::parse(text).filter(|_| !text.trim().bytes().all(|it| it.is_ascii_digit()))
    }

    /// This many parts per million.
    pub fn of_ppm(parts: i64) -> Fraction {
        Fraction::new(parts.into(), MILLION.into()).expect("reducing cannot overflow")
    }

    /// The value in parts per million, if that is a whole number.
    pub fn ppm(self) -> Option<i64> {
        self.times(MILLION.into())?.whole()
    }

    /// The numerator and the denominator.
    pub fn terms(self) -> (i64, i64) {
        (self.numerator, self.denominator)
    }

    /// The numerator and the denominator as `i128`, in which the product of two terms cannot overflow.
    fn wide(self) -> (i128, i128) {
        (self.numerator.into(), self.denominator.into())
    }

    /// The value, if it is a whole number.
    pub fn whole(self) -> Option<i64> {
        (self.denominator == 1).then_some(self.numerator)
    }

    /// The nearest whole number. A half is rounded up.
    pub fn rounded(self) -> i64 {
        let rest = self.numerator.rem_euclid(self.denominator);
        self.numerator.div_euclid(self.denominator) + i64::from(rest >= self.denominator - rest)
    }

    /// The sum.
    pub fn plus(self, other: Fraction) -> Option<Fraction> {
        let ((a, b), (c, d)) = (self.wide(), other.wide());
        Fraction::new(a * d + c * b, b * d)
    }

    /// The difference.
    pub fn minus(self, other: Fraction) -> Option<Fraction> {
        let ((a, b), (c, d)) = (self.wide(), other.wide());
        Fraction::new(a * d - c * b, b * d)
    }

    /// The product.
    pub fn times(self, other: Fraction) -> Option<Fraction> {
        let ((a, b), (c, d)) = (self.wide(), other.wide());
        Fraction::new(a * c, b * d)
    }

    /// The quotient.
    pub fn over(self, other: Fraction) -> Option<Fraction> {
        let ((a, b), (c, d)) = (self.wide(), other.wide());
        Fraction::new(a * d, b * c)
    }

    /// Formats the value as a percentage such as `1.2%`, if that is exact. Otherwise formats it as `Display` does.
    pub fn percentage(self) -> String {
        let percent = self.times(100.into()).and_then(Fraction::decimal);
        percent.map_or_else(|| self.to_string(), |it| it + "%")
    }

    /// The exact decimal form, if there is one with at most 18 places.
    fn decimal(self) -> Option<String> {
        let (numerator, denominator) = self.wide();
        let places = (0..=18).find(|it| 10_i128.pow(*it) % denominator == 0)?;
        let scale = 10_i128.pow(places);
        let size = numerator.abs() * (scale / denominator);
        let sign = if numerator < 0 { "-" } else { "" };
        Some(match places as usize {
            0 => numerator.to_string(),
            places => format!("{sign}{}.{:0places$}", size / scale, size % scale),
        })
    }
}

impl Ord for Fraction {
    fn cmp(&self, other: &Fraction) -> Ordering {
        let ((a, b), (c, d)) = (self.wide(), other.wide());
        (a * d).cmp(&(c * b))
    }
}

impl PartialOrd for Fraction {
    fn partial_cmp(&self, other: &Fraction) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

/// `5.4` if that is exact, otherwise `10/3`.
impl fmt::Display for Fraction {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.decimal() {
            Some(decimal) => f.write_str(&decimal),
            None => write!(f, "{}/{}", self.numerator, self.denominator),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_spellings_of_a_fraction_parse_to_the_same_value() {
        for text in ["0.0001", "0.01%", "0.01 %", "100ppm", "100 ppm", "1e-4"] {
            assert_eq!(
                Fraction::parse(text).map(Fraction::terms),
                Some((1, 10_000))
            );
        }
        for text in ["", "%", "1.", ".5", "-1%", "1%%", "1s", "1e-99", "nan"] {
            assert_eq!(Fraction::parse(text), None, "{text}");
        }
    }

    #[test]
    fn arithmetic_is_exact() {
        let third = Fraction::from(10).over(3.into()).unwrap();
        assert_eq!(third.times(3.into()).unwrap().whole(), Some(10));
        assert_eq!((third.rounded(), third.to_string()), (3, "10/3".into()));
        assert_eq!(third.plus(third).unwrap().rounded(), 7);
        assert_eq!(third.over(0.into()), None);
        assert_eq!(Fraction::from(i64::MAX).plus(1.into()), None);
        assert_eq!(Fraction::of_ppm(12_000).percentage(), "1.2%");
        assert_eq!(Fraction::of_ppm(-50_000).to_string(), "-0.05");
    }
}
