using System.Linq;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Cluster;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;
using TimeMachine.Core.SystemGroup;

namespace TimeMachine.Core.Node.Salvage;

/// <summary>Builds the system group's new state from the readable parts of its store and its log.</summary>
/// <remarks>A job dies if its route is missing, or was created after it. So one lost page here would cost the jobs of
/// all vnodes. Instead, each route that may have changed is paused, and counts as older than all jobs.</remarks>
internal sealed class SystemSalvage(SalvagedRows rows, SalvagedLog log, SystemOptions options, UnixMs now)
{
    // A route that stands in for a lost one has the defaults of a pull route, which needs no address.
    private const int LeaseMs = 5_000;
    private const int TimeoutMs = 3_600_000;

    /// <summary>Writes the state into an empty store, and adds the losses to the result.</summary>
    public SystemStateMachine Run(IRowStore store, Func<UsedRoutes> findUsed, SalvageResult result)
    {
        var hasAllRows = !rows.Gaps.Any();
        RowPages.Copy(rows, store);
        var revoked = DeleteUncertainKeys(store);
        var system = SystemStateMachine.LoadIncomplete(store, options);

        // Without the meta row, entries are applied again that the rows may include. The last change of a route wins.
        system.SkipTo(rows.IsCertain(SystemRows.MetaKey) ? default : log.BaseIndex);
        var lastLost = log.FindLastLost(system.Applied);
        foreach (var entry in log.After(system.Applied))
        {
            system.SkipTo(new LogIndex(entry.Index.Value - 1));
            system.Apply(entry.Index, entry.Term, (EntryKind)entry.Kind, entry.Payload, new ApplyOutput());
        }

        result.IsExact = hasAllRows && lastLost is null;
        if (!result.IsExact)
        {
            system.SkipTo(lastLost ?? default);
            Finish(system, findUsed(), hasLostEntries: lastLost is not null, result);
            RevokeKeys(system, revoked, hasLostEntries: lastLost is not null, result);
        }

        result.KeptCount = system.Routes.Count - result.Paused.Count - result.LostRoutes.Count;
        return system;
    }

    private static void Replace(SystemStateMachine system, Route route)
    {
        var revision = new CommandNumber(system.Routes.Revision.Value + 1);
        var isOwnPause = !route.IsPausedOnPurpose && system.Level >= FeatureLevel.RestorePauses;
        system.Put(route with { Revision = revision, IsPaused = true, IsPausedByRestore = isOwnPause });
    }

    /// <summary>Deletes all keys if an entry is lost, because it may have revoked any of them. Reports the deleted
    /// keys, except those whose name now belongs to a new key.</summary>
    private static void RevokeKeys(
        SystemStateMachine system, List<string> revoked, bool hasLostEntries, SalvageResult result)
    {
        foreach (var key in system.Routes.Keys.ByName.Values.Where(_ => hasLostEntries))
        {
            system.Remove(key);
            revoked.Add(key.Name);
        }

        foreach (var name in revoked.Distinct().Where(name => !system.Routes.Keys.ByName.ContainsKey(name)))
        {
            result.AddRevokedKey(name);
        }
    }

    /// <summary>A lost row may have revoked a key, which must then not work again. Such a key is deleted before the
    /// rows are loaded, because a newer key may have its name.</summary>
    /// <returns>The names of the deleted keys.</returns>
    private List<string> DeleteUncertainKeys(IRowStore store)
    {
        var names = new List<string>();
        foreach (var row in RowPages.Read(store, SystemRows.ApiKeySpace).Where(row => !rows.IsCertain(row.Key.Span)))
        {
            var reader = new ByteReader(row.Value.Span);
            names.Add(ApiKeyCodec.Read(ref reader)!.Name);
            store.Delete(row.Key.Span);
        }

        return names;
    }

    private void Finish(SystemStateMachine system, UsedRoutes used, bool hasLostEntries, SalvageResult result)
    {
        var revisions = system.Routes.List().Select(static route => route.Revision);
        var highest = revisions.Append(system.Routes.Revision).Append(used.Revision).Max().Index;
        var numbered = system.Applied + system.NumbersAhead;
        var numbersFrom = (highest > numbered ? highest : numbered) + MajorityRecovery.NumbersApart;

        // The level may be lost. The node raises it at its start, as far as its settings allow.
        system.Raise(FeatureLevel.Floor);
        system.RecordLoss(now);
        var uncertain = system.Routes.List()
            .Where(route => hasLostEntries || !rows.IsCertain([SystemRows.RouteSpace, .. route.Key.Bytes]))
            .Select(static route => route.IsStandIn ? route : route with { Created = Route.CreatedBeforeAll })
            .ToList();
        uncertain.ForEach(route => result.AddPaused(route.Key.ToString()));
        system.Routes.Advance(CommandNumber.At(numbersFrom, 0));
        uncertain.ForEach(route => Replace(system, route));
        foreach (var key in used.Keys.Where(key => system.FindRoute(key) is null).Order())
        {
            var standIn = new Route { Key = key, WebhookUrl = "", LeaseMs = LeaseMs, TimeoutMs = TimeoutMs };
            Replace(system, standIn with { Created = Route.CreatedAsStandIn });
            result.AddLostRoute(key.ToString());
        }

        byte[] spaces = [SystemRows.RouteSpace, SystemRows.DatabaseSpace, SystemRows.ApiKeySpace];
        result.MayHaveLostDefinitions = hasLostEntries || spaces.Any(rows.HasGapIn);
        system.NumberAfter(system.Routes.Revision.Index);
    }
}
