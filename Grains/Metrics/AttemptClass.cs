using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Grains.Metrics;

/// <summary>The labels <c>outcome</c> and <c>status</c> of an attempt in metrics. There are few classes, so each route
/// can have a counter for all of them from the start.</summary>
internal readonly record struct AttemptClass(string Outcome, string Status)
{
    private const string NoStatus = "none";

    public static IReadOnlyList<AttemptClass> All { get; } =
    [
        new("delivered", "2xx"),
        new("refused", "3xx"),
        new("refused", "4xx"),
        new("refused", "5xx"),
        new("timed_out", NoStatus),
        new("broken", NoStatus),
        new("not_connected", NoStatus),
        new("forbidden", NoStatus),
        new("delivered", NoStatus),
        new("refused", NoStatus),
    ];

    /// <summary>Whether only the attempts of workers have this class.</summary>
    public bool IsOfWorkers => this is { Outcome: "delivered" or "refused", Status: NoStatus };

    /// <summary>Returns one of <see cref="All"/>.</summary>
    public static AttemptClass Of(in AttemptResult result) => result.Verdict switch
    {
        AttemptVerdict.Done => new("delivered", result.HttpStatus == 0 ? NoStatus : "2xx"),
        _ when result.Error is AttemptError.Worker or AttemptError.Postponed => new("refused", NoStatus),
        AttemptVerdict.Unknown => new(result.Error == AttemptError.Timeout ? "timed_out" : "broken", NoStatus),
        _ when result.Error == AttemptError.TargetForbidden => new("forbidden", NoStatus),
        _ when result.WroteNothing => new("not_connected", NoStatus),
        _ => new("refused", result.HttpStatus < 400 ? "3xx" : result.HttpStatus < 500 ? "4xx" : "5xx"),
    };
}
