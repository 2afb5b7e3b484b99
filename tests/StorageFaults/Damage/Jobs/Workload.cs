using TimeMachine.Core.Calls;

namespace TimeMachine.StorageFaults.Damage;

/// <summary>Uses a node as an application does: it creates, replaces, moves and cancels jobs, while others arrive.
/// </summary>
internal sealed class Workload(TrialNode node, Ledger ledger, Recipient recipient, Dice dice)
{
    private const int CallsAtOnceMax = 8;
    private const int LaneCount = 24;
    private const int DebouncedCount = 40;
    private const int BatchCount = 12;
    private const long HourMs = TimeSpan.MillisecondsPerHour;

    private readonly Client _client = new(node, ledger, recipient);

    /// <summary>Sends requests for a few seconds, so that no checkpoint needs to follow them.</summary>
    public void Work(int requestCount)
    {
        for (var left = requestCount; left > 0;)
        {
            var count = 1 + dice.Below(CallsAtOnceMax);
            left -= count;
            var damaged = node.Damaged;
            var changes = Enumerable.Range(0, count).Select(_ => DrawChange()).DistinctBy(change => change.Job.Id);
            _client.Send([.. changes.Where(change => !damaged.Contains(change.Job.Group))]);
            DoRareWork(damaged);
            node.Run(dice.Between(1, 60));
        }
    }

    /// <summary>Lets time pass without requests.</summary>
    public void Rest(long durationMs)
    {
        recipient.EndOpen();
        node.Skip(durationMs);
        _client.Confirm();
    }

    /// <summary>Begins some attempts that get no response, and debounces the jobs of some.</summary>
    public void LeaveAttemptsOpen()
    {
        recipient.IsSilent = true;
        var debounced = DrawDebounced();
        List<Change> changes =
        [
            new(JobRequestKind.Debounce, debounced, node.Wall + 10),
            .. Enumerable.Range(0, 3).Select(_ => new Change(JobRequestKind.Create, DrawNew(), node.Wall + 10)),
        ];
        _client.Send(changes);
        node.Run(100);
        _client.Send([new Change(JobRequestKind.Debounce, debounced, DrawTime())]);
        node.Run(100);
        recipient.IsSilent = false;
    }

    private void DoRareWork(IReadOnlyList<GroupId> damaged)
    {
        if (damaged.Count > 0 || !dice.Percent(8))
        {
            return;
        }

        if (dice.Percent(60))
        {
            var vnode = new VNodeId(dice.Below(TrialMachine.VNodeCount));
            _client.CancelBatch(GroupId.Of(vnode), 1 + dice.Below(BatchCount));
        }
        else if (ledger.Schedules.Count > 4 && dice.Percent(50))
        {
            _client.DeleteSchedule(dice.OneOf(ledger.Schedules));
        }
        else
        {
            _client.PutSchedule($"schedule-{ledger.NextSerial()}");
        }
    }

    private Change DrawChange()
    {
        var roll = dice.Below(100);
        var known = ledger.Ids.Count > 0 ? DrawKnown() : null;
        if (roll < 50 || known is null or { Kind: JobKind.Occurrence })
        {
            return new Change(dice.Percent(70) ? JobRequestKind.Create : JobRequestKind.Upsert, DrawNew(), DrawTime());
        }

        return roll switch
        {
            < 58 => new Change(JobRequestKind.Debounce, DrawDebounced(), DrawTime()),
            < 75 => new Change(JobRequestKind.Cancel, known),
            _ when known.Kind == JobKind.Debounced => new Change(JobRequestKind.Debounce, known, DrawTime()),
            < 88 => new Change(JobRequestKind.Upsert, known, DrawTime()),
            < 98 => new Change(JobRequestKind.Move, known, DrawTime()),

            // The node refuses this create, and logs it all the same.
            _ => new Change(JobRequestKind.Create, known, DrawTime()),
        };
    }

    /// <summary>Half of the changes are for recent jobs, so that they meet in one segment or in the log's tail.
    /// </summary>
    private TrialJob DrawKnown()
    {
        var range = dice.Percent(50) ? Math.Min(60, ledger.Ids.Count) : ledger.Ids.Count;
        return ledger[ledger.Ids[^(1 + dice.Below(range))]];
    }

    private TrialJob DrawNew()
    {
        // Random ids spread the jobs of one time over all pages of a segment.
        var name = $"{dice.Below(100_000)}-{ledger.NextSerial()}";
        var job = dice.Below(100) switch
        {
            < 12 => new TrialJob($"{{lane-{dice.Below(LaneCount)}}}{name}", JobKind.InLane),
            < 18 => new TrialJob($"once-{name}", JobKind.AtMostOnce),
            _ => new TrialJob($"job-{name}", JobKind.Plain),
        };
        return job with { Batch = dice.Percent(30) ? 1 + dice.Below(BatchCount) : 0 };
    }

    private TrialJob DrawDebounced() => new($"debounced-{dice.Below(DebouncedCount)}", JobKind.Debounced);

    private UnixMs DrawTime() => dice.Below(100) switch
    {
        < 15 => node.Wall + dice.Between(1, 1_000),
        < 35 => node.Wall + dice.Between(1_000, HourMs / 2),
        _ => ledger.Horizon - dice.Between(0, HourMs),
    };
}
