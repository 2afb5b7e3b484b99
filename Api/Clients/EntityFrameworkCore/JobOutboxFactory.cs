using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace TimeMachine.EntityFrameworkCore;

/// <summary>Creates the outbox of a context that does not belong to a scope, such as one from
/// <see cref="IDbContextFactory{TContext}"/>. It is a transient service, which singletons can use too.</summary>
public sealed class JobOutboxFactory(JobTypes types, TimeProvider time)
{
    internal JobSpecFactory Specs { get; init; } = new(types, []);

    internal ILogger Log { get; init; } = NullLogger.Instance;

    /// <summary>Returns an outbox whose changes are saved with the given context.</summary>
    public JobOutbox<TContext> For<TContext>(TContext context)
        where TContext : DbContext
    {
        ArgumentNullException.ThrowIfNull(context);
        return new JobOutbox<TContext>(context, types, time) { Specs = Specs, Log = Log };
    }
}
