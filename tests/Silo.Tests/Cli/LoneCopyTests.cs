using System.Text.Json.Nodes;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Cli;

/// <summary>A recovery and a merged restore of a vnode whose only copy is damaged.</summary>
[Extended]
public sealed class LoneCopyTests
{
    private const int JobCount = 20;

    private static readonly string[] Settings = ["--Node:Replicas=1", .. LostRows.Settings];

    [Fact]
    public async Task A_backup_brings_back_the_damaged_vnode_and_the_others_keep_their_later_jobs()
    {
        using var place = new NodePlace();
        using var tm = new TmShell(new Uri(place.Url));
        await using (var first = new RunningNode(place, Settings))
        {
            await first.WaitForNewestLevelAsync();
            await tm.OutputAsync("route set shop hook --webhook-url http://127.0.0.1:9/");
            await CreateAsync(tm, "early");
            await tm.OutputAsync("backup create ~/shop.backup");
            await CreateAsync(tm, "late");
            await LostRows.RecycleLogAsync(tm, place);
        }

        LostRows.DamageFirstVNode(place);
        await using var node = new RunningNode(place, Settings);
        await node.Probe.WaitForAsync("/cluster/health", static () => false, "vnode 0 on node1");
        await tm.OutputAsync("job create shop late --id {other}new --route hook --in 1h");

        var recovery = await tm.RunAsync("cluster recover", typed: "recover\n");
        Assert.True(recovery.Status == 0, recovery.ToString());
        await tm.OutputAsync("backup restore ~/shop.backup --merge");
        await tm.OutputAsync("job redrive shop --reason in_doubt --yes");

        await node.Probe.WaitForAsync("/cluster/health", static () => false, "\"status\":\"green\"");
        await node.WaitUntilReadyAsync();
        Assert.Equal(JobCount, await CountAsync(tm, "early"));
        Assert.InRange(await CountAsync(tm, "late"), JobCount / 2, JobCount);
        Assert.False((bool)JsonNode.Parse(await tm.OutputAsync("route get shop hook -o json"))!["paused"]!);
    }

    private static async Task CreateAsync(TmShell tm, string collection)
    {
        for (var number = 0; number < JobCount; number++)
        {
            await tm.OutputAsync($"job create shop {collection} --id {number} --route hook --in 1h");
        }
    }

    private static async Task<int> CountAsync(TmShell tm, string collection) =>
        (int)JsonNode.Parse(await tm.OutputAsync($"job count shop {collection} -o json"))!["total"]!;
}
