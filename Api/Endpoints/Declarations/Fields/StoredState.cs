using TimeMachine.Api.Endpoints.Routes;
using TimeMachine.Api.Endpoints.Schedules;
using Route = TimeMachine.Grains.Interfaces.Route;

namespace TimeMachine.Api.Endpoints.Declarations;

/// <summary>A route or a schedule with the fields that its GET shows. The record has hashes of these.</summary>
internal sealed record StoredState(long Version, JsonFields Fields)
{
    /// <summary>Null for a route.</summary>
    public Schedule? Schedule { get; private init; }

    public bool IsPaused => Schedule?.State == ScheduleStatus.Paused;

    /// <summary>Whether it is a schedule that has used some of its <c>count</c>.</summary>
    public bool HasCounted => Schedule is { Spec.Timing.Count: not null, CreatedCount: > 0 };

    /// <returns>Null if it does not exist.</returns>
    /// <exception cref="RefusedException">It cannot be read.</exception>
    public static async Task<StoredState?> ReadAsync(IGrainFactory grains, string database, DeclaredKey key)
    {
        if (key.IsRoute)
        {
            var found = await grains.Routes(database).GetAsync(key.Id);
            return found.Error?.Code == ErrorCodes.RouteNotFound ? null : Of(RefusedException.Unless(found).Route!);
        }

        var reply = await grains.Schedules(database, key.Collection).GetAsync(key.Id);
        return reply.Error?.Code == ErrorCodes.ScheduleNotFound ? null : Of(RefusedException.Unless(reply).Schedule!);
    }

    public static StoredState Of(Route route) =>
        new(route.Version, FieldsOf(new RouteResponse(route, hasForecast: false)));

    public static StoredState Of(Schedule schedule) =>
        new(schedule.Version, FieldsOf(new ScheduleResponse(new("", ""), schedule))) { Schedule = schedule };

    private static JsonFields FieldsOf<T>(T response) =>
        JsonFields.Parse(JsonSerializer.SerializeToUtf8Bytes(response, ApiJson.Strict.GetTypeInfo<T>()));
}
