//! The workloads that YCSB and go-ycsb ship, so that `-P workloada` needs no file.
//!
//! In: a name. Out: its properties in the file's format. A file of that name wins. Some versions of
//! go-ycsb have `requestdistribution=zipfian` where this has `uniform`; `-p requestdistribution=…`
//! decides it.

/// The properties that all of them have, or that the others replace.
const COMMON: &str = "recordcount=1000\noperationcount=1000\nworkload=core\nreadallfields=true\n\
                      updateproportion=0\nscanproportion=0\ninsertproportion=0\n\
                      requestdistribution=uniform\n";

/// Returns the contents of the workload of that name.
pub fn workload(name: &str) -> Option<String> {
    let own = match name {
        // Update heavy: half reads, half updates.
        "workloada" => "readproportion=0.5\nupdateproportion=0.5\n",
        // Read mostly.
        "workloadb" => "readproportion=0.95\nupdateproportion=0.05\n",
        // Read only.
        "workloadc" => "readproportion=1\n",
        // Read latest: new records are inserted, and the newest are read most.
        "workloadd" => "readproportion=0.95\ninsertproportion=0.05\nrequestdistribution=latest\n",
        // Short ranges.
        "workloade" => {
            "readproportion=0\nscanproportion=0.95\ninsertproportion=0.05\nmaxscanlength=100\n\
             scanlengthdistribution=uniform\n"
        }
        // Read-modify-write.
        "workloadf" => "readproportion=0.5\nreadmodifywriteproportion=0.5\n",
        _ => return None,
    };
    Some(format!("{COMMON}{own}"))
}
