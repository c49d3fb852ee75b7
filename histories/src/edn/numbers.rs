//! Gives each of Clojure's numbers one spelling.

/// A number in one spelling, whichever of Clojure's it has; `None` for anything else. `0x10`, `020`
/// and `2r10000` are 16, `1.50` and `15e-1` are 1.5. An integer and a floating-point number are
/// different values, as in Clojure.
pub(crate) fn plain_number(token: &str) -> Option<String> {
    let number = token.strip_prefix('+').unwrap_or(token);
    let (sign, digits) = match number.strip_prefix('-') {
        Some(digits) => ("-", digits),
        None => ("", number),
    };
    if !digits.starts_with(|first: char| first.is_ascii_digit()) {
        return None;
    }
    let decimal = digits.strip_suffix(['N', 'M']).unwrap_or(digits);
    if decimal.bytes().all(|byte| byte.is_ascii_digit())
        && (decimal == "0" || !decimal.starts_with('0'))
    {
        return Some(if decimal == "0" { "0".to_owned() } else { format!("{sign}{decimal}") });
    }
    let whole = digits.strip_suffix('N').unwrap_or(digits);
    let (radix, of_radix) =
        if let Some(digits) = whole.strip_prefix("0x").or(whole.strip_prefix("0X")) {
            (16, digits)
        } else if let Some((radix, digits)) = whole.split_once(['r', 'R']) {
            (radix.parse().ok().filter(|radix| (2..=36).contains(radix))?, digits)
        } else {
            (8, whole)
        };
    if let Ok(number) = u128::from_str_radix(of_radix, radix) {
        return Some(if number == 0 { "0".to_owned() } else { format!("{sign}{number}") });
    }
    if let Some((numerator, denominator)) = digits.split_once('/') {
        let (above, below) = (numerator.parse().ok()?, denominator.parse().ok()?);
        return ratio(above, below).map(|ratio| format!("{sign}{ratio}"));
    }
    let is_float = digits.contains(['.', 'e', 'E']);
    let number = number.parse::<f64>().ok().filter(|number| is_float && number.is_finite())?;
    // Clojure's zeros are equal, whatever their sign.
    Some(if number == 0.0 { "0.0".to_owned() } else { format!("{number:?}") })
}

/// A ratio in lowest terms; a whole number if it is one. `None` for a division by zero.
fn ratio(above: u128, below: u128) -> Option<String> {
    let (mut divisor, mut rest) = (above, below);
    while rest != 0 {
        (divisor, rest) = (rest, divisor % rest);
    }
    let (above, below) = (above.checked_div(divisor)?, below / divisor);
    match below {
        0 => None,
        1 => Some(above.to_string()),
        _ => Some(format!("{above}/{below}")),
    }
}
