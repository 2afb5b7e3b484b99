using System.Globalization;

namespace TimeMachine.Api.Endpoints.Declarations;

/// <summary>How long the heartbeat counter of each version has been unchanged, as one instance has observed it. The
/// instance keeps this as a text between its requests, so any node can continue.</summary>
/// <remarks>Only the time between its successful requests counts. So neither a wrong clock nor an outage makes a
/// running version appear stopped.</remarks>
internal sealed class Sightings(Dictionary<string, (long Beat, long SilentMs)> byCode)
{
    /// <summary>Ignores what it cannot read, which only delays a removal.</summary>
    public static Sightings Parse(string? text)
    {
        var byCode = new Dictionary<string, (long, long)>();
        foreach (var part in (text ?? "").Split(' '))
        {
            if (part.Split(':') is [var code, var beat, var silence]
                && long.TryParse(beat, CultureInfo.InvariantCulture, out var number)
                && int.TryParse(silence, CultureInfo.InvariantCulture, out var silentMs))
            {
                byCode[code] = (number, silentMs);
            }
        }

        return new(byCode);
    }

    /// <summary>Returns the sightings after a further read of the record.</summary>
    public Sightings After(DeclarationRecord record, long waitedMs) => new(record.Codes
        .DistinctBy(static code => code.Id)
        .ToDictionary(
            static code => code.Id,
            code => (code.Beat, StandsStill(code) ? Math.Min(SilentMsOf(code) + waitedMs, int.MaxValue) : 0)));

    public long SilentMsOf(RunningCode code) => StandsStill(code) ? byCode[code.Id].SilentMs : 0;

    public override string ToString() => string.Join(' ', byCode.Select(static one =>
        string.Create(CultureInfo.InvariantCulture, $"{one.Key}:{one.Value.Beat}:{one.Value.SilentMs}")));

    private bool StandsStill(RunningCode code) => byCode.TryGetValue(code.Id, out var last) && last.Beat == code.Beat;
}
