using TimeMachine.Grains.Offline;
using TimeMachine.Grains.Sealing;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Links;

namespace TimeMachine.Silo.Sql;

/// <summary>Decides whether a node may start on the content of the SQL database, and which rows it writes first. The
/// decision has no I/O.</summary>
/// <param name="Settings">The operator's consent.</param>
/// <param name="IsDiskUsed">Whether the node's disk belongs to a cluster.</param>
/// <param name="Copy">The copy on the disk; null if there is none.</param>
/// <param name="FileKeys">The keys of the key file.</param>
/// <param name="NewSecrets">Random values for the secrets that the database lacks.</param>
internal sealed record StartingNode(
    SqlSettings Settings,
    bool IsDiskUsed,
    ClusterCopy? Copy,
    IReadOnlyList<byte[]> FileKeys,
    (string OfNodes, string OfRoutes) NewSecrets)
{
    private const string Unchanged = "Nothing was changed.";

    public string Name { get; init; } = "";

    /// <summary>Returns whether the database has lost rows that other nodes may be about to write. If they run, they
    /// know more than this disk: the members and the secrets.</summary>
    public bool ShouldWait(SqlContent found) =>
        IsDiskUsed && Copy?.Plan.Nodes.Count != 1 && !found.IsForeignTo(Copy?.Identity, Copy?.Plan)
        && (found.Plan is null || found.MembershipVersion < Copy?.MembershipVersion || IsKeyLost(found));

    public SqlRepair Decide(SqlContent found)
    {
        if (FindRefusal(found) is { } refusal)
        {
            return new SqlRepair { Refusal = refusal };
        }

        var ofNodes = found.Secrets.GetValueOrDefault(ClusterSecret.Name, NewSecrets.OfNodes);
        var saved = FileKeys.FirstOrDefault(IsDefaultKey);
        var wanted = new Dictionary<string, string>
        {
            [ClusterSecret.Name] = ofNodes,
            [ClusterSecret.RouteKeyName] = saved is null ? NewSecrets.OfRoutes : Convert.ToBase64String(saved),
            [SqlContent.IdentityName] = Copy?.Identity ?? SqlContent.IdentityOf(ofNodes),
        };
        var plan = SqlRepair.PlanFor(found, Copy?.Plan);
        return new SqlRepair
        {
            Secrets = wanted.Where(secret => !found.Secrets.ContainsKey(secret.Key)).ToDictionary(),
            Plan = plan,
            Lost = plan is null ? [] : ["plan"],
        };
    }

    /// <summary>Returns whether routes need a default key that neither the database nor the key file has.</summary>
    public bool IsKeyLost(SqlContent found) => Copy?.DefaultKey.RouteCount > 0 && !FileKeys.Any(IsDefaultKey)
        && !(found.Secrets.TryGetValue(ClusterSecret.RouteKeyName, out var stored)
            && IsDefaultKey(Convert.FromBase64String(stored)));

    /// <summary>Names the routes whose credentials need the default key.</summary>
    public string NameRoutes()
    {
        var (_, _, count, routes) = Copy!.DefaultKey;
        return string.Join(", ", routes) + (count > routes.Count ? $" and {count - routes.Count} more" : "");
    }

    private bool IsDefaultKey(byte[] key) => KeyUse.IdOf(key) == Copy?.DefaultKey.KeyId;

    private string? FindRefusal(SqlContent found)
    {
        if (found.IsForeignTo(Copy?.Identity, Copy?.Plan))
        {
            return $"The SQL database holds another cluster. {Unchanged} Correct {SqlSettings.Section}:"
                + $"{nameof(SqlSettings.ConnectionString)} or TimeMachine:Cluster:Id. Each cluster needs its own "
                + "database or schema.";
        }

        if (Copy?.Plan.Find(Name) is { } own && found.Plan?.ForgottenIds.Contains(own.Id) == true)
        {
            return $"This disk belongs to the node '{Name}' with the id {own.Id}, which the cluster has forgotten. "
                + $"{Unchanged} To add a new node, start it with empty directories.";
        }

        if (IsDiskUsed && found.Plan is null && (Copy is null || !Settings.Rebuild))
        {
            return $"The SQL database has no plan, but this node's disk belongs to a cluster. {Unchanged} Correct the "
                + "connection string, or restore the database. If it is lost and all nodes are stopped, start "
                + (Copy is null ? "another node, whose disk has a copy of the plan, with " : "them with ")
                + $"{SqlSettings.Section}:{nameof(SqlSettings.Rebuild)}=true.";
        }

        return IsKeyLost(found) && !Settings.AcceptsLostCredentials
            ? $"The SQL database has lost the key that decrypts the credentials of these routes: {NameRoutes()}. "
                + $"{Unchanged} Put the saved key into {EncryptionSettings.Section}:"
                + $"{nameof(EncryptionSettings.KeyFile)}. Or set {SqlSettings.Section}:"
                + $"{nameof(SqlSettings.AcceptsLostCredentials)}=true: their jobs then wait until you store the "
                + "credentials again."
            : null;
    }
}
