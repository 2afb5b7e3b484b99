using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Node;

/// <summary>The room that a command holds in a database until it is applied or lost. The default holds none.</summary>
internal readonly record struct Reservation(DatabaseRoom? Room, DatabaseUse Use);

/// <summary>One node's account of a database that clients are writing to; see <see cref="DatabaseUsage"/>.</summary>
internal sealed class DatabaseRoom(string name)
{
    public string Name => name;

    public byte[] NameBytes { get; } = System.Text.Encoding.UTF8.GetBytes(name);

    /// <summary>The last count of the vnodes that this node leads, plus all reservations that have ended since.
    /// </summary>
    public DatabaseUse Applied { get; set; }

    /// <summary>The generation in which <see cref="Applied"/> was counted; -1 for none.</summary>
    public long CountedIn { get; set; } = -1;

    /// <summary>The open reservations of this node.</summary>
    public DatabaseUse Pending { get; set; }

    /// <summary>The open reservations of the other nodes, as of their last checks.</summary>
    public Dictionary<NodeId, DatabaseUse> PendingElsewhere { get; } = [];

    /// <summary>All reservations since the last completed round began. Another node may not know of them.</summary>
    public DatabaseUse Unconfirmed { get; set; }

    /// <summary>The revision of the route table when the last completed round began.</summary>
    public CommandNumber CheckedRevision { get; set; }

    public MonoMs UsedAt { get; set; }

    public DatabaseUse PendingOfOthers()
    {
        var sum = default(DatabaseUse);
        foreach (var use in PendingElsewhere.Values)
        {
            sum += use;
        }

        return sum;
    }
}
