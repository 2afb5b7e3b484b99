using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces;

/// <summary>The local times at which attempts of a route may begin.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.opening-hours")]
public sealed record OpeningHours
{
    /// <summary>The IANA or Windows time zone of the times and dates.</summary>
    [Id(0)]
    public string TimeZone { get; init; } = "UTC";

    /// <summary>1 to 32 ranges. They may overlap.</summary>
    [Id(1)]
    public required ImmutableArray<OpeningRange> Open { get; init; }

    /// <summary>Up to 366 dates that are closed from midnight to midnight, such as <c>2027-12-25</c>.</summary>
    [Id(2)]
    public ImmutableArray<string> ClosedDates { get; init; } = [];
}
