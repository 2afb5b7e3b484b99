using TimeMachine.Silo.Tests.Documents;

namespace TimeMachine.Silo.Tests.Cli.Files;

public sealed class LargeFileTests(TutorialNode node) : FileTests(node)
{
    [Theory]
    [InlineData("apply", "", "0 9 * * * /bin/report\n", "longer than 1 MiB. Split the file, or give tm more")]
    [InlineData("apply", "- &a [a, b, c, d, e, f, g, h, i]\n", "- *a\n", "The aliases make the file longer than 1")]
    [InlineData("schedule import d c --route r --zone UTC", "", "0 9 * * * /bin/report\n", "too much for 64 MiB")]
    public async Task A_file_that_would_exhaust_the_memory_is_refused(
        string command, string start, string line, string message)
    {
        Tm.MemoryBytes = 64 << 20;

        AssertRefused(message, await RunAsync(command, start + string.Concat(Enumerable.Repeat(line, 100_000))));
    }

    [Fact]
    public async Task An_export_that_needs_a_temporary_file_is_sorted_and_whole()
    {
        await CreateRouteAsync();
        var file = "databases:\n  $DB:\n    schedules:\n      c:\n" + string.Concat("abcdefgh".Select(static id =>
            $"        {id}:\n          cron: \"0 9 * * *\"\n          route: hook\n"
            + $"          meta: {new string(id, 200_000)}\n"));
        AssertDone(await RunAsync("apply", file));

        var yaml = await Tm.OutputAsync($"export {Db}");
        var json = await Tm.OutputAsync($"export {Db} -o json");

        var schedules = file[file.IndexOf("    schedules:", StringComparison.Ordinal)..];
        Assert.EndsWith(schedules, yaml.ReplaceLineEndings("\n"), StringComparison.Ordinal);
        Assert.Contains("nothing to change", (await RunAsync("apply", json)).Errors, StringComparison.Ordinal);
    }
}
