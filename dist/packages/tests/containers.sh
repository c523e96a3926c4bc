# shellcheck shell=bash disable=SC2154
# The trials of the image. The trial "podman" follows docs/install/containers.md.
volumes=(/etc/hadoop/conf /etc/hive/conf /etc/security/keytabs /etc/nyala /var/lib/nyala)

create_volumes() {
  mount_empty /etc/nyala
  mount_empty /var/lib/nyala
  install -d -o 10000 -g 10000 /etc/nyala /var/lib/nyala
}

# Mounts the volumes and a /tmp into $root, and makes the rest of it read-only.
mount_root() {
  local volume
  create_volumes
  cp /etc/krb5.conf "$root/etc"
  mkdir -p "${volumes[@]/#/$root}"
  mount --bind "$root" "$root"
  mount -o remount,bind,ro "$root"
  for volume in "${volumes[@]}"; do mount --bind "$volume" "$root$volume"; done
  mount -t tmpfs tmpfs "$root/tmp"
  mount -t proc proc "$root/proc"
  mount --rbind /dev "$root/dev"
}

# Replaces this shell by a command in $root, with the user and the variables of $user and $environment.
exec_in_root() { exec chroot --userspec "$user" --groups "" "$root" /usr/bin/env -i "${environment[@]}" "$quick_jvm" "$@"; }
in_root() { (exec_in_root "$@"); }

is_ready() {
  grep -q '^READY ' "$1" || { kill -0 "$2" || { cat "$1"; exit 1; }; false; }
}

# Starts the three processes with the launcher $1, queries them, and stops them.
try_launcher() {
  local process log
  local -A pids
  write_configuration in_root "$1"
  for process in "${processes[@]}"; do
    log=$run/$trial-$process.log
    exec_in_root "$1" "$process" --conf "/etc/nyala/$process" >"$log" 2>&1 &
    pids[$process]=$!
    check "the $process starts" eventually is_ready "$log" "${pids[$process]}"
  done
  write_and_read in_root KRB5CCNAME="$ticket" "$1"
  check "the executor is drained" in_root "$1" drain --conf /etc/nyala/executor
  wait "${pids[executor]}" || fail "$trial: the drained executor has the exit status $?"
  kill "${pids[coordinator]}" "${pids[policy-admin]}"
  wait "${pids[coordinator]}" "${pids[policy-admin]}" || true
}

unpack_image() {
  mkdir "$run/layout"
  tar -xf "$packages/nyala-$version-image.tar" -C "$run/layout" \
    && umoci unpack --image "$run/layout:nyala:$version" "$run/bundle"
}

try_image() {
  local launcher configuration=$run/bundle/config.json
  check "umoci unpacks the image" unpack_image
  root=$run/bundle/rootfs
  check "the image has the files of the tarball" diff -r -x add-ons "$distribution" "$root/opt/nyala"
  user=$(jq -r '.process.user | "\(.uid):\(.gid)"' "$configuration")
  launcher=$(jq -r '.process.args[0]' "$configuration")
  mapfile -t environment < <(jq -r '.process.env[]' "$configuration")
  mount_root
  check "the user is nyala" in_root id
  expect '^uid=10000\(nyala\) gid=10000\(nyala\)'
  # shellcheck disable=SC2016
  check "the programs find their libraries" \
    in_root bash -c '! ldd $(find /usr/bin -type f) "$JAVA_HOME/lib/server/libjvm.so" 2>&1 | grep "not found"'
  check "Java maps its shared classes" in_root java -Xshare:on -version
  check "Java trusts the public authorities" in_root keytool -list -cacerts
  expect 'contains [0-9]{3} entries'
  try_launcher "$launcher"
}

# The control group of the test has no controllers, and its limits for files and processes may be below Podman's.
configure_podman() {
  cat >"$run/containers.conf" <<'END'
[containers]
cgroups = "disabled"
default_ulimits = []
log_driver = "k8s-file"
[engine]
cgroup_manager = "cgroupfs"
events_logger = "file"
runtime = "crun"
END
  export CONTAINERS_CONF=$run/containers.conf
  mount -t tmpfs tmpfs /dev/shm
}

is_container_ready() {
  [[ $(podman logs "$1" 2>&1) != *"READY {"* ]] || return 0
  [ "$(podman inspect --format '{{.State.Running}}' "$1")" = true ] || { podman logs "$1"; exit 1; }
  return 1
}

try_podman() {
  local process image=nyala:$version
  local options=(--network host --read-only --tmpfs /tmp:exec --cap-drop all --security-opt no-new-privileges
    -v /etc/krb5.conf:/etc/krb5.conf:ro -v /etc/security/keytabs:/etc/security/keytabs:ro
    -v /etc/nyala:/etc/nyala:ro -v /var/lib/nyala:/var/lib/nyala -e "$quick_jvm")
  configure_podman
  create_volumes
  check "Podman loads the image" podman load -i "$packages/nyala-$version-image.tar"
  check "nyala add installs a driver in a volume" podman run --rm "${options[@]}" -e NYALA_ADD_ONS=/var/lib/nyala/add-ons \
    -v "$work/add-ons:/media/jars:ro" "$image" add mariadb --from /media/jars
  account=10000 write_configuration podman run --rm --network none -v /etc/krb5.conf:/etc/krb5.conf:ro -v /etc/nyala:/etc/nyala \
    -v /etc/hadoop/conf:/etc/hadoop/conf:ro -v /etc/hive/conf:/etc/hive/conf:ro "$image"
  check "nyala check passes" podman run --rm "${options[@]}" "$image" check --conf /etc/nyala/executor
  for process in "${processes[@]}"; do
    podman run -d --name "nyala-$process" "${options[@]}" -e NYALA_JAVA_OPTIONS=-Xmx1g \
      "$image" "$process" --conf "/etc/nyala/$process" >/dev/null
    check "the $process starts" eventually is_container_ready "nyala-$process"
  done
  write_and_read podman run --rm "${options[@]}" -e KRB5CCNAME="$ticket" "$image"
  check "the executor is drained" podman exec nyala-executor nyala drain --conf /etc/nyala/executor --no-exit
  check "Podman stops the containers" podman stop --time 15 nyala-{coordinator,executor,policy-admin}
  check "no process had to be killed" podman inspect --format '{{.State.ExitCode}}' nyala-{coordinator,executor,policy-admin}
  ! grep -qvxE '0|143' <<<"$output" || fail "$trial: the exit statuses are $output"
}
