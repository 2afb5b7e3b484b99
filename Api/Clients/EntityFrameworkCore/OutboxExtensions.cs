using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace TimeMachine.EntityFrameworkCore;

/// <summary>Adds the outbox to an application and to its model.</summary>
public static class OutboxExtensions
{
    /// <summary>Registers <see cref="JobOutbox{TContext}"/>, and a background service that sends its entries to the
    /// cluster. Any number of the application's processes may run it.</summary>
    /// <param name="builder">The result of <c>AddTimeMachine</c>.</param>
    /// <param name="pollEvery">The pause when the outbox is empty: 1 s by default. With
    /// <see cref="Timeout.InfiniteTimeSpan"/>, entries are sent only by <see cref="OutboxRelay{TContext}.FlushAsync"/>.
    /// </param>
    public static TimeMachineBuilder AddOutbox<TContext>(this TimeMachineBuilder builder, TimeSpan? pollEvery = null)
        where TContext : DbContext
    {
        ArgumentNullException.ThrowIfNull(builder);
        var services = builder.Services;
        services.AddLogging().TryAddSingleton(TimeProvider.System);
        services.TryAddScoped<JobOutbox<TContext>>();
        services.TryAddSingleton<OutboxRelay<TContext>>();
        if (pollEvery != Timeout.InfiniteTimeSpan)
        {
            var pause = pollEvery ?? TimeSpan.FromSeconds(1);
            ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(pause, TimeSpan.Zero, nameof(pollEvery));
            services.AddHostedService(
                provider => ActivatorUtilities.CreateInstance<OutboxService<TContext>>(provider, pause));
        }

        return builder;
    }

    /// <summary>Adds the outbox's table to a model. Call it in <c>OnModelCreating</c>, then add a migration.</summary>
    public static ModelBuilder AddTimeMachineOutbox(this ModelBuilder model, string table = "time_machine_outbox")
    {
        ArgumentNullException.ThrowIfNull(model);
        return model.Entity<OutboxEntry>(entity =>
        {
            entity.ToTable(table);
            entity.Property(static entry => entry.Collection).HasMaxLength(OutboxEntry.NameLengthMax);
            entity.Property(static entry => entry.JobId).HasMaxLength(OutboxEntry.NameLengthMax);
            entity.Property(static entry => entry.Route).HasMaxLength(OutboxEntry.NameLengthMax);
            entity.Property(static entry => entry.LastError).HasMaxLength(OutboxEntry.ErrorLengthMax);
            entity.HasIndex(static entry => new { entry.JobId, entry.Id });
        });
    }
}
