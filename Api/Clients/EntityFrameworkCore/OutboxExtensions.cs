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
    /// <param name="pollEvery">The pause when the outbox is empty: 1 s by default. A commit in this process ends it.
    /// With <see cref="Timeout.InfiniteTimeSpan"/>, only <see cref="OutboxRelay{TContext}.FlushAsync"/> sends entries.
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
        AddDatabases<TContext>(services);
        if (pollEvery != Timeout.InfiniteTimeSpan)
        {
            var pause = pollEvery ?? TimeSpan.FromSeconds(1);
            ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(pause, TimeSpan.Zero, nameof(pollEvery));
            AddPolling<TContext>(services, pause);
        }

        return builder;
    }

    /// <summary>Makes the relay of <see cref="AddOutbox"/> read the outbox of each tenant. The two calls can have any
    /// order.</summary>
    /// <remarks>Each tenant has its own ids and lanes: in the cluster, they begin with its name and a colon.</remarks>
    /// <exception cref="ArgumentException">The context already has tenants, or the options are invalid.</exception>
    public static TimeMachineBuilder AddOutboxTenants<TContext>(
        this TimeMachineBuilder builder, OutboxTenants<TContext> tenants)
        where TContext : DbContext
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(tenants);
        ArgumentNullException.ThrowIfNull(tenants.List);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(tenants.ListEvery, TimeSpan.Zero);
        if (tenants is { Enter: null, Create: null } or { Enter: not null, Create: not null })
        {
            throw new ArgumentException("Set either Enter or Create, but not both.", nameof(tenants));
        }

        if (builder.Registered<OutboxTenants<TContext>>().Any())
        {
            throw new ArgumentException($"The outbox of {typeof(TContext).Name} already has tenants.");
        }

        builder.Services.AddSingleton(tenants);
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

    private static void AddDatabases<TContext>(IServiceCollection services)
        where TContext : DbContext
    {
        services.TryAddSingleton(static provider => new OutboxDatabases<TContext>(
            provider.GetRequiredService<IServiceScopeFactory>(),
            isPolled: provider.GetService<OutboxPause<TContext>>() is not null,
            provider.GetService<OutboxTenants<TContext>>()));
        services.AddSingleton<IOutboxDatabases>(
            static provider => provider.GetRequiredService<OutboxDatabases<TContext>>());
        services.TryAddSingleton(static provider => OutboxWatch.Of(provider.GetRequiredService<JobTypes>(), provider));
        services.AddHostedService<OutboxWatchService>();
    }

    private static void AddPolling<TContext>(IServiceCollection services, TimeSpan pause)
        where TContext : DbContext
    {
        services.TryAddSingleton(new OutboxPause<TContext>(pause));
        services.TryAddSingleton<OutboxService<TContext>>();
        services.AddHostedService(static provider => provider.GetRequiredService<OutboxService<TContext>>());
        services.AddSingleton<ISteppedOutbox>(
            static provider => provider.GetRequiredService<OutboxService<TContext>>());
    }
}
