using TimeMachine.Silo.Tests.Documents;

namespace TimeMachine.Silo.Tests.Cli.Files;

public sealed class LaneImportTests(TutorialNode node) : FileTests(node)
{
    [Theory]
    [InlineData("""{"id":"a","delay_ms":3600000,"lane":{"key":"k","gap_ms":5}}""", 1, 5)]
    [InlineData("""{"id":"{k}a","delay_ms":3600000,"lane":{"concurrency":2}}""", 2, 0)]
    [InlineData("""{"id":"a","delay_ms":3600000,"lane":"k"}""", 1, 0)]
    [InlineData("id,delay_ms,lane,lane.concurrency\na,3600000,k,3", 3, 0)]
    [InlineData("id,delay_ms,Lane.Key,lane.gap_ms\n{k}a,3600000,k,7", 1, 7)]
    public async Task A_lane_is_imported_and_survives_each_form_of_a_list(string file, int concurrency, int gapMs)
    {
        string[] expected = [$$"""{k}a {"key":"k","concurrency":{{concurrency}},"gap_ms":{{gapMs}}}"""];
        await CreateRouteAsync();

        AssertDone(await RunAsync($"job import {Db} c --route hook", file));

        foreach (var format in (string[])["csv", "ndjson"])
        {
            var list = await Tm.OutputAsync($"job list {Db} c -o {format}");
            AssertDone(await RunAsync($"job import {Db} {format}", list));
            Assert.Equal(expected, await ListAsync($"job list {Db} {format}", "id", "lane"));
        }
    }

    [Theory]
    [InlineData("""{"delay_ms":1,"successor":{"version":7}}""", "line 1: successor has newer content")]
    [InlineData("""{"delay_ms":1,"lane":7}""", "line 1: lane must be a key")]
    [InlineData("""{"delay_ms":1,"lane":{"gap":1}}""", "line 1: lane may have only key, concurrency and gap_ms")]
    [InlineData("""{"id":"a","delay_ms":1,"lane":{}}""", "line 1: id must have the lane's key in braces")]
    [InlineData("delay_ms,lane,lane.gap_ms\n1,k,soon", "line 2, column 3: lane.gap_ms must be a whole number")]
    [InlineData("delay_ms,lane,lane.concurrency\n1,k,65", "line 2, column 3: lane.concurrency must be from 1 to 64")]
    [InlineData("id,delay_ms,lane.key\n{j}a,1,k", "line 2, column 3: lane.key must be the text between the braces")]
    public async Task A_bad_lane_is_refused_with_its_row_and_field(string file, string message) =>
        AssertRefused(message, await RunAsync($"job import {Db} c --route hook --on-error stop", file));
}
