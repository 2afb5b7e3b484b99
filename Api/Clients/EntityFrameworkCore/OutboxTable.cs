using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.Extensions.DependencyInjection;

namespace TimeMachine.EntityFrameworkCore;

/// <summary>Gives the relay a context for one step.</summary>
internal sealed class OutboxTable(IServiceScopeFactory scopes, ContextSource source) : IDisposable
{
    private readonly IServiceScope _scope = scopes.CreateScope();
    private (DbContext Context, bool IsOfScope)? _opened;

    /// <summary>A query filter applies, because several deployments may use it to share one table.</summary>
    public IQueryable<OutboxEntry> Entries => Context.Set<OutboxEntry>().AsNoTracking();

    public JobTypes? Types => _scope.ServiceProvider.GetService<JobTypes>();

    public IModel Model => Context.Model;

    public DbContext Context => (_opened ??= source(_scope.ServiceProvider)).Context;

    public void Dispose()
    {
        // A second Dispose of a pooled context would end the lease of its next user.
        if (_opened is (var created, IsOfScope: false))
        {
            created.Dispose();
        }

        _scope.Dispose();
    }
}

/// <summary>Returns a context, and whether the scope disposes of it.</summary>
internal delegate (DbContext Context, bool IsOfScope) ContextSource(IServiceProvider scope);
