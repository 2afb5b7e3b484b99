using System.Diagnostics.Metrics;

namespace TimeMachine.Api.Tls;

/// <summary>Reloads certificate files when they change, and warns before a certificate expires.</summary>
public sealed partial class CertificateWatch : BackgroundService
{
    private const int WarningDays = 30;
    private static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan WarnEvery = TimeSpan.FromDays(1);
    private readonly List<Watched> _all;
    private readonly TimeProvider _clock;
    private readonly ILogger<CertificateWatch> _log;

    /// <summary>Starts measuring the expiry of the certificates.</summary>
    public CertificateWatch(
        IEnumerable<TlsFiles> files, TimeProvider clock, IMeterFactory meters, ILogger<CertificateWatch> log)
    {
        ArgumentNullException.ThrowIfNull(meters);
        (_all, _clock, _log) = ([.. files.Select(file => new Watched(file))], clock, log);
        if (_all.Count > 0)
        {
            var meter = meters.Create(ApiMeter.Name);
            meter.CreateObservableGauge(
                "certificate_remaining_seconds", Measure, "s", "The time until a part of the chain expires.");
        }
    }

    /// <summary>Checks all files once.</summary>
    public void Look()
    {
        foreach (var watched in _all)
        {
            Refresh(watched);
            WarnIfOld(watched);
        }
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(LookEvery, _clock);
        do
        {
            Look();
        }
        while (_all.Count > 0 && await timer.WaitForNextTickAsync(stoppingToken));
    }

    private void Refresh(Watched watched)
    {
        try
        {
            if (watched.Files.Refresh())
            {
                watched.WarnedAt = null;
                LogRenewed(watched.Files.Name, watched.Files.Current.ExpiresAt);
            }

            watched.FailureCount = 0;
        }
        catch (InvalidDataException bad)
        {
            // Certificate and key are rarely replaced at the same instant, so the first failure is ignored.
            if (++watched.FailureCount == 2)
            {
                LogBad(watched.Files.Name, bad.Message);
            }
        }
    }

    private void WarnIfOld(Watched watched)
    {
        var now = _clock.GetUtcNow();
        if ((now - watched.WarnedAt)?.Duration() < WarnEvery)
        {
            return;
        }

        var part = watched.Files.Current.Chain.FirstToEnd;
        var daysLeft = (part.End - now).TotalDays;
        if (watched.Files.FindRefusal(now) is { } refusal)
        {
            watched.WarnedAt = now;
            LogRefused(refusal);
        }
        else if (daysLeft < WarningDays)
        {
            watched.WarnedAt = now;
            var subject = $"{part.Prefix}the";
            var capitalized = char.ToUpperInvariant(subject[0]) + subject[1..];
            LogOld(capitalized, watched.Files.Name, part.End, Math.Floor(daysLeft), part.Remedy);
        }
    }

    private IEnumerable<Measurement<double>> Measure() => _all.Select(watched => new Measurement<double>(
        (watched.Files.Current.ExpiresAt - _clock.GetUtcNow()).TotalSeconds,
        new KeyValuePair<string, object?>("certificate", watched.Files.Name)));

    private sealed class Watched(TlsFiles files)
    {
        public TlsFiles Files { get; } = files;

        public int FailureCount { get; set; }

        public DateTimeOffset? WarnedAt { get; set; }
    }
}
