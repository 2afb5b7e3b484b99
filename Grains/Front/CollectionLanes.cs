using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Interfaces.Validation;
using TimeMachine.Grains.Mapping;
using TimeMachine.Grains.Routing;

namespace TimeMachine.Grains.Front;

/// <summary>Validates the requests for a collection's lanes, and forwards them to the vnodes. Thread-safe.</summary>
internal sealed class CollectionLanes(CollectionName name, IVNodes vnodes, TimeProvider time)
{
    /// <inheritdoc cref="IJobsGrain.GetLaneAsync"/>
    public Task<LaneReply> GetAsync(string key) =>
        AskAsync(new LaneSpec { Key = key }, static lane => new GetLane { Key = lane });

    /// <inheritdoc cref="IJobsGrain.SetLaneLimitsAsync"/>
    public async Task<LaneReply> SetLimitsAsync(LaneSpec spec)
    {
        var terms = LaneMapper.TermsOf(spec);

        // Without a named limit, both get their defaults: older clients send their values, but do not name them.
        if (spec is not null && spec.NamesConcurrency != spec.NamesGap)
        {
            var read = await AskAsync(spec, static lane => new GetLane { Key = lane });
            if (read.Lane?.Lane is not { } present)
            {
                return read;
            }

            if (KeptLimits.WouldDrop(spec, LaneMapper.TermsOf(present)))
            {
                if (spec.Concurrency > 1)
                {
                    return new LaneReply { Error = KeptLimits.HasGap("concurrency", present.GapMs) };
                }

                terms = LaneMapper.TermsOf(present);
            }
        }

        return await AskAsync(spec!, lane => ChangeOf(lane, terms));
    }

    /// <inheritdoc cref="IJobsGrain.RemoveLaneLimitsAsync"/>
    public Task<LaneReply> RemoveLimitsAsync(string key) =>
        AskAsync(new LaneSpec { Key = key }, static lane => ChangeOf(lane, terms: default));

    /// <summary>The id only allows the router to repeat the call. The leader does not store it.</summary>
    private static ChangeLane ChangeOf(JobKey lane, LaneTerms terms) =>
        new() { Key = lane, Terms = terms, RequestId = new RequestId(UInt128.One) };

    private async Task<LaneReply> AskAsync(LaneSpec spec, Func<JobKey, KeyedCall> callOf)
    {
        if (ErrorOf(spec) is { } error)
        {
            return new LaneReply { Error = error };
        }

        var answer = await vnodes.AskAsync(callOf(JobKey.Of(name.Database, name.Collection, spec.Key!)));
        var now = new UnixMs(time.GetUtcNow().ToUnixTimeMilliseconds());
        return answer.Body is LaneView lane
            ? new LaneReply { Lane = LaneMapper.SummaryOf(lane, now) }
            : new LaneReply { Error = Replies.ErrorOf(answer) };
    }

    private ErrorReply? ErrorOf(LaneSpec spec) =>
        NameRules.Check("db", name.Database)
        ?? NameRules.Check("collection", name.Collection)
        ?? FlowRules.CheckLimits(spec)
        ?? (vnodes.Count == 0 ? Replies.ErrorOf(ErrorCode.Unavailable) : null);
}
