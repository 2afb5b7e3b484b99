using System.Collections.Concurrent;
using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using TimeMachine.EntityFrameworkCore;

namespace TimeMachine.Clients.Tests.EntityFrameworkCore;

/// <summary>An application with a SQLite file for each tenant.</summary>
internal sealed class TenantApplication : DbConnectionInterceptor, IAsyncDisposable
{
    public const string Default = "default";
    public const string Hanging = "hanging";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("tm-tenants-");
    private IHost _host = null!;

    public TimeMachineTestServer Cluster { get; private set; } = null!;

    public IServiceProvider Services => _host.Services;

    public LogLines Log { get; } = new();

    /// <summary>The tenants that the application lists.</summary>
    public ConcurrentQueue<string> Names { get; } = [];

    /// <summary>Completes when a connection to the database <see cref="Hanging"/> has begun to wait.</summary>
    public TaskCompletionSource Hang { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <param name="configure">Registers the outbox.</param>
    /// <param name="isStepped">If false, the outbox runs in the background, as in production.</param>
    public async Task StartAsync(Action<TimeMachineBuilder> configure, bool isStepped = true)
    {
        Cluster = await TimeMachineTestServer.StartAsync();
        await Cluster.Client.Routes().PutAsync("work", RouteSpec.ForWorkers);
        await CreateAsync(Default);
        var host = Host.CreateEmptyApplicationBuilder(new());
        var builder = host.Services.AddLogging().AddTimeMachine(_ => { }).AddJob<PaymentTimeout>("timeouts", "work");
        Log.AddTo(builder);
        configure(builder);
        host.Services.AddSingleton(this).AddScoped<Tenant>().TryAddScoped(
            services => new TenantDb(OptionsOf<TenantDb>(services.GetRequiredService<Tenant>().Name)));
        Cluster.AddTo(host.Services);
        _ = isStepped ? host.Services : host.Services.RemoveAll<SteppedWorkers>();
        _host = host.Build();
        await _host.StartAsync();
    }

    public string ConnectionOf(string tenant) => $"Data Source={Path.Combine(_folder.FullName, tenant)};Pooling=False";

    public DbContextOptions<T> OptionsOf<T>(string tenant)
        where T : DbContext =>
        new DbContextOptionsBuilder<T>().UseSqlite(ConnectionOf(tenant)).AddInterceptors(this).Options;

    public async Task CreateAsync(string tenant)
    {
        await using var db = new TenantDb(OptionsOf<TenantDb>(tenant));
        await db.Database.EnsureCreatedAsync();
    }

    /// <summary>Saves a job, as a request of the tenant does. The job's id is the tenant's name.</summary>
    public async Task ScheduleAsync(string tenant)
    {
        await using var scope = Services.CreateAsyncScope();
        scope.ServiceProvider.GetRequiredService<Tenant>().Name = tenant;
        await ScheduleAsync(scope.ServiceProvider.GetRequiredService<TenantDb>(), tenant);
    }

    public async Task ScheduleAsync(DbContext db, string id)
    {
        var outbox = Services.GetRequiredService<JobOutboxFactory>().For(db);
        outbox.Schedule(new PaymentTimeout(1), TimeSpan.FromDays(1), id);
        await db.SaveChangesAsync();
    }

    /// <summary>Returns the ids of the jobs in the cluster, in order.</summary>
    public async Task<string[]> SentAsync() =>
        await Cluster.Client.Jobs("timeouts").ListAsync().Select(job => job.Id).Order().ToArrayAsync();

    public override async ValueTask<InterceptionResult> ConnectionOpeningAsync(
        DbConnection connection,
        ConnectionEventData eventData,
        InterceptionResult result,
        CancellationToken cancellationToken = default)
    {
        if (connection.DataSource.EndsWith(Hanging, StringComparison.Ordinal))
        {
            Hang.TrySetResult();
            await new TaskCompletionSource().Task.WaitAsync(cancellationToken);
        }

        return result;
    }

    public async ValueTask DisposeAsync()
    {
        await _host.StopAsync();
        _host.Dispose();
        await Cluster.DisposeAsync();
        Log.Dispose();
        _folder.Delete(recursive: true);
    }

    /// <summary>Waits for a condition. The limit only prevents waiting forever.</summary>
    public static async Task UntilAsync(Func<Task<bool>> condition)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        while (!await condition())
        {
            await timer.WaitForNextTickAsync(limit.Token);
        }
    }

    internal sealed class Tenant
    {
        public string Name { get; set; } = Default;
    }

    internal sealed class TenantDb(DbContextOptions<TenantDb> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder model) => model.AddTimeMachineOutbox();
    }
}
