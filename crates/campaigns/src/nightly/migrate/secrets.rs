//! Removes the credentials and the arguments of commands that earlier releases stored.

use crate::{
    CampaignError,
    nightly::records::{failing_plans::FailingPlans, summary},
    old_secrets::OldSecrets,
};
use run_directory::plain_file::{self, PLAN_BYTES_MAX, VERDICT_BYTES_MAX};
use serde_json::Value;
use std::{fs, path::Path};

/// Returns true if the files of a stored nightly run have credentials or arguments of commands.
pub fn has_old_secrets(night: &Path) -> bool {
    let summary: Value =
        plain_file::json(&night.join(summary::FILE), VERDICT_BYTES_MAX).unwrap_or_default();
    !OldSecrets::of_settings(&summary["settings"]).is_empty()
}

/// Removes secrets from the saved plans of earlier releases, and from their names, which become labels.
pub fn hide_in_saved_plans(plans: &FailingPlans) -> Result<(), CampaignError> {
    for saved in plans.all() {
        let mut plan: Value = plain_file::json(&saved.path, PLAN_BYTES_MAX).unwrap_or_default();
        let secrets = OldSecrets::of_plan(&plan);
        if secrets.is_empty() {
            continue;
        }
        secrets.hide_in_json(&mut plan);
        let renamed = plans.path().join(format!("{}.plan.json", secrets.hide_in(&saved.name)));
        // In this order, an interruption loses no plan, and the next run completes the change.
        let contents = serde_json::to_vec_pretty(&plan)?;
        fs::rename(&saved.path, &renamed)
            .and_then(|()| plain_file::write(&renamed, &contents))
            .map_err(|error| CampaignError::File("save a plan as", renamed, error))?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        labels::label_part,
        nightly::{
            records::{header::NightHeader, journal::NightJournal},
            settings::{NightSettings, flag_text::label},
        },
    };
    use serde_json::json;

    #[test]
    fn an_old_journal_and_its_saved_plan_get_the_label_of_today() {
        let client = "--client-command 'worker --token hunter'";
        let [old, new] = [label_part(client), label(&[("client", client)])];
        let folder = tempfile::tempdir().expect("a folder");
        let settings = NightSettings { clients: vec![client.into()], ..NightSettings::default() };
        let mut header = json!(NightHeader::now(1, settings.clone()));
        assert!(!header.to_string().contains("hunter"));
        header["settings"] = json!(settings);
        let file = folder.path().join("journal.jsonl");
        fs::write(&file, format!("{header}\n{}\n", json!({"begun": old}))).expect("written");
        let journal = NightJournal::open_quietly(&file).expect("a journal");
        assert_eq!(journal.header.settings, settings.hidden());
        assert_eq!(journal.interrupted.first(), Some(&new));

        let plans = FailingPlans::of(folder.path());
        let plan = json!({"config": {"workload": {"client-command": "worker --token hunter"}}});
        fs::create_dir(plans.path()).expect("a folder");
        fs::write(plans.path().join(format!("{old}-7.plan.json")), plan.to_string())
            .expect("written");
        hide_in_saved_plans(&plans).expect("changed");
        let [saved] = &plans.all()[..] else { panic!("there is not one plan") };
        assert_eq!(saved.name, format!("{new}-7"));
        assert!(!fs::read_to_string(&saved.path).expect("a plan").contains("hunter"));
    }
}
