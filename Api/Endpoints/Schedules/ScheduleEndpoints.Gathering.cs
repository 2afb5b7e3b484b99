using TimeMachine.Api.Access;
using TimeMachine.Api.Endpoints.Gatherings;
using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Schedules;

/// <content>Runs the calls of a gathering through the handlers of their own operations.</content>
internal sealed partial class ScheduleEndpoints
{
    /// <summary>The reads that run at once. Each holds a whole schedule before its size is known.</summary>
    private const int GatheredReadsMax = 16;

    private static readonly WithoutReadAttribute Written = new(WrittenSchedule, OwnDefinition);
    private static readonly GatheredReply LeftOut = new(StatusCodes.Status303SeeOther, RawJson.Of("{}"));

    /// <summary>Send up to 256 puts, reads and deletes of schedules together</summary>
    /// <remarks>
    /// The clients combine concurrent calls with this operation. Each call gets the response that it would get
    /// alone. The key needs the scope of each call: <c>read</c> for a <c>get</c>, and otherwise <c>write</c>.
    ///
    /// The calls run in no particular order. Each result is on a line that starts with <c>{"index":</c>, and does
    /// not wait for slow calls. The status 303 means that the call has succeeded, but its response has more than
    /// 16 KiB or a line break, or memory is short. To get it, repeat the call alone, with its idempotency key.
    /// </remarks>
    /// <response code="200">One result for each call.</response>
    [Body(
        """[{"action":"put","id":"swagger-2","body":{"cron":"@daily","count":3,"route":"swagger-1","meta":{}}}]""",
        DocumentedAs = typeof(GatheredScheduleCallRequest))]
    private IResult Gather(string db, string collection, ScheduleGatheringRequest body, ApiCall call, HttpContext http)
    {
        if (CheckScopes(db, body, call.Caller) is { } refusal)
        {
            return (ApiResult<object>)refusal;
        }

        GatheringHeaders.ReportLeads(http, jobs);
        var room = new ResultRoom(call.Response, body.Calls);

        // It has no handle, and reads may still use it after the request has ended.
        var reads = new SemaphoreSlim(GatheredReadsMax);
        Task<GatheredReply>[] replies = [.. body.Calls.Select((one, index) => one.IsRead
            ? ReadInTurnAsync(one, index)
            : RunGatheredAsync(new(db, collection), one, index, call, room))];
        return new GatheringResult(replies, index => body.Calls[index].OperationId, pipeline, meter, clock);

        async Task<GatheredReply> ReadInTurnAsync(GatheredScheduleCallRequest read, int index)
        {
            await reads.WaitAsync(CancellationToken.None);
            try
            {
                return await RunGatheredAsync(new(db, collection), read, index, call, room);
            }
            finally
            {
                reads.Release();
            }
        }
    }

    private static ErrorReply? CheckScopes(string db, ScheduleGatheringRequest body, Caller caller)
    {
        foreach (var isRead in body.Calls.Select(static one => one.IsRead).Distinct())
        {
            var needed = KeyScope.Of(isRead ? ApiScope.Read : ApiScope.Write, db);
            if (!caller.Allows(needed))
            {
                return caller.RefusalFor(needed);
            }
        }

        return null;
    }

    private static GatheredReply GatheredOf(ApiResult<ScheduleResponse> result, bool mayRead, ResultRoom room)
    {
        if (result.Error is { } error)
        {
            return GatheredReply.Of(error);
        }

        var json = mayRead
            ? new RawJson(JsonSerializer.SerializeToUtf8Bytes(
                result.Body, ApiJson.Strict.GetTypeInfo<ScheduleResponse>()))
            : Written.Reduce(result.Body, ApiJson.Strict);

        // A meta is returned byte for byte, and a result must be one line.
        var fits = !json.Bytes.Span.Contains((byte)'\n') && room.TryTake(json.Bytes.Length);
        return fits ? GatheredReply.Of(json, result.IsNew) : LeftOut;
    }

    private async Task<GatheredReply> RunGatheredAsync(
        CollectionName name, GatheredScheduleCallRequest one, int index, ApiCall request, ResultRoom room)
    {
        if (one.Check(request.Options?.IdempotencyKey, index, out var options) is { } invalid)
        {
            return GatheredReply.Of(invalid);
        }

        var (db, collection, id) = (name.Database, name.Collection, one.Id!);
        var call = new ApiCall(request.Caller, options) { Response = request.Response };
        if (one.IsRead)
        {
            return GatheredOf(await GetAsync(db, collection, id), mayRead: true, room);
        }

        if (one.Content is { } content)
        {
            return GatheredOf(await PutAsync(db, collection, id, content, call), call.MayRead(db), room);
        }

        var deletion = await DeleteAsync(db, collection, id, call);
        return deletion.Error is { } error ? GatheredReply.Of(error) : GatheredReply.Of(deletion.Body, isNew: false);
    }
}
