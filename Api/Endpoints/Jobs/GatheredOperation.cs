namespace TimeMachine.Api.Endpoints.Jobs;

/// <summary>An operation that a gathering can carry.</summary>
/// <param name="Id">The name of its own endpoint, under which the metrics count the call.</param>
/// <param name="Kind">The change that it makes.</param>
/// <param name="BodyType">The type of its body; null if it has none.</param>
internal sealed record GatheredOperation(string Id, JobCallKind Kind, Type? BodyType = null)
{
    public static GatheredOperation Create { get; } = new("createJob", JobCallKind.Create, typeof(JobSpecRequest));

    public static GatheredOperation Cancel { get; } = new("deleteJob", JobCallKind.Cancel);

    /// <summary>The other operations by their action: "put", or the last segment of the path. The clients derive the
    /// action from the request, so they need no such table.</summary>
    public static OrderedDictionary<string, GatheredOperation> Actions { get; } = new()
    {
        ["put"] = new("putJob", JobCallKind.Put, typeof(JobSpecRequest)),
        ["move"] = new("moveJob", JobCallKind.Move, typeof(JobMoveRequest)),
        ["run"] = new("runJob", JobCallKind.Run),
        ["redrive"] = new("redriveJob", JobCallKind.Redrive),
        ["replay"] = new("replayJob", JobCallKind.Replay),
        ["give-up"] = new("giveUpJob", JobCallKind.GiveUp),
    };
}
