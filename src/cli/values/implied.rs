//! The defaults that the flag of a kind of run, such as `--interleave`, gives to other flags.

use clap::Arg;

/// Gives a flag of `test` the values that the kinds of run imply for it.
pub fn with_implied(arg: Arg) -> Arg {
    plan::kind::ALL.into_iter().fold(arg, |arg, kind| {
        let implied = kind.implies.iter().find(|(flag, _)| arg.get_long() == Some(flag));
        let Some((flag, (_, value))) = kind.flag.zip(implied) else { return arg };
        let (flag, given) = flag.split_once(' ').unwrap_or((flag, "true"));
        arg.default_value_if(leaked(flag.replace('-', "_")), given, *value)
    })
}

/// Leaks a text, since the command line lives as long as the process and is made once or twice in
/// it.
pub fn leaked(text: String) -> &'static str {
    Box::leak(text.into_boxed_str())
}
