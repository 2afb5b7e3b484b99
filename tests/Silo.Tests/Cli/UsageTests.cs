using System.Net;

namespace TimeMachine.Silo.Tests.Cli;

/// <summary>What <c>tm</c> does without a cluster.</summary>
public sealed class UsageTests : IDisposable
{
    private readonly TmShell _tm = new() { Handler = new Down() };

    public void Dispose() => _tm.Dispose();

    [Theory]
    [InlineData("job cancel shop c --dryrun", "'--dryrun' is not known. The options are: --lane, --state")]
    [InlineData("job remove shop c a", "'remove' is not known. The commands are: create, get")]
    [InlineData("job cancel shop c", "Give the id of a job, a filter such as --route, or --all.")]
    [InlineData("job cancel shop c ''", "is not a valid name")]
    [InlineData("job cancel shop c a --route hook", "not both")]
    [InlineData("job cancel shop", "Give the id of a job, a filter such as --route, or --all.")]
    [InlineData("job cancel shop c a --limit 1", "not both")]
    [InlineData("job cancel shop c --all --if-version 1", "--if-version needs the id of one job.")]
    [InlineData("job delete shop c a", "'tm job cancel' ends one job.")]
    [InlineData("job move shop c --all --in 1h", "To move jobs by a filter, use --by")]
    [InlineData("job search shop --tag customer", "--tag: 'customer' is not valid.")]
    [InlineData("job create shop c --route hook", "Give either --in or --at")]
    [InlineData("job create shop c --route hook --in 15", "--in: '15' is not a duration. Write it like 500ms")]
    [InlineData("job create shop c --route hook --at 2030-01-31T18:00", "is not a date and time with a zone")]
    [InlineData("job move shop c a --at '2030-10-27 02:30 Europe/Berlin'", "Europe/Berlin")]
    [InlineData("job cancel shop c --all --yes --url ''", "--url is empty.")]
    [InlineData("job create shop c --route hook --in 1s --data {order:1}", "--data: It is not JSON.")]
    [InlineData("job create shop c --in 1s", "'--route' is required")]
    [InlineData("job list shop c --profile none", "There is no profile 'none'")]
    [InlineData("job list shop c --columns id -o json", "JSON always has all fields.")]
    [InlineData("job list shop c --columns id,,state", "--columns needs 1 to 100 names")]
    [InlineData("route list shop --ids -o csv", "--ids cannot be combined")]
    [InlineData("job count shop --ids", "Add --by collection")]
    [InlineData("job cancel shop c a --ids", "'--ids' is not known.")]
    [InlineData("activity shop --show attempts", "needs --route.")]
    [InlineData("activity shop --range day --ids", "--ids lists routes")]
    [InlineData("work shop r --postpone-for 1m -- true", "--postpone-for needs --postpone-on.")]
    [InlineData("work shop r --postpone-on 75 --decline-on 75 -- true", "need different statuses")]
    [InlineData("work shop r --decline-on 0 -- true", "Allowed: 1 to 255.")]
    [InlineData("work shop r --postpone-on 75 --postpone-for 2d -- true", "'2d' is longer than a day.")]
    [InlineData("work shop r --renewal 999ms -- dotnet", "--renewal must be from 1s to 1h.")]
    [InlineData("work shop r --renewal 61m -- dotnet", "--renewal must be from 1s to 1h.")]
    [InlineData("work shop r --probe-address 127.0.0.1 -- dotnet", "--probe-address needs --probe-port.")]
    [InlineData("route update shop r --header 'A: ${NONE}'", "--header: needs the variable NONE")]
    [InlineData("route set shop r --pull --open 9-17", "--open: '9-17' is not a range of hours.")]
    [InlineData("route set shop r --pull --open 'mo-fr 09:00-17:00'", "--open: 'mo' is not a day.")]
    [InlineData("demo --jobs 0", "Allowed: 1 to 10,000.")]
    public async Task A_mistake_is_explained_before_anything_is_sent(string line, string explanation)
    {
        var result = await _tm.RunAsync(line);

        Assert.Equal((2, ""), (result.Status, result.Output));
        Assert.Contains(explanation, result.Errors, StringComparison.Ordinal);
        Assert.Empty(((Down)_tm.Handler!).Seen);
    }

    [Theory]
    [InlineData("", "tm dev")]
    [InlineData("job", "redrive")]
    [InlineData("job create --help", "--in 15m")]
    [InlineData("[suggest:6] 'job re'", "redrive\nreplace\n")]
    [InlineData("completion bash", "complete -o default")]
    public async Task Help_needs_no_cluster(string line, string part) =>
        Assert.Contains(part, await _tm.OutputAsync(line), StringComparison.Ordinal);

    [Fact]
    public async Task The_exit_status_tells_an_unreachable_cluster_from_an_unknown_outcome()
    {
        var unreachable = await _tm.RunAsync("job cancel shop c a --retry-for 0s");
        var unknown = await _tm.RunAsync("job cancel shop c a --retry-for 0s --url http://breaks");

        Assert.Equal((3, 4), (unreachable.Status, unknown.Status));
        Assert.Contains("tm dev", unreachable.Errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("http://127.0.0.1:8001", true)]
    [InlineData("http://jobs.example", false)]
    public async Task Only_the_default_address_suggests_a_cluster_for_development(string url, bool suggests)
    {
        var result = await _tm.RunAsync($"job cancel shop c a --retry-for 0s --url {url}");

        Assert.Equal((3, suggests), (result.Status, result.Errors.Contains("tm dev", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("job cancel shop c a")]
    [InlineData("job list shop c")]
    [InlineData("key list")]
    public async Task A_success_from_another_program_is_not_taken_for_a_result(string line)
    {
        var result = await _tm.RunAsync(line + " --url http://stranger");

        Assert.Equal((1, ""), (result.Status, result.Output));
    }

    [Fact]
    public async Task A_file_that_is_not_UTF8_is_refused()
    {
        byte[] latin = [(byte)'"', 0xE9, (byte)'"'];
        await File.WriteAllBytesAsync(
            Path.Combine(_tm.Directory, "meta"), latin, TestContext.Current.CancellationToken);

        var result = await _tm.RunAsync("job create shop c --route hook --in 1s --data @~/meta");

        Assert.Equal(
            (2, "--data: line 1: The input is not UTF-8. Save it as UTF-8.\n"), (result.Status, result.Errors));
    }

    [Fact]
    public async Task The_key_of_the_current_profile_is_sent_only_to_its_own_cluster()
    {
        await _tm.OutputAsync("profile set first --url one:1 --key secret-1");
        var list = await _tm.OutputAsync("profile set second --url two:1 --key secret-2");

        foreach (var options in (string[])["", "--profile second", "--url other:1"])
        {
            await _tm.RunAsync($"key list --retry-for 0s {options}");
        }

        _tm.Variables["TIME_MACHINE_PROFILE"] = "second";
        await _tm.RunAsync("key list --retry-for 0s --url other:1");
        Assert.Equal(
            [("one", "secret-1"), ("two", "secret-2"), ("other", null), ("other", null)], ((Down)_tm.Handler!).Seen);
        Assert.DoesNotContain("secret", list, StringComparison.Ordinal);
        Assert.True(OperatingSystem.IsWindows() || File.GetUnixFileMode(_tm.Variables["TIME_MACHINE_PROFILES"]!)
            == (UnixFileMode.UserRead | UnixFileMode.UserWrite));
    }

    [Fact]
    public async Task The_files_of_a_node_are_checked_without_a_cluster()
    {
        var result = await _tm.RunAsync("node verify ~/missing");

        Assert.Equal(1, result.Status);
        Assert.StartsWith("There is no directory", result.Output, StringComparison.Ordinal);
    }

    private sealed class Down : HttpMessageHandler
    {
        public List<(string Host, string? Key)> Seen { get; } = [];

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken token)
        {
            Seen.Add((request.RequestUri!.Host, request.Headers.Authorization?.Parameter));
            return Task.FromResult(request.RequestUri.Host switch
            {
                "breaks" => new HttpResponseMessage(HttpStatusCode.BadGateway),
                "stranger" => new HttpResponseMessage { Content = new StringContent("""{"status":"ok"}""") },
                _ => throw new HttpRequestException(HttpRequestError.ConnectionError, "refused"),
            });
        }
    }
}
