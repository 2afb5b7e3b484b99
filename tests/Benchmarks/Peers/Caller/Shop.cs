using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using TimeMachine.Client;
using TimeMachine.EntityFrameworkCore;

namespace TimeMachine.BenchmarkCaller;

/// <summary>The application's database, which has only the outbox. EF Core creates it with WAL.</summary>
internal sealed class Shop(DbContextOptions<Shop> options) : DbContext(options)
{
    public static async Task AddToAsync(IServiceCollection services, TimeMachineBuilder timeMachine, Sample sample)
    {
        // Where saves or the relay are timed alone, the relay runs only when it is called.
        services.AddDbContext<Shop>(shop => shop.UseSqlite(sample.Sqlite));
        timeMachine.AddOutbox<Shop>(sample.Operation == "outbox-to-handler" ? null : Timeout.InfiniteTimeSpan);
        await using var created = new Shop(new DbContextOptionsBuilder<Shop>().UseSqlite(sample.Sqlite).Options);
        await created.Database.EnsureCreatedAsync();
    }

    protected override void OnModelCreating(ModelBuilder modelBuilder) =>
        modelBuilder.AddTimeMachineOutbox(ignoreTextConventions: true);
}
