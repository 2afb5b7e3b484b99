#!/usr/bin/env bash
# usage: record-interface.sh COMMIT
#
# Builds a released commit, and writes what it offers to programs into tests/Releases/COMMIT. The build and the tests
# compare today's product with these files: see docs/develop/releases.md. Needs git, jq, curl and openssl. The node of the
# release runs for a moment on the ports TIME_MACHINE_REST_PORT, TIME_MACHINE_SILO_PORT and TIME_MACHINE_GATEWAY_PORT.

set -euo pipefail
export LC_ALL=C DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_CLI_UI_LANGUAGE=en
[[ $# -eq 1 && $1 =~ ^[A-Za-z0-9][A-Za-z0-9._-]*$ ]] || { echo 'usage: record-interface.sh COMMIT' >&2 && exit 2; }

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
tree=$(mktemp -d)
out=$tree/recorded
node=
trap '[[ -z $node ]] || { kill "$node" && wait "$node"; } || true; rm -rf "$tree"' EXIT

# The public types of Api and Grains that a host needs. The others are public only for the node's own projects.
hosting_types='TimeMachine\.(Api\.(TimeMachineApi|MappedTimeMachine|ApiOptions|ApiKeyOptions|IReadiness|ReadinessReport)'
hosting_types+='|Api\.(SignInOptions|GrantOptions|LinkOptions)'
hosting_types+='|Grains\.(TimeMachineSiloExtensions|Delivery\.WebhookOptions'
hosting_types+='|Cluster\.(NodeServiceOptions|NodeSettings|NodeStartProblem|NodeUse)'
hosting_types+='|Cluster\.(INode|INodeReadiness|INodeHandover)))'

# Builds the programs and packages with today's Directory.Build.targets, whose analyzer reports each public member.
build() {
    local analyzer project
    cp "$root/Directory.Build.targets" "$root/global.json" .
    rm -rf tests/Releases
    analyzer=$(grep PublicApiAnalyzers "$root/Directory.Packages.props")
    sed -i -e '/PublicApiAnalyzers/d' -e "0,/<ItemGroup>/s||&$analyzer|" Directory.Packages.props
    sed -i "0,/<PropertyGroup>/s||&<ErrorLog>$tree/\$(MSBuildProjectName).sarif,version=2.1</ErrorLog>|" \
        Directory.Build.props
    dotnet new sln --name Recorded --format slnx > /dev/null
    find Silo Api deploy -name '*.csproj' -exec dotnet sln Recorded.slnx add {} + > /dev/null
    dotnet build Recorded.slnx -c Release -m:1 -v q -clp:ErrorsOnly -p:RecordsPublicApi=true -p:RunAnalyzers=true \
        -p:TreatWarningsAsErrors=false -p:EnableNETAnalyzers=false -p:EnforceCodeStyleInBuild=false \
        -p:RestoreLockedMode=false
    mkdir -p "$out/api"
    for project in *.sarif; do
        record_members "${project%.sarif}"
    done
}

record_members() {
    local members offered='TimeMachine\.[A-Za-z]+'
    members=$(jq -r '.runs[].results[] | select(.ruleId == "RS0016")
        | .properties.customProperties.APIName' "$1.sarif")
    [[ -n $members ]] || return 0
    [[ $1 != TimeMachine.Api && $1 != TimeMachine.Grains ]] || offered=$hosting_types
    # A line has its modifiers first. Orleans generates public types in namespaces of its own.
    grep -E "^~?([a-z]+ )*($offered|Aspire|Microsoft\.[A-Za-z]+)\b" <<< "$members" | sort -u > "$out/api/$1.txt"
}

# Prints each setting, with the ends of its range or its allowed words. The release's tests check these pages.
settings() {
    local pages=(docs/settings.md)
    [[ ! -f docs/develop/resources.md ]] || pages+=(docs/develop/resources.md)
    awk -F ' *[|] *' '
        /^## / { section = "" }
        /^## `TimeMachine:/ { split($0, words, /`/); section = words[2]; sub(/^TimeMachine:/, "", section) }
        section != "" && /^[|] `/ {
            values = ""
            if ($4 ~ /^[0-9,]+ to [0-9,]+(, .*)?$/) { split($4, words, " "); values = " " words[1] " " words[3] }
            if ($4 ~ /^`[a-z]+`(, `[a-z]+`)+$/) { values = " " $4 }
            # A list has no default, and its range counts its entries.
            if ($3 == "") { values = "" }
            line = section ":" $2 values
            gsub(/[`,]/, "", line)
            print line
        }' "${pages[@]}"
}

# Prints the settings of an entry of Api:Issuers. They have no table, because they are a part of those of Api:SignIn.
issuer_settings() {
    settings | sed -n '/^Api:SignIn:Name$/,/^Api:SignIn:AuthorityFile$/ s/^Api:SignIn:/Api:Issuers:0:/p'
}

# Prints each error code with its HTTP status. The release's tests check these pages.
errors() {
    grep -oE -m 1 '^HTTP status [0-9]{3}' docs/errors/E*.md | sed -E 's/.*(E[0-9]{3})\.md:HTTP status/\1/'
}

scripts() {
    local script
    for script in deploy/*.sh; do
        echo "$script"
        sed -n 's/^# usage://p' "$script" | { grep -oE -- '--[a-z-]+' || true; } | sed "s|^|$script |"
    done
    grep -ohE '\bTIME_MACHINE_[A-Z_]+' deploy/*.sh | sort -u
}

# tm_commands [WORD...]: prints the arguments, options and subcommands that the help of a command shows.
tm_commands() {
    local help name
    help=$(dotnet artifacts/bin/TimeMachine.Cli/release/TimeMachine.Cli.dll "$@" --help)
    echo "tm${*:+ $*}"
    awk -v command="tm${*:+ $*}" -F '   *' '
        /^[A-Z][a-z]+:$/ { section = $0; next }
        section == "Arguments:" && /^  </ { print command " argument " ++count }
        section == "Options:" && /^  -/ {
            n = split($2, words, /,? /)
            for (i = 1; i <= n; i++) {
                if (words[i] ~ /^-/) { option = command " " words[i]; print option }
                if (words[i] == "(REQUIRED)") { print option " required" }
                if (words[i] ~ /^<[a-z_]+([|][a-z_]+)+>$/) {
                    m = split(words[i], values, /[<|>]/)
                    for (j = 2; j < m; j++) { print option "=" values[j] }
                }
            }
        }' <<< "$help"
    while read -r name; do
        tm_commands "$@" "$name" < /dev/null
    done < <(sed -nE '/^Commands:$/,$ s/^  ([a-z][a-z-]*).*/\1/p' <<< "$help")
}

# Starts the node with a certificate, and lets a job fail at the node's own port, so that all metrics have a value.
record_metrics() {
    local port=${TIME_MACHINE_REST_PORT:-8001} url backups=()
    url=http://127.0.0.1:$port
    if grep -q '^Backup:Directory' "$out/settings.txt"; then
        backups=("--Backup:Directory=$tree/backups")
    fi
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=node -keyout node.key -out node.pem \
        2> openssl.log
    DOTNET_ENVIRONMENT=Development dotnet artifacts/bin/TimeMachine.Silo/release/TimeMachine.Silo.dll --Api:AllowAnonymous=true \
        --Webhooks:AllowLoopback=true --Node:VNodes=4 --Log:SegmentMib=4 --Log:ReserveMib=8 --Log:RetainMib=8 \
        --Tls:CertificateFile=node.pem --Tls:KeyFile=node.key --Tls:AuthorityFile=node.pem "--Listen:RestPort=$port" \
        "--Listen:SiloPort=${TIME_MACHINE_SILO_PORT:-11111}" "--Listen:GatewayPort=${TIME_MACHINE_GATEWAY_PORT:-30001}" \
        "${backups[@]}" > node.log 2>&1 &
    node=$!
    # This line proves that the port is this node's.
    wait_for_line 'Node node1 of cluster' cat node.log
    wait_for_line '"ok"' curl -s "$url/readyz"
    curl -fsS -o /dev/null -X PUT "$url/route/shop/hook" --json "{\"webhook_url\":\"$url/livez\",\"attempts_max\":1}"
    curl -fsS -o /dev/null "$url/job/shop/orders" --json '{"delay_ms":0,"route":"hook","meta":1}'
    wait_for_line '^timemachine_attempt_seconds_count' curl -s "$url/metrics"
    # Older releases have neither this operation nor pull routes.
    if grep -qF '"/backup/record"' "$out/openapi.json"; then
        wait_for_line '"ok"' curl -s -X PUT "$url/route/shop/work" --json '{"type":"pull"}'
        curl -fsS -o /dev/null -X POST "$url/backup/record"
    fi
    # Some metrics are sampled, and appear after a few seconds.
    sleep 15
    curl -fsS "$url/metrics" | grep -E '^timemachine_' | sed 's/ [^ ]*$//' | sort > "$out/metrics.txt"
}

# wait_for_line PATTERN COMMAND...
wait_for_line() {
    local end=$((SECONDS + 120))
    until grep -q -- "$1" <<< "$("${@:2}" || true)"; do
        ((SECONDS < end)) || { cat node.log >&2 && echo "no line $1 from ${*:2}" >&2 && exit 1; }
        sleep 0.5
    done
}

git -C "$root" archive "$1" | tar -x -C "$tree"
cd "$tree"
build
cp tests/Api.Tests/Documents/openapi.golden.json "$out/openapi.json"
cp tests/Grains.Tests/Cluster/contract.txt "$out/contract.txt"
settings > "$out/settings.txt"
issuer_settings >> "$out/settings.txt"
errors > "$out/errors.txt"
scripts > "$out/scripts.txt"
if [[ -d deploy/Cli ]]; then
    # Each command repeats the global options. They are listed once, for tm itself.
    tm_commands | awk 'NF == 2 && $2 ~ /^-/ { global[$2]; print; next } !($NF in global)' > "$out/tm.txt"
fi
record_metrics
mkdir -p "$root/tests/Releases/$1"
cp -r "$out/." "$root/tests/Releases/$1"
wc -l "$out"/*.txt "$out"/api/*.txt | sed "s|$out/||"
