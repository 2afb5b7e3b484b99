namespace TimeMachine.Simulation.Together;

/// <summary>A lane owns its order and its limits. The fences give the order of its attempts.</summary>
internal sealed class LaneRules
{
    /// <summary>A leader whose own clock is wrong uses the readings of its peers, whose delay varies.</summary>
    private const long ClockErrorMs = 50;

    private readonly Shop _shop;
    private readonly List<LimitChange> _fixed;
    private readonly List<Promise> _members;
    private readonly List<Promise> _begun;
    private readonly LimitHistory _limits;

    public LaneRules(Shop shop, ShopLane lane)
    {
        _shop = shop;
        _fixed = lane.Changes.FindAll(static change => change is { Kind: LimitChangeKind.Fixed, Limits: not null });
        _members = shop.Ledger.Promises.FindAll(promise => promise.Work.Lane == lane);
        _begun = [.. _members.Where(static job => job.Attempts.Count > 0).OrderBy(static job => job.Attempts[0].Fence)];
        _limits = new LimitHistory(lane.Changes, HadJobs);
    }

    private Timeline Timeline => _shop.Timeline;

    public void Check()
    {
        foreach (var (index, promise) in _begun.Index())
        {
            var claim = ClaimOf(promise);
            var placesMax = _limits.PlacesMax(claim);
            CheckPlaces(promise, _begun[..index], placesMax);
            if (placesMax == 1)
            {
                CheckOrder(promise, _begun[(index + 1)..], claim);
            }
        }

        CheckGaps();
        foreach (var (during, covered) in _shop.Ledger.BulkCancels)
        {
            CheckCancel(during, covered.FindAll(_members.Contains));
        }
    }

    /// <summary>Returns whether a job may be without a place during a wait.</summary>
    public bool MayLackPlace(Promise promise, Period wait) =>
        !promise.Attempts.Exists(each => each.During.FromUs < wait.FromUs) || MayBeParked(promise, wait.ToUs);

    /// <summary>Returns the times in which other jobs may have had all places, or the right to them.</summary>
    public IEnumerable<Period> Blocks(Promise promise, Period wait)
    {
        var others = _members.Where(other => other.Id != promise.Id).Select(other => new Period(
            Precedes(promise, other) ? HeldFromUs(other) : other.Request.FromUs, other.OverUs));
        return Period.Crowded(others, _limits.PlacesMin(wait));
    }

    /// <summary>A job keeps its place from its first attempt on, unless an operator lowers the limit.</summary>
    private bool MayBeParked(Promise promise, long atUs)
    {
        var claim = ClaimOf(promise);
        var held = claim with { ToUs = Math.Max(claim.ToUs, atUs) };
        var placesMax = _limits.PlacesMax(held);
        return _fixed.Exists(change => change.Request.Overlaps(held) && change.Limits!.Concurrency < placesMax);
    }

    private long HeldFromUs(Promise promise) =>
        promise.Attempts.Count > 0 ? ClaimOf(promise).FromUs : Math.Min(UnseenFromUs(promise), promise.OverUs);

    /// <summary>A job has a place from its first attempt on, even if that attempt was lost in a fault.</summary>
    private long UnseenFromUs(Promise promise) => Timeline.Faults
        .Where(new Period(promise.Request.FromUs, promise.OverUs).Overlaps)
        .Select(static fault => fault.FromUs).DefaultIfEmpty(Period.NeverUs).Min();

    private bool HadJobs(Period period) => _begun.Exists(promise => promise.Request.ToUs <= period.FromUs
        && promise.Attempts.Exists(each => each.During.FromUs > period.ToUs && !Timeline.HasFault(each.During)));

    /// <summary>Returns the period in which a job that has begun has taken its place.</summary>
    private Period ClaimOf(Promise promise)
    {
        var first = promise.Attempts[0];
        var recent = new Period(first.During.FromUs - TimeRules.SlackUs, first.During.FromUs);
        var isPrompt = first.Number == promise.AttemptsBefore + 1 && !Timeline.HasFault(recent);
        var fromUs = isPrompt ? recent.FromUs : Math.Min(recent.FromUs, UnseenFromUs(promise) - TimeRules.SlackUs);
        return recent with { FromUs = Math.Max(fromUs, promise.Request.FromUs) };
    }

    /// <summary>Returns whether a job was ahead of another one when that took its place. The jobs of one request or
    /// operation count as entering together.</summary>
    private bool IsAhead(Promise job, Promise other, Period claim)
    {
        var isTogether = job.Request == other.Request && !job.IsOfRepeatedBatch;
        return (isTogether || job.Request.ToUs <= claim.FromUs) && Precedes(job, other);
    }

    private bool Precedes(Promise job, Promise other) => PositionOf(job).Precedes(PositionOf(other));

    /// <summary>A lane with several places promises no order, so it makes no job later when the clock falls.</summary>
    private Position PositionOf(Promise job) => job.Position.DelayMs is not null && _limits.PlacesMax(job.Request) > 1
        ? job.Position with { DelayMs = null }
        : job.Position;

    private void CheckOrder(Promise promise, List<Promise> later, Period claim)
    {
        var passed = later.Find(other => other.Id != promise.Id && IsAhead(other, promise, claim));
        Rule.Order.Require(_shop, passed is null, () => $"{promise} begins with {promise.Attempts[0]} before {passed}");
    }

    private void CheckPlaces(Promise promise, List<Promise> earlier, int placesMax)
    {
        var first = promise.Attempts[0];
        var retrying = earlier.FindAll(
            other => other.Attempts[^1].Fence > first.Fence && !MayBeParked(other, first.During.FromUs));
        var running = earlier.Where(
            other => other.Attempts.Last(each => each.Fence <= first.Fence).During.ToUs > first.During.FromUs);
        var holders = running.Union(retrying);
        string Story() => $"{first} begins beside {string.Join(" and ", holders)}, in at most {placesMax} places";
        if (retrying.Count >= placesMax)
        {
            Rule.Places.Require(_shop, holds: false, Story);
        }

        // After a fault, the cluster may have stopped waiting for an attempt that still runs.
        Rule.Places.RequireBetweenFaults(_shop, first.During, holders.Count() < placesMax, Story);
    }

    /// <summary>A bulk cancel does not hand the place of one covered job to the next.</summary>
    private void CheckCancel(Period during, List<Promise> covered)
    {
        var begun = covered.FindAll(job => job.Attempts is [var first, ..] && first.During.FromUs > during.FromUs
            && _limits.PlacesMax(ClaimOf(job)) == 1);
        foreach (var unsent in covered.Where(job => job.EndedBy == during && job.Attempts.Count == 0))
        {
            var next = begun.Find(job => IsAhead(unsent, job, ClaimOf(job)));
            Rule.Covered.Require(
                _shop, next is null, () => $"{next!.Attempts[0]} follows {unsent}, cancelled at {during} too");
        }
    }

    private void CheckGaps()
    {
        var attempts = _begun.SelectMany(static job => job.Attempts, static (job, attempt) => (job, attempt))
            .OrderBy(static each => each.attempt.Fence).ToList();
        foreach (var ((job, first), (nextJob, second)) in attempts.Zip(attempts.Skip(1)))
        {
            var sinceUs = Math.Min(ClaimOf(job).FromUs, ClaimOf(nextJob).FromUs);
            var gapMs = _limits.GapMsMin(new Period(sinceUs, Math.Max(first.During.ToUs, second.During.FromUs)));
            if (gapMs > 0)
            {
                Rule.Gap.RequireBetweenFaults(
                    _shop,
                    new Period(first.During.FromUs, second.During.ToUs),
                    second.During.FromUs - first.During.ToUs >= 1_000 * (gapMs - ClockErrorMs),
                    () => $"{second} follows {first}, but the gap is {gapMs} ms");
            }
        }
    }
}
