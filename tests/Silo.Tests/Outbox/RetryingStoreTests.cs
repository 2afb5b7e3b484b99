using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using TimeMachine.AspNetCore;
using TimeMachine.Client;
using TimeMachine.Silo.Tests.Clients;
using TimeMachine.Silo.Tests.Sql;

namespace TimeMachine.Silo.Tests.Outbox;

/// <summary>Tests the guide's webhook store for contexts that retry.</summary>
[Collection(nameof(SharedPostgres))]
[Extended]
public sealed class RetryingStoreTests(PostgresServer server)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_work_of_a_handler_is_saved_once_although_attempts_fail_and_responses_are_lost()
    {
        var database = await server.CreateConnectionStringAsync();
        await using var app = await ShopHost.StartAsync(builder => builder
            .AddJob<PaymentTimeout>("timeouts", "shop").AddHandler<PaymentTimeout, FailsOnce>()
            .Services.AddScoped<IWebhookStore, SavedWebhookStore>()
            .AddDbContext<ShopDb>(options => options.UseNpgsql(database, npgsql => npgsql.EnableRetryOnFailure())));
        using var scope = app.Services.CreateScope();
        var db = scope.ServiceProvider.GetRequiredService<ShopDb>();
        await db.Database.EnsureCreatedAsync(Token);
        app.Cluster.DeliverTo(async (request, token) =>
        {
            var response = await app.Http.SendAsync(request, token);
            return app.Cluster.Deliveries.Count == 1 ? throw new HttpRequestException("lost") : response;
        });

        await app.Jobs.ScheduleAsync(new PaymentTimeout(1), TimeSpan.Zero, cancellationToken: Token);
        await app.AdvanceAsync(TimeSpan.FromHours(1));

        Assert.Equal([409, null, 204], app.Cluster.Deliveries.Select(delivery => delivery.Status));
        Assert.Equal([new Work(2)], await db.Set<Work>().ToListAsync(Token));
    }

    private sealed class SavedWebhookStore(ShopDb db) : IWebhookStore
    {
        public async ValueTask<WebhookState> BeginAsync(string id, CancellationToken token)
        {
            if (await db.Set<HandledWebhook>().AnyAsync(handled => handled.Id == id, token))
            {
                return WebhookState.Completed;
            }

            db.Add(new HandledWebhook(id));
            return WebhookState.New;
        }

        public async ValueTask CompleteAsync(string id) => await db.SaveChangesAsync();

        public ValueTask AbandonAsync(string id)
        {
            db.ChangeTracker.Clear();
            return ValueTask.CompletedTask;
        }
    }

    private sealed class FailsOnce(ShopDb db) : JobHandler<PaymentTimeout>
    {
        public override async Task<JobOutcome> HandleAsync(
            PaymentTimeout job, AttemptContext context, CancellationToken token)
        {
            db.Add(new Work(context.Attempt));
            if (context.Attempt == 1)
            {
                return JobOutcome.RetryAfter(TimeSpan.FromMinutes(1));
            }

            await db.SaveChangesAsync(token);
            return JobOutcome.Done;
        }
    }

    private sealed class ShopDb(DbContextOptions<ShopDb> options) : DbContext(options)
    {
        public DbSet<HandledWebhook> Webhooks => Set<HandledWebhook>();

        public DbSet<Work> Work => Set<Work>();
    }

    private sealed record HandledWebhook(string Id);

    private sealed record Work(int Id);
}
