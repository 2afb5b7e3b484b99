using System.Collections.Immutable;

namespace TimeMachine.Api.Access.Tokens;

/// <summary>The issuers of the settings. Each is watched separately, so an outage of one delays no other.</summary>
internal sealed class IssuerSet(ApiOptions options, TimeProvider clock, ILogger<IssuerWatch> log) : BackgroundService
{
    /// <summary>In the order of the settings, so the issuer at which people sign in is the first.</summary>
    public ImmutableArray<IssuerWatch> All { get; } =
        [.. options.EnabledIssuers.Select(entry => new IssuerWatch(entry, clock, log))];

    /// <summary>The addresses that the console calls; none if people cannot sign in.</summary>
    public IEnumerable<string> Addresses =>
        All is [{ Options.ClientId: not "" } first, ..] ? [first.Issuer, .. first.Endpoints] : [];

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        Task.WhenAll(All.Select(issuer => issuer.RunAsync(stoppingToken)));
}
