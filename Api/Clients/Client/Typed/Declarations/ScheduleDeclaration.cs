using System.Text.Json.Nodes;

namespace TimeMachine.Client;

/// <summary>A schedule that an application declares.</summary>
/// <param name="Collection">The collection of the schedule.</param>
/// <param name="Id">The schedule's id.</param>
/// <param name="SpecOf">Returns the schedule. Its meta depends on the application's services.</param>
internal sealed record ScheduleDeclaration(string Collection, string Id, Func<JobTypes, ScheduleSpec> SpecOf)
    : Declaration
{
    public override string Name => $"schedule '{Id}' of the collection '{Collection}'";

    /// <summary>Whether it is the schedule of the option <see cref="JobTypeOptions{T}.Schedule"/>.</summary>
    public required bool IsOwn { get; init; }

    /// <summary>Returns a text if one of the application's settings does not apply to it.</summary>
    public required Func<string?> FindWarning { get; init; }

    /// <summary>Runs first, and throws if the declaration must not be applied.</summary>
    public required Func<TimeMachineClient, JobTypes, CancellationToken, Task> CheckAsync { get; init; }

    public DeclaredSchedule ToBody(JobTypes types)
    {
        var spec = SpecOf(types);
        var fields = (JsonObject)JsonSerializer.SerializeToNode(
            spec with { Meta = "null" }, ClientJson.Default.ScheduleSpec)!;
        fields.Remove("meta");

        // A time that is written in the code has no fraction of a millisecond, but a reading of the clock has.
        (string Field, long? Ticks)[] times = [("start_at", spec.StartAt?.Ticks), ("anchor_at", spec.AnchorAt?.Ticks)];
        var relative = times.Where(static time => time.Ticks % TimeSpan.TicksPerMillisecond > 0);
        return new(Collection, Id, fields, spec.Meta, IsOwn, [.. relative.Select(static time => time.Field)]);
    }
}
