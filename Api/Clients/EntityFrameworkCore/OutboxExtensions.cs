using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;

namespace TimeMachine.EntityFrameworkCore;

/// <summary>Adds the outbox to an application and to its model.</summary>
public static class OutboxExtensions
{
    private const int Unlimited = -1;

    /// <summary>Registers <see cref="JobOutbox{TContext}"/>, <see cref="JobOutboxFactory"/>, and a background service
    /// that sends the entries to the cluster. Any number of the application's processes may run it.</summary>
    /// <param name="builder">The result of <c>AddTimeMachine</c>.</param>
    /// <param name="pollEvery">The pause when the outbox is empty: 1 s by default. With
    /// <see cref="Timeout.InfiniteTimeSpan"/>, entries are sent only by <see cref="OutboxRelay{TContext}.FlushAsync"/>.
    /// Otherwise a test server sends them while it advances its clock.</param>
    public static TimeMachineBuilder AddOutbox<TContext>(this TimeMachineBuilder builder, TimeSpan? pollEvery = null)
        where TContext : DbContext
    {
        ArgumentNullException.ThrowIfNull(builder);
        var services = builder.Services;
        services.AddLogging().TryAddSingleton(TimeProvider.System);
        services.TryAddTransient(static provider =>
            new JobOutboxFactory(provider.GetRequiredService<JobTypes>(), provider.GetRequiredService<TimeProvider>())
            {
                Specs = provider.GetRequiredService<JobSpecFactory>(),
                Log = provider.GetRequiredService<ILogger<JobOutboxFactory>>(),
            });
        services.TryAddScoped<ScopedOutbox<TContext>>();
        services.TryAddScoped(static provider => provider.GetRequiredService<ScopedOutbox<TContext>>().Outbox);
        services.TryAddSingleton<OutboxRelay<TContext>>();
        if (pollEvery != Timeout.InfiniteTimeSpan)
        {
            var pause = pollEvery ?? TimeSpan.FromSeconds(1);
            ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(pause, TimeSpan.Zero, nameof(pollEvery));
            services.TryAddSingleton(
                provider => ActivatorUtilities.CreateInstance<OutboxService<TContext>>(provider, pause));
            services.AddHostedService(static provider => provider.GetRequiredService<OutboxService<TContext>>());
            services.AddSingleton<ISteppedOutbox>(
                static provider => provider.GetRequiredService<OutboxService<TContext>>());
        }

        return builder;
    }

    /// <summary>Adds the outbox's table to a model. Call it in <c>OnModelCreating</c>, then add a migration.</summary>
    public static ModelBuilder AddTimeMachineOutbox(this ModelBuilder model, string table = "time_machine_outbox")
    {
        ArgumentNullException.ThrowIfNull(model);

        // The table must not change: Migrate throws if the model differs from the application's last migration.
        return model.Entity<OutboxEntry>(entity =>
        {
            entity.ToTable(table).HasChangeTrackingStrategy(ChangeTrackingStrategy.Snapshot);
            entity.Property(static entry => entry.Collection).HasMaxLength(OutboxEntry.NameLengthMax);
            entity.Property(static entry => entry.JobId).HasMaxLength(OutboxEntry.NameLengthMax);
            entity.Property(static entry => entry.Route).HasMaxLength(OutboxEntry.NameLengthMax);
            entity.Property(static entry => entry.LastError).HasMaxLength(OutboxEntry.ErrorLengthMax);
            entity.HasIndex(static entry => new { entry.JobId, entry.Id });
        });
    }

    /// <summary>Adds the outbox's table to a model. Call it in <c>OnModelCreating</c>, then add a migration.</summary>
    /// <param name="model">The application's model.</param>
    /// <param name="ignoreTextConventions">If true, the columns hold every valid job, whatever length, type or encoding
    /// the model gives to strings. An existing table may need a migration for that.</param>
    /// <param name="table">The name of the table.</param>
    public static ModelBuilder AddTimeMachineOutbox(
        this ModelBuilder model, bool ignoreTextConventions, string table = "time_machine_outbox")
    {
        ArgumentNullException.ThrowIfNull(model);
        if (ignoreTextConventions)
        {
            var entity = model.Entity<OutboxEntry>();
            foreach (var text in typeof(OutboxEntry).GetProperties().Where(it => it.PropertyType == typeof(string)))
            {
                entity.Property(text.Name).HasColumnType(null).HasMaxLength(Unlimited).IsUnicode();
            }
        }

        return model.AddTimeMachineOutbox(table);
    }
}
