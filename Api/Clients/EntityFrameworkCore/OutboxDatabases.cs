using Microsoft.Extensions.DependencyInjection;

namespace TimeMachine.EntityFrameworkCore;

/// <summary>The databases that the relay of one type of context reads. It is a singleton service.</summary>
internal sealed class OutboxDatabases<TContext> : IOutboxDatabases
    where TContext : DbContext
{
    private static readonly TimeSpan ListTimeMax = TimeSpan.FromMinutes(1);

    private readonly IServiceScopeFactory _scopes;
    private readonly OutboxTenants<TContext>? _tenants;
    private readonly OutboxDatabase[] _default;
    private readonly Lock _gate = new();
    private Dictionary<string, OutboxDatabase> _byTenant = [];

    public OutboxDatabases(IServiceScopeFactory scopes, bool isPolled, OutboxTenants<TContext>? tenants)
    {
        _scopes = scopes;
        _tenants = tenants;
        IsPolled = isPolled;
        var failure = tenants is null
            ? "The outbox could not be flushed."
            : "The outbox could not be flushed without a tenant. If it has no such database, turn IncludesDefault off.";
        _default = tenants is { IncludesDefault: false }
            ? []
            : [new(scopes, Resolve) { Group = this, FailureText = failure }];
        All = _default;
    }

    public bool IsPolled { get; }

    public bool HasTenants => _tenants is not null;

    public bool SeparatesIds => _tenants is { IdsAreUnique: false };

    public TimeSpan ListEvery => _tenants?.ListEvery ?? TimeSpan.MaxValue;

    public IReadOnlyList<OutboxDatabase> All { get; private set; }

    public bool HasList { get; private set; }

    public bool IsListed(string tenant) => _byTenant.ContainsKey(tenant);

    public void Wake(OutboxAddress address)
    {
        // If tenants share a table, each commit would make all of them read it.
        var readers = All.Where(database => database.Address == address || (!HasTenants && database.Address is null));
        if (readers.Take(2).ToList() is [var only])
        {
            only.Wake();
        }
    }

    public async Task ListAsync(CancellationToken token)
    {
        if (_tenants is null)
        {
            return;
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        limit.CancelAfter(ListTimeMax);
        var scope = _scopes.CreateAsyncScope();
        await using (scope.ConfigureAwait(false))
        {
            var listed = await _tenants.List(scope.ServiceProvider, limit.Token).WaitAsync(limit.Token)
                .ConfigureAwait(false);
            Keep([.. listed.Distinct().Take(OutboxTenants<TContext>.CountMax + 1)]);
        }
    }

    private void Keep(List<string> names)
    {
        if (names.Count > OutboxTenants<TContext>.CountMax || names.Exists(string.IsNullOrEmpty))
        {
            throw new InvalidOperationException("An outbox has at most 10,000 tenants, and each needs a name.");
        }

        lock (_gate)
        {
            foreach (var removed in _byTenant.Keys.Except(names))
            {
                _byTenant[removed].IsRemoved = true;
            }

            _byTenant = names.ToDictionary(static name => name, name => _byTenant.GetValueOrDefault(name) ?? Of(name));
            All = [.. _default, .. _byTenant.Values];
            HasList = true;
        }
    }

    private OutboxDatabase Of(string tenant) => new(_scopes, scope => Resolve(scope, tenant))
    {
        Group = this,
        Tenant = tenant,
        FailureText = $"The outbox of the tenant '{tenant}' could not be flushed.",
    };

    private (DbContext, bool IsOfScope) Resolve(IServiceProvider scope, string tenant)
    {
        if (_tenants!.Create is { } create)
        {
            return (create(scope, tenant), IsOfScope: false);
        }

        _tenants.Enter!(scope, tenant);
        return Resolve(scope);
    }

    /// <summary>The application may register the context or only its factory.</summary>
    private static (DbContext, bool IsOfScope) Resolve(IServiceProvider scope)
    {
        if (scope.GetService<TContext>() is { } context)
        {
            return (context, IsOfScope: true);
        }

        var factory = scope.GetService<IDbContextFactory<TContext>>() ?? throw new InvalidOperationException(
            $"The outbox needs {typeof(TContext).Name} or its IDbContextFactory as a service.");
        return (factory.CreateDbContext(), IsOfScope: false);
    }
}

/// <summary>The databases of a relay, whatever its type of context.</summary>
internal interface IOutboxDatabases
{
    /// <summary>Whether a background service of this process flushes them.</summary>
    public bool IsPolled { get; }

    /// <summary>The result of the last list that has succeeded. A tenant keeps its object while it is listed.</summary>
    public IReadOnlyList<OutboxDatabase> All { get; }

    /// <summary>Whether the relay must keep the ids and lanes of tenants apart.</summary>
    public bool SeparatesIds { get; }

    /// <summary>Whether a list of the tenants has succeeded.</summary>
    public bool HasList { get; }

    public bool IsListed(string tenant);

    /// <summary>Ends the pause of the relay that reads a table.</summary>
    public void Wake(OutboxAddress address);

    /// <summary>Asks the application for its tenants.</summary>
    public Task ListAsync(CancellationToken token);
}
