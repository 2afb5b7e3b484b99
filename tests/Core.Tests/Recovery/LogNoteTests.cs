namespace TimeMachine.Core.Tests.Recovery;

public sealed class LogNoteTests
{
    [Fact]
    public void A_failed_note_of_the_epoch_is_repeated_without_another_sync()
    {
        var cluster = new LoopCluster();
        var disk = cluster.Kill(3);
        disk.FailsIdentity = true;
        cluster.Start(3, disk);
        Assert.True(cluster.Create("a").IsOk);
        var (node, log) = (cluster[3], cluster[3].Core.Engine.Log);
        cluster.RunUntil(() => log.SyncedEpoch > node.Identity.LogEpoch);
        cluster.CutOff = 3;
        cluster.Run(5_000);
        var batch = log.SyncedBatch;

        disk.FailsIdentity = false;
        cluster.Run(1_100);

        Assert.Equal((batch, log.SyncedEpoch), (log.SyncedBatch, node.Identity.LogEpoch));
    }
}
