using System.Net;
using System.Runtime.CompilerServices;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Grains.Delivery.Names;
using TimeMachine.Grains.Delivery.Reach;
using TimeMachine.Grains.Interfaces.Validation;

namespace TimeMachine.Grains.Delivery;

/// <summary>Decides which addresses this node's webhooks may reach, and checks the URLs of new routes.</summary>
public sealed class WebhookTargets : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);
    private readonly ReachRules _rules;
    private readonly DatabaseTable _databases;
    private readonly LookupThreads _threads;
    private readonly ConditionalWeakTable<IReadOnlyList<string>, NetworkList> _lists = [];

    /// <summary>Parses the address rules and the proxy from the settings. The records in <paramref name="databases"/>
    /// can restrict the addresses further.</summary>
    public WebhookTargets(WebhookOptions options, DatabaseTable databases, INameLookup names, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(databases);
        _rules = new ReachRules(options);
        _databases = databases;
        _threads = new LookupThreads(names);
        Names = new NameCache(_threads, time);
        Proxy = OutgoingProxy.Of(options);
    }

    internal NameCache Names { get; }

    internal OutgoingProxy? Proxy { get; }

    /// <summary>Checks a route's URL before the route is stored. May wait for a name server.</summary>
    /// <returns>An error if the URL is invalid, or the rules forbid all its addresses. A warning if the host name
    /// cannot be resolved now, because it may be created later.</returns>
    public async Task<TargetCheck> CheckAsync(string url, string database, CancellationToken token)
    {
        if (WebhookUrlRules.Check(url, out var target) is { } error)
        {
            return new TargetCheck { Error = error };
        }

        var host = HostOf(target!);
        if (IPAddress.TryParse(host, out var literal))
        {
            return CheckOf(Judge(host, literal, ListOf(database)));
        }

        return Proxy?.Serves(host) == true
            ? CheckOf(DeniesHost(host) ? ReachAnswer.Denied : ReachAnswer.Allowed)
            : await CheckNameAsync(host, database, token);
    }

    /// <summary>Ends the threads that look up names.</summary>
    public void Dispose() => _threads.Dispose();

    /// <summary>Returns a URL's host in the form that is used for lookups and in certificates.</summary>
    internal static string HostOf(Uri target) => target.IdnHost.TrimEnd('.');

    /// <summary>Returns the networks that a database's record allows; null if it sets no restriction.</summary>
    internal NetworkList? ListOf(string database) => _databases.Of(database).AllowNetworks is { } allowed
        ? _lists.GetValue(allowed, static items => new NetworkList(items))
        : null;

    internal bool DeniesHost(string host) => _rules.DeniesHost(host);

    internal ReachAnswer Judge(string host, IPAddress address, NetworkList? ofDatabase) =>
        _rules.Judge(host, address, ofDatabase);

    private async Task<TargetCheck> CheckNameAsync(string host, string database, CancellationToken token)
    {
        var answer = await Names.ResolveAsync(database, host, Patience).AsTask().WaitAsync(token);
        if (!answer.IsFound)
        {
            return WarningOf(answer.Error);
        }

        var list = ListOf(database);
        var judged = answer.Addresses.Select(address => Judge(host, address, list)).ToList();
        return judged.Contains(ReachAnswer.Allowed) ? new TargetCheck() : CheckOf(judged[0]);
    }

    private static TargetCheck CheckOf(ReachAnswer answer) => new()
    {
        Error = answer == ReachAnswer.Allowed ? null : InvalidField.Because("webhook_url", ReachText.Of(answer)),
    };

    private static TargetCheck WarningOf(AttemptError error) => new()
    {
        Warning = error == AttemptError.NoSuchName
            ? "The host name of webhook_url does not exist at the moment."
            : "The host name of webhook_url could not be looked up: the name server does not respond.",
    };
}
