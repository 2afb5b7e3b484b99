using Microsoft.EntityFrameworkCore;
using TimeMachine.EntityFrameworkCore;

namespace TimeMachine.Clients.Tests.EntityFrameworkCore;

/// <summary>Tenants share a table, and its query filter shows all entries to a context without a tenant.</summary>
public sealed class FilteredTenantTests
{
    [Fact]
    public async Task The_relay_without_a_tenant_does_not_merge_the_jobs_of_tenants()
    {
        await using var app = new TenantApplication();
        var options = app.OptionsOf<SharedDb>("shared");
        await app.StartAsync(builder => builder.AddOutbox<SharedDb>()
            .AddOutboxTenants<SharedDb>(new()
            {
                List = (_, _) => Task.FromResult<IEnumerable<string>>(["ada", "bob"]),
                Create = (_, name) => new SharedDb(options, name),
            })
            .Services.AddScoped(_ => new SharedDb(options, tenant: null)));
        foreach (var tenant in (string[])["ada", "bob"])
        {
            await using var db = new SharedDb(options, tenant);
            await db.Database.EnsureCreatedAsync();
            await app.ScheduleAsync(db, "order-1");
            await db.Database.ExecuteSqlAsync($"UPDATE Outbox SET Tenant = {tenant} WHERE Tenant IS NULL");
        }

        await app.Cluster.AdvanceAsync(TimeSpan.FromMinutes(5));

        Assert.Equal(["ada:order-1", "bob:order-1"], await app.SentAsync());
    }

    private sealed class SharedDb(DbContextOptions<SharedDb> options, string? tenant) : DbContext(options)
    {
        private string? Tenant => tenant;

        protected override void OnModelCreating(ModelBuilder model)
        {
            model.AddTimeMachineOutbox();
            var entries = model.Entity<OutboxEntry>().ToTable("Outbox");
            entries.Property<string?>(nameof(Tenant));
            entries.HasQueryFilter(entry => Tenant == null || EF.Property<string?>(entry, nameof(Tenant)) == Tenant);
        }
    }
}
