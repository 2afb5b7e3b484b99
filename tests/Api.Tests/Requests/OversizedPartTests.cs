using System.Text;
using TimeMachine.Api.Endpoints;
using TimeMachine.Api.Endpoints.Backups;
using TimeMachine.Api.Endpoints.Jobs;
using TimeMachine.Api.Tests.Hosting;

namespace TimeMachine.Api.Tests.Requests;

public sealed class OversizedPartTests
{
    private const int PartBytes = 4_000_000;

    [Fact]
    public async Task A_batch_with_a_huge_name_is_refused()
    {
        await using var host = await ApiHost.StartAsync();

        var answer = await host.SendAsync(
            "POST", ApiHost.Collection + "/batch", $"[{{\"{new string('a', 30_000_000)}\":1}}]");

        Assert.Equal((400, "E001"), (answer.Status, answer.Code));
    }

    [Theory]
    [InlineData(true, """{"@":1}""", "a", "body")]
    [InlineData(true, """{"id":"@"}""", "a", "body")]
    [InlineData(true, """{"tags":{"@":"a"}}""", "a", "body")]
    [InlineData(true, """{"delay_ms":@}""", "1", "body")]
    [InlineData(true, """{"meta":"@"}""", "a", "meta")]
    [InlineData(true, """{@"a":1}""", "\"a\":1,", "body")]
    [InlineData(false, """{"@":1}""", "a", "body")]
    [InlineData(false, """{"db":"@"}""", "a", "body")]
    [InlineData(false, """{"stayed_paused":[{"@":1}]}""", "a", "body")]
    [InlineData(false, """{@"a":1}""", "\"a\":1,", "a")]
    public void A_huge_part_is_refused_before_it_is_decoded(bool isJob, string form, string unit, string field)
    {
        var part = string.Concat(Enumerable.Repeat(unit, PartBytes / unit.Length));
        var json = Encoding.UTF8.GetBytes(form.Replace("@", part, StringComparison.Ordinal));
        var type = isJob ? typeof(JobSpecRequest) : typeof(RestorePageRequest);
        StrictJson.Read("""{"a":1}"""u8, type, out _);

        var before = GC.GetAllocatedBytesForCurrentThread();
        StrictJson.Read(json, type, out var refusal);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, PartBytes / 4);
        Assert.Equal(field, refusal?.Details["field"]);
    }
}
