using System.Net.Sockets;
using TimeMachine.Core.Jobs;
using TimeMachine.Grains.Delivery.Names;

namespace TimeMachine.Grains.Tests.Delivery;

/// <summary>Name servers are slow, silent and sometimes wrong.</summary>
public sealed class NameCacheTests : IDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);
    private readonly ManualTime _time = new();
    private readonly StubNames _names = new();
    private readonly ManualResetEventSlim _isBack = new();
    private readonly LookupThreads _threads;
    private readonly NameCache _cache;

    public NameCacheTests()
    {
        _threads = new LookupThreads(_names, threadsMax: 8);
        _cache = new NameCache(_threads, _time);
    }

    [Fact]
    public async Task A_thread_that_cannot_start_fails_one_lookup_and_not_the_next()
    {
        _names.Answer("a.example", "192.0.2.1");
        var failures = 1;
        using var threads = new LookupThreads(_names, threadsMax: 1, thread =>
        {
            if (failures-- > 0)
            {
                _ = new byte[int.MaxValue];
            }

            thread.Start();
        });

        var failed = await threads.LookUpAsync("shop", "a.example");
        var found = await threads.LookUpAsync("shop", "a.example");

        Assert.Equal(AttemptError.NoNameAnswer, failed.Error);
        Assert.True(found.IsFound);
    }

    [Fact]
    public async Task An_answer_is_used_for_15_seconds_without_another_question()
    {
        _names.Answer("a.example", "192.0.2.1");

        await ResolveAsync("a.example");
        _time.Advance(TimeSpan.FromSeconds(14));
        await ResolveAsync("a.example");

        Assert.Equal(1, _names.LookupCount);
    }

    [Fact]
    public async Task With_a_short_limit_an_expired_answer_is_used_while_there_is_time_to_connect()
    {
        _names.Answer("a.example", "192.0.2.1");
        await ResolveAsync("a.example");
        Silence("a.example");
        _time.Advance(TimeSpan.FromSeconds(30));

        var waiting = _cache.ResolveAsync("shop", "a.example", TimeSpan.FromMilliseconds(400)).AsTask();
        _time.Advance(TimeSpan.FromMilliseconds(200));

        var answer = await waiting.WaitAsync(TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);
        Assert.Equal("192.0.2.1", $"{answer.Addresses[0]}");
    }

    [Fact]
    public async Task An_answer_of_30_seconds_is_used_only_while_the_name_server_is_silent()
    {
        _names.Answer("a.example", "192.0.2.1");
        await ResolveAsync("a.example");
        Silence("a.example");
        _time.Advance(TimeSpan.FromSeconds(30));

        var waiting = ResolveAsync("a.example");
        Assert.False(waiting.IsCompleted);
        _time.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal("192.0.2.1", $"{(await waiting).Addresses[0]}");
        Assert.True(ResolveAsync("a.example").IsCompleted);
        _time.Advance(TimeSpan.FromMinutes(10));
        var tooOld = ResolveAsync("a.example");
        _time.Advance(Limit);
        Assert.Equal(AttemptError.NoNameAnswer, (await tooOld).Error);
    }

    [Fact]
    public async Task A_failed_lookup_is_repeated_after_a_second()
    {
        _names.Fail("a.example", SocketError.TryAgain);
        Assert.Equal(AttemptError.NoNameAnswer, (await ResolveAsync("a.example")).Error);
        _names.Answer("a.example", "192.0.2.1");

        Assert.Equal(AttemptError.NoNameAnswer, (await ResolveAsync("a.example")).Error);
        _time.Advance(TimeSpan.FromSeconds(1));

        Assert.True((await ResolveAsync("a.example")).IsFound);
    }

    [Fact]
    public async Task Silent_names_of_one_database_delay_no_other_database()
    {
        _names.Answer("a.example", "192.0.2.1");
        for (var i = 0; i < 100; i++)
        {
            Silence($"silent{i}.example");
            _ = ResolveAsync($"silent{i}.example", "noisy");
        }

        Assert.True((await ResolveAsync("a.example")).IsFound);
    }

    [Fact]
    public async Task Many_attempts_at_once_ask_once()
    {
        Silence("a.example");

        var all = Enumerable.Range(0, 50).Select(_ => ResolveAsync("a.example")).ToList();
        _isBack.Set();
        await Task.WhenAll(all);

        Assert.Equal(1, _names.LookupCount);
    }

    public void Dispose()
    {
        _isBack.Set();
        _threads.Dispose();
    }

    /// <summary>Makes the name server answer only at the end of the test.</summary>
    private void Silence(string host) => _names.Answer(host, () =>
    {
        _isBack.Wait(TestContext.Current.CancellationToken);
        return [System.Net.IPAddress.Parse("192.0.2.9")];
    });

    private Task<NameAnswer> ResolveAsync(string host, string database = "shop") =>
        _cache.ResolveAsync(database, host, Limit).AsTask();
}
