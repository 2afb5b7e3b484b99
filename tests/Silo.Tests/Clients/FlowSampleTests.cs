using TimeMachine.Silo.Tests.Documents;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Clients;

/// <summary>The samples of flow control in TypeScript and Python work with a real node.</summary>
public sealed class FlowSampleTests(OperationsNode node) : IClassFixture<OperationsNode>, IDisposable
{
    private static readonly string Samples = Path.Combine(Repository.Root, "docs", "samples", "flow");
    private static readonly string Packages = Path.Combine(Repository.Root, "Api", "Clients");
    private readonly DirectoryInfo _project = Directory.CreateTempSubdirectory("time-machine-flow-");

    public void Dispose() => _project.Delete(recursive: true);

    [Fact]
    public Task The_TypeScript_sample_runs_a_lane_in_order_and_only_the_last_edit()
    {
        Programs.RequireTypeScriptClient();
        return AssertWorksAsync($"""
            cp '{Samples}/flow.ts' flow.mts
            mkdir node_modules
            ln -s '{Packages}/TypeScript' node_modules/time-machine-client
            ln -s '{Packages}/TypeScript/node_modules/@types' node_modules
            node '{Packages}/TypeScript/node_modules/typescript/bin/tsc' --strict --skipLibCheck --module nodenext \
                --target es2022 --types node flow.mts
            exec node flow.mjs
            """);
    }

    [Fact]
    public Task The_Python_sample_runs_a_lane_in_order_and_only_the_last_edit()
    {
        Programs.Require("python3");
        return AssertWorksAsync($"PYTHONPATH='{Packages}/Python' exec python3 '{Samples}/flow.py'");
    }

    private async Task AssertWorksAsync(string script)
    {
        using var sample = new ChildProcess(
            "bash",
            ["-ec", $"cd '{_project.FullName}'\n{script}"],
            new Dictionary<string, string> { ["TIME_MACHINE_URLS"] = node.Url });

        await sample.WaitForOutputAsync("invoice for February");
        await sample.WaitForOutputAsync("edit 3");
        await sample.TerminateAsync();

        Assert.True(await sample.StatusAsync() == 0, sample.Output);
        Assert.Matches("(?s)cancel: won.*lane customer-7: 1 waiting.*January.*February", sample.Output);
        Assert.Matches("[1-3] jobs will wait for office to open", sample.Output);
        Assert.DoesNotMatch("March|edit 1|edit 2", sample.Output);
    }
}
