#!/usr/bin/env bash
# usage: create-cluster.sh COUNT [--postgres CONNECTION_STRING] [--encryption-key FILE] [--no-build]
#
# Builds the node, makes data/node1 to data/nodeCOUNT and starts the nodes on this machine, each under supervise.sh:
# REST on ports 8001 and up, silos on 11111 and up, gateways on 30001 and up, all on loopback. Waits until the cluster
# is formed and every vnode has its replicas. What is there already is started again as it was.
#
# data/key contains the API key, as a header: curl -H @data/key. Members and plan are in SQLite (data/cluster.db), or in
# a PostgreSQL database: --postgres, or the variable TIME_MACHINE_POSTGRES, which other users of the machine do not see.
# TIME_MACHINE_DATA names another directory than data. --encryption-key gives a new cluster the saved key of another one,
# so that it can use the credentials in a backup.

set -euo pipefail
# shellcheck source=deploy/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

count=
postgres=${TIME_MACHINE_POSTGRES:-}
encryption_key=
must_build=yes
while [[ $# -gt 0 ]]; do
    case $1 in
        --postgres)
            [[ $# -ge 2 && -n $2 ]] || usage '--postgres has no connection string'
            postgres=$2
            shift
            ;;
        --encryption-key)
            [[ $# -ge 2 && -f $2 && -s $2 ]] || usage '--encryption-key needs a file that contains a key'
            encryption_key=$2
            shift
            ;;
        --no-build) must_build= ;;
        -h | --help) usage ;;
        -*) usage "$1 is not known" ;;
        *)
            [[ -z $count ]] || usage "'$1' is one argument too many"
            count=$1
            ;;
    esac
    shift
done
[[ -n $count ]] || usage 'the number of nodes is missing'
need_count "$count"
need_dotnet

there=$(node_numbers | wc -l)
if [[ -f $data/cluster.json && $there -gt 0 && $there -ne $count ]]; then
    fail "$data holds a cluster of $there nodes: start it with $there, or use add-node.sh or remove-node.sh"
fi

# Writes a new API key to data/key, and prints the sections of cluster.json that refer to it.
write_key() {
    local key hash
    key=$(tm key generate)
    [[ $key =~ ^key:\ ([^[:space:]]+).*\"Sha256\":\ \"([0-9a-f]+)\" ]] || fail "there is no key in '$key'"
    key=${BASH_REMATCH[1]} hash=${BASH_REMATCH[2]}
    (umask 077 && echo "Authorization: Bearer $key" > "$data/key") || fail "$data/key cannot be written"
    cat << JSON
    "Api": { "Keys": [{ "Name": "first", "Sha256": "$hash", "Scopes": ["read:*", "write:*", "admin:*", "cluster:read", "cluster:admin"] }] },
    "Client": { "KeyFile": $(json_text "$data/key") },
JSON
}

# The cluster.json of the first release has no API key, and these scripts need one. If the operator has set up access,
# the file stays as it is.
add_missing_key() {
    local config sections i opening='"TimeMachine": {'
    config=$(< "$data/cluster.json")
    [[ -z ${TIME_MACHINE_KEY:-}${!TIMEMACHINE_API__*} && $config == *"$opening"* ]] || return 0
    [[ ! ${config,,} =~ \"(api|client)[\":] ]] || return 0
    # That release could not restart with the new file.
    for i in $(node_numbers); do
        [[ -z $(supervisor_of "$i")$(process_of "$i") ]] \
            || fail "node$i of an older release is running. Nothing was changed: run stop-cluster.sh first, see docs/upgrade.md"
    done
    cp -p "$data/cluster.json" "$data/cluster.json.old"
    # The database gets the cluster's secrets.
    find "$data" -maxdepth 1 -name 'cluster.db*' -exec chmod go= {} +
    sections=$(write_key)
    (umask 077 && printf '%s\n' "${config%%"$opening"*}$opening" "$sections${config#*"$opening"}" > "$data/cluster.json.new")
    mv "$data/cluster.json.new" "$data/cluster.json"
    echo "Requests need an API key. A new one is in $data/key and in cluster.json, and the old file is cluster.json.old: see docs/upgrade.md"
}

write_config() {
    local provider=sqlite connection="Data Source=$data/cluster.db" sections key_file=${encryption_key:+$data/encryption.key}
    [[ -z $key_file || ! -s $key_file ]] || cmp -s "$encryption_key" "$key_file" \
        || fail "$key_file holds another key: move it away, or name it with --encryption-key"
    sections=$(write_key)
    if [[ -n $postgres ]]; then
        provider=postgresql connection=$postgres
    fi
    # Webhooks to this machine itself are allowed: this is where the recipients of a first try are.
    # The logs reserve little space. With the defaults, three nodes write a gigabyte to one disk, which delays the first jobs.
    (
        umask 077
        [[ -z $key_file || $encryption_key -ef $key_file ]] || cat "$encryption_key" > "$key_file"
        cat > "$data/cluster.json" << JSON
{
  "TimeMachine": {
    "Cluster": { "Id": "time-machine" },
    "Node": { "ExpectedNodes": $count },
    "Sql": { "Provider": "$provider", "ConnectionString": $(json_text "$connection") },
$sections
    "Encryption": { "KeyFile": $(json_text "$key_file") },
    "Log": { "SegmentMib": 16, "SegmentsMax": 192, "ReserveMib": 32 },
    "Webhooks": { "AllowLoopback": true }
  }
}
JSON
    )
}

if [[ -f $data/cluster.json && -n $postgres && $(< "$data/cluster.json") != *"$(json_text "$postgres")"* ]]; then
    fail "$data/cluster.json has another database: change the connection string in it, or remove $data"
fi
if [[ -f $data/cluster.json && -n $encryption_key ]]; then
    fail "--encryption-key is only for a new cluster, and $data already has one: see Encryption:KeyFile in cluster.json"
fi
[[ -z $must_build && -f $(tm_dll) ]] || build
mkdir -p "$data"
[[ -f $data/cluster.json ]] || write_config
add_missing_key

mapfile -t numbers < <(seq 1 "$count")
if [[ $there -gt 0 ]]; then
    mapfile -t numbers < <(node_numbers)
fi
need_free_ports "${numbers[@]}"
for i in "${numbers[@]}"; do
    start_node "$i"
done
wait_ready "${numbers[@]}"
wait_whole "${numbers[@]}"

echo "$count nodes are ready:"
for i in "${numbers[@]}"; do
    echo "  node$i  $(rest_url "$i")  log $data/node$i/node.log"
done
echo "Console: $(rest_url "${numbers[0]}")/console (sign in with the content of $data/key)"
echo "Swagger: $(rest_url "${numbers[0]}")/swagger"
