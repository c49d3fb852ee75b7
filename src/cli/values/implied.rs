//! The defaults that the flag of a kind of run, such as `--interleave`, gives to other flags.

use clap::Arg;

/// Adds conditional defaults to `arg`, a flag of `test`: one for each kind of run whose `implies`
/// lists it. Such a default applies only if that kind's own flag is given.
pub fn with_implied(arg: Arg) -> Arg {
    plan::kind::ALL.into_iter().fold(arg, |arg, kind| {
        let Some(kind_flag) = kind.flag else { return arg };
        let implied = kind.implies.iter().find(|(flag, _)| arg.get_long() == Some(flag));
        let Some((_, default)) = implied else { return arg };
        // A kind's flag is either a switch, or a name and a value such as `workload admin`.
        let (kind_name, kind_value) = kind_flag.split_once(' ').unwrap_or((kind_flag, "true"));
        let kind_arg_id = leaked(kind_name.replace('-', "_"));
        arg.default_value_if(kind_arg_id, kind_value, *default)
    })
}

/// Leaks a string, because clap needs `&'static str`. A few short names leak each time that the
/// command line is built, which a nightly run does for each text of flags that it parses.
pub fn leaked(text: String) -> &'static str {
    Box::leak(text.into_boxed_str())
}
