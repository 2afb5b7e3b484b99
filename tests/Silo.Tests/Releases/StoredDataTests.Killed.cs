using System.Text.Json.Nodes;
using TimeMachine.Cli.Local;

namespace TimeMachine.Silo.Tests.Releases;

/// <content>Clusters that were killed under load, with entries that no checkpoint covers.</content>
public sealed partial class StoredDataTests
{
    private const string Delivered = "\"state\":\"delivered\"";

    public static TheoryData<string> KilledArchives =>
    [
        .. Directory.GetFiles(Path.Combine(Repository.Root, "tests", "Releases"), "*-killed.tar.gz")
            .Select(static path => Path.GetFileName(path)).Order(),
    ];

    [Theory]
    [MemberData(nameof(KilledArchives))]
    public async Task A_killed_cluster_of_a_release_has_each_acknowledged_change(string archive)
    {
        await using var recipient = await Recipient.StartAsync(port: 0, ReceiveAsync);
        await using var cluster = new RecordedCluster(archive) { More = [Through(recipient)] };
        var load = cluster.Expected["load"]!;

        await cluster.StartAsync(Minute);

        await AssertWholeAsync(cluster);
        foreach (var (path, fields) in load["reads"]!.AsObject())
        {
            AssertHas(fields, await SendAsync(cluster.Nodes[1], HttpMethod.Get, path, null), path);
        }

        foreach (var job in load["due"]!.AsArray())
        {
            await cluster.Nodes[1].Probe.WaitForAsync($"/job/games/load/{job}", static () => false, Delivered);
        }

        Assert.NotEmpty(load["unsent"]!.AsObject());
        foreach (var (job, meta) in load["unsent"]!.AsObject())
        {
            AssertHas(meta, JsonNode.Parse((await WebhookOfAsync(job)).Body), job);
        }
    }
}
