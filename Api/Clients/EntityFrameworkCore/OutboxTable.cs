using Microsoft.EntityFrameworkCore.Metadata;

namespace TimeMachine.EntityFrameworkCore;

/// <summary>The context that the relay has for one step.</summary>
internal sealed record OutboxTable(DbContext Context)
{
    /// <summary>A query filter applies, because several deployments may use it to share one table.</summary>
    public IQueryable<OutboxEntry> Entries => Context.Set<OutboxEntry>().AsNoTracking();

    public IModel Model => Context.Model;

    /// <summary>Whether the model may hide entries from the relay.</summary>
    public bool HasQueryFilter => Model.FindEntityType(typeof(OutboxEntry))?.GetDeclaredQueryFilters().Count > 0;
}
