# A machine of testbed.sh: an init process with its own namespaces and cgroups. The control plane
# and each node are one. A machine has a home below DIR, and its logs in DIR/log/NAME.
# shellcheck shell=bash disable=SC2154 # testbed.sh sets the shared variables.

# Kubelet insists on these machine-wide settings, so it is shown private files instead.
KERNEL_SETTINGS=(vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1
  kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000)

# The bed's cgroup in each hierarchy, and by home, the process whose death ends a machine.
groups=()
declare -A holders=()

# create_machine HOME FUNCTION ARGUMENTS...: creates the links HOME/net, HOME/mnt and HOME/pid to
# the namespaces of a new machine. The function starts its programs after `start_machine HOME`.
create_machine() {
  local name=${1##*/} group
  mkdir -p "$1/lib" "$dir/log/$name"
  for group in "${groups[@]}"; do create_group "$group/$name"; done
  env -i PATH="$PATH" BED_GROUPS="${groups[*]}" setpriv --pdeathsig KILL \
    unshare --net --mount --pid --uts --ipc --kill-child --mount-proc "$self" --join "$dir" "$@" \
    </dev/null >"$dir/log/$name/boot.log" 2>&1 &
  holders[$1]=$!
  # Any earlier, the links might lead to the caller's own namespaces.
  POLL_S=0.1 await "$name" test -e "$1/waiting"
  ln -s "/proc/$!/ns"/{net,mnt} "$1"
  ln -s "/proc/$!/ns/pid_for_children" "$1/pid"
}

start_machine() { rm "$1/waiting"; }

# stop_machine HOME
stop_machine() {
  rm -f "$1"/{net,mnt,pid}
  { kill -KILL "${holders[$1]}" && wait "${holders[$1]}"; } 2>/dev/null || true
  unset 'holders[$1]'
}

check_machines() {
  local home
  for home in "${!holders[@]}"; do
    kill -0 "${holders[$home]}" 2>/dev/null || fail "${home##*/} exited; see $dir/log/${home##*/}"
  done
}

remove_machines() {
  local home group
  rm -f "$dir/net"
  for home in "${!holders[@]}"; do stop_machine "$home"; done
  for group in "${groups[@]}"; do
    # A frozen process cannot exit under cgroup v1.
    find "$group" -name freezer.state -exec sh -c 'echo THAWED >"$1"' sh {} \; || true
  done
  for group in "${groups[@]}"; do
    for _ in $(seq 300); do
      find "$group" -depth -type d -delete 2>/dev/null && continue 2
      sleep 0.1
    done
    echo "testbed.sh: cannot remove $group" >&2
  done
}

hierarchies() { findmnt -rn -t cgroup,cgroup2 -o TARGET,FSTYPE,FS-OPTIONS; }

create_group() {
  local file
  mkdir "$1"
  # Under cgroup v1, a new cpuset is empty and admits no process.
  [[ -e $1/tasks && -e $1/cpuset.cpus ]] || return 0
  for file in cpuset.cpus cpuset.mems; do cat "$1/../$file" >"$1/$file"; done
}

create_groups() {
  local root type options own group
  while read -r root type options; do
    # The caller's limits stay in force, but cgroup v2 has no controllers below a populated group.
    own=$(awk -F: -v all=",$options," 'index(all, "," $2 ",") { print $3 }' /proc/self/cgroup)
    [[ $type = cgroup && -d $root$own ]] || own=''
    group=$root${own%/}/jepsen-tikv-testbed-$$
    create_group "$group"
    groups+=("$group")
    [ "$type" = cgroup ] ||
      sed 's/[^ ]\+/+&/g' "$group/cgroup.controllers" >"$group/cgroup.subtree_control"
    # Niceness has no effect between cgroups.
    [ ! -e "$group/cpu.shares" ] || nice | awk '{ print int(1024 / 1.25 ^ $1) }' >"$group/cpu.shares"
    [ ! -e "$group/cpu.weight.nice" ] || nice >"$group/cpu.weight.nice"
  done < <(hierarchies)
}

# The remaining functions run inside a machine.

# join_groups HOME FUNCTION ARGUMENTS...
join_groups() {
  local group
  for group in $BED_GROUPS; do echo 0 >"$group/${1##*/}/cgroup.procs"; done
  exec unshare --cgroup "$self" --boot "$dir" "$@"
}

# boot HOME FUNCTION ARGUMENTS...: exits when any program of the machine does.
boot() {
  local home=$1 log=$dir/log/${1##*/}
  isolate
  hostname "${home##*/}"
  ip link set lo up
  touch "$home/waiting"
  while [ -e "$home/waiting" ]; do sleep 0.1; done
  "${@:2}"
  wait -n
  exit 1
}

# Leaves only DIR, the machine's own cgroups and its network settings writable.
isolate() {
  local setting file mounted root type options
  mount --bind "$dir" "$dir"
  mount --bind "$home/lib" /var/lib
  mount --bind "$log" /var/log
  mount -t tmpfs -o mode=755 tmpfs /run
  mount --bind /proc/sys/net /proc/sys/net
  mount --rbind /proc/sys /proc/sys
  mount -o remount,bind,ro /proc/sys
  for setting in "${KERNEL_SETTINGS[@]}"; do
    file=$(mktemp -p /run)
    echo "${setting#*=}" >"$file"
    mount --bind "$file" "/proc/sys/${setting%=*}"
  done
  mounted=$(hierarchies)
  umount -R /sys/fs/cgroup
  mount -t sysfs sysfs /sys
  mount -o remount,bind,ro /sys
  mount -t tmpfs -o mode=755 tmpfs /sys/fs/cgroup
  while read -r root type options; do
    mkdir -p "$root"
    mount -t "$type" -o "$options" "$type" "$root"
  done <<<"$mounted"
  if [ -e /sys/fs/cgroup/cgroup.controllers ]; then
    mkdir /sys/fs/cgroup/node
    echo 0 >/sys/fs/cgroup/node/cgroup.procs
  fi
  mount -o remount,bind,ro /
  # unshare made all mounts private, so they are now shared only with containers.
  mount --make-rshared /
  export TMPDIR=/run
}

daemon() { "$@" >>"$log/$1.log" 2>&1 & }
