using Microsoft.Extensions.Time.Testing;

namespace TimeMachine.Clients.Tests.Client;

public sealed class OutageTests : IDisposable
{
    private const int CallCount = 500;
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);
    private readonly FakeTimeProvider _time = new();
    private readonly HangingNode _node = new();
    private readonly TimeMachineClient _client;

    public OutageTests() => _client = new(new TimeMachineOptions
    {
        Urls = { "http://a" },
        Handler = _node,
        RetryClock = _time,
        RetryFor = TimeSpan.FromHours(1),
        TryTimeout = TimeSpan.FromHours(1),
    });

    public void Dispose()
    {
        _client.Dispose();
        _node.Dispose();
    }

    [Fact]
    public async Task Calls_that_wait_in_an_outage_open_few_requests_and_all_succeed_afterwards()
    {
        var calls = await BeginOutageAsync();

        _node.Recovered.SetResult();
        await Task.WhenAll(calls);

        Assert.Equal((RepeatSlots.Count, CallCount), (_node.OpenCountMax, _node.RepeatCount));
    }

    [Fact]
    public async Task A_change_that_waits_for_a_slot_is_not_sent_after_the_cluster_forgets_its_key()
    {
        var calls = await BeginOutageAsync();

        _time.Advance(TimeSpan.FromMinutes(1));
        _node.Recovered.SetResult();
        var errors = await Task.WhenAll(calls.Select(call => Record.ExceptionAsync(() => call).AsTask()));

        Assert.Equal(RepeatSlots.Count, _node.RepeatCount);
        Assert.Equal(
            CallCount - RepeatSlots.Count,
            errors.Count(error => error is TimeMachineException { Error.MayHaveTakenEffect: true }));
    }

    /// <summary>Each first try breaks at once, so each call is in its pause when the clock moves.</summary>
    private async Task<List<Task<RestResponse>>> BeginOutageAsync()
    {
        var calls = Enumerable.Range(0, CallCount)
            .Select(number => _client.SendAsync(new RestRequest(HttpMethod.Delete, $"/job/db/c/{number}"))).ToList();
        _time.Advance(Pause);
        await _node.Full.Task;
        return calls;
    }

    /// <summary>Breaks the first tries, and holds all repeats until it has recovered.</summary>
    private sealed class HangingNode : HttpMessageHandler
    {
        private readonly Lock _gate = new();
        private readonly HashSet<Uri> _tried = [];
        private int _openCount;

        public TaskCompletionSource Full { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Recovered { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public int OpenCountMax { get; private set; }

        public int RepeatCount { get; private set; }

        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            lock (_gate)
            {
                if (_tried.Add(request.RequestUri!))
                {
                    return ScriptedNodes.Breaks();
                }

                RepeatCount++;
                OpenCountMax = Math.Max(OpenCountMax, ++_openCount);
                if (_openCount == RepeatSlots.Count)
                {
                    Full.TrySetResult();
                }
            }

            await Recovered.Task.WaitAsync(cancellationToken);
            lock (_gate)
            {
                _openCount--;
            }

            return ScriptedNodes.Responds(200, "{}")();
        }
    }
}
