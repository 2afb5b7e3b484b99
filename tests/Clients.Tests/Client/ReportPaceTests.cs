using Microsoft.Extensions.Time.Testing;

namespace TimeMachine.Clients.Tests.Client;

public sealed class ReportPaceTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly ReportPace _pace;

    public ReportPaceTests() => _pace = new ReportPace(_time, slots: 6);

    [Fact]
    public void A_report_after_a_quiet_time_does_not_wait()
    {
        _pace.Add(isUrgent: false);
        Assert.True(_pace.WaitAsync().IsCompleted);

        _pace.Remove(isUrgent: false);
        _time.Advance(TimeSpan.FromMilliseconds(50));
        _pace.Add(isUrgent: false);

        Assert.True(_pace.WaitAsync().IsCompleted);
    }

    [Theory]
    [InlineData(1, 0, false)]
    [InlineData(0, 2, false)]
    [InlineData(0, 1, true)]
    public async Task Later_reports_wait_for_the_interval_or_for_enough_others_or_for_an_urgent_one(
        int passedMs, int laterCount, bool areUrgent)
    {
        _pace.Add(isUrgent: true);
        _pace.Remove(isUrgent: true);
        _pace.Add(isUrgent: false);
        var wait = _pace.WaitAsync();
        _time.Advance(TimeSpan.FromMilliseconds(49));
        Assert.False(wait.IsCompleted);

        _time.Advance(TimeSpan.FromMilliseconds(passedMs));
        Enumerable.Repeat(areUrgent, laterCount).ToList().ForEach(_pace.Add);

        await wait.WaitAsync(TimeSpan.FromMinutes(5), TestContext.Current.CancellationToken);
        Assert.True(_pace.WaitAsync().IsCompleted);
    }
}
