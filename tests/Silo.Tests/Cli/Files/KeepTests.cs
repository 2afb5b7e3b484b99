using Microsoft.AspNetCore.Http;
using TimeMachine.Chaos.Tests;
using TimeMachine.Cli.Local;
using TimeMachine.Silo.Tests.Documents;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Cli.Files;

/// <summary>Tests the commands for kept responses and kept jobs.</summary>
public sealed class KeepTests(TutorialNode node) : FileTests(node)
{
    private readonly string _url = node.Url.ToString();

    [Fact]
    public async Task The_reason_of_a_recipient_passes_through_a_listener_and_is_shown_as_text()
    {
        const string Shown = @"=1+1 \u001B[2J\u202Eno address";
        await using var application = await Recipient.StartAsync(port: 0, http =>
        {
            http.Response.StatusCode = 422;
            return http.Response.WriteAsync("=1+1\n\e[2J\u202Eno address");
        });
        using var interrupt = new CancellationTokenSource();
        var port = FreePorts.First();
        var listener = Tm.RunAsync($"listen --port {port} --forward {application.Url}", interrupt: interrupt);
        await Tm.OutputAsync(
            $"route set {Db} hook --webhook-url http://127.0.0.1:{port}/ --keep-responses "
            + "--attempts-max 1 --timeout 1m");

        await Tm.OutputAsync($"job create {Db} c --id a --route hook --in 0s");
        await WaitForAsync($"/job/{Db}/c/a", "\"state\":\"dead\"");
        await WaitForAsync($"/activity/{Db}", "no address");
        await WaitForAsync($"/activity/{Db}/history?route=hook", "no address");

        var (test, history) = ($"route test {Db} hook", $"activity {Db} --route hook");
        foreach (var line in (string[])[$"job get {Db} c a", $"job search {Db}", $"activity {Db}", history, test])
        {
            var oneLine = System.Text.RegularExpressions.Regex.Replace((await Tm.RunAsync(line)).Output, @"\s+", " ");
            Assert.Contains(Shown, oneLine, StringComparison.Ordinal);
            Assert.DoesNotMatch("[\e\u202E]", (await Tm.RunAsync($"{line} -o csv")).Output);
        }

        var csv = await Tm.OutputAsync($"{history} --show attempts -o csv");
        Assert.Contains($",'{Shown}", csv, StringComparison.Ordinal);
        await interrupt.CancelAsync();
        Assert.Contains($"forwarded: 422, reason {Shown}", (await listener).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Kept_jobs_are_replayed_by_id_and_by_filter()
    {
        await using var application = await Recipient.StartAsync((_, _) => { });
        foreach (var (id, keeps) in ((string, string)[])[("lost", "false"), ("a", "true"), ("b", "true")])
        {
            await Tm.OutputAsync($"route set {Db} hook --webhook-url {application.Url} --keep-succeeded {keeps}");
            await Tm.OutputAsync($"job create {Db} c --id {id} --route hook --in 0s --data 42 --tag customer=7");
            await WaitForAsync($"/job/{Db}/c/{id}", "\"state\":\"delivered\"");
        }

        await Tm.OutputAsync($"route pause {Db} hook");
        await Tm.OutputAsync($"job replay {Db} c a");
        var bulk = await Tm.RunAsync($"job replay {Db} --tag customer=7", typed: "yes");

        AssertDone(bulk);
        Assert.Contains("This will replay 1 job.", bulk.Errors, StringComparison.Ordinal);
        Assert.Equal(["a 42", "b 42"], await ListAsync($"job list {Db} c --state scheduled", "id", "meta"));
        AssertRefused("--keep-succeeded", await Tm.RunAsync($"job replay {Db} c lost"));
    }

    [Fact]
    public async Task The_options_are_exported_and_applied_and_the_limits_of_the_database_stay()
    {
        await CreateRouteAsync();
        await Tm.OutputAsync($"route update {Db} hook --keep-responses --keep-succeeded");
        await Tm.OutputAsync($"database set {Db} --keep-succeeded");
        await Tm.OutputAsync($"database set {Db} --jobs-max 7");
        var on = await Tm.OutputAsync($"export {Db}");
        var off = on.Replace("true", "false", StringComparison.Ordinal);

        AssertDone(await RunAsync("apply", off));
        Assert.Equal("[]\n", (await RunAsync("apply -o json", off)).Output);
        Assert.DoesNotContain("keep_", await Tm.OutputAsync($"export {Db}"), StringComparison.Ordinal);
        AssertDone(await RunAsync("apply --prune", on));

        Assert.Equal((3, on), (on.AsSpan().Count("keep_"), await Tm.OutputAsync($"export {Db}")));
        Assert.Matches("(?m)^jobs_max +7$", await Tm.OutputAsync($"database get {Db}"));
    }

    private async Task WaitForAsync(string path, string text)
    {
        using var probe = new NodeProbe(_url);
        await probe.WaitForAsync(path, () => false, text);
    }
}
