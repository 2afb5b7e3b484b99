using System.Collections.Concurrent;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using TimeMachine.EntityFrameworkCore;
using TimeMachine.Silo.Tests.Clients;
using TimeMachine.Silo.Tests.Sql;

namespace TimeMachine.Silo.Tests.Outbox;

[Collection(nameof(SharedPostgres))]
[Extended]
public sealed class OutboxTenantTests(PostgresServer server)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Named_databases_and_schemas_are_served_and_an_unnamed_schema_is_reported()
    {
        var shared = await server.CreateConnectionStringAsync();
        var databases = new Dictionary<string, string>
        {
            ["ada"] = await server.CreateConnectionStringAsync(),
            ["bob"] = $"{shared};Search Path=bob",
            ["unnamed"] = $"{shared};Search Path=unnamed",
        };
        var log = new Warnings();
        await using var app = await ShopHost.StartAsync(builder => builder
            .AddJob<PaymentTimeout>("timeouts", "shop").AddOutbox<ModelDb>().AddOutboxTenants<ModelDb>(new()
            {
                List = (_, _) => Task.FromResult<IEnumerable<string>>(["ada", "bob"]),
                Create = (_, tenant) => new ModelDb(databases[tenant], features: ""),
                IncludesDefault = false,
            })
            .Services.AddSingleton<ILogger<JobOutboxFactory>>(log));

        foreach (var (tenant, database) in databases)
        {
            await using var db = new ModelDb(database, features: "");
            var schemas = "CREATE SCHEMA IF NOT EXISTS bob; CREATE SCHEMA IF NOT EXISTS unnamed;";
            var script = schemas + db.Database.GenerateCreateScript();
            await db.Database.ExecuteSqlRawAsync(script, Token);
            app.Services.GetRequiredService<JobOutboxFactory>().For(db)
                .Schedule(new PaymentTimeout(1), TimeSpan.FromDays(1), tenant);
            await db.SaveChangesAsync(Token);
        }

        await app.AdvanceAsync(TimeSpan.Zero);

        var sent = await app.Cluster.Client.Jobs("timeouts").ListAsync(null, Token).ToListAsync(Token);
        Assert.Equal(["ada", "bob"], sent.Select(job => job.Id).Order());
        Assert.Contains("No relay of this process reads the table time_machine_outbox", Assert.Single(log));
    }

    private sealed class Warnings : ConcurrentQueue<string>, ILogger<JobOutboxFactory>
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel level) => true;

        public void Log<TState>(
            LogLevel level, EventId id, TState state, Exception? error, Func<TState, Exception?, string> format) =>
            Enqueue(format(state, error));
    }
}
