using System.Diagnostics;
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

    private static readonly TimeSpan RenewalDefault = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RenewalOfDebugger = TimeSpan.FromMinutes(5);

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

    /// <summary>The length to which the worker extends the leases of its running jobs: 1 s to an hour. The jobs of a
    /// killed worker return after this time, or after the route's <see cref="RouteSpec.Lease"/> if that is longer.
    /// Running jobs survive an outage of two thirds of it. Default: 30 s, or 5 minutes while a debugger is attached.
    /// </summary>
    public TimeSpan Renewal { get; init; } = RenewalDefault;

    /// <summary>Receives each failure that the worker survives, and the end of a repeated one, with a
    /// description.</summary>
    public Action<string, Exception?>? OnError { get; init; }

    /// <summary>Gets the same messages as <see cref="OnError"/>, and a scope around each job. A worker inside an
    /// application uses that application's log by default.</summary>
    public ILogger? Logger { get; init; }

    internal IMeterFactory? Meters { get; init; }

    /// <summary>Whether the worker runs inside an application, and so never ends by itself.</summary>
    internal bool IsHosted { get; init; }

    internal Func<bool> IsDebugged { get; init; } = static () => Debugger.IsAttached;

    /// <summary>The length of all leases while a breakpoint may stop the renewals; otherwise null.</summary>
    internal TimeSpan? DebugLease => Renewal == RenewalDefault && IsDebugged() ? RenewalOfDebugger : null;

    internal void Check()
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(Slots, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Slots, SlotsMax);
        ArgumentOutOfRangeException.ThrowIfLessThan(StopWithin, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(StopWithin, TimeSpan.FromDays(1));
        ArgumentOutOfRangeException.ThrowIfLessThan(Renewal, TimeSpan.FromSeconds(1));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Renewal, TimeSpan.FromHours(1));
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
