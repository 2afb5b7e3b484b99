#!/usr/bin/env bash
# Installs the packages outside the checkout as docs/clients.md describes, from files and from a git URL of HEAD.
# Then each installation runs a job on a node of the installed tm, on the ports 19100 to 19103.
# The .NET packages are also built, and their test server is run, beside the templates of dotnet new.
# first-job.sh publishes the README's application for other targets, and many-types.sh runs thirty job types.
# .ci/long builds and installs what it needs. Usage: packages.sh
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
source "$root/tests/Platforms/dev.sh"
source "$root/tests/Platforms/pack.sh"
cd "$(mktemp -d)"
work=$PWD clients=$root/Api/Clients python=$root/artifacts/linters/bin/python
quiet=(--nologo -v quiet -p:RunAnalyzers=false)
trap 'jobs -pr | xargs -r kill; wait; rm -rf "$work"' EXIT

pack_files() {
    pack file/packages "$root"/{Grains{,/Core,/Storage,.Interfaces},Silo,Api,Api/Clients/*,deploy/Cli}/*.csproj
    npm pack --silent --ignore-scripts "$clients/TypeScript"
    cp -r "$clients/Python" source
    "$python" -m pip wheel --quiet --no-index --no-build-isolation ./source
}

# install_dotnet DIRECTORY PACKAGE...: other packages come from those that the repository has restored.
install_dotnet() (
    mkdir "$1/dotnet" && cd "$1/dotnet"
    use_cache "$work/$1"
    echo "<configuration><packageSources><clear /><add key='ours' value='../packages' />
        <add key='others' value='$restored' /></packageSources></configuration>" > nuget.config
    echo "<Project Sdk='Microsoft.NET.Sdk.Web'><PropertyGroup><TargetFramework>net11.0</TargetFramework>
        <ImplicitUsings>enable</ImplicitUsings></PropertyGroup><ItemGroup>
        $(printf "<PackageReference Include='TimeMachine.%s' Version='$version' />" "${@:2}")
        </ItemGroup></Project>" > Worker.csproj
    # Loading all types of a package finds a missing dependency.
    sed "/^var builder/i $(printf 'System.Reflection.Assembly.Load("TimeMachine.%s").GetTypes();' "${@:2}")" \
        "$root/docs/samples/clients/Worker.cs" > Worker.cs
    dotnet build -o out "${quiet[@]}"
)

# new_project TEMPLATE NAME PACKAGE/VERSION...
new_project() {
    dotnet new "$1" --output "$2" --no-restore --no-update-check > /dev/null
    local package
    for package in "${@:3}"; do
        echo "<PackageReference Include='${package%/*}' Version='${package#*/}' />"
    done | sed '1i <Project><ItemGroup>' | sed '$a </ItemGroup></Project>' > "$2/Directory.Build.props"
}

# new_tests APPLICATION DOCUMENT_PATH PACKAGE/VERSION...
new_tests() {
    new_project xunit "$1Tests" Microsoft.AspNetCore.Mvc.Testing/11.0.0 "${@:3}"
    sed -i "s|</Project>|<ItemGroup><ProjectReference Include='../$1/$1.csproj' /></ItemGroup>&|" "$1Tests"/*.csproj
    sed "s|DOCUMENT_PATH|$2|" "$root/tests/Platforms/TemplateTests.cs" > "$1Tests/UnitTest1.cs"
}

# One build for all templates. The packages of the templates come from the machine's usual sources.
install_beside_templates() (
    mkdir templates && cd templates
    use_cache "$work/file"
    echo "<configuration><packageSources><add key='ours' value='../file/packages' /></packageSources>
        </configuration>" > nuget.config
    local project name ours=()
    for project in "$clients"/*/*.csproj; do
        name=$(basename "$project" .csproj)
        # The hosting package belongs only in an app host.
        if [[ $name != TimeMachine.Aspire.Hosting && -f ../file/packages/$name.$version.nupkg ]]; then
            ours+=("$name/$version")
        fi
    done

    new_project webapi Web "${ours[@]}"
    new_tests Web /openapi/v1.json "${ours[@]}"
    # An application need not have the newest patches. The design package needs one exact version of Roslyn.
    new_project worker Service "${ours[@]}" Microsoft.EntityFrameworkCore.{Relational,Design}/11.0.0
    # This application has older major versions of a node's libraries. A downgrade of them would fail the restore.
    local older=(Swashbuckle.AspNetCore/6.9.0 Npgsql/8.0.7)
    new_project webapi Swagger "TimeMachine.Client/$version" "${older[@]}"
    sed -i '/Microsoft.AspNetCore.OpenApi/d' Swagger/Swagger.csproj
    sed -i -e 's/AddOpenApi()/AddEndpointsApiExplorer().AddSwaggerGen()/' -e 's/MapOpenApi()/UseSwagger()/' \
        Swagger/Program.cs
    new_tests Swagger /swagger/v1/swagger.json "TimeMachine.Testing/$version" "${older[@]}"

    # The build of this application starts it, to write its OpenAPI document.
    new_project webapi Inspected "TimeMachine.Local/$version" Microsoft.Extensions.ApiDescription.Server/11.0.0
    cp "$root/docs/samples/clients/Inspected.cs" Inspected/Program.cs

    printf '<Project Path="%s" />\n' ./*/*.csproj | sed '1i <Solution>' | sed '$a </Solution>' > all.slnx
    dotnet build all.slnx -warnaserror:NU1608 -p:NuGetAudit=false "${quiet[@]}"
    grep -q /greet Inspected/obj/Inspected.json || fail 'the build has not written the OpenAPI document'
    [ ! -e Inspected/data ] || fail 'the build has started a local node'
    local usings
    usings=$(cat SwaggerTests/obj/*/*/*.GlobalUsings.g.cs)
    [[ $usings != *Orleans* ]] || fail 'TimeMachine.Testing imports namespaces of Orleans'
)

test_beside_templates() (
    cd templates
    use_cache "$work/file"
    dotnet test all.slnx --no-build --nologo -v quiet -- RunConfiguration.TreatNoTestsAsError=true
)

# install_scripts DIRECTORY NPM_PACKAGE PIP_PACKAGE
install_scripts() (
    cd "$1"
    cp "$root"/docs/samples/clients/worker.{ts,py} .
    echo '{"type":"module"}' > package.json
    npm install --prefer-offline --no-audit --no-fund "$2"
    "$clients/TypeScript/node_modules/.bin/tsc" --strict --skipLibCheck --module nodenext --target es2025 \
        --types node --typeRoots "$clients/TypeScript/node_modules/@types" worker.ts
    "$python" -m pip install --quiet --no-index --no-build-isolation --root-user-action ignore --target python "$3"
    cmp "$root/LICENSE" node_modules/time-machine-client/LICENSE
    cmp "$root/LICENSE" python/*.dist-info/licenses/LICENSE
)

manifest_of() { npm pkg get name version engines dependencies --prefix "$1"; }

install() {
    [ "$(manifest_of "$root")" = "$(manifest_of "$clients/TypeScript")" ] ||
        fail 'package.json differs from that of the TypeScript client'
    pack_files
    install_dotnet file Client AspNetCore EntityFrameworkCore MassTransit Orleans OrleansClient Testing Grains.Interfaces
    install_beside_templates
    install_scripts file "$work"/*.tgz "$work"/*.whl
    dotnet tool install TimeMachine.Cli --version "$version" --tool-path tool --source file/packages
    local name
    for name in Microsoft.Orleans.Core Npgsql 'SQLite 3' preact; do
        grep -rq --include THIRD-PARTY-NOTICES.txt "^$name" tool || fail "tm lacks the notice of $name"
    done

    git -c advice.detachedHead=false clone --quiet --depth 1 "file://$root" clone
    # The lock files contain the development version, so the restore must not know another one.
    dotnet restore clone/Api/Clients/AspNetCore "${quiet[@]}"
    dotnet pack clone/Api/Clients/AspNetCore --no-restore -p:WithDependencies=true -o git/packages \
        "-p:PackageVersion=$version" "${quiet[@]}"
    install_dotnet git AspNetCore
    install_scripts git "git+file://$root" "git+file://$root#subdirectory=Api/Clients/Python"
}

run_worker() {
    : > worker.log
    "$@" >> worker.log 2>&1 &
    wait_for $! worker.log 'order 42 was not paid'
    kill $!
    wait $!
    echo "ran a job: $*"
}

use() {
    test_beside_templates
    "$root/tests/Platforms/first-job.sh" targets first-job "$work/file/packages"
    (use_cache "$work/file" && "$root/tests/Platforms/many-types.sh" many-types "$work/file/packages" "$version")
    start_dev 19100 tool/tm
    export TimeMachine__Urls=$TIME_MACHINE_URLS TimeMachine__ApiKey=$TIME_MACHINE_KEY
    local way
    for way in file git; do
        run_worker dotnet "$way/dotnet/out/Worker.dll"
        run_worker node "$way/worker.js"
        PYTHONPATH=$way/python run_worker "$python" "$way/worker.py"
    done
}

install
use
