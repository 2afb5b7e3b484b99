using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Time.Testing;
using TimeMachine.EntityFrameworkCore;
using static TimeMachine.Clients.Tests.EntityFrameworkCore.TenantApplication;

namespace TimeMachine.Clients.Tests.EntityFrameworkCore;

/// <summary>A page of the outbox has one entry to which the cluster does not respond.</summary>
public sealed class SlowEntryTests
{
    [Fact]
    public async Task A_slow_entry_neither_keeps_the_sent_ones_nor_outlasts_its_lease()
    {
        using var network = new SlowNetwork();
        await using var app = new TenantApplication();
        var (time, hour) = (new FakeTimeProvider(), TimeSpan.FromHours(1));
        await app.StartAsync(builder => builder.AddOutbox<TenantDb>().Services.AddSingleton(_ => new TimeMachineClient(
            new() { Urls = { app.Cluster.Url }, Handler = network, RetryClock = time, TryTimeout = hour })));
        await using var db = new TenantDb(app.OptionsOf<TenantDb>(Default));
        app.Services.GetRequiredService<JobOutboxFactory>().For(db).Cancel<PaymentTimeout>("slow");
        await app.ScheduleAsync(db, "quick");
        var entries = db.Set<OutboxEntry>().AsNoTracking();
        var leaseEnd = time.GetUtcNow().AddSeconds(50);

        var flush = app.Services.GetRequiredService<OutboxRelay<TenantDb>>().FlushAsync();
        await UntilAsync(async () => await app.SentAsync() is ["quick"]);
        await UntilAsync(async () =>
        {
            time.Advance(TimeSpan.FromMilliseconds(time.GetUtcNow() < leaseEnd.AddSeconds(-10) ? 50 : 0));
            return await entries.CountAsync() == 1;
        });
        Assert.False(flush.IsCompleted);
        time.Advance(leaseEnd - time.GetUtcNow());

        Assert.Equal(1, await flush.WaitAsync(TimeSpan.FromMinutes(5)));
        var kept = await entries.SingleAsync();
        Assert.Equal("slow", kept.JobId);
        Assert.Contains("45 s", kept.LastError, StringComparison.Ordinal);
    }

    private sealed class SlowNetwork() : DelegatingHandler(new SocketsHttpHandler())
    {
        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken) =>
            request.RequestUri!.Segments[^1] == "slow"
                ? new TaskCompletionSource<HttpResponseMessage>().Task.WaitAsync(cancellationToken)
                : base.SendAsync(request, cancellationToken);
    }
}
