namespace TimeMachine.Simulation.Together;

/// <summary>A span of true time, in microseconds since the start of the run.</summary>
internal readonly record struct Period(long FromUs, long ToUs)
{
    /// <summary>Later than the end of any run. A duration can still be added to it.</summary>
    public const long NeverUs = long.MaxValue / 4;

    /// <summary>Returns the times that at least <paramref name="count"/> of the periods cover.</summary>
    public static IEnumerable<Period> Crowded(IEnumerable<Period> periods, int count)
    {
        var edges = periods.Where(static period => period.FromUs < period.ToUs)
            .SelectMany(static period => new[] { (AtUs: period.FromUs, Step: 1), (AtUs: period.ToUs, Step: -1) });
        var depth = 0;
        var sinceUs = 0L;
        foreach (var (atUs, step) in edges.Order())
        {
            if (depth >= count)
            {
                yield return new Period(sinceUs, atUs);
            }

            depth += step;
            sinceUs = atUs;
        }
    }

    public bool Overlaps(Period other) => FromUs <= other.ToUs && other.FromUs <= ToUs;

    public bool Contains(long atUs) => FromUs <= atUs && atUs <= ToUs;

    /// <summary>Returns the parts of this period that none of the others covers.</summary>
    public IEnumerable<Period> Except(IEnumerable<Period> others)
    {
        var fromUs = FromUs;
        foreach (var other in others.Where(Overlaps).OrderBy(static other => other.FromUs))
        {
            if (fromUs < other.FromUs)
            {
                yield return new Period(fromUs, other.FromUs);
            }

            fromUs = Math.Max(fromUs, other.ToUs);
        }

        if (fromUs < ToUs)
        {
            yield return new Period(fromUs, ToUs);
        }
    }

    public override string ToString() => $"{FromUs / 1_000}..{(ToUs >= NeverUs ? "" : ToUs / 1_000)} ms";
}
