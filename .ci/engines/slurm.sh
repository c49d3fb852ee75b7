# shellcheck shell=bash disable=SC2154
# The batch script of shards, on a Slurm cluster whose only node is this machine.

check_slurm_shards() {
  local PATH=$PWD/bin:$PATH
  start_slurm
  cat_settings >settings.toml
  cp "$repository/packaging/jepsen-tikv-shards.sbatch" shards.sbatch
  replace shards.sbatch '--time-limit 1h' '--time-limit 30m --config settings.toml'
  mkdir bin
  ln -s "$tester" bin/jepsen-tikv

  night 1 "the failures of both shards are merged"
  build_servers bin faulty
  exits 1 submit 1 1-2
  exits 1 jepsen-tikv nightly merge 1/* --out nights
  has_both_shards nights/latest
  has_failure nights/latest NEW

  night 2 "a fixed build passes the saved plans"
  build_servers bin correct
  exits 0 submit 2 1-2
  exits 0 jepsen-tikv nightly merge 2/* --out nights
  has_both_shards nights/latest
  has_passed_again nights/latest

  night 3 "a shard that cannot start fails the merge"
  exits 0 submit 3 1
  mv bin/tikv-server bin/lost
  exits 64 submit 3 2
  mv bin/lost bin/tikv-server
  exits 2 jepsen-tikv nightly merge 3/* --out nights
  lacks_second_shard nights/latest

  exits 0 scontrol shutdown
}

# submit SEED SHARDS: waits for the shards, and returns their highest exit code.
submit() {
  timeout --foreground 20m sbatch --wait "--export=ALL,SEED=$1,SHARDS=2" "--array=$2" "--output=$log" --open-mode=append shards.sbatch
}

# Prints the path of one of Slurm's programs. Debian 12 gives them a suffix.
daemon() { command -v "$1-wlm" || command -v "$1"; }

start_slurm() {
  local stepd plugins
  stepd=$(daemon slurmstepd)
  plugins=$(echo "${stepd%/sbin/*}"/lib/*/slurm-wlm)
  log=$PWD/slurm.log
  export SLURM_CONF=$PWD/slurm.conf LD_LIBRARY_PATH=$plugins:${plugins%/*}
  echo CgroupPlugin=cgroup/v1 >cgroup.conf
  # The node claims the CPUs and memory that two shards ask for.
  cat >slurm.conf <<END
ClusterName=engines
SlurmctldHost=localhost
SlurmUser=root
PluginDir=$plugins
StateSaveLocation=/run/slurmctld
SlurmdSpoolDir=$PWD/spool
SlurmctldPidFile=/run/slurmctld.pid
SlurmdPidFile=/run/slurmd.pid
MailProg=/bin/true
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
SelectType=select/cons_tres
SlurmdParameters=config_overrides
NodeName=localhost CPUs=4 RealMemory=20480
PartitionName=all Nodes=localhost Default=YES
END
  mkdir -m 755 /run/munge
  (umask 077 && head -c 128 /dev/urandom >/run/munge/key)
  exits 0 munged --key-file /run/munge/key --log-file /run/munge/log --seed-file /run/munge/seed
  "$(daemon slurmctld)" -D >>"$log" 2>&1 &
  "$(daemon slurmd)" -D -d "$stepd" >>"$log" 2>&1 &
  for _ in $(seq 60); do
    [ "$(sinfo --noheader --format %t 2>>"$log")" != idle ] || return 0
    sleep 1
  done
  wrong "Slurm's node did not come up"
}
