using System.Diagnostics.Metrics;
using System.Reflection;
using Microsoft.Extensions.Logging;

namespace TimeMachine.Client;

/// <summary>The settings of a worker.</summary>
public sealed record WorkerOptions
{
    internal const int SlotsDefault = 16;
    private const int SlotsMax = 10_000;
    private const int VersionCharsMax = 128;

    private static readonly string? ApplicationVersion =
        Assembly.GetEntryAssembly()?.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion;

    /// <summary>How many jobs run at once: 1 to 10,000. Default: 16.</summary>
    public int Slots { get; init; } = SlotsDefault;

    /// <summary>The name under which operators see the worker. Default: the machine's name and the process id.
    /// </summary>
    public string Name { get; init; } = $"{Environment.MachineName}-{Environment.ProcessId}";

    /// <summary>The version that the list of workers shows: 1 to 128 printable ASCII characters, or null for none.
    /// Default: the informational version of the application, if it has that form.</summary>
    public string? Version { get; init; } = IsVersion(ApplicationVersion) ? ApplicationVersion : null;

    /// <summary>How long a stopping worker lets its jobs run before it cancels them: up to a day. Default: 20 s.
    /// </summary>
    public TimeSpan StopWithin { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>Receives each failure that the worker survives, and the end of a repeated one, with a
    /// description.</summary>
    public Action<string, Exception?>? OnError { get; init; }

    /// <summary>Gets the same messages as <see cref="OnError"/>, and a scope around each job. A worker inside an
    /// application uses that application's log by default.</summary>
    public ILogger? Logger { get; init; }

    internal IMeterFactory? Meters { get; init; }

    /// <summary>Whether the worker runs inside an application, and so never ends by itself.</summary>
    internal bool IsHosted { get; init; }

    internal void Check()
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(Slots, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Slots, SlotsMax);
        ArgumentOutOfRangeException.ThrowIfLessThan(StopWithin, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(StopWithin, TimeSpan.FromDays(1));
        ArgumentException.ThrowIfNullOrEmpty(Name);
        if (Version is not null && !IsVersion(Version))
        {
            throw new ArgumentException(
                $"A worker's version must be 1 to {VersionCharsMax} printable ASCII characters.");
        }
    }

    private static bool IsVersion(string? text) => !string.IsNullOrWhiteSpace(text)
        && text.Length <= VersionCharsMax && !text.AsSpan().ContainsAnyExceptInRange(' ', '~');
}
