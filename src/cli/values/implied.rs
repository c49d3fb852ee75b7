//! The defaults that the flag of a kind of run, such as `--interleave`, gives to other flags.

use clap::Arg;

/// Adds conditional defaults to `arg`, a flag of `test`: one for each kind of run whose `implies`
/// lists it. Such a default applies only if that kind's own flag is given.
pub fn with_implied(arg: Arg) -> Arg {
    plan::kind::ALL.into_iter().fold(arg, |arg, kind| {
        let implied = kind.implies.iter().find(|(flag, _)| arg.get_long() == Some(flag));
        let Some((flag, (_, value))) = kind.flag.zip(implied) else { return arg };
        // A kind's flag is either a switch, or a name and a value such as `workload admin`.
        let (flag, given) = flag.split_once(' ').unwrap_or((flag, "true"));
        arg.default_value_if(leaked(flag.replace('-', "_")), given, *value)
    })
}

/// Leaks a string, because clap needs `&'static str`. The leak is bounded, because a process builds
/// its command line only once or twice.
pub fn leaked(text: String) -> &'static str {
    Box::leak(text.into_boxed_str())
}
