using System.Text;
using System.Text.Json;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Offline;
using TimeMachine.Grains.Sealing;

namespace TimeMachine.Silo.Tests.Sql;

/// <summary>Version 0.5 encodes the copy by reflection, and later ones by generated code.</summary>
public sealed class ClusterCopyTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("time-machine-copy-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public void A_copy_has_the_bytes_of_reflection_and_is_read_whole(int count)
    {
        var plan = PlanChange.Begin("node1", vnodeCount: 8, replicaTarget: 1, zone: "east") with
        {
            Generations = [.. Enumerable.Range(1, count)],
            ForgottenIds = [.. Enumerable.Range(5, count)],
            BackedUpAtMs = count,
        };
        var copy = new ClusterCopy("a+b/c=", plan, MembershipVersion: 7, new KeyUse("key", 2, 1, ["shop/signed"]));
        var released = JsonSerializer.Serialize(copy);

        ClusterCopy.Write(_directory, copy.Encode());
        var read = ClusterCopy.Read(_directory)!;

        Assert.Equal(released, Encoding.UTF8.GetString(copy.Encode()));
        Assert.Equal(released, Encoding.UTF8.GetString(read.Encode()));
        Assert.Equal(plan.Generations, read.Plan.Generations);
        Assert.Equal(plan.ForgottenIds, read.Plan.ForgottenIds);
    }
}
