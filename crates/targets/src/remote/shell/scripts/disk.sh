# Throttles one server's I/O on all its disks. With cgroup v1 the process moves to a new group; with
# v2 its unit's own limit is changed, because systemd must keep the process.

blkio_root() { awk '$3 == "cgroup" && $4 ~ /(^|,)blkio(,|$)/ { print $2; exit }' /proc/mounts; }

# limits DEVICES LIMIT: the kernel takes one device in each write.
limits() { for device in $1; do echo "$device $2" || return; done; }

# release_v1 GROUP ORIGINAL_GROUP DEVICES
release_v1() {
  [ -d "$1" ] || return 0
  for limit in read_iops write_iops read_bps write_bps; do
    limits "$3" 0 >"$1/blkio.throttle.${limit}_device"
  done
  [ -d "$2" ] || set -- "$1" "$(blkio_root)"
  for member in $(cat "$1/cgroup.procs"); do echo "$member" >"$2/cgroup.procs"; done 2>/dev/null
  within 50 rmdir "$1" 2>/dev/null || fail "cannot remove the cgroup $1"
}

# release_v2 GROUP ORIGINAL_LIMITS...
release_v2() {
  group=$1
  shift
  [ ! -e "$group/io.max" ] || for limit; do echo "$limit" || return; done >"$group/io.max"
}

# throttle SERVER PID START CGROUP DEVICES iops|bps LIMIT
throttle() {
  exists "$2" "$3" || fail "$1 is not running"
  root=$(blkio_root)
  if [ -n "$root" ]; then
    group=$root/jepsen-tikv-$run-$1
    original=$root$(sed -n 's/^[0-9]*:blkio://p' "/proc/$2/cgroup")
    arm "disk-$1" release_v1 "$group" "$original" "$5"
    mkdir "$group" &&
      limits "$5" "$7" >"$group/blkio.throttle.read_$6_device" &&
      limits "$5" "$7" >"$group/blkio.throttle.write_$6_device" &&
      echo "$2" >"$group/cgroup.procs"
  else
    group=/sys/fs/cgroup$4
    original=$(for device in $5; do
      grep "^$device " "$group/io.max" || echo "$device rbps=max wbps=max riops=max wiops=max"
    done)
    # Each line becomes an argument.
    arm "disk-$1" release_v2 "$group" "$original"
    limits "$5" "r$6=$7 w$6=$7" >"$group/io.max"
  fi
}

# unthrottle SERVER PID SAMPLES
# Prints in how many samples a thread was blocked.
unthrottle() {
  blocked=0
  [ ! -e "$dir/disk-$1.fault" ] || for _ in $(seq "$3"); do
    ! thread_states "$2" | grep -q D || blocked=$((blocked + 1))
    sleep 0.03
  done
  echo "blocked $blocked"
  undo "disk-$1"
}
