using System.Globalization;
using Microsoft.AspNetCore.Http;
using TimeMachine.Api.Http;
using TimeMachine.Api.Json;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Interfaces.Validation;

namespace TimeMachine.Api.Operations;

/// <summary>What can be asked for about jobs.</summary>
internal static class JobOperations
{
    private const int DateChars = 10;

    public static Task<Answer> CreateAsync(ApiCall call) => call.WithBodyAsync(
        (body, out refusal) => JobJson.Read(body, pathId: null, call.NowMs, out refusal),
        async job => Written(await call.JobCalls.CreateAsync(call.Name, job, call.Options)));

    public static Task<Answer> PutAsync(ApiCall call) => call.WithBodyAsync(
        (body, out refusal) => JobJson.Read(body, call.Id, call.NowMs, out refusal),
        async job => Written(await call.JobCalls.PutAsync(call.Name, job, call.Options)));

    public static async Task<Answer> GetAsync(ApiCall call)
    {
        var reply = await call.JobCalls.GetAsync(call.Name, call.Id);
        if (reply.Error is { } error)
        {
            return Answer.Refused(error);
        }

        var job = reply.Job ?? throw new InvalidOperationException("A read without its job.");
        return Answer.Ok(StatusCodes.Status200OK, writer => JobJson.Write(writer, job), job.Version);
    }

    public static async Task<Answer> DeleteAsync(ApiCall call)
    {
        var reply = await call.JobCalls.DeleteAsync(call.Name, call.Id, call.Options);
        return reply.Error is { } error
            ? Answer.Refused(error)
            : Answer.Ok(StatusCodes.Status200OK, writer => JobJson.WriteDelete(writer, reply));
    }

    public static async Task<Answer> RunAsync(ApiCall call) =>
        Written(await call.Jobs.RunAsync(call.Id, call.Options));

    public static Task<Answer> MoveAsync(ApiCall call) => call.WithBodyAsync(
        (body, out refusal) => JobJson.ReadMove(body, call.NowMs, out refusal),
        async move => Written(await call.Jobs.MoveAsync(call.Id, move, call.Options)));

    public static async Task<Answer> RedriveAsync(ApiCall call) =>
        Written(await call.Jobs.RedriveAsync(call.Id, call.Options));

    public static async Task<Answer> ListAsync(ApiCall call)
    {
        var query = ReadQuery(call, out var refusal);
        if (query is null)
        {
            return Answer.Refused(refusal!);
        }

        var page = await call.Jobs.ListAsync(query);
        return page.Error is { } error
            ? Answer.Refused(error)
            : Pages.AnswerOf("jobs", page.Jobs, page.Cursor, JobJson.Write);
    }

    private static Answer Written(JobReply reply) => reply.Error is { } error
        ? Answer.Refused(error)
        : Answer.Ok(
            reply.IsNew ? StatusCodes.Status201Created : StatusCodes.Status200OK,
            writer => JobJson.WriteChange(writer, reply),
            reply.Version);

    private static JobQuery? ReadQuery(ApiCall call, out ErrorReply? refusal)
    {
        refusal = null;
        var query = new JobQuery
        {
            State = ReadState(call, ref refusal),
            Route = call.Query.GetValueOrDefault("route"),
            FromMs = ReadTime(call, "from", ref refusal),
            ToMs = ReadTime(call, "to", ref refusal),
            Limit = Pages.ReadLimit(call, ref refusal),
            Cursor = Pages.ReadCursor(call),
        };
        refusal ??= JobRules.Check(query);
        return refusal is null ? query : null;
    }

    private static JobStatus? ReadState(ApiCall call, ref ErrorReply? refusal)
    {
        if (!call.Query.TryGetValue("state", out var word))
        {
            return null;
        }

        var known = string.Join(", ", StateJson.All);
        var state = StateJson.Parse(word);
        refusal ??= state is null ? InvalidField.Because("state", $"must be one of {known}", known) : null;
        return state;
    }

    private static long? ReadTime(ApiCall call, string name, ref ErrorReply? refusal)
    {
        if (!call.Query.TryGetValue(name, out var text))
        {
            return null;
        }

        if (long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var ms))
        {
            return ms;
        }

        // A plus sign that was not escaped arrives as a space; behind the date only an offset can begin with one.
        var plus = text.LastIndexOf(' ');
        var problem = Rfc3339.Read(plus > DateChars ? $"{text[..plus]}+{text[(plus + 1)..]}" : text, out ms);
        refusal ??= problem is null ? null : InvalidField.Because(name, $"{problem}, or milliseconds since 1970");
        return ms;
    }
}
