#!/bin/sh
# A night on ten machines of a Slurm cluster, a shard each; docs/many-machines.md explains it.
# It tests the tikv-server and pd-server on PATH, which must be the same builds on every machine.
#   sbatch --export=ALL,SEED=7 jepsen-tikv-shards.sbatch
#   jepsen-tikv nightly merge 7/* --out nights
# Use a shared working directory, and another SEED for each nightly run.
# To repeat one shard, add --array=3. For 20 machines, add --array=1-20 and export SHARDS=20.
#SBATCH --job-name=jepsen-tikv
#SBATCH --array=1-10
#SBATCH --cpus-per-task=2
#SBATCH --mem=10G
#SBATCH --time=01:30:00
#SBATCH --signal=B:INT@120
set -eu
out=${SEED:?}/$SLURM_ARRAY_TASK_ID
# A shard begins with the merged results. With their `latest`, one that fails early would pass them off as its own.
if [ -d nights ] && [ ! -e "$out" ]; then
  copy=$SEED/.$SLURM_ARRAY_TASK_ID
  mkdir -p "$copy"
  tar -cf - -C nights --exclude=latest --exclude=runs --exclude=failing . | tar -xf - -C "$copy"
  mv "$copy" "$out"
fi
# The signal above ends the run under way, and heals.
exec jepsen-tikv nightly --target binaries --time-limit 1h --seed "$SEED" --shard "$SLURM_ARRAY_TASK_ID/${SHARDS:-10}" --out "$out"
