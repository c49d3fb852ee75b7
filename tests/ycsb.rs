//! The exit code of `ycsb` tells whether the loaded records are still there.

use crate::place::cluster::Cluster;

#[test]
fn missing_records_fail_reads_and_scans() {
    let cluster = Cluster::up("--kv 1");
    let pd = &cluster.pd;
    cluster.place.expect(&format!("load --pd {pd} -p recordcount=5 -p fieldcount=1"), 0);
    for workload in ["workloadc", "workloade"] {
        let ycsb = format!(
            "ycsb --pd {pd} -P {workload} -p operationcount=20 -p insertproportion=0 \
             -p requestdistribution=sequential"
        );
        cluster.place.expect(&format!("{ycsb} -p recordcount=5"), 0);
        let output = cluster.place.expect(&format!("{ycsb} -p recordcount=10"), 1);
        assert!(output.contains("10 operations hit missing records"), "{output}");
    }
}
