using System.Text.Json.Nodes;
using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Jobs.Losses;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Node;
using TimeMachine.Grains.Backups;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Routing;
using Route = TimeMachine.Core.Catalog.Route;

namespace TimeMachine.Grains.Tests.Backups;

/// <summary>A cluster in memory with fault switches. Each vnode has two pages of jobs, with one job each, and two pages
/// of lanes. A job is due at the number of its vnode.</summary>
internal sealed class ListedCluster : IOwnCluster, IVNodes
{
    /// <summary>Stands for the system group in the fault switches.</summary>
    public const int SystemGroup = -1;

    private static readonly JobKey Key = JobKey.Of("shop", "orders", "1");

    public int Count => 4;

    public FeatureLevel Level => FeatureLevel.Newest;

    public Func<int, GroupCall?, bool> IsDamaged { get; set; } = static (_, _) => false;

    public Func<int, bool> IsLeaderless { get; set; } = static _ => false;

    /// <summary>Selects groups that have a leader, but do not respond.</summary>
    public Func<int, bool> IsHanging { get; set; } = static _ => false;

    public Func<bool> IsUnreachable { get; set; } = static () => false;

    /// <summary>Runs before each read, and may throw.</summary>
    public Action? OnRead { get; set; }

    /// <summary>The times of the losses, which each later page has.</summary>
    public List<long> Losses { get; } = [];

    public int RecordedCount { get; private set; }

    public async Task<JsonObject> ReadPageAsync(string? cursor, CancellationToken token)
    {
        OnRead?.Invoke();
        var position = BackupCursor.Decode(cursor, Count)!;
        var page = position.VNode < Count || position.VNode >= BackupCursor.FirstOfSchedules(Count)
            ? await new VNodePages(this, database: "").ReadAsync(position)
            : ReadRoutes();
        return page.Error is { } error
            ? throw new IOException(error.Code)
            : OwnCluster.LineOf(page with { LossTimesMs = [.. Losses] });
    }

    public PageFailure Classify(Exception failure) => failure.Message switch
    {
        ErrorCodes.VNodeDamaged => PageFailure.Damage,
        ErrorCodes.Unavailable => PageFailure.Transient,
        _ => PageFailure.Final,
    };

    public Task<ClusterLayout?> FindLayoutAsync(CancellationToken token)
    {
        List<int> leaderless = [.. Enumerable.Range(0, Count).Where(IsLeaderless)];
        var layout = new ClusterLayout(Count, leaderless, HasSystemLeader: !IsLeaderless(SystemGroup));
        return Task.FromResult(IsUnreachable() ? null : layout);
    }

    public Task<ErrorReply?> RecordBackupAsync()
    {
        RecordedCount++;
        return Task.FromResult<ErrorReply?>(null);
    }

    public Task<JobAnswer> AskAsync(VNodeId vnode, GroupCall call)
    {
        var job = new BackupRow(Key, JobState.Scheduled, new UnixMs(vnode.Value), new byte[1]);
        IAnswerBody page = call switch
        {
            ListBackupRows rows => new ListPage<BackupRow>([job], NextOf(rows.Range)),
            ListFixedLanes lanes => new ListPage<LaneView>([], NextOf(lanes.Range)),
            GetLosses => LossList.Empty,
            _ => new ListPage<ScheduleView>([], default),
        };
        var code = FaultOf(vnode.Value, call);
        return Task.FromResult(new JobAnswer(code) { Body = code == ErrorCode.None ? page : null });
    }

    public Task<JobAnswer> AskAsync(KeyedCall call) => throw new NotSupportedException();

    public bool MayBegin(string database, int count, long bytes, out int retryAfterMs) =>
        throw new NotSupportedException();

    public Task<JobAnswer[]> AskAllAsync(IReadOnlyList<KeyedCall> calls) => throw new NotSupportedException();

    private static JobKey NextOf(ListRange range) => range.After.IsEmpty ? Key : default;

    private BackupReply ReadRoutes() => FaultOf(SystemGroup, call: null) is not ErrorCode.None and var code
        ? new BackupReply { Error = Mapping.Replies.ErrorOf(code) }
        : new BackupReply { Kind = "routes", Data = BackupPage.Encode(Array.Empty<Route>()) };

    private ErrorCode FaultOf(int group, GroupCall? call)
    {
        if (IsUnreachable() || IsLeaderless(group) || IsHanging(group))
        {
            return ErrorCode.Unavailable;
        }

        return IsDamaged(group, call) ? ErrorCode.VNodeDamaged : ErrorCode.None;
    }
}
