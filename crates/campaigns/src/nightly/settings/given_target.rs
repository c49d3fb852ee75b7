//! The target that flags and variables give, and how it combines with those of the settings file.

use super::flag_text::flag_names;
use crate::CampaignError;
use text::shell::shell_command;

/// The target flags of the command.
#[derive(Debug, Default)]
pub struct GivenTarget {
    /// The value of `--target`, if it was given.
    pub kind: Option<String>,
    /// The variable that gave it, if one did.
    pub kind_variable: Option<String>,
    /// The other flags, each as one word.
    pub flags: Vec<String>,
}

impl GivenTarget {
    /// Returns the targets to test, or `None` to leave those of the settings as they are. Only
    /// `--target` replaces the file's targets. Other flags are added to each.
    pub(crate) fn applied_to(
        &self,
        of_file: Option<&[String]>,
    ) -> Result<Option<Vec<String>>, CampaignError> {
        if let (Some(variable), Some(_)) = (&self.kind_variable, of_file) {
            return Err(CampaignError::Settings(format!(
                "both {variable} and the file of --config name what to test: unset the variable, or \
                 remove targets from the file"
            )));
        }
        let targets = match (&self.kind, of_file) {
            (None, _) if self.flags.is_empty() => return Ok(None),
            (Some(kind), _) => vec![self.added_to(kind)?],
            (None, None) => vec![self.added_to("embedded")?],
            (None, Some(all)) => {
                all.iter().map(|target| self.added_to(target)).collect::<Result<_, _>>()?
            }
        };
        Ok(Some(targets))
    }

    fn added_to(&self, target: &str) -> Result<String, CampaignError> {
        let flags = shell_command(&self.flags);
        let own = flag_names(target);
        if let Some(flag) = flag_names(&flags).into_iter().find(|flag| own.contains(flag)) {
            return Err(CampaignError::Settings(format!(
                "{flag} is also in a target of the settings: give it in only one place"
            )));
        }
        Ok(format!("{target} {flags}").trim_end().to_owned())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn applied(kind: Option<&str>, flag: &str, file: Option<&[&str]>) -> Result<String, String> {
        let flags = flag.split_whitespace().map(Into::into).collect();
        let given = GivenTarget { kind: kind.map(Into::into), kind_variable: None, flags };
        let file: Option<Vec<String>> = file.map(|all| all.iter().map(|&it| it.into()).collect());
        let targets = given.applied_to(file.as_deref()).map_err(|error| error.to_string())?;
        let words = |text: &String| shlex::split(text).expect("closed quotes").join(" ");
        Ok(targets.unwrap_or_default().iter().map(words).collect::<Vec<_>>().join(", "))
    }

    #[test]
    fn only_a_kind_of_target_replaces_those_of_the_file() {
        let file = Some(&["binaries --stress", "attach"][..]);
        for (kind, flag, file, expected) in [
            (None, "", file, ""),
            (None, "--prefix=a", file, "binaries --stress --prefix=a, attach --prefix=a"),
            (Some("playground"), "", file, "playground"),
            (Some("binaries"), "--stress", None, "binaries --stress"),
            (None, "--tikv-server=a", None, "embedded --tikv-server=a"),
        ] {
            assert_eq!(applied(kind, flag, file).as_deref(), Ok(expected));
        }
        assert!(applied(None, "--stress", file).is_err_and(|why| why.starts_with("--stress is")));
    }

    #[test]
    fn a_variable_does_not_replace_the_targets_of_the_file() {
        let given = GivenTarget {
            kind: Some("embedded".into()),
            kind_variable: Some("VARIABLE".into()),
            flags: Vec::new(),
        };
        assert!(given.applied_to(Some(&["binaries".into()])).is_err());
        assert_eq!(given.applied_to(None).expect("applied"), Some(vec!["embedded".into()]));
    }
}
