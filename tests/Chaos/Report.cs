using System.Collections.Concurrent;

namespace TimeMachine.Chaos;

/// <summary>The findings and the failed checks of a run. Any thread may add to it.</summary>
internal sealed class Report(string name)
{
    private readonly ConcurrentQueue<string> _lines = [];
    private readonly ConcurrentQueue<string> _broken = [];

    /// <summary>Adds a finding.</summary>
    public void Say(string line) => _lines.Enqueue(line);

    /// <summary>Adds a <see cref="Slowdown"/>, which fails no run.</summary>
    public void Compare(string figure, long disturbed, long calm) => Say($"{new Slowdown(figure, disturbed, calm)}");

    /// <summary>Adds a failed check unless a condition holds.</summary>
    /// <param name="holds">The condition.</param>
    /// <param name="otherwise">What is wrong otherwise.</param>
    public void Require(bool holds, string otherwise)
    {
        if (!holds)
        {
            _broken.Enqueue(otherwise);
        }
    }

    /// <summary>Adds failed checks.</summary>
    public void Require(IEnumerable<string> broken) => broken.ToList().ForEach(_broken.Enqueue);

    /// <summary>Writes the report.</summary>
    /// <returns>Whether all checks passed.</returns>
    public async Task<bool> WriteAsync(TextWriter output)
    {
        await output.WriteLineAsync($"{name}: {string.Join($"{Environment.NewLine}  ", _lines)}");
        await output.WriteLineAsync(_broken.IsEmpty ? "  OK" : $"  FAILED: {string.Join(", ", _broken)}");
        return _broken.IsEmpty;
    }
}
