using TimeMachine.Chaos.Tests;
using TimeMachine.Silo.Tests.Cli;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Documents;

/// <summary>The first program of each guide works in a new project outside the repository, with a real node.</summary>
[Extended]
public sealed class PackageTests(TutorialNode node, PackedClients packages)
    : IClassFixture<TutorialNode>, IClassFixture<PackedClients>, IDisposable
{
    private const string Secret = "whsec_dHV0b3JpYWwtc2VjcmV0LTI0LWJ5dGVz";
    private static readonly string Clients = Path.Combine(Repository.Root, "Api", "Clients");
    private static readonly string TypeScript = Path.Combine(Clients, "TypeScript");
    private static readonly string Python = Path.Combine(Clients, "Python");
    private readonly TmShell _tm = new(node.Url);
    private readonly int _port = FreePorts.First();

    private string Project => _tm.Directory;

    public void Dispose() => _tm.Dispose();

    [Fact, Long]
    public async Task An_ASP_NET_project_schedules_cancels_and_receives_with_the_packed_packages()
    {
        CopySample("Program.cs", linesMax: 30);
        await BuildAsync("Shop", "Web", "AspNetCore");
        var url = $"http://127.0.0.1:{_port}";

        using var shop = Start(
            $"dotnet out/Shop.dll --urls {url} --TimeMachine:Urls={node.Url} --TimeMachine:WebhookSecrets={Secret}");
        await shop.WaitForOutputAsync("Application started");
        using var customer = new NodeProbe(url);
        await customer.SendAsync(HttpMethod.Post, "/orders/41", null);
        await customer.SendAsync(HttpMethod.Post, "/orders/42", null);
        var payment = await customer.SendAsync(HttpMethod.Post, "/orders/41/pay", null);
        await _tm.OutputAsync("job run default payment-timeouts --all --yes");
        await shop.WaitForOutputAsync("order 42 was not paid");

        Assert.Equal("cancel of the timeout: Won", payment.Text);
        Assert.DoesNotContain("order 41 was", shop.Output, StringComparison.Ordinal);
    }

    [Fact, Long]
    public async Task The_application_of_the_guide_closes_an_order_and_sends_reports()
    {
        await RunAsync($"cp '{Repository.Root}'/docs/samples/guide/{{Program,Payments,Reports}}.cs .");
        await BuildAsync("Shop", "Web", "Client");
        var url = $"http://127.0.0.1:{_port}";
        using var shop = Start($"dotnet out/Shop.dll --urls {url} --TimeMachine:Urls={node.Url}");
        await shop.WaitForOutputAsync("Application started");
        using var customer = new NodeProbe(url);

        await customer.SendAsync(HttpMethod.Post, "/orders/42", null);
        await _tm.OutputAsync("job run default payment-timeout order-42");
        await customer.SendAsync(HttpMethod.Put, "/reports/ada?zone=Asia/Tokyo", null);
        await _tm.OutputAsync("schedule run default reports ada");
        await customer.SendAsync(HttpMethod.Post, "/reports/bob", null);

        await customer.WaitForAsync("/orders/42", () => shop.HasEnded, "closed");
        await shop.WaitForOutputAsync("report for ada");
        await shop.WaitForOutputAsync("report for bob");
        Assert.Equal("closed", (await customer.SendAsync(HttpMethod.Post, "/orders/42/pay", null)).Text);
    }

    [Fact, Long]
    public async Task A_worker_service_schedules_and_runs_a_job_with_the_packed_package()
    {
        CopySample("Worker.cs", linesMax: 25);
        await BuildAsync("Work", "Worker", "Client", "Microsoft.Extensions.Hosting");

        await AssertWorkerWorksAsync($"dotnet out/Work.dll --TimeMachine:Urls={node.Url} --TimeMachine:Database=net");
    }

    [Fact, Long]
    public async Task A_silo_schedules_a_job_that_calls_its_grain_with_the_packed_package()
    {
        CopySample("Silo.cs", linesMax: 25);
        await BuildAsync("Silo", "Worker", "Orleans", "Microsoft.Orleans.Server");

        await AssertWorkerWorksAsync(
            $"dotnet out/Silo.dll --Port={_port} --TimeMachine:Urls={node.Url} --TimeMachine:Database=silo");
    }

    [Fact, Long]
    public async Task The_auction_of_the_guide_closes_with_a_local_node()
    {
        await RunAsync($"cp '{Repository.Root}'/docs/samples/auction/{{Program,Auction}}.cs .");
        await BuildAsync("Auctions", "Web", "Orleans;Local", "Microsoft.Orleans.Server");
        var url = $"http://127.0.0.1:{_port}";
        using var auctions = Start($"dotnet out/Auctions.dll --urls {url} --Port={_port + 1}");
        await auctions.WaitForOutputAsync("Application started");
        using var bidder = new NodeProbe(url);

        var bid = await bidder.SendAsync(HttpMethod.Post, "/vase/100", null);

        Assert.Equal("""{"price":100,"isClosed":false}""", bid.Text);
        await bidder.WaitForAsync("/vase", () => auctions.HasEnded, """{"price":100,"isClosed":true}""");
    }

    [Fact]
    public async Task A_TypeScript_project_schedules_cancels_and_receives_with_the_packed_package()
    {
        Programs.RequireTypeScriptClient();
        CopySample("shop.ts", linesMax: 25);
        CopySample("worker.ts", linesMax: 25);
        await RunAsync($$"""
            echo '{"type":"module"}' > package.json
            mkdir -p node_modules/time-machine-client
            npm pack '{{TypeScript}}' --ignore-scripts
            tar -xf time-machine-client-*.tgz -C node_modules/time-machine-client --strip-components 1
            ln -s '{{TypeScript}}'/node_modules/* node_modules
            node node_modules/typescript/bin/tsc --strict --skipLibCheck --module nodenext --target es2025 \
                --types node *.ts
            """);

        await AssertShopWorksAsync("node shop.js");
        await AssertWorkerWorksAsync("node worker.js");
    }

    [Fact]
    public async Task A_Python_project_schedules_cancels_and_receives_with_the_packed_package()
    {
        Programs.Require("python3");
        using var probe = Start("python3 -c 'import setuptools'");
        Suite.Require(await probe.StatusAsync() == 0, "setuptools is not installed.");
        CopySample("shop.py", linesMax: 25);
        CopySample("worker.py", linesMax: 25);
        await RunAsync($$"""
            cp -r '{{Python}}' source
            (cd source && python3 -c 'from setuptools import build_meta; build_meta.build_sdist("..")')
            mkdir package
            tar -xf time*client-*.tar.gz -C package --strip-components 1
            """);

        await AssertShopWorksAsync("env PYTHONPATH=package python3 shop.py");
        await AssertWorkerWorksAsync("env PYTHONPATH=package python3 worker.py");
    }

    [Fact]
    public Task The_TypeScript_client_matches_the_OpenAPI_document_and_passes_its_tests()
    {
        Programs.RequireTypeScriptClient();
        return RunAsync($"cd '{TypeScript}'\nnpm run generate -- --check\nnpm test");
    }

    [Fact]
    public Task The_Python_client_matches_the_OpenAPI_document_and_passes_its_tests()
    {
        Programs.Require("python3");
        return RunAsync($"cd '{Python}'\npython3 generate.py --check\npython3 -m unittest");
    }

    /// <summary>Builds the sample with our packages, which are separated by semicolons. Others come from those that the
    /// repository has restored.</summary>
    private async Task BuildAsync(string name, string sdk, string ours, string? other = null) => await RunAsync($$"""
        echo '<Project Sdk="Microsoft.NET.Sdk.{{sdk}}">
          <PropertyGroup>
            <TargetFramework>net11.0</TargetFramework>
            <ImplicitUsings>enable</ImplicitUsings>
          </PropertyGroup>
          <ItemGroup>
            <PackageReference Include="TimeMachine.{{ours.Replace(";", ";TimeMachine.")}}" Version="*-*" />
            {{(other is null ? "" : $"<PackageReference Include=\"{other}\" Version=\"*\" />")}}
          </ItemGroup>
        </Project>' > {{name}}.csproj
        dotnet build {{name}}.csproj --packages cache -o out --disable-build-servers \
            --source '{{await packages.FindAsync()}}' \
            --source "${NUGET_PACKAGES:-$HOME/.nuget/packages}" -p:RunAnalyzers=false
        """);

    private async Task AssertShopWorksAsync(string command)
    {
        using var shop = Start(command);

        await shop.WaitForOutputAsync("order 42 was not paid");

        Assert.Contains("cancel: won", shop.Output, StringComparison.Ordinal);
    }

    private async Task AssertWorkerWorksAsync(string command)
    {
        using var worker = Start(command);

        await worker.WaitForOutputAsync("order 42 was not paid");

        await worker.TerminateAsync();
        Assert.True(await worker.StatusAsync() == 0, worker.Output);
    }

    private void CopySample(string name, int linesMax)
    {
        var lines = File.ReadAllLines(Path.Combine(Repository.Root, "docs", "samples", "clients", name));
        Assert.InRange(lines.Length, 1, linesMax);
        File.WriteAllLines(Path.Combine(Project, name), lines);
    }

    private async Task RunAsync(string script)
    {
        using var shell = Shell(script);
        Assert.True(await shell.StatusAsync() == 0, shell.Output);
    }

    private ChildProcess Start(string command) => Shell("exec " + command);

    private ChildProcess Shell(string script) => new(
        "bash",
        ["-ec", $"cd '{Project}'\n{script}"],
        new Dictionary<string, string>
        {
            ["TIME_MACHINE_URLS"] = node.Url.ToString(),
            ["WEBHOOK_SECRET"] = Secret,
            ["PORT"] = $"{_port}",
        });
}
