using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Timetables;

namespace TimeMachine.Simulation.Clocks;

/// <summary>Time-zone data whose zones change their offsets every few minutes, so that each run has gaps and repeated
/// times. Two editions disagree about the changes.</summary>
public sealed class SimZones : ITimeZones
{
    /// <summary>The id of a zone.</summary>
    public const string East = "Sim/East";

    /// <summary>The id of a zone that is always 30 seconds behind <see cref="East"/>.</summary>
    public const string West = "Sim/West";

    private readonly Zone _east;
    private readonly Zone _west;

    private SimZones(string version, params (int AtSecond, int OffsetSeconds)[] changes)
    {
        (Version, _east, _west) = (version, new Zone(changes, 0), new Zone(changes, -30));
        Edition = new SchedulePlanner(this).Edition;
    }

    /// <summary>The edition that most nodes have.</summary>
    public static SimZones Old { get; } = new("old", (100, 20), (200, 0), (330, -30), (450, 10));

    /// <summary>The other edition.</summary>
    public static SimZones New { get; } = new("new", (60, -15), (140, 25), (260, -10), (400, -35), (520, 0));

    /// <inheritdoc/>
    public string Version { get; }

    /// <summary>Identifies this edition in commands.</summary>
    public ulong Edition { get; }

    /// <summary>Returns whether the nodes of a run draw their edition at each start.</summary>
    public static bool AreMixed(ulong seed) => seed % 3 == 0;

    /// <inheritdoc/>
    public ITimeZone? Find(string id) => id switch
    {
        East => _east,
        West => _west,
        RestlessZone.Id => RestlessZone.Instance,
        _ => null,
    };

    private sealed class Zone((int AtSecond, int OffsetSeconds)[] changes, int baseSeconds) : ITimeZone
    {
        public ZoneSpan SpanAt(UnixMs time)
        {
            var next = changes.Count(change => TimeOf(change.AtSecond) <= time);
            return new ZoneSpan(
                next == 0 ? new UnixMs(long.MinValue) : TimeOf(changes[next - 1].AtSecond),
                next == changes.Length ? new UnixMs(long.MaxValue) : TimeOf(changes[next].AtSecond),
                1_000 * (baseSeconds + (next == 0 ? 0 : changes[next - 1].OffsetSeconds)));
        }

        private static UnixMs TimeOf(int second) => new(SimClock.EpochMs + (1_000L * second));
    }
}
