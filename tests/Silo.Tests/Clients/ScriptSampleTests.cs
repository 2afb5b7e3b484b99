using TimeMachine.Silo.Tests.Documents;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Clients;

/// <summary>The samples in TypeScript and Python work with a real node.</summary>
[Extended]
public sealed class ScriptSampleTests(OperationsNode node) : IClassFixture<OperationsNode>, IDisposable
{
    private static readonly string Samples = Path.Combine(Repository.Root, "docs", "samples");
    private static readonly string Packages = Path.Combine(Repository.Root, "Api", "Clients");
    private readonly DirectoryInfo _project = Directory.CreateTempSubdirectory("time-machine-sample-");

    public void Dispose() => _project.Delete(recursive: true);

    [Theory]
    [InlineData("flow/flow.ts")]
    [InlineData("flow/flow.py")]
    public async Task A_lane_runs_in_order_and_only_the_last_edit_runs(string file)
    {
        var output = await RunUntilAsync(file, "invoice for February", "edit 3");

        Assert.Matches("(?s)cancel: won.*lane customer-7: 1 waiting.*January.*February", output);
        Assert.Matches("[1-3] jobs will wait for office to open", output);
        Assert.DoesNotMatch("March|edit 1|edit 2", output);
    }

    [Theory]
    [InlineData("how-to/payments.ts")]
    [InlineData("how-to/payments.py")]
    public async Task Only_the_unpaid_order_is_closed(string file) =>
        Assert.Matches("(?s)41 is paid.*cancel: won.*42 is closed", await RunUntilAsync(file, "order 42 is"));

    [Theory]
    [InlineData("how-to/reports.ts")]
    [InlineData("how-to/reports.py")]
    public async Task A_customer_gets_a_schedule_and_a_report(string file) =>
        Assert.Matches("(?s)09:00.*report for ada as of 2", await RunUntilAsync(file, "report for"));

    [Theory]
    [InlineData("how-to/credits.ts")]
    [InlineData("how-to/credits.py")]
    public async Task A_credit_of_the_old_form_is_added_once_although_it_runs_twice(string file) =>
        Assert.Matches("ada has 500 cents", await RunUntilAsync(file, "cents after a repeat"));

    private static string CommandsFor(string file)
    {
        if (Path.GetExtension(file) == ".py")
        {
            Programs.Require("python3");
            return $"PYTHONPATH='{Packages}/Python' exec python3 '{Samples}/{file}'";
        }

        Programs.RequireTypeScriptClient();
        return $"""
            cp '{Samples}/{file}' sample.mts
            mkdir node_modules
            ln -s '{Packages}/TypeScript' node_modules/time-machine-client
            ln -s '{Packages}/TypeScript/node_modules/@types' node_modules
            node '{Packages}/TypeScript/node_modules/typescript/bin/tsc' --strict --skipLibCheck --module nodenext \
                --target es2025 --types node sample.mts
            exec node sample.mjs
            """;
    }

    /// <summary>Stops the sample when it has printed all the texts, and returns its output.</summary>
    private async Task<string> RunUntilAsync(string file, params string[] texts)
    {
        using var sample = new ChildProcess(
            "bash",
            ["-ec", $"cd '{_project.FullName}'\n{CommandsFor(file)}"],
            new Dictionary<string, string> { ["TIME_MACHINE_URLS"] = node.Url });

        await Task.WhenAll(texts.Select(sample.WaitForOutputAsync));
        await sample.TerminateAsync();

        Assert.True(await sample.StatusAsync() == 0, sample.Output);
        return sample.Output;
    }
}
