using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Forecasts;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Timetables;

namespace TimeMachine.Core.Calls;

/// <summary>Reads when the stored and the coming jobs of a database are due in one vnode.</summary>
public sealed record ForecastVNode(ForecastQuery Query) : LongRead, IReturns<VNodeForecast>
{
    /// <summary>Further reads of a database are refused, so that the open ones end in time.</summary>
    private const int OpenForecastsMax = 64;

    internal override string Owner => Query.Database;

    internal override int OpenReadsMax => OpenForecastsMax;

    public override IEnumerable<JobAnswer?> Read(JobStateMachine vnode) =>
        Read(vnode, UtcOnly.Instance, isCutOff: static _ => false);

    /// <remarks>Schedules are read last. A job that is created in between is then missed instead of counted twice.
    /// </remarks>
    public override IEnumerable<JobAnswer?> Read(
        JobStateMachine vnode, ITimeZones zones, Predicate<ScheduleRow> isCutOff)
    {
        if (!vnode.IsIndexed)
        {
            yield return new JobAnswer(ErrorCode.IndexBuilding);
            yield break;
        }

        var stored = new StoredDueTimes(vnode.VNode, Query);
        foreach (var piece in stored.Read())
        {
            yield return piece;
        }

        var coming = new ComingDueTimes(vnode, Query, zones, isCutOff);
        foreach (var piece in coming.Read())
        {
            yield return piece;
        }

        var isExact = stored.IsExact && coming.IsExact;
        var forecast = new VNodeForecast(stored.Slots.ToLists(), coming.Slots.ToLists(), isExact);
        yield return new JobAnswer(ErrorCode.None) { Body = forecast };
    }

    internal override void WriteFields(ByteWriter writer) => Query.Write(writer);
}
