using TimeMachine.Simulation.Files;
using TimeMachine.Storage.JobStore;

namespace TimeMachine.Storage.Tests.JobStore;

public sealed class SetAsideTests
{
    private const string Store = "/data/store";
    private static readonly GroupId Group = new(1);
    private readonly SimFileSystem _disk = new();

    private RowDisk Rows => new(_disk, Store, new JobStoreOptions());

    [Fact]
    public void Rows_that_are_set_aside_keep_their_bytes_and_belong_to_no_replica()
    {
        SetAside(Group, replica: 7);

        Assert.Equal([7], _disk.Content($"{Store}/1-0000000000000007.damaged/rows-1/manifest"));
        Assert.Empty(Rows.List());
        Assert.Equal([Group], Rows.ListSetAside());
    }

    [Fact]
    public void A_group_keeps_its_first_and_its_latest_damaged_rows()
    {
        for (byte replica = 1; replica <= 5; replica++)
        {
            SetAside(Group, replica);
        }

        Assert.Equal(
            [$"{Store}/1-0000000000000001.damaged", $"{Store}/1-0000000000000005.damaged-again"],
            _disk.Directories(Store));
    }

    [Fact]
    public void The_rows_of_one_group_are_deleted_without_those_of_another()
    {
        SetAside(Group, replica: 1);
        SetAside(Group, replica: 2);
        SetAside(new GroupId(11), replica: 3);

        Rows.DeleteSetAside(Group);

        Assert.Equal([$"{Store}/11-0000000000000003.damaged"], _disk.Directories(Store));
    }

    private void SetAside(GroupId group, byte replica)
    {
        StoredDisk.Put(_disk, $"{Store}/{group.Value}-{replica:x16}/rows-1/manifest", [replica]);
        Rows.SetAside(group, new ReplicaId(replica));
    }
}
