using TimeMachine.Api.Connections;
using TimeMachine.Api.Http;

namespace TimeMachine.Api.Endpoints.Schedules;

/// <summary>The memory for the schedules in the response to a gathering. If the node has none, the gathering gets as
/// much as any single request. So no call is refused for it. Thread-safe.</summary>
internal sealed class ResultRoom(ResponseBody response, IEnumerable<GatheredScheduleCallRequest> calls)
{
    /// <summary>A larger response is left out, so that a small request cannot take much memory.</summary>
    private const int ResultBytesMax = 16 * 1024;

    /// <summary>The response to a put repeats its body, with defaults and the next times.</summary>
    private const int AddedBytes = 3 * 1024;

    private long _freeBytes = Reserve(response, calls.Sum(EstimateOf));

    public bool TryTake(int bytes) => bytes <= ResultBytesMax && Interlocked.Add(ref _freeBytes, -bytes) >= 0;

    private static long Reserve(ResponseBody response, long bytes) =>
        Math.Max(response.TryReserve(bytes) ? bytes : 0, ConnectionMemory.SmallResponseBytesMax);

    private static int EstimateOf(GatheredScheduleCallRequest call) => call switch
    {
        { IsRead: true } => ResultBytesMax,
        { Content: not null, BodyPlace: { } body } =>
            Math.Min(body.End.Value - body.Start.Value + AddedBytes, ResultBytesMax),
        _ => 0,
    };
}
