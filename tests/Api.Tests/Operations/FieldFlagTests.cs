using System.Numerics;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Mapping;

namespace TimeMachine.Api.Tests.Operations;

/// <summary>Fields are copied by name, so a field and its flag must have one name in the contract and in Core.
/// </summary>
public sealed class FieldFlagTests
{
    private static readonly ScheduleSpec Blank = new() { Id = "report", Route = "", Timing = new() };

    private static readonly ScheduleSpec Full = new()
    {
        Id = "report",
        Route = "hook",
        Meta = "{}"u8.ToArray(),
        Tags = new Dictionary<string, string> { ["customer"] = "7" },
        Mode = Delivery.AtMostOnce,
        ExpireAfterMs = 1,
        Missed = ScheduleMissed.All,
        MissedWindowMs = 2,
        PausesWithRoute = true,
        ReplacesRetries = true,
        Lane = new() { Concurrency = 2 },
        Overlap = ScheduleOverlap.Wait,
        JitterMs = 3,
        KeepLast = 4,
        Alert = new() { AfterMs = 5, Route = "alerts" },
        Timing = new()
        {
            Cron = "0 0 * * * ?",
            Dialect = ScheduleDialect.Quartz,
            EveryMs = 6,
            AnchorMs = 7,
            Interval = 8,
            Unit = Enum.GetValues<ScheduleUnit>()[^1],
            AnchorLocal = "2030-01-01T00:00",
            Dates = ["2030-01-02T00:00"],
            TimeZone = "Europe/Berlin",
            StartMs = 9,
            EndMs = 10,
            Count = 11,
            ExcludeDates = ["2030-01-03"],
        },
    };

    [Fact]
    public void Each_field_of_a_route_has_the_same_flag_in_the_contract_and_in_Core()
    {
        var ofCore = FlagsOf<Core.Catalog.RouteFields>();

        Assert.Equal(FlagsOf<RouteFields>(), ofCore);
        Assert.Equal(NamesOf<RouteSpec>().Except(["Id", "Type"]).ToHashSet(), [.. ofCore.Keys]);
        Assert.Equal((int)Core.Catalog.RouteFields.All, ofCore.Values.Sum());
    }

    [Fact]
    public void Each_field_of_a_route_has_its_name_in_the_stored_routes()
    {
        var names = FlagsOf<RouteFields>().Keys;

        Assert.Empty(names.Except(NamesOf<Core.Catalog.Route>()));
        Assert.Equal(["Headers", "Secrets"], names.Except(NamesOf<Route>()));
    }

    [Fact]
    public void Each_field_of_a_schedule_has_a_flag() =>
        Assert.Equal(ValuesOf(Blank).Keys.ToHashSet(), [.. FlagsOf<ScheduleFields>().Keys]);

    [Fact]
    public void Each_flag_of_a_schedule_patches_only_its_field_and_the_value_is_in_the_fingerprint() =>
        Assert.All(FlagsOf<ScheduleFields>().Keys, static name =>
        {
            var flag = Enum.Parse<ScheduleFields>(name);
            var patch = new SchedulePatch(Full, flag);

            var changed = ValuesOf(patch.ApplyTo(Blank)).Except(ValuesOf(Blank));

            Assert.Equal(name, Assert.Single(changed).Key);
            Assert.NotEqual(new SchedulePatch(Blank, flag).Fingerprint(), patch.Fingerprint());
        });

    private static Dictionary<string, int> FlagsOf<T>()
        where T : struct, Enum =>
        Enum.GetValues<T>().Select(static flag => (Name: $"{flag}", Bits: (int)(object)flag))
            .Where(static flag => BitOperations.IsPow2(flag.Bits)).ToDictionary();

    private static IEnumerable<string> NamesOf<T>() => typeof(T).GetProperties().Select(static one => one.Name);

    private static Dictionary<string, object?> ValuesOf(ScheduleSpec schedule)
    {
        object[] parts = [schedule, schedule.Timing];
        var values = from part in parts
                     from property in part.GetType().GetProperties()
                     where property.Name is not ("Id" or "Timing")
                     select (property.Name, property.GetValue(part));
        return values.ToDictionary();
    }
}
