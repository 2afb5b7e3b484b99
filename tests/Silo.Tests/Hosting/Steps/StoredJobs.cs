using System.Collections.Concurrent;
using TimeMachine.Cli.Local;

namespace TimeMachine.Silo.Tests.Hosting;

/// <summary>The files of a stopped node whose jobs are overdue, and the recipient of those jobs. Each test works on a
/// copy of the files, one test at a time.</summary>
public sealed class StoredJobs : IAsyncLifetime
{
    internal const string AllowLoopback = "--Webhooks:AllowLoopback=true";
    private const int HalfAnHourMs = 30 * 60 * 1_000;
    private static readonly string[] Due = ["a", "b", "c", "d", "e", "f"];

    private readonly NodePlace _original = new();
    private readonly ConcurrentQueue<string> _arrived = new();
    private TaskCompletionSource _responses = new();
    private Recipient? _recipient;

    internal bool HasArrivals => !_arrived.IsEmpty;

    public async ValueTask InitializeAsync()
    {
        _recipient = await Recipient.StartAsync((_, job) =>
        {
            _arrived.Enqueue(job);
            return _responses.Task;
        });
        await using var node = new RunningNode(_original, new AnHourAgo(), AllowLoopback);
        await node.WaitForNewestLevelAsync();
        var route = $$"""{"webhook_url":"{{_recipient.Url}}","timeout_ms":60000,"keep_delivered":true}""";
        await PutAsync("/route/shop/hook", route);
        foreach (var job in Due)
        {
            await PutAsync($"/job/shop/mails/{job}", $$"""{"delay_ms":{{HalfAnHourMs}},"route":"hook"}""");
        }

        await PutAsync("/job/shop/mails/later", $$"""{"delay_ms":{{100 * HalfAnHourMs}},"route":"hook"}""");

        // This job is due first, so a sender without the databases' rules would send it.
        await PutAsync("/route/closed/hook", route);
        await PutAsync("/job/closed/mails/forbidden", $$"""{"delay_ms":{{HalfAnHourMs / 2}},"route":"hook"}""");
        await PutAsync("/database/closed", """{"allow_networks":["10.1.0.0/16"]}""");

        Task PutAsync(string path, string json) => node.Probe.SendPatientlyAsync(HttpMethod.Put, path, json);
    }

    public async ValueTask DisposeAsync()
    {
        Respond();
        await (_recipient?.DisposeAsync() ?? ValueTask.CompletedTask);
        _original.Dispose();
    }

    /// <summary>Begins a test. The recipient keeps all requests open until <see cref="Respond"/>.</summary>
    internal NodePlace Copy()
    {
        _arrived.Clear();
        _responses = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var place = new NodePlace();
        foreach (var file in Directory.GetFiles(_original.Path, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(place.Path, Path.GetRelativePath(_original.Path, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }

        return place;
    }

    internal void Respond() => _responses.TrySetResult();

    /// <summary>Restarts the node. It must have all jobs, and each due one must have arrived once in all.</summary>
    internal async Task AssertDeliveredOnceAsync(NodePlace place)
    {
        Respond();
        await using var node = new RunningNode(place, AllowLoopback);
        await node.WaitUntilReadyAsync();
        foreach (var job in Due)
        {
            await WaitForAsync($"/job/shop/mails/{job}", "\"state\":\"delivered\"");
        }

        await WaitForAsync("/job/shop/mails/later", "\"state\":\"scheduled\"");
        await WaitForAsync("/job/closed/mails/forbidden", "");
        Assert.Equal(Due, _arrived.Order());

        Task WaitForAsync(string path, string part) => node.Probe.WaitForAsync(path, static () => false, part);
    }

    private sealed class AnHourAgo : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddHours(-1);
    }
}
