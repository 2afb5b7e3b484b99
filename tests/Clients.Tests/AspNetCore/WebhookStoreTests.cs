using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;

namespace TimeMachine.Clients.Tests.AspNetCore;

/// <summary>The store of the guide, which shares a transaction with the handler.</summary>
public sealed class WebhookStoreTests
{
    [Fact]
    public async Task The_work_of_a_handler_is_committed_once_although_attempts_fail_and_responses_are_lost()
    {
        await using var connection = new SqliteConnection("Data Source=:memory:");
        await connection.OpenAsync();
        await using var app = await TestApplication.StartAsync(builder => builder
            .AddJob<PaymentTimeout>("timeouts", "shop").AddHandler<PaymentTimeout, FailsOnce>()
            .Services.AddScoped<IWebhookStore, SqlWebhookStore>()
            .AddDbContext<DbContext>(options => options.UseSqlite(connection)));
        using var scope = app.Services.CreateScope();
        var database = scope.ServiceProvider.GetRequiredService<DbContext>().Database;
        await database.ExecuteSqlAsync($"CREATE TABLE webhooks (id TEXT PRIMARY KEY); CREATE TABLE work (attempt)");
        app.Cluster.DeliverTo(async (request, token) =>
        {
            var response = await app.Http.SendAsync(request, token);
            return app.Cluster.Deliveries.Count == 1 ? throw new HttpRequestException("lost") : response;
        });

        await app.Jobs.ScheduleAsync(new PaymentTimeout(1), TimeSpan.Zero);
        await app.Cluster.AdvanceAsync(TimeSpan.FromHours(1));

        Assert.Equal([409, null, 204], app.Cluster.Deliveries.Select(delivery => delivery.Status));
        Assert.Equal([2], await database.SqlQuery<int>($"SELECT attempt AS Value FROM work").ToListAsync());
    }

    private sealed class SqlWebhookStore(DbContext db) : IWebhookStore
    {
        public async ValueTask<WebhookState> BeginAsync(string id, CancellationToken token)
        {
            await db.Database.BeginTransactionAsync(token);
            var added = await db.Database.ExecuteSqlAsync(
                $"INSERT INTO webhooks (id) VALUES ({id}) ON CONFLICT DO NOTHING", token);
            return added == 1 ? WebhookState.New : WebhookState.Completed;
        }

        public async ValueTask CompleteAsync(string id) => await db.Database.CommitTransactionAsync();

        public async ValueTask AbandonAsync(string id) => await db.Database.RollbackTransactionAsync();
    }

    private sealed class FailsOnce(DbContext db) : JobHandler<PaymentTimeout>
    {
        public override async Task<JobOutcome> HandleAsync(
            PaymentTimeout job, AttemptContext context, CancellationToken token)
        {
            await db.Database.ExecuteSqlAsync($"INSERT INTO work VALUES ({context.Attempt})", token);
            return context.Attempt == 1 ? JobOutcome.RetryAfter(TimeSpan.FromMinutes(1)) : JobOutcome.Done;
        }
    }
}
