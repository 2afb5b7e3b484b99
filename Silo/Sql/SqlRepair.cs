using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Sealing;
using TimeMachine.Silo.Links;

namespace TimeMachine.Silo.Sql;

/// <summary>The rows that a node writes to the SQL database. The decision has no I/O.</summary>
internal sealed record SqlRepair
{
    /// <summary>Why nothing may be written, for the operator; null if the rows may be written.</summary>
    public string? Refusal { get; init; }

    public IReadOnlyDictionary<string, string> Secrets { get; init; } = new Dictionary<string, string>();

    /// <summary>Null if the stored plan stays.</summary>
    public ClusterPlan? Plan { get; init; }

    /// <summary>The rows that are inserted or replaced.</summary>
    public IReadOnlyList<SqlMember> Members { get; init; } = [];

    /// <summary>The new version of the table of members; 0 if the table stays.</summary>
    public long MembershipVersion { get; init; }

    /// <summary>The parts that the database had lost, for the operator.</summary>
    public IReadOnlyList<string> Lost { get; init; } = [];

    public bool HasRows => Secrets.Count > 0 || Plan is not null || MembershipVersion > 0;

    /// <summary>Decides for a running node.</summary>
    /// <param name="found">The content of the database.</param>
    /// <param name="known">The node's knowledge, taken before the database was read. A database that has lost nothing
    /// is then never behind it.</param>
    /// <param name="self">The node's own row.</param>
    public static SqlRepair Decide(SqlContent found, SqlContent known, SqlMember self)
    {
        if (found.IsForeignTo(known.Identity, known.Plan))
        {
            return new SqlRepair { Refusal = "it holds another cluster" };
        }

        // The other nodes have gone on without this process, and Orleans is about to end it.
        var own = found.Members.FirstOrDefault(row => row.Silo.Equals(self.Silo));
        var isBehind = IsMembershipBehind(found, known);
        if (own is { IsDead: true } || (own is null && !isBehind))
        {
            return new SqlRepair();
        }

        var secrets = SecretsFor(found, known);
        var plan = PlanFor(found, known.Plan);

        // Another node that writes this node's row does not know its gateway port.
        List<SqlMember> members = isBehind ? MembersFor(found, known)
            : own!.GatewayPort != self.GatewayPort ? [own with { GatewayPort = self.GatewayPort }]
            : [];
        (bool IsLost, string Part)[] parts =
            [(found.LacksSchema, "schema"), (isBehind, "members"), (plan is not null, "plan"),
                (secrets.Count > 0, "secrets")];
        return new SqlRepair
        {
            Secrets = secrets,
            Plan = plan,
            Members = members,
            MembershipVersion = members.Count > 0 ? Math.Max(found.MembershipVersion, known.MembershipVersion) + 1 : 0,
            Lost = [.. parts.Where(static part => part.IsLost).Select(static part => part.Part)],
        };
    }

    /// <summary>Returns the plan to write; null if the stored one covers the node's copy.</summary>
    public static ClusterPlan? PlanFor(SqlContent found, ClusterPlan? copy) =>
        copy is null || PlanMerge.Covers(found.Plan, copy) ? null : PlanMerge.Of(found.Plan, copy);

    private static Dictionary<string, string> SecretsFor(SqlContent found, SqlContent known)
    {
        var secrets = known.Secrets.Where(secret => found.Secrets.GetValueOrDefault(secret.Key) != secret.Value)
            .ToDictionary(StringComparer.Ordinal);
        if (!found.Secrets.ContainsKey(OldNodes.Mark))
        {
            secrets.TryAdd(OldNodes.Mark, known.Identity!);
        }

        // A dump from before the loss of a key may hold its only copy.
        if (secrets.ContainsKey(ClusterSecret.RouteKeyName)
            && found.Secrets.TryGetValue(ClusterSecret.RouteKeyName, out var replaced))
        {
            var id = KeyUse.IdOf(Convert.FromBase64String(replaced));
            secrets[$"{ClusterSecret.RouteKeyName}-{id}"] = replaced;
        }

        return secrets;
    }

    /// <summary>Each change of a member raises the version, and a dead member never returns.</summary>
    private static bool IsMembershipBehind(SqlContent found, SqlContent known)
    {
        var living = LivingOf(found);
        return found.MembershipVersion < known.MembershipVersion
            || (found.MembershipVersion == known.MembershipVersion && !living.SetEquals(LivingOf(known)))
            || known.Members.Any(member => member.IsDead && living.Any(row => row.Silo.Equals(member.Silo)));
    }

    private static HashSet<(SiloAddress Silo, SiloStatus Status)> LivingOf(SqlContent content) =>
        [.. content.Members.Where(static member => !member.IsDead).Select(static row => (row.Silo, row.Status))];

    /// <summary>The running cluster's members replace those of the database. A row that the node does not know has
    /// ended long ago, or has joined the restored table; it would take the name of a running node.</summary>
    private static List<SqlMember> MembersFor(SqlContent found, SqlContent known)
    {
        var rows = found.Members.ToDictionary(static row => row.Silo);
        var members = new List<SqlMember>();
        foreach (var member in known.Members.Where(static member => !member.IsDead))
        {
            members.Add(rows.Remove(member.Silo, out var row)
                ? row with { Status = row.Status > member.Status ? row.Status : member.Status }
                : member);
        }

        return [.. members, .. rows.Values.Where(static row => !row.IsDead)
            .Select(static row => row with { Status = SiloStatus.Dead })];
    }
}
