using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Reflection;
using Microsoft.Extensions.Logging;

namespace TimeMachine.Client;

/// <summary>The settings of a worker.</summary>
public sealed record WorkerOptions
{
    internal const int SlotsDefault = 16;
    private const int VersionCharsMax = 128;

    private static readonly TimeSpan RenewalDefault = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RenewalOfDebugger = TimeSpan.FromMinutes(5);

    private static readonly string? ApplicationVersion =
        Assembly.GetEntryAssembly()?.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion;

    private static readonly string ProcessName = $"{Environment.MachineName}-{Environment.ProcessId}";

    private static readonly string? DefaultVersion = IsVersion(ApplicationVersion) ? ApplicationVersion : null;

    // A field is null unless its property was set, so that a job type's options can override the defaults one by one.
    private int? _slots;
    private string? _name;
    private Optional? _version;
    private TimeSpan? _stopWithin;
    private TimeSpan? _renewal;

    /// <summary>How many jobs run at once: 1 to 10,000. Default: 16.</summary>
    public int Slots { get => _slots ?? SlotsIfUnset; init => _slots = value; }

    /// <summary>The name under which operators see the worker. Default: the machine's name and the process id.
    /// </summary>
    public string Name { get => _name ?? ProcessName; init => _name = value ?? ""; }

    /// <summary>The version that the list of workers shows: 1 to 128 printable ASCII characters, or null for none.
    /// Default: the informational version of the application, if it has that form.</summary>
    public string? Version
    {
        get => _version is { } named ? named.Text : DefaultVersion;
        init => _version = new(value);
    }

    /// <summary>How long a stopping worker lets its jobs run before it cancels them: up to a day. Default: 20 s.
    /// </summary>
    public TimeSpan StopWithin { get => _stopWithin ?? TimeSpan.FromSeconds(20); init => _stopWithin = value; }

    /// <summary>The length to which the worker extends the leases of its running jobs: 1 s to an hour. The jobs of a
    /// killed worker return after this time, or after the route's <see cref="RouteSpec.Lease"/> if that is longer.
    /// Running jobs survive an outage of two thirds of it. Default: 30 s, or 5 minutes while a debugger is attached.
    /// </summary>
    public TimeSpan Renewal { get => _renewal ?? RenewalDefault; init => _renewal = value; }

    /// <summary>Receives each failure that the worker survives, and the end of a repeated one, with a
    /// description.</summary>
    public Action<string, Exception?>? OnError { get; init; }

    /// <summary>Gets the same messages as <see cref="OnError"/>, and a scope around each job. A worker inside an
    /// application uses that application's log by default.</summary>
    public ILogger? Logger { get; init; }

    /// <summary>A package's default, which the application's defaults replace.</summary>
    internal int SlotsIfUnset { get; init; } = SlotsDefault;

    /// <summary>While single jobs arrive more often than this, the worker pauses for this time between its pulls, so
    /// that the jobs share requests and syncs. Zero for never.</summary>
    internal TimeSpan PullInterval { get; init; }

    internal IMeterFactory? Meters { get; init; }

    /// <summary>Whether the worker runs inside an application, and so never ends by itself.</summary>
    internal bool IsHosted { get; init; }

    /// <summary>Tests that share a process replace it, so that their suspects do not pause each other.</summary>
    internal ProcessJobs Process { get; init; } = ProcessJobs.Current;

    internal Func<bool> IsDebugged { get; init; } = static () => Debugger.IsAttached;

    /// <summary>The length of all leases while a breakpoint may stop the renewals; otherwise null.</summary>
    internal TimeSpan? DebugLease => _renewal is null && IsDebugged() ? RenewalOfDebugger : null;

    internal void Check()
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(Slots, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Slots, TimeMachineOptions.SlotsMax);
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

    /// <summary>Returns these options, with the defaults for those that were not set.</summary>
    internal WorkerOptions Over(WorkerOptions defaults) => this with
    {
        _slots = _slots ?? defaults._slots,
        SlotsIfUnset = Math.Max(SlotsIfUnset, defaults.SlotsIfUnset),
        PullInterval = PullInterval > TimeSpan.Zero ? PullInterval : defaults.PullInterval,
        _name = _name ?? defaults._name,
        _version = _version ?? defaults._version,
        _stopWithin = _stopWithin ?? defaults._stopWithin,
        _renewal = _renewal ?? defaults._renewal,
        OnError = OnError ?? defaults.OnError,
        Logger = Logger ?? defaults.Logger,
    };

    private static bool IsVersion(string? text) => !string.IsNullOrWhiteSpace(text)
        && text.Length <= VersionCharsMax && !text.AsSpan().ContainsAnyExceptInRange(' ', '~');

    private readonly record struct Optional(string? Text);
}
