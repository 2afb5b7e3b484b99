namespace TimeMachine.Client;

public sealed partial class TimeMachineBuilder
{
    /// <summary>Declares a schedule with a cron expression in UTC. See
    /// <see cref="AddSchedule{T}(T, Recurrence, string)"/>.</summary>
    public TimeMachineBuilder AddSchedule<T>(T job, string cron, string id) =>
        AddSchedule(job, new Recurrence { Cron = cron, TimeZone = "UTC" }, id);

    /// <summary>Declares a schedule that sends this object at each of its times. Each start creates it, or sets the
    /// properties that are not null. A property that you remove returns to its default, and a schedule that you remove
    /// is deleted. An operator's other changes and a pause stay. The schedule gets the tags of the type and of the
    /// recurrence. If both have a tag, the recurrence's value is used. If the job has a lane, the id must be that
    /// lane's key.</summary>
    /// <exception cref="ArgumentException">The schedule is already declared.</exception>
    /// <exception cref="InvalidOperationException">The type is not registered yet.</exception>
    public TimeMachineBuilder AddSchedule<T>(T job, Recurrence recurrence, string id) =>
        DeclareSchedule(job, recurrence, id, isOwn: false);

    private TimeMachineBuilder DeclareSchedule<T>(T job, Recurrence recurrence, string id, bool isOwn)
    {
        ArgumentNullException.ThrowIfNull(recurrence);
        var type = TypeOf<T>();
        var spec = type.SpecWith(job, meta: "null");
        var declared = new DeclaredJob<T>(id, job, type.With(Registered<JobJson>().FirstOrDefault()));
        type.DeclaredJobs.Add(declared);
        var tags = spec.WithTags(recurrence.Tags).Tags;
        var schedule = new ScheduleSpec(recurrence) { Id = id, Route = spec.Route, Meta = spec.Meta, Tags = tags };
        _ = RestPath.Of(type.Collection, id);
        return Declare(new ScheduleDeclaration(type.Collection, id, WithFinalType)
        {
            IsOwn = isOwn,
            FindWarning = () => Services.Any(static service => service.ServiceType == typeof(ISchedulingMiddleware))
                ? ScheduleWarnings.NoMiddleware(typeof(T))
                : null,
            CheckAsync = (client, types, token) =>
                new StoredJobs<T>(client, types.Of<T>()).RequireOwnScheduleAsync(id, token),
        });

        ScheduleSpec WithFinalType(JobTypes types)
        {
            var final = types.Of<T>();
            var meta = declared.MetaFor(final);
            return schedule with { Meta = meta, Lane = ScheduleLane.Checked(final.LaneOf?.Invoke(job), final, id) };
        }
    }
}
