using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Hosting;
using TimeMachine.EntityFrameworkCore;
using static TimeMachine.Clients.Tests.EntityFrameworkCore.TenantApplication;

namespace TimeMachine.Clients.Tests.EntityFrameworkCore;

/// <summary>An outbox with a database for each tenant.</summary>
public sealed class OutboxTenantTests : IAsyncDisposable
{
    private static readonly TimeSpan Often = TimeSpan.FromMilliseconds(20);
    private readonly TenantApplication _app = new();

    private OutboxTenants<TenantDb> Tenants => new()
    {
        List = (_, _) => Task.FromResult<IEnumerable<string>>(_app.Names),
        Enter = (services, tenant) => services.GetRequiredService<Tenant>().Name = tenant,
    };

    private OutboxRelay<TenantDb> Relay => _app.Services.GetRequiredService<OutboxRelay<TenantDb>>();

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    [Fact]
    public async Task The_jobs_of_each_tenant_and_of_the_default_database_are_sent()
    {
        await _app.StartAsync(timeMachine =>
        {
            timeMachine.Services.AddSingleton(new Catalog(_app.Names));
            timeMachine.AddOutbox<TenantDb>().AddOutboxTenants<TenantDb>(new()
            {
                List = async (services, token) => await services.GetRequiredService<Catalog>().ReadNamesAsync(token),
                Enter = (services, tenant) => services.GetRequiredService<Tenant>().Name = tenant,
            });
        });
        await AddAsync("ada");
        await _app.ScheduleAsync(Default);
        await _app.Cluster.AdvanceAsync(TimeSpan.Zero);
        await AddAsync("bob");

        await _app.Cluster.AdvanceAsync(TimeSpan.Zero);

        Assert.Equal(["ada", "bob", Default], await _app.SentAsync());
        Assert.Empty(_app.Log);
    }

    [Fact]
    public async Task A_database_that_hangs_or_fails_delays_neither_the_others_nor_a_new_tenant()
    {
        _app.Names.Enqueue(Hanging);
        _app.Names.Enqueue("without-table");
        var tenants = Tenants with { ListEvery = TimeSpan.FromDays(1) };
        await _app.StartAsync(builder => builder.AddOutboxTenants(tenants).AddOutbox<TenantDb>(Often), false);
        await _app.Hang.Task.WaitAsync(TimeSpan.FromMinutes(5));

        await AddAsync("ada");
        await UntilAsync(async () => await _app.SentAsync() is ["ada"] && !_app.Log.IsEmpty);

        Assert.All(_app.Log, line => Assert.Contains("tenant 'without-table' could not be flushed", line));
    }

    [Fact]
    public async Task A_tenant_that_another_process_adds_is_found_and_a_failed_list_stops_no_tenant()
    {
        var isBroken = false;
        var tenants = Tenants with
        {
            ListEvery = Often,
            List = (services, token) => Volatile.Read(ref isBroken)
                ? throw new InvalidOperationException("The catalog is down.")
                : Tenants.List(services, token),
        };
        await _app.StartAsync(builder => builder.AddOutbox<TenantDb>(Often).AddOutboxTenants(tenants), false);
        await _app.CreateAsync("ada");
        await using var db = new TenantDb(_app.OptionsOf<TenantDb>("ada"));
        db.Add(new OutboxEntry
        {
            Collection = "timeouts",
            JobId = "a",
            Route = "work",
            Meta = "{}",
            TriggerTimeMs = _app.Cluster.Time.GetUtcNow().AddDays(1).ToUnixTimeMilliseconds(),
        });
        await db.SaveChangesAsync();

        _app.Names.Enqueue("ada");
        await UntilAsync(async () => await _app.SentAsync() is ["ada:a"]);
        Volatile.Write(ref isBroken, true);
        await UntilAsync(() => Task.FromResult(_app.Log.Any(line => line.Contains("could not be listed"))));
        await _app.ScheduleAsync("ada");

        await UntilAsync(async () => await _app.SentAsync() is ["ada", "ada:a"]);
    }

    [Fact]
    public async Task A_tenant_that_leaves_the_list_is_named_if_entries_may_be_left()
    {
        string[] names = [];
        var tenants = Tenants with
        {
            ListEvery = Often,
            List = (_, _) => Task.FromResult<IEnumerable<string>>(Volatile.Read(ref names)),
        };
        await _app.StartAsync(builder => builder.AddOutbox<TenantDb>(Often).AddOutboxTenants(tenants), false);
        await _app.CreateAsync("empty");
        await _app.CreateAsync("ada");
        await using var db = new TenantDb(_app.OptionsOf<TenantDb>("ada"));
        db.Add(new OutboxEntry { Collection = "timeouts", JobId = "a", Route = "work", NextTryAtMs = long.MaxValue });
        await db.SaveChangesAsync();
        Volatile.Write(ref names, ["empty", "ada", "without-table"]);
        await UntilAsync(() => Task.FromResult(!_app.Log.IsEmpty));

        Volatile.Write(ref names, []);
        await UntilAsync(() => Task.FromResult(_app.Log.Count(line => line.Contains("no longer listed")) >= 2));

        Assert.Single(_app.Log, line => line.Contains("'ada' is no longer listed, but its outbox has 1 unsent"));
        Assert.Single(_app.Log, line => line.Contains("'without-table' is no longer listed, and its last flush"));
        Assert.DoesNotContain(_app.Log, line => line.Contains("'empty'"));
    }

    [Fact]
    public async Task A_flush_serves_the_other_tenants_before_it_names_the_one_that_has_failed()
    {
        var tenants = Tenants with
        {
            Enter = null,
            Create = (_, tenant) => new TenantDb(_app.OptionsOf<TenantDb>(tenant)),
            IncludesDefault = false,
        };
        await _app.StartAsync(builder =>
            builder.AddOutbox<TenantDb>(Timeout.InfiniteTimeSpan).AddOutboxTenants(tenants));
        _app.Names.Enqueue("without-table");
        await AddAsync("ada");
        await _app.ScheduleAsync(Default);

        var failure = await Assert.ThrowsAsync<AggregateException>(() => Relay.FlushAsync());

        Assert.Contains("'without-table'", Assert.Single(failure.InnerExceptions).Message);
        Assert.Equal(["ada"], await _app.SentAsync());
    }

    [Fact]
    public async Task Too_many_tenants_and_contradicting_options_are_refused()
    {
        var tenants = Tenants with
        {
            List = (_, _) => Task.FromResult(Enumerable.Range(0, int.MaxValue).Select(number => $"{number}")),
        };
        await _app.StartAsync(builder =>
        {
            Assert.Throws<ArgumentException>(() => builder.AddOutboxTenants(Tenants with { Enter = null }));
            builder.AddOutbox<TenantDb>().AddOutboxTenants(tenants);
            Assert.Throws<ArgumentException>(() => builder.AddOutboxTenants(Tenants));
        });

        await _app.Cluster.AdvanceAsync(TimeSpan.Zero);

        Assert.Contains(_app.Log, line => line.Contains("at most 10,000 tenants"));
    }

    [Fact]
    public async Task The_relay_begins_after_the_migrations()
    {
        var isMigrated = false;
        var wasEarly = false;
        var tenants = Tenants with
        {
            List = (services, token) =>
            {
                wasEarly |= !Volatile.Read(ref isMigrated);
                return Tenants.List(services, token);
            },
        };
        await _app.StartAsync(
            builder => builder.AddOutbox<TenantDb>(TimeSpan.FromMilliseconds(1)).AddOutboxTenants(tenants)
                .Services.AddHostedService(_ => new Migration(async () =>
                {
                    await _app.CreateAsync("ada");
                    await _app.CreateAsync("bob");
                    _app.Names.Enqueue("ada");
                    Volatile.Write(ref isMigrated, true);
                })),
            isStepped: false);

        await _app.ScheduleAsync("ada");
        await UntilAsync(async () => await _app.SentAsync() is ["ada"]);

        Assert.False(wasEarly);
    }

    private async Task AddAsync(string tenant)
    {
        await _app.CreateAsync(tenant);
        _app.Names.Enqueue(tenant);
        await _app.ScheduleAsync(tenant);
    }

    private sealed class Catalog(IEnumerable<string> names)
    {
        public ValueTask<List<string>> ReadNamesAsync(CancellationToken token) =>
            names.ToAsyncEnumerable().ToListAsync(token);
    }

    private sealed class Migration(Func<Task> migrate) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => migrate();

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
