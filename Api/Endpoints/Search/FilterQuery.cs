using Microsoft.AspNetCore.Mvc;
using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Search;

/// <summary>The query parameters that select jobs.</summary>
internal readonly record struct FilterQuery
{
    [FromQuery(Name = "collection"), Description("Only jobs of this collection.")]
    public string? Collection { get; init; }

    [FromQuery(Name = "route"), Description("Only jobs of this route.")]
    public string? Route { get; init; }

    [FromQuery(Name = "state"), Description("Only jobs in one of these states, such as `dead,unknown`.")]
    public string? State { get; init; }

    [FromQuery(Name = "id_prefix"), Description("Only jobs whose ids begin with this text.")]
    public string? IdPrefix { get; init; }

    [FromQuery(Name = "lane_id"), Description("Only jobs with this id after any key in braces: `42` finds `{a}42`.")]
    public string? LaneId { get; init; }

    [FromQuery(Name = "tags"), Description("Only jobs with all of these tags, such as `customer=7,region=eu`.")]
    public string? Tags { get; init; }

    [FromQuery(Name = "reason"), Description("Only dead and unknown jobs with this `reason`, such as `status 404`.")]
    public string? Reason { get; init; }

    [FromQuery(Name = "due_from"), Description("Only jobs that are due at this time or later: " + QueryTimes.Forms)]
    public string? DueFrom { get; init; }

    [FromQuery(Name = "due_to"), Description("Only jobs that are due before this time: " + QueryTimes.Forms)]
    public string? DueTo { get; init; }

    [FromQuery(Name = "finished_from"), Description("Only jobs that finished then or later: " + QueryTimes.Forms)]
    public string? FinishedFrom { get; init; }

    [FromQuery(Name = "finished_to"), Description("Only jobs that finished before this time: " + QueryTimes.Forms)]
    public string? FinishedTo { get; init; }

    /// <summary>Converts the parameters, and returns why they are invalid, or null.</summary>
    public ErrorReply? Check(out JobSelector selector)
    {
        ErrorReply? refusal = null;
        selector = new JobSelector
        {
            Collection = Collection,
            Route = Route,
            States = State is null ? [] : [.. State.Split(',').Select(JobStateConverter.Parse)],
            IdPrefix = IdPrefix,
            LaneId = LaneId,
            Tags = Tags is null ? null : ReadTags(Tags, ref refusal),
            Reason = Reason,
            DueFromMs = QueryTimes.Read("due_from", DueFrom, ref refusal),
            DueToMs = QueryTimes.Read("due_to", DueTo, ref refusal),
            FinishedFromMs = QueryTimes.Read("finished_from", FinishedFrom, ref refusal),
            FinishedToMs = QueryTimes.Read("finished_to", FinishedTo, ref refusal),
        };
        return refusal ?? SearchRules.Check(selector);
    }

    /// <summary>Reads <c>name=value,name=value</c>. Sets the refusal unless there is one.</summary>
    public static Dictionary<string, string> ReadTags(string text, ref ErrorReply? refusal)
    {
        var tags = new Dictionary<string, string>();
        foreach (var tag in text.Split(','))
        {
            if (tag.Split('=', 2) is not [var name, var value] || !tags.TryAdd(name, value))
            {
                refusal ??= InvalidField.Because("tags", "must be like customer=7,region=eu, with each name once");
            }
        }

        return tags;
    }
}
