# shellcheck shell=bash disable=SC2154
# The Kerberized Hadoop cluster on which dist/packages/helm/test and dist/packages/yarn/test follow the docs.
#
# HDFS, ZooKeeper and the metastore are those of a sandbox. The sandbox's KDC has no principals for other hosts than
# localhost, so an MIT KDC serves the same realm, with the same keys for the sandbox's services. Everything runs in
# namespaces that have only a loopback interface and a private /etc. Each further host is an address in 127.0.1.0/24.
#
# A test keeps its files in $work, and sets $home to a distribution of Nyala.

top=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/../..")
realm=NYALA.SANDBOX
# shellcheck source=dist/packages/helm/nyala/files/site-file.sh
source "$top/dist/packages/helm/nyala/files/site-file.sh"

fail() { echo "FAILED: $*" >&2; exit 1; }

need() {
  local program
  for program; do
    command -v "$program" >/dev/null || fail "$program is missing; see docs/design/testing.md"
  done
}

# isolate ARGUMENT...: runs the calling script again in new namespaces, with the argument --isolated before the others.
# The kernel ends all processes when that script ends.
isolate() {
  need ip unshare setpriv krb5kdc kdb5_util kadmin.local kinit java jq
  local work
  work=$(mktemp -d)
  chmod 755 "$work"
  "$top/integration-tests/cluster/isolate" "$0" --isolated "$work" "$@" || fail "the logs are in $work"
  rm -rf "$work"
  echo "Passed in $SECONDS s"
}

# step FUNCTION: runs a step of the test with its output in a log, and prints its name and its time.
step() {
  local begin=$SECONDS
  printf '%-60s' "${1//_/ }"
  "$1" >"$work/log/$1.log" 2>&1
  printf '%4d s\n' $((SECONDS - begin))
}

# run_steps FUNCTION...
run_steps() {
  mkdir -p "$work/log"
  exec 3>&2
  trap '[ $? = 0 ] || { echo; tail -n 30 "$work/log/$current_step.log"; } >&3' EXIT
  for current_step; do step "$current_step"; done
}

# await SECONDS COMMAND...: waits until the command succeeds.
await() {
  local deadline=$((SECONDS + $1))
  until "${@:2}"; do
    [ $SECONDS -lt $deadline ] || fail "no success within $1 s: ${*:2}"
    sleep 1
  done
}

# expect TEXT COMMAND...: the command must succeed and print exactly the text.
expect() {
  local output
  output=$("${@:2}") || fail "${*:2}"
  [ "$output" = "$1" ] || fail "expected '$1', but got '$output' from: ${*:2}"
}

# refused TEXT COMMAND...: the command must fail with a message that contains the text.
refused() {
  local output
  if output=$("${@:2}" 2>&1); then fail "was accepted: ${*:2}"; fi
  [[ $output == *"$1"* ]] || fail "expected '$1', but got '$output' from: ${*:2}"
}

# follow PAGE HEADING [NUMBER]: runs a block of commands from a section of docs/install, with the sandbox's realm.
follow() {
  local commands
  commands=$(awk -v heading="### $2" -v wanted="${3:-1}" '
    /^##+ / { inside = $0 == heading }
    inside && /^    / { if (!in_block) block++; in_block = 1; if (block == wanted) print substr($0, 5); next }
    { in_block = 0 }' "$top/docs/install/$1")
  [ -n "$commands" ] || fail "$1 has no block ${3:-1} in the section '$2'"
  eval "${commands//EXAMPLE.COM/$realm}"
}

# set_keys FILE KEY=VALUE...: sets keys in a site file, which need not exist.
set_keys() {
  local site='<configuration></configuration>' pair
  [ ! -f "$1" ] || site_load "$1"
  for pair in "${@:2}"; do site_set "${pair%%=*}" "${pair#*=}"; done
  site_save "$1"
}

# The docs call kadmin and kinit, which would ask for passwords.
kadmin() { kadmin.local "$@"; }
kinit() { command kinit "$@" < <(sed -n "s/^admin@$realm=//p" "$work/sandbox/kdc/secrets.properties" 2>/dev/null); }

make_private_host() {
  mkdir /run/nyala-cluster/{etc,etc-work}
  mount -t overlay -o lowerdir=/etc,upperdir=/run/nyala-cluster/etc,workdir=/run/nyala-cluster/etc-work overlay /etc
  # Java names these files by process ids, which are not unique beside those of the machine.
  mkdir -p /tmp/hsperfdata_root
  mount -t tmpfs -o mode=755 java /tmp/hsperfdata_root
  ip link set lo up
  hostname localhost
  rm -rf /etc/{hosts,resolv.conf,krb5.conf,hadoop,hive,nyala,security/keytabs}
  echo '127.0.0.1 localhost' >/etc/hosts
  export KRB5CCNAME=FILE:$work/ticket KRB5_KDC_PROFILE=$work/kdc/kdc.conf NYALA_DATA_DIR=$work/no-sandbox
  unset KRB5_CONFIG HADOOP_CONF_DIR NYALA_JAVA_OPTIONS
}

start_kdc() {
  mkdir -p "$work/kdc"
  cat >/etc/krb5.conf <<END
[libdefaults]
  default_realm = $realm
  dns_lookup_kdc = false
  rdns = false
[realms]
  $realm = {
    kdc = 127.0.0.1
  }
END
  cat >"$KRB5_KDC_PROFILE" <<END
[realms]
  $realm = {
    database_name = $work/kdc/principals
    key_stash_file = $work/kdc/stash
  }
[logging]
  default = FILE:$work/log/kdc.log
END
  kdb5_util create -s -P "$(head -c 24 /dev/urandom | base64)"
  sed -n 's/^\([^#].*\)=\(.*\)/addprinc -pw \2 \1/p' "$work/sandbox/kdc/secrets.properties" | kadmin.local >/dev/null
  krb5kdc
}

# Gives ZooKeeper the state of a new installation, in which every client may create nodes below the root.
open_zookeeper() {
  printf '%s\n' 'setAcl / world:anyone:cdrwa' 'delete /nyala' quit |
    java -XX:TieredStopAtLevel=1 -Djava.security.auth.login.config="$work/sandbox/conf/hdfs/jaas.conf" \
      -cp "$home/lib/hdfs/*" org.apache.zookeeper.ZooKeeperMain -server "$zookeeper"
}

start_hadoop_cluster() {
  local directory pair
  # The sandbox rewrites its site files at each start. Hadoop also reads hadoop-site.xml, whose final keys win.
  local keys=(hadoop.security.auth_to_local=DEFAULT dfs.data.transfer.protection=authentication)
  for directory in "$work"/sandbox/conf/{hdfs,metastore}; do
    mkdir -p "$directory"
    for pair in "${keys[@]}"; do
      echo "<property><name>${pair%%=*}</name><value>${pair#*=}</value><final>true</final></property>"
    done | sed '1i <configuration>
      $a </configuration>' >"$directory/hadoop-site.xml"
  done
  "$home/bin/nyala" sandbox start --data-dir "$work/sandbox" --services hdfs,metastore
  zookeeper=localhost:$(sed -n 's/^port\.zookeeper=//p' "$work/sandbox/conf/hdfs/sandbox.properties")
  start_kdc
  open_zookeeper
  mkdir -p /etc/{hadoop,hive}/conf
  cp "$work"/sandbox/conf/client/{core,hdfs}-site.xml /etc/hadoop/conf
  cp "$work/sandbox/conf/client/hive-site.xml" /etc/hive/conf
  set_keys /etc/hadoop/conf/core-site.xml "${keys[0]}" "ha.zookeeper.quorum=$zookeeper"
  set_keys /etc/hadoop/conf/hdfs-site.xml "${keys[1]}"
  chmod -R a+rX /etc/{hadoop,hive}
}

# sql HOST TRUST_STORE STATEMENTS: runs statements as the administrator, and prints the rows.
sql() {
  local -x KRB5CCNAME=FILE:$work/admin-ticket
  kinit "admin@$realm" >/dev/null
  "$home/bin/nyala" beeline --silent=true --outputformat=csv2 --showHeader=false -e "$3" -u \
    "jdbc:hive2://$1:10000/default;principal=nyala/$1@$realm;ssl=true;sslTrustStore=$2;trustStorePassword=unused" |
    sed '/^$/d'
}
