using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using System.Text.Json.Nodes;
using TimeMachine.Grains.Routing;

namespace TimeMachine.Grains.Backups;

/// <summary>Reads the pages of one backup, and skips the groups that cannot be read.</summary>
/// <remarks>A damaged group is skipped at once. A group without a leader is skipped after a quarter of the
/// <paramref name="patience"/>, and that time runs for all groups together. One other group may stay unreadable for
/// the whole patience. A second one suggests a fault of the cluster as a whole, so the backup fails.</remarks>
internal sealed class IntactPages(IBackupSource source, TimeSpan patience, TimeProvider time)
{
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(2);

    private readonly HashSet<GroupId> _skipped = [];
    private Dictionary<GroupId, long> _leaderlessSince = [];
    private ClusterLayout? _layout;
    private GroupId? _unresponsive;
    private Exception? _lastCause;

    /// <summary>The parts that were skipped so far; null if there are none.</summary>
    public BackupGaps? Gaps => _skipped.Count == 0 ? null : new BackupGaps(
        [.. _skipped.Where(static group => !group.IsSystem).Select(static group => group.VNode.Value).Order()],
        _layout!.VNodeCount,
        _skipped.Contains(GroupId.System));

    /// <summary>Returns the pages without their cursors. It passes on the exception that ends the backup, or the last
    /// one if no page could be read.</summary>
    public async IAsyncEnumerable<JsonObject> ReadAsync([EnumeratorCancellation] CancellationToken token)
    {
        string? cursor = null;
        var hasPage = false;
        do
        {
            token.ThrowIfCancellationRequested();
            if (!await IsKnownUnreadableAsync(cursor, token) && await TryReadAsync(cursor, token) is { } page)
            {
                cursor = (string?)page["cursor"];
                page.Remove("cursor");
                hasPage = true;
                yield return page;
            }
            else
            {
                _skipped.Add(GroupAt(cursor));
                cursor = PositionOf(cursor).SkipPart(_layout!.VNodeCount)?.Encode();
            }
        }
        while (cursor is not null);

        if (!hasPage)
        {
            ExceptionDispatchInfo.Throw(_lastCause!);
        }
    }

    /// <summary>Each read of such a group would first run into its timeout.</summary>
    private async Task<bool> IsKnownUnreadableAsync(string? cursor, CancellationToken token)
    {
        if (_skipped.Count == 0)
        {
            return false;
        }

        var group = GroupAt(cursor);
        return group == _unresponsive
            || (IsLongLeaderless(group) && await TryLookAsync(token) && IsLongLeaderless(group));
    }

    /// <returns>Null if the page's group must be skipped.</returns>
    private async Task<JsonObject?> TryReadAsync(string? cursor, CancellationToken token)
    {
        if (_skipped.Count == 0)
        {
            // The groups that had no leader during an earlier page may have had one since.
            _leaderlessSince.Clear();
        }

        var begun = time.GetTimestamp();
        for (var pause = PauseMin; ; pause = pause * 2 < PauseMax ? pause * 2 : PauseMax)
        {
            try
            {
                return await source.ReadPageAsync(cursor, token);
            }
            catch (Exception error) when (source.Classify(error) is not PageFailure.Final and var failure)
            {
                var isLastTry = time.GetElapsedTime(begun) >= patience;
                if (await TryLookAsync(token) && TryGiveUp(GroupAt(cursor), failure, isLastTry))
                {
                    _lastCause = error;
                    return null;
                }

                if (isLastTry)
                {
                    throw;
                }
            }

            await Task.Delay(pause, time, token);
        }
    }

    private bool TryGiveUp(GroupId group, PageFailure failure, bool isLastTry)
    {
        if (failure == PageFailure.Damage || IsLongLeaderless(group))
        {
            return true;
        }

        if (!isLastTry || _unresponsive is not null)
        {
            return false;
        }

        _unresponsive = group;
        return true;
    }

    private bool IsLongLeaderless(GroupId group) =>
        _leaderlessSince.TryGetValue(group, out var since) && time.GetElapsedTime(since) >= patience / 4;

    /// <returns>False if the cluster does not respond. That says nothing about a single group.</returns>
    private async Task<bool> TryLookAsync(CancellationToken token)
    {
        if (await source.FindLayoutAsync(token) is not { VNodeCount: > 0 } layout)
        {
            _leaderlessSince.Clear();
            return false;
        }

        var now = time.GetTimestamp();
        var vnodes = layout.LeaderlessVNodes.Select(static number => GroupId.Of(new VNodeId(number)));
        var groups = layout.HasSystemLeader ? vnodes : vnodes.Append(GroupId.System);
        _leaderlessSince = groups.ToDictionary(
            static group => group, group => _leaderlessSince.GetValueOrDefault(group, now));
        _layout = layout;
        return true;
    }

    private GroupId GroupAt(string? cursor) => PositionOf(cursor).GroupOf(_layout!.VNodeCount);

    private BackupCursor PositionOf(string? cursor) => BackupCursor.Decode(cursor, _layout!.VNodeCount)
        ?? throw new InvalidDataException("A part of the cluster cannot be read, and only a newer tm can skip it.");
}
