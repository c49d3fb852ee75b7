# How images reach the nodes of testbed.sh. At the start, a temporary machine unpacks each image
# once, and the nodes get hard links to its files. Later, each node imports an image itself.
# shellcheck shell=bash disable=SC2154 # testbed.sh sets the shared variables.

# ctr HOME ARGUMENTS...
ctr() { nsenter --mount="$1/mnt" ctr --namespace k8s.io "${@:2}"; }

start_importer() {
  printf '%s\n' 'version = 2' 'disabled_plugins = ["io.containerd.grpc.v1.cri"]' \
    >"$dir/conf/importer.toml"
  create_machine "$dir/importer" daemon containerd --config "$dir/conf/importer.toml"
  start_machine "$dir/importer"
  await containerd ctr "$dir/importer" version
  runtimes=("$dir/importer")
}

# copy_images HOME: the importer must have been stopped.
copy_images() {
  local root=$dir/importer/lib/containerd database
  # containerd holds this lock until it has exited.
  flock "$root/io.containerd.metadata.v1.bolt/meta.db" cp -al "$root" "$1/lib"
  # Only the databases are modified in place.
  for database in "$root"/*/*.db; do
    cp --remove-destination "$database" "$1/lib/containerd${database#"$root"}"
  done
}

# import_images COMMAND...: imports the archive that the command prints, and prints its images' names.
import_images() {
  local home names name registry
  for home in "${runtimes[@]}"; do
    names=$("$@" | ctr "$home" images import - | awk '$1 == "unpacking" { print $2 }') || return
    [ -n "$names" ] || fail "the archive has no image with a name"
    for name in $names; do
      # An OCI archive may have a short name, but the kubelet looks only for the full one.
      [[ ! $name =~ ^([^/]*[.:][^/]*|localhost)/ ]] || continue
      [[ $name = */* ]] && registry=docker.io || registry=docker.io/library
      ctr "$home" images tag --force "$name" "$registry/$name" >/dev/null || return
    done
  done
  echo "$names"
}

# import_archive FILE: a docker-archive or an OCI archive, which may be compressed with gzip.
import_archive() { import_images gzip -dcf -- "$1" || fail "cannot import $1"; }
