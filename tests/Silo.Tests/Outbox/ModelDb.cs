using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using TimeMachine.EntityFrameworkCore;

namespace TimeMachine.Silo.Tests.Outbox;

/// <summary>A context whose model has the features that a list of words names.</summary>
internal sealed class ModelDb(string database, string features) : DbContext
{
    private string Features => features;

    protected override void OnConfiguring(DbContextOptionsBuilder options)
    {
        options.UseAny(database, retries: !Has("no-retries")).ReplaceService<IModelCacheKeyFactory, CacheKeys>();
        if (Has("lazy"))
        {
            options.UseLazyLoadingProxies();
        }

        // A new service provider has no block of HiLo ids yet.
        options.EnableServiceProviderCaching(!Has("other-process"));
    }

    protected override void ConfigureConventions(ModelConfigurationBuilder conventions)
    {
        if (Database.IsSqlite())
        {
            conventions.Properties<string>().UseCollation(Has("rtrim") ? "RTRIM" : "NOCASE");
        }
        else if (Has("loose"))
        {
            conventions.Properties<string>().UseCollation(Database.IsSqlServer() ? "Latin1_General_CI_AI" : "loose");
        }

        if (Has("short"))
        {
            conventions.Properties<string>().HaveMaxLength(256);
        }

        if (Has("varchar"))
        {
            conventions.Properties<string>().HaveColumnType("varchar(256)");
        }
    }

    protected override void OnModelCreating(ModelBuilder model)
    {
        if (Has("hilo") && Database.IsNpgsql())
        {
            NpgsqlModelBuilderExtensions.UseHiLo(model);
        }

        if (Has("hilo") && Database.IsSqlServer())
        {
            SqlServerModelBuilderExtensions.UseHiLo(model);
        }

        if (Has("loose") && Database.IsNpgsql())
        {
            // It ignores case, accents, spaces and punctuation.
            model.HasCollation("loose", "und-u-ka-shifted-ks-level1", provider: "icu", deterministic: false);
        }

        if (Has("notifying"))
        {
            model.HasChangeTrackingStrategy(ChangeTrackingStrategy.ChangedNotifications);
        }

        _ = Has("released") ? AddReleasedOutbox(model) : model.AddTimeMachineOutbox(Has("ignore"));
    }

    /// <summary>Describes the table of the released packages without the class, as a snapshot does.</summary>
    private static ModelBuilder AddReleasedOutbox(ModelBuilder model) => model.Entity("Released", entity =>
    {
        entity.ToTable("time_machine_outbox");
        entity.Property<long>("Id");
        entity.Property<string>("Collection").HasMaxLength(256).IsRequired();
        entity.Property<string>("JobId").HasMaxLength(256).IsRequired();
        entity.Property<string>("Route").HasMaxLength(256);
        entity.Property<string>("Meta");
        entity.Property<string>("Tags");
        entity.Property<long?>("TriggerTimeMs");
        entity.Property<string>("TraceParent");
        entity.Property<long>("NextTryAtMs");
        entity.Property<int>("TryCount");
        entity.Property<string>("LastError").HasMaxLength(1_000);
        entity.HasIndex("JobId", "Id");
    });

    private bool Has(string feature) => features.Split(' ').Contains(feature);

    private sealed class CacheKeys : IModelCacheKeyFactory
    {
        public object Create(DbContext context, bool designTime) => (((ModelDb)context).Features, designTime);
    }
}
